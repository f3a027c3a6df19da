"""Blocks: several objects, compressed together with zstd. Format: docs/formats/pack.md.

A block may be compressed *after* an object of an earlier block in the same pack, its *base*. Then
it stores little more than the differences. The other block may have a base too. `read_block`
follows up to MAX_STEPS of them.

::

    whole <- part 1 <- part 3        reading part 3 opens three blocks
          <- part 2
"""

import struct
from collections.abc import Callable, Collection, Mapping
from compression import zstd
from typing import NamedTuple

from pyvcs.errors import Corrupt

BLOCK_BYTES = 256 * 1024
"""A block is closed when it reaches this size. A single object may make it larger."""

MAX_BLOCK_BYTES = 72 * 1024 * 1024
"""The size limit of a block. It keeps damaged or hostile packs from filling the memory."""

MAX_STEPS = 8
"""The most blocks between a block and one without a base."""

BLOCK = struct.Struct("<4sIII")
"""Tag, encoding, stored length, length of the content."""

BLOCK_TAG = b"BLCK"
UNCOMPRESSED = 0
ZSTD = 1
AFTER = 2
"""Encodings: uncompressed, one zstd frame, or one that is compressed after a base."""

BASE = struct.Struct("<QII")
"""The fields of a `BlockBase`, before the frame."""

CACHE_BYTES = 32 * 1024 * 1024
"""Size of the cache of decompressed blocks. A walk over the history needs one block for each folder
that often changes, so with a quarter of this, 32 such folders already push each other out."""

BASES_BYTES = (MAX_STEPS + 1) * BLOCK_BYTES
"""Size of a cache that is enough to read a pack in its order: one block, and its bases."""


class BlockBase(NamedTuple):
    """The object that a block is compressed after.

    The fields are the distance in bytes back to the object's block, and the object's start and
    length in that block's content.
    """

    distance: int
    start: int
    length: int


class StoredBlock(NamedTuple):
    """A stored block: its encoding, the length of its content, and its payload."""

    encoding: int
    length: int
    payload: bytes

    def encoded(self) -> bytes:
        """Return the bytes of the block with its header."""
        return BLOCK.pack(BLOCK_TAG, self.encoding, len(self.payload), self.length) + self.payload


class BlockCache:
    """The contents of the most recently used blocks, up to `max_bytes`."""

    def __init__(self, max_bytes: int = CACHE_BYTES) -> None:
        self._max_bytes = max_bytes
        self._blocks: dict[tuple[str, int], bytes] = {}
        self._bytes = 0

    def get(self, key: str, offset: int) -> bytes | None:
        """Return the block at `offset` of the pack `key`, or None if it is not cached."""
        block = self._blocks.pop((key, offset), None)
        if block is not None:
            self._blocks[key, offset] = block  # now the most recently used one
        return block

    def put(self, key: str, offset: int, block: bytes) -> None:
        """Add a block, and drop the least recently used ones."""
        self._bytes += len(block) - len(self._blocks.pop((key, offset), b""))
        self._blocks[key, offset] = block
        while self._bytes > self._max_bytes and len(self._blocks) > 1:
            oldest = next(iter(self._blocks))
            self._bytes -= len(self._blocks.pop(oldest))

    def discard(self, keys: Collection[str]) -> None:
        """Drop all blocks of the packs with these keys."""
        for key, offset in list(self._blocks):
            if key in keys:
                self._bytes -= len(self._blocks.pop((key, offset), b""))


def encode_block(
    content: bytes | bytearray,
    *,
    after: tuple[BlockBase, bytes] | None = None,
    quick: bool = False,
) -> bytes:
    """Return a block with its header. It is compressed if that makes it smaller.

    `after` is a base with its bytes. For `quick`, see `compressed`.
    """
    if after is None:
        encoding = ZSTD
        stored = compressed(content, quick=quick)
    else:
        base, base_bytes = after
        encoding = AFTER
        stored = BASE.pack(*base) + compressed(content, base_bytes, quick=quick)
    if len(stored) >= len(content):
        encoding = UNCOMPRESSED
        stored = bytes(content)
    return StoredBlock(encoding, len(content), stored).encoded()


def block_after(base: BlockBase, frame: bytes, length: int) -> bytes:
    """Return a block from a frame that was compressed after `base`."""
    return StoredBlock(AFTER, length, BASE.pack(*base) + frame).encoded()


def block_lengths(head: bytes, name: str) -> tuple[int, int, int]:
    """Return encoding, stored length and content length from a header. Raises Corrupt."""
    if len(head) != BLOCK.size or not head.startswith(BLOCK_TAG):
        raise Corrupt(f"the index of the pack {name} refers to a block that does not exist")
    _, encoding, stored, length = BLOCK.unpack(head)
    if encoding > AFTER or max(stored, length) > MAX_BLOCK_BYTES:
        raise Corrupt(f"a block of the pack {name} has encoding {encoding} and {length} bytes")
    return encoding, stored, length


def split_base(block: StoredBlock, name: str) -> tuple[StoredBlock, BlockBase | None]:
    """Split the base from the payload of a block, if it has one."""
    if block.encoding != AFTER:
        return block, None
    if len(block.payload) < BASE.size:
        raise Corrupt(f"a block of the pack {name} is truncated")
    frame = block.payload[BASE.size :]
    return StoredBlock(AFTER, block.length, frame), BlockBase(*BASE.unpack_from(block.payload))


def read_block(
    offset: int, stored_at: Callable[[int], StoredBlock], cache: BlockCache, name: str
) -> bytes:
    """Return the content of the block at `offset` of the pack `name`.

    `stored_at` returns the stored block at an offset. Raises Corrupt for a damaged block or base.
    """
    # Follow the bases back to a block that is cached, or has no base.
    waiting: list[tuple[int, StoredBlock, BlockBase]] = []
    content = cache.get(name, offset)
    while content is None:
        block, base = split_base(stored_at(offset), name)
        if base is None:
            content = open_block(block, name)
            cache.put(name, offset, content)
            break
        if not 0 < base.distance <= offset or len(waiting) == MAX_STEPS:
            raise Corrupt(f"a block of the pack {name} has too many bases, or an invalid one")
        waiting.append((offset, block, base))
        offset -= base.distance
        content = cache.get(name, offset)
    # Then decompress forwards: each block contains the base of the next one.
    while waiting:
        offset, block, base = waiting.pop()
        before = content[base.start : base.start + base.length]
        if len(before) != base.length:
            raise Corrupt(f"a block of the pack {name} has a base outside the other block")
        content = open_block(block, name, before)
        cache.put(name, offset, content)
    return content


def open_block(block: StoredBlock, name: str, before: bytes = b"") -> bytes:
    """Return the content of a block whose payload is only a frame, compressed after `before`."""
    if block.encoding != UNCOMPRESSED:
        what = f"a block of the pack {name}"
        return decompressed(block.payload, block.length, before, name=what)
    if len(block.payload) != block.length:
        raise Corrupt(f"a block of the pack {name} is truncated")
    return block.payload


_MIN_PREFIX = 8  # zstd ignores shorter ones

_QUICK: Mapping[int, int] = {
    zstd.CompressionParameter.compression_level: 1,
    zstd.CompressionParameter.checksum_flag: 1,
}
_COMPACT: Mapping[int, int] = {
    zstd.CompressionParameter.compression_level: 3,
    zstd.CompressionParameter.checksum_flag: 1,
}
_MAX_NEAR_BYTES = 1024 * 1024
_LONG_DISTANCE: Mapping[int, int] = {
    **_COMPACT,
    # Low levels only find repeated data within about a megabyte; this option finds it further back.
    # It takes three times as long for data that can't be compressed.
    zstd.CompressionParameter.enable_long_distance_matching: 1,
    zstd.CompressionParameter.window_log: 24,
}


def compressed(data: bytes | bytearray, before: bytes = b"", *, quick: bool = False) -> bytes:
    """Return `data` as one zstd frame with a checksum, which refers to `before`.

    The reader must have `before`. `quick` is for when a user is waiting: disks are rarely faster.
    """
    if quick:
        options = _QUICK
    elif len(before) + len(data) <= _MAX_NEAR_BYTES:
        options = _COMPACT
    else:
        options = _LONG_DISTANCE
    try:
        return zstd.compress(data, options=options, zstd_dict=_prefix(before))
    except zstd.ZstdError as error:  # any data can be compressed, but it takes memory
        raise MemoryError(str(error)) from None


def decompressed(frame: bytes, length: int, before: bytes = b"", *, name: str = "a block") -> bytes:
    """Return the `length` bytes of `frame`, which was compressed after `before`.

    Raises Corrupt if there are fewer or more; the message calls them `name`. It never creates more
    than `length` + 1 bytes, whatever the frame says.
    """
    decompressor = zstd.ZstdDecompressor(zstd_dict=_prefix(before))
    try:
        data = decompressor.decompress(frame, length + 1)
        has_unread_input = not decompressor.eof and not decompressor.needs_input
        if len(data) == length and has_unread_input:
            # Either only the end of the frame is left, or it has too much content.
            data += decompressor.decompress(b"", 1)
    except zstd.ZstdError as error:
        raise Corrupt(f"{name} cannot be decompressed: {error}") from None
    if len(data) != length or not decompressor.eof or decompressor.unused_data:
        raise Corrupt(f"{name} does not have the expected {length} bytes")
    return data


def _prefix(before: bytes) -> tuple[zstd.ZstdDict, int] | None:
    return zstd.ZstdDict(before, is_raw=True).as_prefix if len(before) >= _MIN_PREFIX else None
