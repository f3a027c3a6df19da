"""FullHistory: send a whole history to an empty receiver.

Idea.        If all objects in a stored block are wanted, send it unchanged, without compressing it
             again. From other blocks, send the wanted objects.
Invariant.   As in `send`, everything that a block refers to is in it or was sent before. `gc`
             writes objects in such an order. Some blocks can't be ordered because they refer to
             each other. They come last, and are split into objects.
Cost.        One lookup for each entry of each tree. Memory: the oids and positions of all objects.
Result.      Blocks.
Source.      git sends the deltas of its packs unchanged, but selects objects one by one.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator
from typing import TypeAlias

from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.codec import links
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import (
    BLOCK_BYTES,
    MAX_STEPS,
    Base,
    BlockCache,
    encode_block,
    split_base,
)
from pyvcs.objects.packs.pack import PackReader, chunk_list_head
from pyvcs.objects.packs.pack_index import CHUNK_LIST, PackEntry
from pyvcs.objects.partial_decode import FOLDER, tree_and_conflicts, tree_entries
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.sync.protocol.blocks import Bases, thin_block

Given: TypeAlias = tuple[Oid, PackEntry, bytes]


class _Block:
    """The objects of a stored block, and the numbers of the blocks that they refer to."""

    def __init__(self, pack: PackReader, offset: int) -> None:
        self.pack = pack
        self.offset = offset
        self.objects: list[tuple[int, int, int, bytes]] = []
        """Start, length, code and oid of each."""
        self.named: set[int | None] = set()
        self.first = 0
        """The number of its first object in the sent data."""


class FullHistory:
    """One walk over everything that `wants` reach: first `blocks`, then `rest`."""

    def __init__(self, store: ObjectStore, history: CommitHistory, wants: Collection[Oid]) -> None:
        self._store = store
        self._cache = BlockCache(MAX_STEPS * BLOCK_BYTES)  # the bases of the current block
        self._blocks: dict[int, _Block] = {}
        self._numbers: dict[tuple[str, int], int] = {}
        self._block_of: dict[bytes, int] = {}
        self._chunk_lists: set[bytes] = set()
        self._order: dict[bytes, None] = {}  # each object after everything that it refers to
        self._sent: set[int | None] = set()
        for pack in store.packs.values():
            self._locate(pack)
        for oid in history.missing(wants=store.commits_of(wants), haves=()):
            tree, conflicts = tree_and_conflicts(store.record(oid)[1])
            self._visit(tree, Kind.TREE)
            for conflict in conflicts:
                self._visit(conflict, Kind.CONFLICT)
            self._note(oid, [tree, *conflicts, *history.graph.parents(oid)])
        for oid in wants:
            self._visit(oid, store.kind(oid))
        for each in self._order.keys() - self._block_of.keys():
            store.record(Oid(each))  # if it is missing, nothing was sent yet
        self.total = len(self._order)
        self.sent = 0
        """The number of objects that `blocks` has yielded."""

    def _locate(self, pack: PackReader) -> None:
        """Note in which block each object of a pack lies."""
        numbers, blocks = self._numbers, self._blocks
        for oids, rows in pack.index.table():
            for oid, (offset, start, length, code) in zip(oids, rows, strict=True):
                key = pack.key, offset
                number = numbers.get(key)
                if number is None:
                    number = numbers[key] = len(numbers)
                    blocks[number] = _Block(pack, offset)
                blocks[number].objects.append((start, length, code, oid))
                self._block_of[oid] = number
                if code == CHUNK_LIST:
                    self._chunk_lists.add(oid)

    def _note(self, oid: bytes, names: Iterable[bytes]) -> None:
        """Queue an object after everything that it refers to."""
        self._order[oid] = None
        number = self._block_of.get(oid)
        if number is not None:
            self._blocks[number].named.update(map(self._block_of.get, names))

    def _visit(self, oid: Oid, kind: Kind) -> None:
        """Record an object that is not a commit, and everything that it reaches."""
        if oid in self._order or kind is Kind.COMMIT:
            return
        if kind is Kind.TREE:
            self._tree(oid)
        elif kind is Kind.BLOB:
            self._file(oid)
        else:
            named = links(self._store.value(oid))
            for each, kind_of_it in named:
                self._visit(each, kind_of_it)
            self._note(oid, [each for each, _ in named])

    def _tree(self, oid: bytes) -> None:
        order = self._order
        entries = tree_entries(self._store.record(Oid(oid))[1])
        for mode, _, entry in [each for each in entries if each[2] not in order]:
            if entry not in order:
                (self._tree if mode == FOLDER else self._file)(entry)
        self._note(oid, [entry for _, _, entry in entries])

    def _file(self, oid: bytes) -> None:
        if oid in self._chunk_lists and oid not in self._order:
            self._choose_copy(Oid(oid))
            chunks = self._store.chunks_of(Oid(oid))
            for chunk in chunks:
                self._file(chunk)
            self._note(oid, chunks)
        else:
            self._order[oid] = None

    def _choose_copy(self, oid: Oid) -> None:
        """Take the copy of a blob that the store reads: another pack may have a stub for it."""
        best = self._store.record(oid)[0]
        keys = ((pack.key, best.block) for pack, place in self._store.copies(oid) if place == best)
        del self._block_of[oid]
        if (key := next(keys, None)) in self._numbers:
            self._block_of[oid] = self._numbers[key]

    def blocks(self) -> Iterator[bytes]:
        """Yield the stored blocks that can be ordered, with their wanted objects."""
        waiting = sorted(
            self._blocks, key=lambda n: (self._blocks[n].pack.key, self._blocks[n].offset)
        )
        before = -1
        while len(waiting) != before:
            before, later = len(waiting), []
            for number in waiting:
                block = self._blocks[number]
                self._sent.add(number)
                if not block.named <= self._sent:
                    self._sent.remove(number)
                    later.append(number)
                    continue
                block.objects = sorted(
                    [
                        found
                        for found in block.objects
                        if found[3] in self._order and self._block_of[found[3]] == number
                    ]
                )
                if block.objects:
                    block.first = self.sent
                    self.sent += len(block.objects)
                    yield self._encoded(block)
            waiting = later

    def _encoded(self, block: _Block) -> bytes:
        """Return a block for the wire. It is sent unchanged if all its objects are wanted.

        Raises Corrupt if it is damaged.
        """
        stored = block.pack.stored(block.offset)
        content = block.pack.block(block.offset, self._cache)
        frame, base = split_base(stored, block.pack.key)
        spans = [
            (start - len(chunk_list_head(length)) if code == CHUNK_LIST else start, start + length)
            for start, length, code, _ in block.objects
        ]
        if sum([end - start for start, end in spans]) == stored.length:
            if base is None:
                return stored.encoded()
            number = self._number_at(block, base)
            if number is not None:
                return thin_block(stored.length, Bases(numbers=(number,)), frame.payload)
        return encode_block(b"".join([content[start:end] for start, end in spans]))

    def _number_at(self, block: _Block, base: Base) -> int | None:
        """Return the number of the object that a block is compressed against, if it was sent."""
        number = self._numbers.get((block.pack.key, block.offset - base.distance))
        if number is None or number not in self._sent:
            return None
        found = self._blocks[number]
        at = bisect_left(found.objects, (base.start, base.length))
        is_there = found.objects[at : at + 1] and found.objects[at][:2] == (base.start, base.length)
        return found.first + at if is_there else None

    def rest(self) -> Iterator[Given]:
        """Yield the wanted objects of all other blocks."""
        for raw in self._order:
            if self._block_of.get(raw) not in self._sent:
                oid = Oid(raw)
                yield oid, *self._store.record(oid)
