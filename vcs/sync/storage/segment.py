"""Segments: what one push adds to a storage, and which of them a compaction replaces.

Format: docs/formats/storage.md.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_codec import decode_branches_and_tags, decode_count, encode_branches_and_tags
from pyvcs.sync.storage.files import HASH
from pyvcs.sync.transfer.merge_refs import check_refs

SEGMENTS = "segments"
PACKS = "packs"
SEGMENT_NAME = re.compile(rf"{SEGMENTS}/([0-9]{{12}})-{HASH}")
PACK_NAME = re.compile(rf"{PACKS}/{HASH}")
MAX_NUMBER = 10**12 - 1

MAX_INLINE_BYTES = 64 * 1024
"""Up to this many bytes of blocks follow the header of a segment. More go into packs."""

MAX_REWRITE_BYTES = 32 * 1024 * 1024
"""A compaction replaces at most this much, so that no push takes much longer than it must."""


@dataclass(frozen=True, slots=True)
class Header:
    """The first line of a segment.

    The segment has all objects that `heads` reach, except those that `needs` reach. These are in
    segments below its `level`. `refs` are the branches and tags that changed. `packs` are the files
    with its blocks, in order and with their sizes. It has all commits and refs of the segments that
    it `replaces`.
    """

    level: int
    refs: Refs
    heads: tuple[Oid, ...]
    needs: tuple[Oid, ...]
    packs: Mapping[str, int]
    replaces: tuple[str, ...]


@dataclass(frozen=True)
class Segment:
    """A file in `segments/`: its name, its size in bytes, and its header.

    A busy folder has hundreds of replaced segments, of which a sync only needs the header's `packs`
    and `replaces`. So these two are repeated here, and the header is decoded at first use.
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
        """The number in its name."""
        return number_of(self.name)

    @property
    def total_size(self) -> int:
        """Its size with that of its packs."""
        return self.size + sum(self.packs.values())


def number_of(name: str) -> int:
    """Return the number in the name of a segment."""
    return int(name.removeprefix(f"{SEGMENTS}/").partition("-")[0])


def by_level(segments: Iterable[Segment]) -> list[Segment]:
    """Sort segments by level. A replacement comes before the segments that it replaces."""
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
    """Return the segment with this header. Ignores unknown fields; raises one of DECODE_ERRORS."""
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


def compaction_start(sizes: Sequence[int]) -> int:
    """Return where the run of segments begins that a compaction would replace.

    `sizes` are those of all segments, by level. The run is the longest at the end whose first is at
    most twice the size of the rest. So a byte is written again only when its segment grows by half.

    >>> compaction_start([900, 40, 10, 10, 10]), compaction_start([900, 10])
    (1, 2)
    """
    start = len(sizes)
    later_bytes = 0
    for index in reversed(range(len(sizes))):
        size = sizes[index]
        if size <= 2 * later_bytes and size + later_bytes <= MAX_REWRITE_BYTES:
            start = index
        later_bytes += size
    return start
