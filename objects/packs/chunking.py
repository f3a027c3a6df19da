"""Content-defined chunking of large blobs, so that an edit changes few chunks.

The position of a cut depends on the bytes around it, not on its offset (FastCDC, Xia et al., USENIX
ATC 2016, in the version of 2020). So one byte inserted in the middle moves no other cut. Chunks
only matter for storage: the oid of a blob is the hash of its whole content, and two replicas may
cut it differently.

pyfastcdc makes the cuts. It is compiled, has wheels for Linux (x86 and ARM), macOS and Windows, and
its pure-Python fallback makes the same cuts. fastcdc 1.7 is as fast, but has no wheel for ARM
Linux.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Protocol

MIN_CHUNK, AVERAGE_CHUNK, MAX_CHUNK = 64 * 1024, 128 * 1024, 512 * 1024
"""Sizes of chunks in bytes. All blobs larger than MAX_CHUNK are stored in chunks, and no others. So
a chunk is never stored in chunks itself."""


class Readable(Protocol):
    """An open file, or another stream of bytes."""

    def read(self, size: int, /) -> bytes:
        """Return up to `size` bytes, or b"" at the end."""


def chunks(stream: Readable) -> Iterator[bytes]:
    """Yield the chunks of `stream`. Memory: a few times MAX_CHUNK, whatever its length."""
    from pyfastcdc import FastCDC

    cutter = FastCDC(AVERAGE_CHUNK, min_size=MIN_CHUNK, max_size=MAX_CHUNK)
    for chunk in cutter.cut_stream(stream):
        yield bytes(chunk.data)
