"""Read packs: the index through a view, and single blocks when they are needed."""

from __future__ import annotations

import struct
from typing import Self

from pyvcs.objects.backends.base import Backend, View
from pyvcs.objects.errors import Corrupt
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.packs.block import BLOCK, BlockCache, StoredBlock, block_lengths, read_block
from pyvcs.objects.packs.pack_index import PackEntry, PackIndex

MAGIC = b"pyvcsPK\x01"
"""The first bytes of a pack. The last of them is the version of the format."""

CHUNK_ENTRY = struct.Struct(f"<Q{OID_BYTES}s")
"""Header of a chunk list: length of the blob in bytes, and its oid. Each chunk has the same
fields."""

_USUAL = BLOCK.size + 64 * 1024
"""Most blocks are smaller than this, so one read returns header and payload."""


class PackReader:
    """One pack of a backend."""

    def __init__(self, backend: Backend, key: str, view: View) -> None:
        self.key = key
        self.size = len(view)
        if view[: len(MAGIC)] != MAGIC:
            raise Corrupt(f"{key} has a pack format that this version of pyvcs doesn't support")
        self.index = PackIndex(view, key)
        self._backend = backend

    @classmethod
    def open(cls, backend: Backend, key: str) -> Self | None:
        """Open the pack under `key`, or return None if it was removed."""
        view = backend.view(key)
        return None if view is None else cls(backend, key, view)

    def record(self, entry: PackEntry, cache: BlockCache) -> bytes:
        """Return the canonical bytes of the object at `entry`, or its chunk list."""
        record = self.block(entry.block, cache)[entry.start : entry.start + entry.length]
        if len(record) != entry.length:
            raise Corrupt(f"{self.key} has a block that ends inside an object")
        return record

    def block(self, offset: int, cache: BlockCache) -> bytes:
        """Return the content of the block at `offset`. Raises Corrupt if there is no block."""
        content = cache.get(self.key, offset)
        return read_block(offset, self.stored, cache, self.key) if content is None else content

    def stored(self, offset: int) -> StoredBlock:
        """Return the stored block at `offset`."""
        if offset + BLOCK.size > self.index.offset:
            raise Corrupt(f"the index of {self.key} refers to byte {offset}, where no block can be")
        raw = self._backend.read_range(self.key, offset, _USUAL)
        encoding, stored, length = block_lengths(raw[: BLOCK.size], self.key)
        if offset + BLOCK.size + stored > self.index.offset:
            raise Corrupt(f"a block of {self.key} would overlap the index")
        if len(raw) < BLOCK.size + stored:
            missing = BLOCK.size + stored - len(raw)
            raw += self._backend.read_range(self.key, offset + len(raw), missing)
        return StoredBlock(encoding, length, raw[BLOCK.size : BLOCK.size + stored])


def decode_chunk_list(record: bytes) -> tuple[Oid, int, list[tuple[int, Oid]]]:
    """Return oid, length and chunks from a chunk list. Raises Corrupt for wrong lengths."""
    if len(record) % CHUNK_ENTRY.size or not record:
        raise Corrupt(f"a chunk list has {len(record)} bytes, not a multiple of {CHUNK_ENTRY.size}")
    (length, oid), *rest = CHUNK_ENTRY.iter_unpack(record)
    if not rest or sum(size for size, _ in rest) != length:
        raise Corrupt(f"the chunks of the blob {Oid(oid)} do not add up to its {length} bytes")
    return Oid(oid), length, [(size, Oid(chunk)) for size, chunk in rest]
