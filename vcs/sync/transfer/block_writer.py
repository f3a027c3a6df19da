"""BlockWriter: pack objects into blocks for the wire, compressed against their earlier versions."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import BLOCK_BYTES, compressed, encode_block
from pyvcs.objects.packs.pack import chunk_list_head
from pyvcs.sync.protocol.blocks import (
    MAX_BASES,
    MAX_BASES_BYTES,
    Bases,
    short,
    thin_block,
)

_MAX_BASE = 1024 * 1024


class _Block:
    """Records for one block, and similar objects to compress them against."""

    def __init__(self) -> None:
        self.content = bytearray()
        self.oids: dict[Oid, None] = {}
        self.bases: dict[Oid, None] = {}


class BlockWriter:
    """Collects records in blocks. `full` returns those that are ready.

    Contents of files go into separate blocks, as in a pack. Such a block comes before the block of
    trees and commits that refer to them, whichever is full first. `read` returns the stored bytes
    of a base. `quick` is for blocks that go to a local disk: see `compressed`.
    """

    def __init__(self, read: Callable[[Oid], bytes], *, quick: bool) -> None:
        self._read = read
        self._quick = quick
        self._files = _Block()
        self._structure = _Block()
        self._numbers: dict[Oid, int] = {}
        self._sent = 0
        self._full: list[bytes] = []

    def add(
        self,
        oid: Oid,
        kind: Kind,
        record: bytes,
        *,
        is_chunk_list: bool = False,
        base: Oid | None = None,
    ) -> None:
        """Add canonical bytes or a chunk list, and optionally a similar object, `base`.

        A base must have been added before, or be an object of a common commit.
        """
        block = self._files if kind is Kind.BLOB and not is_chunk_list else self._structure
        if block.content and len(block.content) + len(record) > BLOCK_BYTES:
            self._close(self._files)
            if block is self._structure:
                self._close(block)
        block.oids[oid] = None
        if base is not None:
            block.bases[base] = None
        if is_chunk_list:
            block.content += chunk_list_head(len(record))
        block.content += record

    def full(self) -> Iterator[bytes]:
        """Yield the blocks that are ready. Each is returned once."""
        ready, self._full = self._full, []
        return iter(ready)

    def finish(self) -> Iterator[bytes]:
        """Yield the remaining records, as one block if they fit."""
        if len(self._files.content) + len(self._structure.content) <= BLOCK_BYTES:
            self._files.content += self._structure.content
            self._files.oids.update(self._structure.oids)
            self._files.bases.update(self._structure.bases)
            self._structure = _Block()
        self._close(self._files)
        self._close(self._structure)
        return self.full()

    def _close(self, block: _Block) -> None:
        if not block.content:
            return
        bases, before = self._chosen(block)
        if before:
            frame = compressed(block.content, before)
            self._full.append(thin_block(len(block.content), bases, frame))
        else:
            self._full.append(encode_block(block.content, quick=self._quick))
        self._numbers |= {oid: number for number, oid in enumerate(block.oids, self._sent)}
        self._sent += len(block.oids)
        block.content.clear()
        block.oids.clear()
        block.bases.clear()

    def _chosen(self, block: _Block) -> tuple[Bases, bytes]:
        """Return the bases outside the block, up to the limits, and their bytes."""
        common: dict[Oid, bytes] = {}
        numbered: dict[int, bytes] = {}
        size = 0
        for oid in block.bases:
            if oid in block.oids:
                continue
            record = self._read(oid)
            if len(record) > _MAX_BASE or size + len(record) > MAX_BASES_BYTES:
                continue
            size += len(record)
            if (number := self._numbers.get(oid)) is not None:
                numbered[number] = record
            else:
                common[oid] = record
            if max(len(common), len(numbered)) == MAX_BASES:
                break
        bases = Bases(tuple(map(short, common)), tuple(numbered))
        return bases, b"".join([*common.values(), *numbered.values()])
