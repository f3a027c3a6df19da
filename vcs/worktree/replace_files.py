"""Replace and remove files of the working tree. Only this module does it.

Idea.        Write all new files to a temporary place, and flush them to disk. Then rename each to
             its path, if the old file hasn't changed since it was read. Before the first one, write
             down all old and new files, so that `restore_files` can undo it after any error or
             crash, unless the refs were updated, too.
Invariant.   The content of an old file is in the store before it is replaced. Each file is either
             the old or the new one, also after a power failure.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from stat import S_ISDIR
from typing import NamedTuple, Self, TypeAlias

from pyvcs.errors import ChangedWhileRead, WouldOverwrite
from pyvcs.merge.tree.side import MAX_MERGE_BYTES
from pyvcs.objects.backends.directory import write_all
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.draft import Draft
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import File
from pyvcs.state.atomic_write import flush_files
from pyvcs.state.cache_file import checked, with_checksum
from pyvcs.state.location import REPLACED_KEY
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.files import IMPOSSIBLE, Found, Worktree, found_at
from pyvcs.worktree.merge_edit import merge_edit
from pyvcs.worktree.open_folders import OpenFolders
from pyvcs.worktree.path_text import in_quotes

_Plain: TypeAlias = tuple[str, bytes]
_Row: TypeAlias = tuple[bytes, _Plain | None, _Plain | None]

_MAGIC = b"pyvcsRF\x01"


class Replacement(NamedTuple):
    """A file to replace: what was `found` at its path, its copy in the store, and the new file."""

    path: bytes
    found: Found | None
    before: File | None
    after: File | None


def replace_files(
    store: ObjectStore,
    worktree: Worktree,
    replacements: Sequence[Replacement],
    *,
    operation: int,
    progress: Progress = quiet,
) -> dict[bytes, Found | None]:
    """Replace or remove files. Returns the new ones by path; None for those that can't exist here.

    `operation` is the last one in the operation log. Raises ChangedWhileRead if a file has changed
    since it was found, and WouldOverwrite if a directory with files is in the way. The caller calls
    `restore_files` after an error, and deletes REPLACED_KEY when the refs are updated.
    """
    with _Exchange(store, worktree) as exchange:
        exchange.stage(replacements, progress)
        _write_down(store, replacements, operation)
        return exchange.put_all(replacements)


def move_files(
    store: ObjectStore,
    worktree: Worktree,
    moves: Sequence[tuple[bytes, bytes]],
    replacements: Sequence[Replacement],
    *,
    operation: int,
) -> None:
    """Move files or directories to free paths, and remove directories that become empty.

    `replacements` say the same for each file, as for `replace_files`; so an error or a crash is
    handled in the same way.
    """
    old, new = OpenFolders(worktree.root), OpenFolders(worktree.root)
    try:
        for _, target in moves:
            new.place(target, create=True)
        _write_down(store, replacements, operation)
        for source, target in moves:
            from_name, from_folder = old.place(source)
            to_name, to_folder = new.place(target, create=True)
            if not worktree.is_free(target):
                raise WouldOverwrite(f"{in_quotes(target)} already exists")
            os.rename(from_name, to_name, src_dir_fd=from_folder, dst_dir_fd=to_folder)
            old.remove_empty(source.rpartition(b"/")[0])
    finally:
        old.close()
        new.close()


def restore_files(
    store: ObjectStore, worktree: Worktree, operation: int
) -> dict[bytes, tuple[File | None, File | None]]:
    """Restore the old files if the refs were not updated after `replace_files`.

    `operation` is the last one in the operation log now. If a file was edited since, the edit is
    merged with the old file. It stays if that conflicts, if the store has lost the old file, or if
    something else took the place of a removed one. Returns these files: two versions that are in
    the store, but maybe nowhere else. The caller then deletes REPLACED_KEY.
    """
    began, rows = _read(store)
    if began != operation:
        return {}
    edited: dict[bytes, tuple[File | None, File | None]] = {}
    back: dict[bytes, Replacement] = {}
    for path, *files in rows:
        old, new = map(_file, files)
        found = worktree.look(path)
        there = None if found is None else (found.mode, oid_of_file(worktree, found))
        if there == new:
            back[path] = Replacement(path, found, new, old)
        elif there != old:
            edited[path] = old, new
            if found and old and new and (merged := _merged(store, worktree, found, new, old)):
                back[path] = merged
                edited[path] = merged.before, merged.after
    leaving = {path for path, each in back.items() if each.after is None}
    for path, found, new, old in [*back.values()]:
        is_lost = old is not None and not store.has(old[1])
        if is_lost or (found is None and worktree.is_blocked(path, leaving)):
            del back[path]
            edited[path] = old, new
    with _Exchange(store, worktree) as exchange:
        exchange.stage(back.values())
        exchange.put_all([*back.values()])
    return edited


def _merged(
    store: ObjectStore, worktree: Worktree, found: Found, base: File, theirs: File
) -> Replacement | None:
    """Merge an edited file, and save it and the result; return None if there is a conflict."""
    if found.stat.size > MAX_MERGE_BYTES or not (store.has(base[1]) and store.has(theirs[1])):
        return None
    draft = Draft(store)
    edited = found.mode, draft.put(worktree.content(found))
    merged = merge_edit(draft, found.path, base=base, ours=edited, theirs=theirs)
    if merged is None:
        return None
    with StoreWriter(store) as writer:
        for _, oid in (edited, merged):
            writer.put(draft.blob(oid))
        writer.publish()
    return Replacement(found.path, found, edited, merged)


def replaced_oids(store: ObjectStore) -> list[Oid]:
    """Return the old and new files of a command that was killed. `gc` keeps them."""
    return [Oid(file[1]) for _, *files in _read(store)[1] for file in files if file is not None]


def _write_down(store: ObjectStore, replacements: Sequence[Replacement], operation: int) -> None:
    rows = [(path, _plain(old), _plain(new)) for path, _, old, new in replacements if old != new]
    store.backend.append(REPLACED_KEY, with_checksum(_MAGIC, (operation, rows)), at=0)


def _read(store: ObjectStore) -> tuple[int | None, Sequence[_Row]]:
    return checked(_MAGIC, store.backend.read(REPLACED_KEY)) or (None, ())


def _plain(file: File | None) -> _Plain | None:
    return None if file is None else (file[0].value, bytes(file[1]))


def _file(row: _Plain | None) -> File | None:
    return None if row is None else (Mode(row[0]), Oid(row[1]))


class _Exchange:
    """New files in a temporary place, and the old files that they replace."""

    def __init__(self, store: ObjectStore, worktree: Worktree) -> None:
        self._store = store
        self._root = worktree.root
        self._folders = OpenFolders(worktree.root)
        self._aside = os.path.join(worktree.aside, b"tmp-" + os.urandom(8).hex().encode())
        self._staged: dict[bytes, bytes] = {}  # by path

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._folders.close()
        for aside in self._staged.values():
            with suppress(FileNotFoundError):
                os.unlink(aside)

    def stage(
        self,
        replacements: Collection[Replacement],
        progress: Progress = quiet,
    ) -> None:
        """Write the new files to their temporary place, and flush them to disk."""
        for number, (path, _, before, after) in enumerate(replacements):
            progress("writing files", number, len(replacements))
            if after is not None and after != before:
                mode, oid = after
                self._staged[path] = aside = b"%s-%d" % (self._aside, number)
                _make(aside, mode, self._store.blob_stream(oid))
        flush_files(self._staged.values())

    def put_all(self, replacements: Sequence[Replacement]) -> dict[bytes, Found | None]:
        """Remove the old files, then move the new ones: a file may replace a folder."""
        found: dict[bytes, Found | None] = {}
        emptied = set()
        for each in replacements:
            if each.after is None:
                self._put(each)
                emptied.add(each.path.rpartition(b"/")[0])
        for folder in sorted(emptied, reverse=True):
            self._folders.remove_empty(folder)
        for each in replacements:
            if each.after is not None:
                found[each.path] = self._put(each)
        changed = {each.path.rpartition(b"/")[0] for each in replacements}
        flush_files(set(map(self._nearest, changed)))
        return found

    def _nearest(self, path: bytes) -> bytes:
        """Return a directory, or the nearest parent directory that still exists."""
        folder = os.path.join(self._root, path)
        while not os.path.isdir(folder):
            folder = os.path.dirname(folder)
        return folder

    def _put(self, each: Replacement) -> Found | None:
        """Move one file into place, or remove it. Returns the new file."""
        path, found, before, after = each
        if before == after:
            return found
        try:
            name, directory = self._folders.place(path, create=found is None)
            if _look(path, name, directory) != found:
                raise FileNotFoundError
            if after is None:
                os.unlink(name, dir_fd=directory)
            else:
                _rename(self._staged[path], path, name, directory)
                del self._staged[path]
            return None if after is None else _look(path, name, directory)
        except FileNotFoundError:
            raise ChangedWhileRead(
                f"{in_quotes(path)} was edited at the same time", hint="try again"
            ) from None
        except OSError as error:
            if error.errno in IMPOSSIBLE and found is None:
                return None
            error.filename = os.path.join(self._root, path)
            raise


def _look(path: bytes, name: bytes, directory: int | None) -> Found | None:
    try:
        return found_at(path, os.stat(name, dir_fd=directory, follow_symlinks=False))
    except FileNotFoundError:
        return None


def _rename(aside: bytes, path: bytes, name: bytes, directory: int | None) -> None:
    """Rename a new file into place. Removes empty directories there."""
    try:
        os.replace(aside, name, dst_dir_fd=directory)
    except (IsADirectoryError, PermissionError):  # the second one on Windows
        if not S_ISDIR(os.stat(name, dir_fd=directory, follow_symlinks=False).st_mode):
            raise
        try:
            _remove_empty(name, directory)
        except OSError:
            raise WouldOverwrite(
                f"{in_quotes(path)} is a folder, but a file should be written there",
                hint="move the folder away, or commit its files first",
            ) from None
        os.replace(aside, name, dst_dir_fd=directory)


def _remove_empty(name: bytes, directory: int | None) -> None:
    """Remove a directory if it contains only empty ones. Raises OSError if it contains a file."""
    if directory is None:
        for above, _, _ in os.walk(name, topdown=False):
            os.rmdir(above)
        return
    for _, folders, _, here in os.fwalk(name, topdown=False, dir_fd=directory):
        for each in folders:
            os.rmdir(each, dir_fd=here)
    os.rmdir(name, dir_fd=directory)


def _make(aside: bytes, mode: Mode, content: Iterable[bytes]) -> None:
    """Create a file or symlink at a free path."""
    if mode is Mode.SYMLINK:
        os.symlink(b"".join(content), aside)
        return
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0)
    descriptor = os.open(aside, flags, 0o777 if mode is Mode.EXECUTABLE else 0o666)
    try:
        for piece in content:
            write_all(descriptor, piece)
    except OSError as error:
        error.filename = aside  # errors of open files don't contain the name
        raise
    finally:
        os.close(descriptor)
