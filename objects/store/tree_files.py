"""Convert trees to lists of files, and back."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import lru_cache
from typing import NamedTuple, TypeAlias

from pyvcs.errors import InvalidObject
from pyvcs.objects.codec import MODES
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import FOLDER, Row, entry_of, find_entry, tree_entries, tree_of
from pyvcs.objects.store.draft import ObjectWriter
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.tree import TreeEntry, check_depth, check_path, display, is_too_deep
from pyvcs.objects.tree_builder import TreeBuilder

File = tuple[Mode, Oid]
"""Mode and oid of a file or symlink."""

_MAX_ENTRIES = 65_536
"""Entries to cache during a walk; they take about 20 MB."""


class Difference(NamedTuple):
    """A path at which two trees differ. A side is None if the tree has no file there."""

    path: bytes
    before: File | None
    after: File | None


def files_of(
    objects: ObjectReader, tree: Oid, folder: bytes = b"", *, without: Collection[Oid] = ()
) -> Iterator[tuple[bytes, File]]:
    """Yield every file and symlink below a tree, with its path, in the order of the entries.

    Skips the trees in `without`, and folders that are nested too deep.
    """
    if is_too_deep(folder):
        return
    for name, mode, oid in objects.tree(tree):
        if mode is Mode.TREE:
            if oid not in without:
                yield from files_of(objects, oid, folder + name + b"/", without=without)
        else:
            yield folder + name, (mode, oid)


def entry_at(objects: ObjectReader, tree: Oid, path: bytes) -> TreeEntry | None:
    """Return the entry at a path, or None. The empty path is the tree itself."""
    entry = TreeEntry(b"", Mode.TREE, tree)
    for name in path.split(b"/") if path else []:
        if entry.mode is not Mode.TREE:
            return None
        row = find_entry(objects.canonical(entry.oid), name)
        if row is None:
            return None
        entry = entry_of(row)
    return entry


def file_at(objects: ObjectReader, tree: Oid, path: bytes) -> File | None:
    """Return the file or symlink at a path, or None."""
    entry = entry_at(objects, tree, path)
    return None if entry is None or entry.mode is Mode.TREE else (entry.mode, entry.oid)


def content_at(objects: ObjectReader, tree: Oid, path: bytes) -> bytes | None:
    """Return the content of the file at a path, or None if there is none, or it is erased."""
    file = file_at(objects, tree, path)
    return None if file is None or objects.is_stub(file[1]) else objects.blob(file[1])


def entries_of_many(objects: ObjectReader) -> Callable[[Oid, bytes], TreeEntry | None]:
    """Return a faster `entry_at` for walks over the history: it caches folders."""

    @lru_cache(_MAX_ENTRIES)
    def cached_entry(tree: Oid, path: bytes) -> TreeEntry | None:
        name, _, rest = path.partition(b"/")
        entry = entry_at(objects, tree, name)
        if entry is None or not rest:
            return entry
        return cached_entry(entry.oid, rest) if entry.mode is Mode.TREE else None

    return cached_entry


def differences(
    objects: ObjectReader,
    before: Oid | None,
    after: Oid | None,
    folder: bytes = b"",
    *,
    without: Collection[Oid] = (),
) -> Iterator[Difference]:
    """Yield the differences between two trees (None: the empty tree), sorted in each folder.

    Equal subtrees are not opened. If a folder became a file, that is one added file, and several
    removed ones. Trees in `without` and folders that are nested too deep count as empty.
    """
    if before == after or is_too_deep(folder):
        return
    one, other = (
        set() if oid is None or oid in without else set(tree_entries(objects.canonical(oid)))
        for oid in (before, after)
    )
    old, new = ({row[1]: row for row in rows} for rows in (one - other, other - one))
    for name in sorted({*old, *new}):
        old_file, old_tree = _parts(old.get(name))
        new_file, new_tree = _parts(new.get(name))
        if old_file != new_file:
            yield Difference(folder + name, old_file, new_file)
        if old_tree != new_tree:
            below = folder + name + b"/"
            yield from differences(objects, old_tree, new_tree, below, without=without)


def merged_files(
    objects: ObjectReader,
    tree: Oid,
    sides: Collection[Oid],
    is_wanted: Callable[[bytes], bool],
    folder: bytes = b"",
) -> Iterator[bytes]:
    """Yield the files of a merge whose path is wanted, and that differ from all its sides."""
    if is_too_deep(folder):
        return
    entries = tree_entries(objects.canonical(tree))
    rows = [row for row in entries if row[0] == FOLDER or is_wanted(folder + row[1])]
    if not rows:
        return  # the usual case, without a look at the sides
    others = [{row[1]: row for row in tree_entries(objects.canonical(side))} for side in sides]
    for row in rows:
        letter, name, oid = row
        found = [side[name] for side in others if name in side]
        if row in found:
            continue
        if letter == FOLDER:
            below = [Oid(each[2]) for each in found if each[0] == FOLDER]
            yield from merged_files(objects, Oid(oid), below, is_wanted, folder + name + b"/")
        else:
            yield folder + name


def commit_differences(
    objects: ObjectReader,
    before: Oid | None,
    after: Oid | None,
    *,
    without: Collection[Oid] = (),
) -> Iterator[Difference]:
    """Yield the paths at which the trees of two commits differ. None means no commit."""
    old, new = (None if oid is None else tree_of(objects.canonical(oid)) for oid in (before, after))
    return differences(objects, old, new, without=without)


def _parts(row: Row | None) -> tuple[File | None, Oid | None]:
    """Return an entry as a file or as a folder."""
    if row is None:
        return None, None
    letter, _, oid = row
    return (None, Oid(oid)) if letter == FOLDER else ((MODES[letter], Oid(oid)), None)


Changes: TypeAlias = Mapping[bytes, File | None]
"""New files by path. None removes a file."""


def apply_changes(
    reader: ObjectReader, writer: ObjectWriter, tree: Oid | None, changes: Changes
) -> Oid:
    """Return a tree (None: the empty one) with some files changed, without empty folders.

    Reads only folders that change. A new file replaces a folder at its path, and a new folder
    replaces a file. Removing a missing file does nothing. Raises InvalidObject for an invalid path,
    and if two changes need both a file and a folder at the same path.
    """
    root = _Folder()
    folders = {b"": root}
    for path, file in changes.items():
        if file is None:
            check_path(path)  # new names are checked when their tree is created
        at = path.rfind(b"/") + 1
        _folder(folders, path[:at]).files[path[at:]] = file
    return writer.put_canonical(Kind.TREE, _changed(reader, writer, tree, root).encode())


class _Folder:
    """The changes in a folder: new files by name, None for removed ones, and changed folders."""

    def __init__(self) -> None:
        self.files: dict[bytes, File | None] = {}
        self.folders: dict[bytes, _Folder] = {}

    def adds_files(self) -> bool:
        """Return whether any file in or below the folder is new."""
        return any(self.files.values()) or any(each.adds_files() for each in self.folders.values())


def _folder(folders: dict[bytes, _Folder], prefix: bytes) -> _Folder:
    """Return the changes in a folder. Its path ends with a `/`."""
    known = folders.get(prefix)
    if known is None:
        check_depth(prefix)
        at = prefix.rfind(b"/", 0, -1) + 1
        above = _folder(folders, prefix[:at])
        folders[prefix] = above.folders[prefix[at:-1]] = known = _Folder()
    return known


def _changed(
    reader: ObjectReader, writer: ObjectWriter, tree: Oid | None, changes: _Folder
) -> TreeBuilder:
    """Return a folder with its changes applied, and write the changed folders below it."""
    builder = TreeBuilder() if tree is None else TreeBuilder(reader.canonical(tree))
    for name, below in changes.folders.items():
        old = builder.subtree(name)
        new = _changed(reader, writer, old, below)
        if not new.is_empty:
            builder.insert(name, Mode.TREE, writer.put_canonical(Kind.TREE, new.encode()))
        elif old is not None:
            builder.remove(name)
    for name, file in changes.files.items():
        if file is not None:
            if name in changes.folders and changes.folders[name].adds_files():
                raise InvalidObject(f"{display(name)} can't become both a file and a folder")
            builder.insert(name, *file)
        elif builder.subtree(name) is None:
            builder.remove(name)
    return builder
