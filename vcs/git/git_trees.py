"""Convert trees from git, and record what ours can't express: some modes, names and orders.

A submodule becomes a file that names its commit. Names that our trees don't allow are replaced.
The commit records each such change, and each unusual mode, as a `TreeOverride`, so that an export
restores the original tree. Trees are converted in pieces, each only once: see `tree_pieces`.
"""

import stat
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import chain
from operator import itemgetter
from typing import NamedTuple

from blake3 import blake3

from pyvcs.errors import InvalidObject
from pyvcs.git.git_objects import (
    EXECUTABLE,
    FILE,
    SYMLINK,
    TREE,
    Row,
    are_in_order,
    git_tree_pieces,
    read_tree,
)
from pyvcs.git.run_git import GitReader
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import MAX_PIECES
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.store_writer import MAX_CHUNK, StoreWriter
from pyvcs.objects.tree import MAX_DEPTH, TreeEntry, are_plain, check_name, folded

GIT_MODES = {Mode.FILE: FILE, Mode.EXECUTABLE: EXECUTABLE, Mode.SYMLINK: SYMLINK, Mode.TREE: TREE}
LINK_TEXT = b"Subproject commit %s\n"

_USUAL_MODES = frozenset(GIT_MODES.values())
_GITLINK_TYPE = 0o160000
_FILE_TYPE_BITS = ~0o7777  # all but the permissions
_MAX_CACHED = 1_000_000

type Converted = list[tuple[bytes, bytes]]
"""Entries of a tree: the key that each is sorted by, and its bytes."""


@dataclass(frozen=True, slots=True)
class TreeOverride:
    """What git has at a `path` of our tree, where a plain export would write something else.

    That is either the `mode` and `name` of an entry (empty if ours is right), or the `raw` bytes
    of a whole tree whose entries are out of order.
    """

    path: bytes
    mode: bytes = b""
    name: bytes = b""
    raw: bytes = b""

    def prefixed_with(self, folder: bytes) -> TreeOverride:
        """Return the override with the name of its folder in front of its path."""
        return replace(self, path=folder + b"/" + self.path if self.path else folder)

    def relative_to(self, folder: bytes) -> TreeOverride | None:
        """Return the override with its path relative to a folder, or None if it is elsewhere."""
        if self.path == folder and self.raw:
            return replace(self, path=b"")
        if not self.path.startswith(folder + b"/"):
            return None
        return replace(self, path=self.path[len(folder) + 1 :])


def overrides_inside(overrides: Iterable[TreeOverride], folder: bytes) -> tuple[TreeOverride, ...]:
    """Return the overrides in a folder, with their paths relative to it."""
    relative = (override.relative_to(folder) for override in overrides)
    return tuple(override for override in relative if override is not None)


@dataclass(frozen=True, slots=True)
class TreePair:
    """A git tree or file, by its 20 bytes, and our version of it with the overrides in it."""

    sha: bytes
    oid: Oid
    overrides: tuple[TreeOverride, ...] = ()

    def entries(
        self, git: GitReader, objects: ObjectReader
    ) -> Iterator[tuple[TreeEntry, TreePair]]:
        """Yield our files and folders, each together with git's, without submodules."""
        ours = {entry.name: entry for entry in objects.tree(self.oid)}
        rows = read_tree(git.read(self.sha.hex(), "tree"))
        for (mode, _, sha), name in zip(rows, allowed_names(_names(rows)), strict=True):
            entry = ours.get(name)
            if entry is not None and mode_from_git(mode) is entry.mode:
                yield entry, TreePair(sha, entry.oid, overrides_inside(self.overrides, name))


class _Piece(NamedTuple):
    """Some entries of a git tree: their modes and names there, our entries, and the overrides."""

    listing: bytes
    entries: Converted
    overrides: list[TreeOverride]


class TreeImport:
    """Imports trees and files, each only once, as long as its caches hold them."""

    def __init__(self, git: GitReader, objects: ObjectReader, writer: StoreWriter) -> None:
        self._git = git
        self._objects = objects
        self._writer = writer
        self._trees: dict[bytes, TreePair] = {}
        self._blobs: dict[bytes, Oid] = {}
        self._pieces: dict[bytes, _Piece] = {}
        self._regular: dict[bytes, bool] = {}  # by the hash of a listing

    def tree(self, sha: bytes, depth: int = 0, before: TreePair | None = None) -> TreePair:
        """Import a tree with everything in it. `depth` is the number of folders above it.

        Entries that are also in the tree `before` are not read again.
        """
        pair = self._trees.get(sha)
        if pair is None:
            if depth >= MAX_DEPTH:
                raise InvalidObject(f"a git tree is nested more than {MAX_DEPTH} folders deep")
            pair = self._tree(sha, depth, {} if before is None else self._cache_entries(before))
            add_to_cache(self._trees, sha, pair, _MAX_CACHED)
        return pair

    def _cache_entries(self, before: TreePair) -> dict[bytes, TreePair]:
        """Cache the entries of a tree that was imported earlier; return its folders by name."""
        folders: dict[bytes, TreePair] = {}
        for entry, pair in before.entries(self._git, self._objects):
            if entry.mode is Mode.TREE:
                folders[entry.name] = pair
                add_to_cache(self._trees, pair.sha, pair, _MAX_CACHED)
            else:
                add_to_cache(self._blobs, pair.sha, pair.oid, _MAX_CACHED)
        return folders

    def _tree(self, sha: bytes, depth: int, before: Mapping[bytes, TreePair]) -> TreePair:
        body = self._git.read(sha.hex(), "tree")
        pieces = []
        for raw in git_tree_pieces(body):
            piece = self._pieces.get(raw)
            if piece is None:
                rows = read_tree(raw)
                piece = self._convert(rows, _names(rows), depth, before)
                add_to_cache(self._pieces, raw, piece, MAX_PIECES)
            pieces.append(piece)
        if not self._is_regular(body, pieces):
            # The replacement for a name depends on all other names, so convert them in one piece.
            rows = read_tree(body)
            pieces = [self._convert(rows, allowed_names(_names(rows)), depth, before)]
            if not are_in_order(rows):
                pieces[0].overrides.append(TreeOverride(b"", raw=body))
        ours = join_entries([piece.entries for piece in pieces])
        oid = self._writer.put_canonical(Kind.TREE, codec.header(Kind.TREE, len(ours)) + ours)
        return TreePair(
            sha, oid, tuple([override for piece in pieces for override in piece.overrides])
        )

    def _is_regular(self, body: bytes, pieces: Sequence[_Piece]) -> bool:
        """Return whether a git tree is in order, and ours can have all its names."""
        # The result depends only on modes and names, which most versions of a folder share.
        key = blake3(b"".join([piece.listing for piece in pieces])).digest()
        is_regular = self._regular.get(key)
        if is_regular is None:
            rows = read_tree(body)
            names = _names(rows)
            is_regular = are_in_order(rows) and allowed_names(names) == names
            add_to_cache(self._regular, key, is_regular, _MAX_CACHED)
        return is_regular

    def _convert(
        self,
        rows: Sequence[Row],
        names: Sequence[bytes],
        depth: int,
        before: Mapping[bytes, TreePair],
    ) -> _Piece:
        """Import some entries with everything in them, under these names."""
        entries: list[tuple[bytes, Mode, Oid]] = []
        overrides: list[TreeOverride] = []
        for (mode, name, sha), our_name in zip(rows, names, strict=True):
            our_mode = mode_from_git(mode)
            if our_mode is Mode.TREE:
                folder = self.tree(sha, depth + 1, before.get(our_name))
                entries.append((our_name, our_mode, folder.oid))
                overrides += [override.prefixed_with(our_name) for override in folder.overrides]
            elif our_mode is None:  # a submodule
                entries.append(
                    (our_name, Mode.FILE, self._writer.put(LINK_TEXT % sha.hex().encode()))
                )
            else:
                entries.append((our_name, our_mode, self._blobs.get(sha) or self._blob(sha, name)))
            overrides += _entry_overrides(mode, name, our_name)
        listing = b"".join([b"%s %s\0" % row[:2] for row in rows])
        return _Piece(
            listing, list(zip(names, codec.encode_entries(entries), strict=True)), overrides
        )

    def _blob(self, sha: bytes, name: bytes) -> Oid:
        """Import a file; return its oid. Large files are copied in pieces."""
        kind, size, body = self._git.begin(sha.hex())
        if kind != "blob":
            raise InvalidObject(f"git refers to {sha.hex()} as a file, but it is a {kind}")
        if size <= MAX_CHUNK:
            oid = self._writer.put_version(name, body.read(size))
        else:
            oid = self._writer.put_stream(body, size)
        add_to_cache(self._blobs, sha, oid, _MAX_CACHED)
        return oid


def _entry_overrides(mode: bytes, name: bytes, our_name: bytes) -> list[TreeOverride]:
    """Return the override for an entry of a git tree, if it needs one."""
    if name != our_name:
        return [TreeOverride(our_name, mode, name)]
    return [] if mode in _USUAL_MODES else [TreeOverride(our_name, mode)]


def imports_as(
    body: bytes, rows_by_name: Mapping[bytes, Row], overrides: Sequence[TreeOverride]
) -> bool:
    """Return whether an import of a git tree gives its rows these names, and these overrides.

    This checks one folder, and assumes that the overrides inside its subfolders are right.
    """
    try:
        rows = read_tree(body)
    except InvalidObject:
        return False
    imported = dict(zip(allowed_names(_names(rows)), rows, strict=True))
    recorded: list[TreeOverride] = []
    for our_name, (mode, name, _) in imported.items():
        if mode_from_git(mode) is Mode.TREE:
            inside = overrides_inside(overrides, our_name)
            recorded += [override.prefixed_with(our_name) for override in inside]
        recorded += _entry_overrides(mode, name, our_name)
    if not are_in_order(rows):
        recorded.append(TreeOverride(b"", raw=body))
    return imported == rows_by_name and recorded == list(overrides)


def _names(rows: Iterable[Row]) -> list[bytes]:
    return [name for _, name, _ in rows]


def join_entries(pieces: Iterable[Converted]) -> bytes:
    """Return the body of a tree. Git sorts folders differently if one name starts with another."""
    return b"".join(map(itemgetter(1), sorted(chain.from_iterable(pieces), key=itemgetter(0))))


def linked_commit(text: bytes) -> bytes:
    """Return the 40 hex digits in a file that stands for a submodule; see LINK_TEXT."""
    return text[-41:-1]


def is_submodule_text(text: bytes) -> bool:
    """Return whether the content of a file names the commit of a submodule."""
    sha = linked_commit(text)
    return text == LINK_TEXT % sha and len(sha) == 40 and not sha.strip(b"0123456789abcdef")


def add_to_cache[Key, Value](cache: dict[Key, Value], key: Key, value: Value, limit: int) -> None:
    """Add an entry to a cache. If it is full, clear it first."""
    if len(cache) >= limit:
        cache.clear()
    cache[key] = value


@lru_cache
def mode_from_git(mode: bytes) -> Mode | None:
    """Return our mode for a git mode, however it is written; None for a submodule."""
    bits = int(mode, 8)
    file_type = bits & _FILE_TYPE_BITS
    if file_type == _GITLINK_TYPE:
        return None
    if file_type == stat.S_IFDIR:
        return Mode.TREE
    if file_type == stat.S_IFLNK:
        return Mode.SYMLINK
    return Mode.EXECUTABLE if bits & stat.S_IXUSR else Mode.FILE


def allowed_names(names: list[bytes]) -> list[bytes]:
    """Return the names, with replacements for those that our trees don't allow."""
    if are_plain(names):
        return names
    taken: set[str] = set()
    return [_allowed_name(name, taken) for name in names]


def _allowed_name(name: bytes, taken: set[str]) -> bytes:
    """Return the name, or a similar one that our trees allow. The same tree gets the same names."""
    for candidate in _candidates(name):
        try:
            check_name(candidate)
        except InvalidObject:
            continue
        if folded(candidate) not in taken:
            taken.add(folded(candidate))
            return candidate
    raise AssertionError("the candidates never end")


def _candidates(name: bytes) -> Iterator[bytes]:
    yield name
    number = 1
    while True:
        plain = name.replace(b"/", b"_").replace(b"\\", b"_")[:3000].strip(b". ")
        yield b"git-%d-%s" % (number, plain.lstrip(b"."))
        number += 1
