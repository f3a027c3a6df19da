"""Encode and decode blocks: groups of objects that are compressed together for transfer.

Blocks have the same format as in pack files, so a received block can be stored unchanged. They need
no index, because each record (an object, or the chunk list of a large blob) starts with its kind
and length.

A *thin* block is compressed against objects that the receiver has, its *bases*: earlier versions of
the same files and folders. So it is little larger than the changes.

Objects are sent in dependency order: whatever an object refers to is in the same block, is in an
earlier block, or is already at the receiver.
"""

import re
import struct
from collections.abc import Iterator
from dataclasses import dataclass

from pyvcs.errors import RemoteProtocolError
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, BLOCK, MAX_BLOCK_BYTES, StoredBlock, block_lengths

SHORT_OID_BYTES = 8
"""Length of short oids. If two oids share one, the sync fails, but objects are never confused."""

type ShortOid = bytes

MAX_BASES = 4096
"""The maximum length of each of the two lists in `Bases`."""

MAX_BASES_BYTES = 8 * 1024 * 1024
"""The maximum total size of a block's bases. Both sides hold them in memory."""

BASES = struct.Struct("<HH")
"""The lengths of `Bases.common` and `Bases.numbers`, at the start of a thin block's payload."""

MAX_BLOCK = BLOCK.size + MAX_BLOCK_BYTES
"""The maximum size of a block with its header, which limits how much a receiver buffers."""

_NUMBER_BYTES = 4
_HEAD = re.compile(rb"([a-z]+) (0|[1-9][0-9]{0,18})\0")
_WHERE = "stream"
_KINDS = {kind.value.encode(): kind for kind in Kind} | {b"chunks": Kind.BLOB}


@dataclass(frozen=True, slots=True)
class Bases:
    """The objects that serve as the compression dictionary for a block of transferred objects.

    The receiver must already have them. `common` lists objects from commits that both sides have,
    by abbreviated id. `numbers` lists objects sent earlier in the same request or response, by
    their position in it, counted from 0.
    """

    common: tuple[ShortOid, ...] = ()
    numbers: tuple[int, ...] = ()


type WireRecord = tuple[int, int, Kind, bool]
"""One record of a block: its start and end (without the header of a chunk list), its kind, and
whether it is a chunk list."""


def short(oid: Oid) -> ShortOid:
    """Return the abbreviated object id that the sync protocol uses: its first 8 bytes."""
    return oid[:SHORT_OID_BYTES]


def thin_block(length: int, bases: Bases, compressed: bytes) -> bytes:
    """Encode a block of objects that was compressed against `bases`, which the receiver has.

    `length` is the size of the content before compression.
    """
    numbers = struct.pack(f"<{len(bases.numbers)}I", *bases.numbers)
    counts = BASES.pack(len(bases.common), len(bases.numbers))
    payload = b"".join([counts, *bases.common, numbers, compressed])
    return StoredBlock(AFTER, length, payload).encoded()


def split_block(block: bytes) -> tuple[StoredBlock, Bases]:
    """Parse a received block into its compressed data and the objects needed to decompress it.

    Raises RemoteProtocolError or Corrupt for wrong lengths, before memory is allocated for them.
    """
    encoding, stored, length = block_lengths(block[: BLOCK.size], _WHERE)
    _check_length(block, stored)
    bases, begin = _bases_of(block) if encoding == AFTER else (Bases(), BLOCK.size)
    return StoredBlock(encoding, length, block[begin:]), bases


def _check_length(block: bytes, stored: int) -> None:
    if len(block) != BLOCK.size + stored:
        raise RemoteProtocolError(
            f"the other side sent a block of {len(block) - BLOCK.size} bytes, not {stored}"
        )


def _bases_of(block: bytes) -> tuple[Bases, int]:
    """Parse a block's list of delta bases. Return it, and the offset of the compressed data."""
    at = BLOCK.size + BASES.size
    if len(block) < at:
        raise RemoteProtocolError("the other side sent a truncated thin block")
    named, numbered = BASES.unpack_from(block, BLOCK.size)
    end = at + named * SHORT_OID_BYTES
    if max(named, numbered) > MAX_BASES or end + numbered * _NUMBER_BYTES > len(block):
        raise RemoteProtocolError(f"the other side sent a block with {named} and {numbered} bases")
    common = tuple(
        block[start : start + SHORT_OID_BYTES] for start in range(at, end, SHORT_OID_BYTES)
    )
    numbers = struct.unpack_from(f"<{numbered}I", block, end)
    return Bases(common, numbers), end + numbered * _NUMBER_BYTES


def records(content: bytes) -> Iterator[WireRecord]:
    """Yield (start, end, kind, is_chunk_list) for each object in a decompressed block.

    Raises RemoteProtocolError if an object is truncated or has an invalid header.
    """
    at = 0
    size = len(content)
    while at < size:
        header = _HEAD.match(content, at)
        if header is None:
            raise _invalid_record(at)
        kind_name, length = header.groups()
        end = header.end() + int(length)
        if kind_name not in _KINDS or end > size:
            raise _invalid_record(at)
        # The header is part of an object's canonical bytes, but not of a chunk list.
        is_chunk_list = kind_name == b"chunks"
        start = header.end() if is_chunk_list else at
        yield start, end, _KINDS[kind_name], is_chunk_list
        at = end


def _invalid_record(at: int) -> RemoteProtocolError:
    return RemoteProtocolError(f"the other side sent a block with no valid object at byte {at}")
