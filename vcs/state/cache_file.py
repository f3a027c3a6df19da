"""Encode and decode cache files, which consist of a magic number, a checksum and a body.

Most bodies use Python's `marshal`, because every command reads such caches, and it is the fastest
format. But `marshal` is unsafe for invalid input, so we verify the checksum first. A file that is
damaged, or has another version of the format, is treated as missing.

A checksum doesn't protect against a crafted file, so `read_cache` also ignores all caches in the
repository of an untrusted peer. A cache that we need to read there has a safe format of its own,
and uses `body_with_checksum` and `checked_body`.
"""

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
    return parse_cache(magic, cache_bytes(backend, key))


def cache_bytes(backend: Backend, key: str) -> bytes | None:
    """Return the bytes of a cache file, unless it is missing, or belongs to a peer."""
    return None if backend.is_foreign else backend.read(key)


def parse_cache(magic: bytes, content: bytes | None) -> Any:
    """Return the value in the result of `cache_bytes`, or None if that can't be used."""
    body = checked_body(magic, content)
    if body is None:
        return None
    try:
        return marshal.loads(body)
    except ValueError, EOFError, TypeError:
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
