"""Merge packs into one, in which the versions of a file are next to each other."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from itertools import chain
from typing import TypeAlias, TypeVar

from blake3 import blake3

from pyvcs.errors import Corrupt
from pyvcs.objects.backends.files_in_use import unless_in_use
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import BLOCK_BYTES, BlockCache
from pyvcs.objects.packs.pack import PackReader, PackWriter, decode_chunk_list
from pyvcs.objects.packs.pack_index import CHUNK_LIST, CODES, PLAIN_BLOB, STUB_BYTES, EntryFields
from pyvcs.objects.partial_decode import FOLDER, clock_of, tree_entries, tree_of
from pyvcs.objects.partial_decode import Row as Entry
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import MANY_PACKS, pack_key

_GROWTH = 2

_HELD_BYTES = 128 * 1024 * 1024
"""This much of a new pack is collected at a time. With more, old blocks are opened less often."""

_WORDS = {code: kind.value.encode() + b" " for kind, code in CODES.items()}

_Path = TypeVar("_Path", tuple[bytes, bytes, int], tuple[int, bytes])

Place: TypeAlias = tuple[PackReader, EntryFields]
"""The position of an object."""

Row: TypeAlias = tuple[list[bytes], bytes | None]
"""The oids of a block, and the object that it is compressed after."""

_MAX_FOLDER = 500
"""Bytes at the end of a folder's path that are compared."""

PARTS = 256
"""Up to this many blocks of one file depend on each other. The next one has no base."""

_TREE, _COMMIT, _TAG, _CONFLICT = (
    CODES[kind] for kind in (Kind.TREE, Kind.COMMIT, Kind.TAG, Kind.CONFLICT)
)


def packs_to_merge(sizes: Mapping[str, int], *, max_packs: int = MANY_PACKS) -> list[str]:
    """Return which packs to merge into one, by their number of objects; [] if there are few.

    Idea.        Start with the smallest. Take each pack that is less than twice as large as all
                 smaller ones together. The sizes of the remaining packs at least double each time.
    Cost.        Each object is copied about log2(objects in the store / objects of a commit) times.
                 Sizes in bytes would copy more: 100 similar versions take little more than one.
    Result.      Either no keys, or at least two, smallest first.
    Source.      git repack --geometric.

    >>> packs_to_merge({"a": 1, "b": 1, "c": 1, "d": 100}, max_packs=3)
    ['a', 'b', 'c']
    """
    if len(sizes) <= max_packs:
        return []
    ordered = sorted(sizes, key=lambda key: (sizes[key], key))
    total, end = 0, 0
    for position, key in enumerate(ordered):
        if sizes[key] < _GROWTH * total:
            end = position + 1
        total += sizes[key]
    return ordered[:end]


def packs_out_of_order(store: ObjectStore) -> list[str]:
    """Return which packs a gc should merge: small ones, and those that are not in path order."""
    sizes = {key: len(pack.index) for key, pack in store.packs.items()}
    small = packs_to_merge(sizes, max_packs=0)
    return [key for key in sizes if key in small or not store.packs[key].index.is_by_path]


def merge_packs(
    store: ObjectStore,
    keys: Collection[str],
    *,
    keep: Callable[[Oid], bool] | None = None,
    progress: Progress = quiet,
) -> int:
    """Merge some packs into one. Returns how many objects `keep` dropped.

    The new pack is published before the old ones are removed, and readers in other processes list
    the packs again. Damaged packs stay where they are, for fsck to report, so that no damaged bytes
    are copied, and no good copy is removed for a damaged one. The caller must hold the repository's
    lock.
    """
    packs = {key: store.packs[key] for key in keys}
    while packs:
        merge = _Merge(packs.values(), keep, store.erased)
        try:
            name = merge.write(store, progress)
        except _Damaged as damage:
            del packs[damage.key]
            continue
        is_done = _remove(
            store, [pack for pack in packs.values() if pack.key != name], in_order=keep is not None
        )
        store.refresh()
        return merge.left_out if is_done else 0
    return 0


def _remove(store: ObjectStore, packs: Collection[PackReader], *, in_order: bool) -> bool:
    """Remove packs, except those that another program has open. Return whether all are gone.

    With `in_order`, larger ones stay, too: what is left may need objects that only they have.
    """
    left = set(packs)
    for pack in sorted(packs, key=lambda pack: len(pack.index)):
        with unless_in_use():
            store.backend.delete(pack.key)
            left.remove(pack)
        if in_order and pack in left:
            break
    return not left


def _is_stub(place: Place) -> bool:
    return place[1][2:] == (STUB_BYTES, CHUNK_LIST)


class _Damaged(Exception):
    """A pack that cannot be merged."""

    def __init__(self, key: str) -> None:
        super().__init__(key)
        self.key = key


class _Merge:
    """The objects of some packs, and their positions."""

    def __init__(
        self,
        packs: Iterable[PackReader],
        keep: Callable[[Oid], bool] | None,
        erased: Collection[bytes],
    ) -> None:
        self._erased = erased
        self.left_out = 0
        self._cache = BlockCache()
        self._places: dict[bytes, Place] = {}
        self._copies: list[tuple[bytes, Place]] = []
        for pack in packs:
            for oids, rows in pack.index.table():
                for oid, fields in zip(oids, rows, strict=True):
                    self._add(oid, (pack, fields), keep)

    def _add(self, oid: bytes, place: Place, keep: Callable[[Oid], bool] | None) -> None:
        if keep is not None and not keep(Oid(oid)):
            self.left_out += 1
            return
        other = self._places.setdefault(oid, place)
        if other is place:
            return
        if _is_stub(place) == _is_stub(other):
            if oid not in self._erased:  # else they may be damaged, and a stub may follow
                self._copies.append((oid, place))
        elif _is_stub(place) == (oid in self._erased):  # content beats a stub, unless erased here
            self._places[oid] = place

    def write(self, store: ObjectStore, progress: Progress) -> str:
        """Write and publish the new pack, and return its key, or "" if no object is left."""
        if not self._places:
            return ""
        for oid, place in self._copies:
            self._read(oid, place)
        with store.backend.writer() as out:
            writer, done = PackWriter(out), 0
            for rows in self._parts(PathOrder(self._places, self._record).rows()):
                records = self._records(chain.from_iterable(oids for oids, _ in rows))
                for oids, base in rows:
                    row = [(Oid(oid), self._places[oid][1][3], records.pop(oid)) for oid in oids]
                    writer.add_row(row, None if base is None else Oid(base))
                    done += len(oids)
                    progress("packing objects", done, len(self._places))
            key = pack_key(writer.finish(by_path=True))
            out.publish(key)
        return key

    def _record(self, oid: bytes) -> bytes:
        return self._read(oid, self._places[oid])

    def _read(self, oid: bytes, place: Place) -> bytes:
        """Return the stored bytes of an object. Raises _Damaged if they are wrong."""
        pack, (offset, start, length, code) = place
        try:
            record = pack.block(offset, self._cache)[start : start + length]
            is_right = (
                decode_chunk_list(record)[0] == oid
                if code == CHUNK_LIST
                else blake3(record).digest() == oid and record.startswith(_WORDS[code])
            )
        except (Corrupt, KeyError):
            is_right = False
        if not is_right:
            raise _Damaged(pack.key)
        return record

    def _records(self, oids: Iterable[bytes]) -> dict[bytes, bytes]:
        """Return many objects. Each old block is opened only once."""
        places = self._places
        ordered = sorted(oids, key=lambda oid: (places[oid][0].key, places[oid][1]))
        return {oid: self._record(oid) for oid in ordered}

    def _parts(self, rows: Iterable[Row]) -> Iterator[list[Row]]:
        """Split the groups into lists whose objects have about _HELD_BYTES."""
        part: list[Row] = []
        size = 0
        for row in rows:
            part.append(row)
            size += sum([self._places[oid][1][2] for oid in row[0]])
            if size >= _HELD_BYTES:
                yield part
                part, size = [], 0
        if part:
            yield part


class PathOrder:
    """The objects of some packs in the order of their paths.

    Idea.        Walk the trees from the newest commit to the oldest. Each object belongs to the
                 file or folder where the walk finds it first. The files of the newest commit come
                 first, in the order of its tree, so a checkout reads only these blocks. Then all
                 other files by name and folder, newest version first; chunk lists; trees; and
                 everything else. If the versions of a file need several blocks, each of these has a
                 base: see `_cut`.
    Invariant.   An object comes after everything that it refers to, so a sync can send the blocks
                 in their order.
    Cost.        Reads each tree once. Memory: the oids.
    Result.      Groups of oids, one for each block. A group may have an earlier oid as its base.
    Source.      Subversion's skip-deltas; the order of objects in git's pack-objects.
    """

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
        yield from self._group_by_size([oid for versions in files.values() for oid in versions])
        yield from self._cut(self._files, files)
        yield from self._group_by_size(self._lists)
        yield from self._group_by_size([oid for key in sorted(folders) for oid in folders[key]])
        yield from self._cut(self._folders, folders)
        yield from self._group_by_size(kinds[_CONFLICT])
        yield from self._group_by_size([commit for commit, _ in reversed(commits)])
        yield from self._group_by_size(kinds[_TAG])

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

    def _group_by_size(self, oids: Iterable[bytes]) -> Iterator[Row]:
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
            for part, _ in self._group_by_size(versions):
                number = len(firsts) % PARTS
                base = firsts[len(firsts) - number + (number & (number - 1))] if number else None
                firsts.append(part[0])
                yield part, base
        if row:
            yield row, None
