"""Cache files: a magic number, a checksum, and a body, which is mostly in the format of `marshal`.

`marshal` is the fastest format, and every command reads such caches. It trusts its input, so the
checksum is verified first. Damaged files, and those of other versions, count as missing. So do
those in the repository of a peer, because anyone can compute a checksum. A cache that we need there
uses a safe format of its own, with `body_with_checksum`.
"""

from __future__ import annotations

import marshal
from typing import Any

from blake3 import blake3

from pyvcs.objects.backends.base import Backend

_HASH_BYTES = 32


def with_checksum(magic: bytes, value: Any) -> bytes:
    """Return the bytes of a cache file with this value."""
    return body_with_checksum(magic, marshal.dumps(value))


def read_cache(backend: Backend, key: str, magic: bytes) -> Any:
    """Return the value that `with_checksum` has encoded, or None if the file can't be used."""
    if backend.is_foreign:
        return None
    body = checked_body(magic, backend.read(key))
    if body is None:
        return None
    try:
        return marshal.loads(body)
    except (ValueError, EOFError, TypeError):
        return None  # written by another version of Python


def body_with_checksum(magic: bytes, body: bytes) -> bytes:
    """Return the bytes of a cache file that has a format of its own."""
    return magic + blake3(body).digest() + body


def checked_body(magic: bytes, content: bytes | None) -> memoryview | None:
    """Return the bytes after the checksum, or None if the file can't be used."""
    if content is None or content[: len(magic)] != magic:
        return None
    start = len(magic) + _HASH_BYTES
    body = memoryview(content)[start:]
    return body if content[len(magic) : start] == blake3(body).digest() else None
