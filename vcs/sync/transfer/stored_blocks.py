"""StoredBlocks: send the closures of some packs to an empty receiver, as they are stored.

Idea.        `closures_within` finds blocks that hold only wanted objects, in an order in which they
             may be sent. Only the reference to a base differs on the wire: there it is a number.
Cost.        Sorts the index, and reads each block twice: first for the checksum of the closure,
             which is far quicker than opening the blocks. Memory: a number for each object.
Result.      Blocks, and the heads that the receiver then has. `missing_objects` finds the rest.
Source.      git's verbatim reuse of packs, which needs a bitmap of the reachable objects.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from contextlib import suppress

from pyvcs.errors import Corrupt, ObjectMissing
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import BlockCache, encode_block, split_base
from pyvcs.objects.packs.pack import PackReader
from pyvcs.sync.protocol.blocks import MAX_BASES_BYTES, Bases, thin_block


class StoredBlocks:
    """The blocks of a chain of closures, and the numbers that their objects have on the wire."""

    def __init__(self, chain: Sequence[PackReader]) -> None:
        self._chain = chain
        self._sent: list[_NumberedClosure] = []
        self.heads: list[Oid] = []
        """The heads of the closures that were sent completely."""
        self.count = 0
        """The number of objects that were sent."""
        self.total = sum(len(pack.index) for pack in chain)
        """An estimate of the number of objects."""

    def blocks(self) -> Iterator[bytes]:
        """Yield the blocks. Stop early at a damaged closure, or if a gc removes the pack."""
        with suppress(Corrupt, ObjectMissing):
            for pack in self._chain:
                pack.verify_closure()
                closure = _NumberedClosure(pack, self.count)
                for block, count in closure.blocks():
                    self.count = count
                    yield block
                self._sent.append(closure)
                self.heads += pack.index.closure.heads

    def number_of(self, oid: Oid) -> int | None:
        """Return the number of an object in the closures that were sent completely, or None."""
        numbers = (closure.number_of(oid) for closure in self._sent)
        return next((number for number in numbers if number is not None), None)


class _NumberedClosure:
    """The objects in the closure of a pack, numbered by their position, from `first` on."""

    def __init__(self, pack: PackReader, first: int) -> None:
        self._pack = pack
        self._first = first
        end = pack.index.closure.end
        self._positions = sorted(
            _position(block, start)
            for _, rows in pack.index.table()
            for block, start, _, _ in rows
            if block < end
        )

    def blocks(self) -> Iterator[tuple[bytes, int]]:
        """Yield each block, with the number of the object that follows it."""
        done = 0
        while done < len(self._positions):
            offset = _block_of(self._positions[done])
            # Skip to the first object of a later block.
            done = bisect_left(self._positions, _position(offset + 1, 0))
            yield self._on_the_wire(offset), self._first + done

    def _on_the_wire(self, offset: int) -> bytes:
        """Return the block at `offset` as it is sent, where a base is named by its number."""
        stored = self._pack.stored(offset)
        frame, base = split_base(stored, self._pack.key)
        if base is None:
            return stored.encoded()
        number = self._number_at(offset - base.distance, base.start)
        if number is None or base.length > MAX_BASES_BYTES:
            return encode_block(self._pack.block(offset, BlockCache()))
        return thin_block(stored.length, Bases(numbers=(number,)), frame.payload)

    def number_of(self, oid: Oid) -> int | None:
        """Return the number of an object, or None if the closure lacks it."""
        entry = self._pack.index.find(oid)
        return None if entry is None else self._number_at(entry.block, entry.start)

    def _number_at(self, block: int, start: int) -> int | None:
        position = _position(block, start)
        index = bisect_left(self._positions, position)
        if index == len(self._positions) or self._positions[index] != position:
            return None
        return self._first + index


def _position(block: int, start: int) -> int:
    """Return one number for a position. It takes a third of the memory of a pair."""
    return block << 32 | start


def _block_of(position: int) -> int:
    """Return the offset of the block that a position is in."""
    return position >> 32
