"""Cache files: a magic number, a checksum, and a value in the format of `marshal`.

`marshal` is the fastest format, and every command reads such caches. It trusts its input, so the
checksum is verified first. Damaged files, and those of other versions, count as missing. Anyone
can compute a checksum, so a cache that we read in the repository of a peer needs another format.
"""

from __future__ import annotations

import marshal
from typing import Any

from blake3 import blake3

_HASH_BYTES = 32


def with_checksum(magic: bytes, value: Any) -> bytes:
    """Return the bytes of a cache file with this value."""
    return body_with_checksum(magic, marshal.dumps(value))


def body_with_checksum(magic: bytes, body: bytes) -> bytes:
    """Return the bytes of a cache file that has a format of its own."""
    return magic + blake3(body).digest() + body


def checked(magic: bytes, content: bytes | None) -> Any:
    """Return the value in a cache file, or None if the file can't be used."""
    body = checked_body(magic, content)
    if body is None:
        return None
    try:
        return marshal.loads(body)
    except (ValueError, EOFError, TypeError):
        return None  # written by another version of Python


def checked_body(magic: bytes, content: bytes | None) -> memoryview | None:
    """Return the bytes after the checksum, or None if the file can't be used."""
    if content is None or content[: len(magic)] != magic:
        return None
    start = len(magic) + _HASH_BYTES
    body = memoryview(content)[start:]
    return body if content[len(magic) : start] == blake3(body).digest() else None
