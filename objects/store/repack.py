"""Merge packs into one, in which the versions of a file are next to each other."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain

from blake3 import blake3

from pyvcs.errors import Corrupt
from pyvcs.objects.backends.files_in_use import unless_in_use
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import BASES_BYTES, BlockCache
from pyvcs.objects.packs.pack import PackReader, PackWriter, decode_chunk_list
from pyvcs.objects.packs.pack_index import CHUNK_LIST, CODES, STUB_BYTES, PackOrder
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import MANY_PACKS, pack_key
from pyvcs.objects.store.path_order import PathOrder, Place, Row

_GROWTH = 2

_PASSES = 16
_MIN_HELD, _MAX_HELD = 16 * 1024 * 1024, 128 * 1024 * 1024
"""A new pack is collected in _PASSES parts, of at least and at most this many bytes. Larger parts
take more memory, but each part opens the old blocks again."""

_WORDS = {code: kind.value.encode() + b" " for kind, code in CODES.items()}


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
    return [
        key for key in sizes if key in small or store.packs[key].index.order != PackOrder.BY_PATH
    ]


def merge_packs(
    store: ObjectStore,
    keys: Collection[str],
    *,
    heads: Collection[Oid] = (),
    after: Sequence[PackReader] = (),
    keep: Callable[[Oid], bool] | None = None,
    progress: Progress = quiet,
) -> int:
    """Merge some packs into one. Returns how many objects `keep` dropped.

    The new pack begins with the `Closure` of the commits `heads`, if all that they reach is in
    these packs, or in the chain of closures `after`.

    The new pack is published before the old ones are removed, and readers in other processes list
    the packs again. Damaged packs stay where they are, for fsck to report, so that no damaged bytes
    are copied, and no good copy is removed for a damaged one. The caller must hold the repository's
    lock.
    """
    packs = {key: store.packs[key] for key in keys}
    while packs:
        merge = _Merge(packs.values(), keep, store)
        try:
            name = merge.write(store, heads, after, progress)
        except _Damaged as damage:
            del packs[damage.key]
            continue
        is_done = _remove(
            store, [pack for pack in packs.values() if pack.key != name], in_order=keep is not None
        )
        store.refresh()
        return merge.left_out if is_done else 0
    return 0


def in_closures(packs: Iterable[PackReader], oid: Oid) -> bool:
    """Return whether the closure of one of the packs has an object."""
    return any(pack.index.closure_has(oid) for pack in packs)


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
        store: ObjectStore,
    ) -> None:
        self._erased: Collection[bytes] = store.erased
        self.left_out = 0
        self._cache = store.block_cache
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

    def write(
        self,
        store: ObjectStore,
        heads: Collection[Oid],
        after: Sequence[PackReader],
        progress: Progress,
    ) -> str:
        """Write and publish the new pack, and return its key, or "" if no object is left."""
        if not self._places:
            return ""
        for oid, place in self._copies:
            self._read(oid, place, self._cache)
        order = PathOrder(self._places, self._record)
        with store.backend.writer() as out:
            writer = PackWriter(out, cache_bytes=BASES_BYTES)
            self._add_rows(writer, order.reached_by(heads), progress)
            is_closed = all(in_closures(after, Oid(oid)) for oid in order.outside)
            last = after[-1].index.digest if after else None
            closure = writer.closure(heads if is_closed else (), last)
            self._add_rows(writer, order.rest(), progress)
            key = pack_key(writer.finish(order=PackOrder.BY_PATH, closure=closure))
            out.publish(key)
        return key

    def _add_rows(self, writer: PackWriter, rows: Iterable[Row], progress: Progress) -> None:
        for part in self._parts(rows):
            records = self._records(chain.from_iterable(oids for oids, _ in part))
            for oids, base in part:
                row = [(Oid(oid), self._places[oid][1][3], records.pop(oid)) for oid in oids]
                writer.add_row(row, None if base is None else Oid(base))
                progress("packing objects", len(writer.entries), len(self._places))

    def _record(self, oid: bytes) -> bytes:
        return self._read(oid, self._places[oid], self._cache)

    def _read(self, oid: bytes, place: Place, cache: BlockCache) -> bytes:
        """Return the stored bytes of an object. Raises _Damaged if they are wrong."""
        pack, (offset, start, length, code) = place
        try:
            record = pack.block(offset, cache)[start : start + length]
            is_right = (
                decode_chunk_list(record).oid == oid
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
        cache = BlockCache(BASES_BYTES)
        return {oid: self._read(oid, places[oid], cache) for oid in ordered}

    def _parts(self, rows: Iterable[Row]) -> Iterator[list[Row]]:
        """Split the groups into lists whose objects are held in memory together."""
        total = sum([fields[2] for _, fields in self._places.values()])
        held = min(max(total // _PASSES, _MIN_HELD), _MAX_HELD)
        part: list[Row] = []
        size = 0
        for row in rows:
            part.append(row)
            size += sum([self._places[oid][1][2] for oid in row[0]])
            if size >= held:
                yield part
                part, size = [], 0
        if part:
            yield part
