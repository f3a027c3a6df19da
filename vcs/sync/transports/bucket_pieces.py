"""Cut the blocks of a part into pieces. Contents of files get pieces of their own.

So a server without a disk can leave those in the bucket until somebody reads a file. In the other
pieces, a mark stands where each of their blocks was, because a block may be compressed against
earlier ones. Format: docs/formats/bucket.md.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain, groupby
from typing import BinaryIO

from pyvcs.objects import codec
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, BLOCK, block_lengths, open_block
from pyvcs.objects.packs.pack_index import PackEntry, PackIndex, encode_index
from pyvcs.sync.protocol.blocks import records, split_block
from pyvcs.sync.transports.bucket_index import SMALL_BYTES

PIECE_BYTES = 8 * 1024 * 1024
"""A piece ends after the block with which it has this size."""

MARK = BLOCK.pack(b"FILE", 0, 0, 0)
"""The header of a block that is in a piece with files: the next one there."""


class FileBlocks:
    """Blocks that only have contents of files, and no base, as in a pack that begins at `offset`.

    `size` is the number of bytes since the last call of `take`.
    """

    def __init__(self, offset: int = 0) -> None:
        self.size = 0
        self._blocks: list[bytes] = []
        self._offset = offset
        self.entries: dict[Oid, PackEntry] = {}

    def add(self, block: bytes) -> bool:
        """Add a block. Return False and add nothing if it has other objects, or a base."""
        stored, _ = split_block(block)
        if stored.encoding == AFTER:
            return False
        content = open_block(stored, "bucket")
        found: dict[Oid, PackEntry] = {}
        for start, end, kind, is_chunk_list in records(content):
            if kind is not Kind.BLOB or is_chunk_list:
                return False
            oid = codec.oid_of(content[start:end])
            found[oid] = PackEntry(self._offset, start, end - start, kind)
        self.entries |= found
        self._blocks.append(block)
        self._offset += len(block)
        self.size += len(block)
        return True

    def take(self) -> bytes:
        """Return the blocks since the last call."""
        taken = b"".join(self._blocks)
        self._blocks.clear()
        self.size = 0
        return taken

    def index(self) -> bytes:
        """Return the index and footer of the pack."""
        return encode_index(self.entries, self._offset)


def cut(blocks: Iterable[bytes]) -> Iterator[tuple[bytes, bool]]:
    """Yield pieces, each with whether it is for files. The last one for files is their index.

    A part with less than SMALL_BYTES is one piece.
    """
    waiting = iter(blocks)
    first: list[bytes] = []
    size = 0
    while size < SMALL_BYTES:
        block = next(waiting, b"")
        if not block:
            yield b"".join(first), False
            return
        first.append(block)
        size += len(block)
    history, files = bytearray(), FileBlocks()
    for block in chain(first, waiting):
        history += MARK if files.add(block) else block
        if len(history) >= PIECE_BYTES:
            yield bytes(history), False
            history.clear()
        if files.size >= PIECE_BYTES:
            yield files.take(), True
    if files.size:
        yield files.take(), True
    if files.entries:
        yield files.index(), True
    yield bytes(history), False


def blocks_in(piece: BinaryIO) -> Iterator[bytes]:
    """Yield the blocks and marks from a stream."""
    while head := piece.read(BLOCK.size):
        yield head + piece.read(0 if head == MARK else block_lengths(head, "bucket")[1])


def oids_by_block(index: PackIndex) -> Iterator[list[Oid]]:
    """Yield the objects of each block, in order."""
    for _, found in groupby(index.by_position(), key=lambda item: item[1].block):
        yield [oid for oid, _ in found]
