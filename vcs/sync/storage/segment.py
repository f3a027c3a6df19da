"""Define segments, the immutable files that pushes add to a folder or bucket remote.

This module encodes and decodes their headers, and chooses which segments to compact into one when
there are too many. docs/formats/storage.md specifies the format.
"""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_codec import decode_branches_and_tags, decode_count, encode_branches_and_tags
from pyvcs.sync.storage.file_codec import HASH
from pyvcs.sync.transfer.merge_refs import check_refs

SEGMENTS = "segments"
PACKS = "packs"
REQUESTS = "requests"
SEGMENT_NAME = re.compile(rf"{SEGMENTS}/([0-9]{{12}})-{HASH}")
PACK_NAME = re.compile(rf"{PACKS}/{HASH}")
CLAIM_NAME = re.compile(rf"{REQUESTS}/{HASH}")
MAX_NUMBER = 10**12 - 1

MAX_INLINE_BYTES = 64 * 1024
"""Object data up to this size is stored in the segment file itself. Larger data goes into packs."""

MAX_REWRITE_BYTES = 32 * 1024 * 1024
"""The most data that one compaction rewrites, so that it doesn't delay a push for long."""


@dataclass(frozen=True, slots=True)
class Header:
    """The first line of a segment file, which describes one push to a folder or bucket remote.

    level       its place in the dependency order: it only depends on segments of lower levels
    refs        the branches and tags that changed
    heads       its newest commits and tags. It contains all objects reachable from them, except
                those reachable from `needs`
    needs       the commits and tags that a reader must get from other segments first
    packs       the name and size of each file that holds its objects, in order
    replaces    the names of older segments whose commits and refs it includes
    """

    level: int
    refs: Refs
    heads: tuple[Oid, ...]
    needs: tuple[Oid, ...]
    packs: Mapping[str, int]
    replaces: tuple[str, ...]


@dataclass(frozen=True)
class Segment:
    """The file that one push adds to a folder or bucket remote: its name, byte size and header.

    The header is decoded lazily, because a busy remote has hundreds of obsolete segments. A sync
    only needs the header fields `packs` and `replaces` of those, so these two are duplicated here.
    """

    name: str
    size: int
    packs: Mapping[str, int]
    replaces: tuple[str, ...]
    encoded_header: bytes

    @classmethod
    def from_header(cls, name: str, size: int, header: Header) -> Segment:
        """Return the segment with this name, size in bytes, and header."""
        return cls(name, size, header.packs, header.replaces, encode_header(header))

    @cached_property
    def header(self) -> Header:
        """The decoded header."""
        return _decode_header(self.encoded_header)

    @property
    def number(self) -> int:
        """The sequence number in the segment's file name, `segments/NUMBER-HASH`."""
        return number_of(self.name)

    @property
    def total_size(self) -> int:
        """The combined size in bytes of the segment file and its pack files."""
        return self.size + sum(self.packs.values())


def number_of(name: str) -> int:
    """Extract the sequence number from a file name of the form `segments/NUMBER-HASH`."""
    return int(name.removeprefix(f"{SEGMENTS}/").partition("-")[0])


def by_level(segments: Iterable[Segment]) -> list[Segment]:
    """Sort segments by ascending level, so that each comes after the ones it depends on.

    Within a level, the newest is first, so a compacted segment precedes the ones it replaces.
    """
    return sorted(
        segments, key=lambda segment: (segment.header.level, -segment.number, segment.name)
    )


def encode_header(header: Header) -> bytes:
    """Return a header as one line of JSON, without the newline."""
    document = {
        "level": header.level,
        **encode_branches_and_tags(header.refs),
        "heads": [str(oid) for oid in header.heads],
        "needs": [str(oid) for oid in header.needs],
        "packs": list(header.packs.items()),
        "replaces": header.replaces,
    }
    return json.dumps(document, separators=(",", ":")).encode()


def decode_segment(name: str, size: int, line: bytes) -> Segment:
    """Build a `Segment` from a file's name, its size, and its first line, the JSON header.

    Unknown fields are ignored. Raises one of DECODE_ERRORS if the header is invalid.
    """
    header = _decode_header(line)
    if header.level > number_of(name):
        raise ValueError("the level is above the number")
    return Segment.from_header(name, size, header)


def _decode_header(line: bytes) -> Header:
    document = json.loads(line)
    header = Header(
        level=decode_count(document["level"]),
        refs=decode_branches_and_tags(document),
        heads=tuple(map(Oid.from_hex, document["heads"])),
        needs=tuple(map(Oid.from_hex, document["needs"])),
        packs={
            _checked_name(PACK_NAME, pack): decode_count(size) for pack, size in document["packs"]
        },
        replaces=tuple(_checked_name(SEGMENT_NAME, old) for old in document["replaces"]),
    )
    check_refs(header.refs)
    return header


def _checked_name(pattern: re.Pattern[str], name: Any) -> str:
    if not pattern.fullmatch(name):
        raise ValueError("a name is not valid")
    return str(name)


def compaction_start(sizes: Sequence[int], max_bytes: int = MAX_REWRITE_BYTES) -> int:
    """Choose which segment files to compact into one, and return the index of the first.

    `sizes` lists the size of every segment, lowest level (oldest data) first. The choice is the
    longest suffix whose first segment is at most twice as large as the rest together, up to a total
    of `max_bytes`. This avoids rewriting a large segment just to add a little data to it.
    Returns `len(sizes)` if there is nothing to compact.

    >>> compaction_start([900, 40, 10, 10, 10]), compaction_start([900, 10])
    (1, 2)
    """
    start = len(sizes)
    later_bytes = 0
    for index in reversed(range(len(sizes))):
        size = sizes[index]
        if size <= 2 * later_bytes and size + later_bytes <= max_bytes:
            start = index
        later_bytes += size
    return start
