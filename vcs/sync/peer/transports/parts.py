"""Split a long request into parts, which go over HTTP one by one (docs/formats/wire.md).

Idea.    The content decides where a part ends. So if a request changes a little between two
         attempts, as by a new commit, most of its parts keep their hashes, and aren't sent again.
Source.  Muthitacharoen et al., "A Low-bandwidth Network File System", 2001.
"""

import re
from collections.abc import Iterable, Iterator

from blake3 import blake3
lazy from pyfastcdc import FastCDC

MAX_PART_BYTES = 1_000_000
"""By default, nginx refuses a request of more than 1 MiB."""

MIN_PART_BYTES = 125_000
"""Only the first and the last part of a request can be shorter."""

MAX_NAMES_BYTES = 16 * 1024 * 1024
"""The size limit for a list of part hashes. It is enough for a request of about 100 GB."""

_AVERAGE_PART_BYTES = 4 * MIN_PART_BYTES
_AVERAGE_FIRST_PART_BYTES = 64_000
"""The first part is small because it contains the ref hashes, which change with every commit."""


def in_parts(request: Iterable[bytes]) -> Iterator[bytes]:
    """Split a request into parts for uploading. A request of up to MAX_PART_BYTES stays whole.

    >>> list(in_parts([b"a ", b"short ", b"request"]))
    [b'a short request']
    """
    rest = b""
    average_bytes = _AVERAGE_FIRST_PART_BYTES
    for data in request:
        rest += data
        while len(rest) > MAX_PART_BYTES:
            end = _first_cut(rest, average_bytes)
            yield rest[:end]
            rest = rest[end:]
            average_bytes = _AVERAGE_PART_BYTES
    yield rest


def part_name(part: bytes) -> str:
    """Return the hex BLAKE3 hash that identifies one part of a multipart upload."""
    return blake3(part).hexdigest()


def parse_names(text: bytes) -> list[str]:
    r"""Parse a list of upload part hashes, one per line, ignoring lines that are not a hash.

    >>> len(parse_names(b"0" * 64 + b"\n../refs"))
    1
    """
    return [name.decode() for name in re.findall(rb"(?m)^[0-9a-f]{64}$", text)]


def _first_cut(data: bytes, average_bytes: int) -> int:
    cutter = FastCDC(average_bytes, min_size=average_bytes // 4, max_size=MAX_PART_BYTES)
    return next(iter(cutter.cut_buf(data))).length
