"""Plan the blocks of a pack so that the versions of a file are next to each other.

Idea.        Walk the trees from the newest commit to the oldest. Each object belongs to the file or
             folder where the walk finds it first. The files of the newest commit come first, in the
             order of its tree, so a checkout reads only these blocks. Then all other files by name
             and folder, newest version first; chunk lists; trees; and everything else. If the
             versions of a file need several blocks, each of these has a base: see `_cut`.
Invariant.   An object comes after everything that it refers to, so a sync can send the blocks in
             their order.
Cost.        Reads each tree once. Memory: the oids.
Result.      Groups of oids, one for each block. A group may have an earlier oid as its base.
Source.      Subversion's skip-deltas; the order of objects in git's pack-objects.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TypeAlias, TypeVar

from pyvcs.objects.kind import Kind
from pyvcs.objects.packs.block import BLOCK_BYTES
from pyvcs.objects.packs.pack_index import CHUNK_LIST, CODES, PLAIN_BLOB, EntryFields
from pyvcs.objects.packs.pack_reader import PackReader, decode_chunk_list
from pyvcs.objects.partial_decode import FOLDER, clock_of, tree_entries, tree_of
from pyvcs.objects.partial_decode import Row as Entry

_Path = TypeVar("_Path", tuple[bytes, bytes, int], tuple[int, bytes])

Place: TypeAlias = "tuple[PackReader, EntryFields]"
"""The position of an object."""

Row: TypeAlias = "tuple[list[bytes], bytes | None]"
"""The oids of a block, and the object that it is compressed after."""

_MAX_FOLDER = 500
"""Bytes at the end of a folder's path that are compared."""

PARTS = 256
"""Up to this many blocks of one file depend on each other. The next one has no base."""

_TREE, _COMMIT, _TAG, _CONFLICT = (
    CODES[kind] for kind in (Kind.TREE, Kind.COMMIT, Kind.TAG, Kind.CONFLICT)
)


class PathOrder:
    """The objects of some packs in the order of their paths."""

    def __init__(self, objects: Mapping[bytes, Place], read: Callable[[bytes], bytes]) -> None:
        self._objects = objects
        self._read = read
        self._heights: dict[bytes, int] = {}
        self._seen: set[bytes] = set()  # files
        self._lists: list[bytes] = []
        self._begin()

    def _begin(self) -> None:
        self._files: dict[tuple[bytes, bytes, int], list[bytes]] = {}
        self._folders: dict[tuple[int, bytes], list[bytes]] = {}

    def rows(self) -> Iterator[Row]:
        """Yield all blocks in order."""
        kinds: dict[int, list[bytes]] = {code: [] for code in (*CODES.values(), CHUNK_LIST)}
        for oid in sorted(self._objects):
            kinds[self._objects[oid][1][3]].append(oid)
        commits = self._newest_first(kinds[_COMMIT])
        for tree in commits[:1]:
            self._walk(tree[1], b"")
        files, folders = self._files, self._folders
        self._begin()
        for tree in commits[1:]:
            self._walk(tree[1], b"")
        for oid in kinds[_TREE]:
            self._walk(oid, b"")
        self._note_files([(oid, b"") for oid in (*kinds[CHUNK_LIST], *kinds[PLAIN_BLOB])], b"")
        yield from self._together([oid for versions in files.values() for oid in versions])
        yield from self._cut(self._files, files)
        yield from self._together(self._lists)
        yield from self._together([oid for key in sorted(folders) for oid in folders[key]])
        yield from self._cut(self._folders, folders)
        yield from self._together(kinds[_CONFLICT])
        yield from self._together([commit for commit, _ in reversed(commits)])
        yield from self._together(kinds[_TAG])

    def _newest_first(self, commits: Iterable[bytes]) -> list[tuple[bytes, bytes]]:
        """Return the commits in this order, each with its tree."""
        found = []
        for oid in commits:
            record = self._read(oid)
            found.append((clock_of(record), oid, tree_of(record)))
        return [(oid, tree) for _, oid, tree in sorted(found, reverse=True)]

    def _walk(self, top: bytes, path: bytes) -> None:
        """Record a tree and everything below it, subfolders first.

        A loop, not a recursion: others can send us trees that are nested deeper than Python allows.
        """
        waiting: list[tuple[bytes, bytes, list[Entry] | None]] = [(top, path, None)]
        while waiting:
            tree, folder, entries = waiting.pop()
            if tree in self._heights or tree not in self._objects:
                continue
            if entries is None:
                entries = tree_entries(self._read(tree))
                waiting.append((tree, folder, entries))
                for mode, name, oid in reversed(entries):
                    if mode == FOLDER:
                        waiting.append((oid, (folder + name + b"/")[-_MAX_FOLDER:], None))
                continue
            below = [self._heights.get(oid, 0) for mode, _, oid in entries if mode == FOLDER]
            height = max(below, default=0)
            seen = self._seen
            files = [
                (oid, name) for mode, name, oid in entries if oid not in seen and mode != FOLDER
            ]
            self._note_files(files, folder)
            self._heights[tree] = height + 1
            self._folders.setdefault((height, folder), []).append(tree)

    def _note_files(self, found: Iterable[tuple[bytes, bytes]], folder: bytes) -> None:
        """Record files by oid and name. The chunks of large ones are sorted by their position."""
        for oid, name in found:
            if oid in self._seen or oid not in self._objects:
                continue
            self._seen.add(oid)
            if self._objects[oid][1][3] == PLAIN_BLOB:
                self._files.setdefault((name, folder, 0), []).append(oid)
                continue
            self._lists.append(oid)
            for number, (_, chunk) in enumerate(decode_chunk_list(self._read(oid))[2]):
                if chunk in self._objects and chunk not in self._seen:
                    self._seen.add(chunk)
                    self._files.setdefault((name, folder, number), []).append(chunk)

    def _together(self, oids: Iterable[bytes]) -> Iterator[Row]:
        """Yield groups of about BLOCK_BYTES, without bases."""
        row: list[bytes] = []
        size = 0
        for oid in oids:
            length = self._objects[oid][1][2]
            if row and size + length > BLOCK_BYTES:
                yield row, None
                row, size = [], 0
            row.append(oid)
            size += length
        if row:
            yield row, None

    def _cut(
        self, files: Mapping[_Path, list[bytes]], newest: Mapping[_Path, list[bytes]]
    ) -> Iterator[Row]:
        """Yield groups with all versions of several files, or with some versions of one file.

        Part 0 is the `newest` version, which was written before. The base of part n is the first
        object of part n & (n - 1). So most parts have a near base, and no part is more than
        log2(PARTS) steps from a part without a base.
        """
        row: list[bytes] = []
        size = 0
        for path in sorted(files):
            versions = files[path]
            length = sum([self._objects[oid][1][2] for oid in versions])
            if row and size + length > BLOCK_BYTES:
                yield row, None
                row, size = [], 0
            if length <= BLOCK_BYTES:
                row += versions
                size += length
                continue
            firsts = newest.get(path, [])[:1]
            for part, _ in self._together(versions):
                number = len(firsts) % PARTS
                base = firsts[len(firsts) - number + (number & (number - 1))] if number else None
                firsts.append(part[0])
                yield part, base
        if row:
            yield row, None
