"""Cache files: a magic number, a checksum, and a value in the format of `marshal`.

`marshal` is the fastest format, and every command reads such caches. It trusts its input, so the
checksum is verified first. Damaged files, and those of other versions, count as missing.
"""

from __future__ import annotations

import marshal
from typing import Any

from blake3 import blake3

_HASH_BYTES = 32


def with_checksum(magic: bytes, value: Any) -> bytes:
    """Return the bytes of a cache file with this value."""
    body = marshal.dumps(value)
    return magic + blake3(body).digest() + body


def checked(magic: bytes, content: bytes | None) -> Any:
    """Return the value in a cache file, or None if the file can't be used."""
    if content is None or content[: len(magic)] != magic:
        return None
    start = len(magic) + _HASH_BYTES
    body = memoryview(content)[start:]
    if content[len(magic) : start] != blake3(body).digest():
        return None
    try:
        return marshal.loads(body)
    except (ValueError, EOFError, TypeError):
        return None  # written by another version of Python
