"""The interface of a backend: bytes by key, and which keys are valid.

A key is a relative path of lower-case ASCII words, joined by `/` (`objects/ab12.pack`, `refs`). Any
other key raises ValueError; `is_key` is the exact rule. A key is never the folder of another
one. There are two kinds of keys, and the caller knows which is which:

- **write-once**: packs, which are named by their content. `writer` publishes them atomically.
- **mutable**: refs, the operation log, the commit graph. `swap` replaces one by compare-and-swap,
  `append` extends one, and `extend` does so if several processes may write at the same time.

When a call returns, its result is on disk (or whatever a backend uses). After a crash, each key has
its old or its new value, never a mix. If the system fails (disk full, no permission, read-only),
the call raises OSError, and no key changes.
"""

import re
from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager
from mmap import mmap
from typing import Protocol

type View = bytes | mmap

MAX_KEY_LENGTH = 255
"""This also ends a listing in a peer that has thousands of folders inside each other."""

_WORD = r"(?!\.|tmp-|lock-)[a-z0-9._-]+"
_KEY = re.compile(f"{_WORD}(?:/{_WORD})*")


class BackendWriter(Protocol):
    """A stream for writing a key. The key appears when it is published."""

    def write(self, data: bytes | memoryview) -> int:
        """Append bytes, and return their number."""

    def read_back(self, start: int, length: int) -> bytes:
        """Return `length` of the written bytes from `start`, or fewer at the end."""

    def publish(self, key: str) -> None:
        """Flush the stream, and publish it under `key` atomically.

        Write-once keys are named by their content. So if the key exists, it has the same content,
        or is damaged: a backend on this machine replaces it.
        """


class Backend(Protocol):
    """Bytes by key. All methods are idempotent, so callers may repeat them after a failure."""

    is_foreign: bool
    """Whether a peer may have written the bytes, so that they deserve no more trust than a sync."""

    def read(self, key: str) -> bytes | None:
        """Return all bytes of `key`, or None if it doesn't exist."""

    def read_range(self, key: str, start: int, length: int) -> bytes:
        """Return `length` bytes from `start`, or fewer at the end. Raises ObjectMissing."""

    def view(self, key: str) -> View | None:
        """Return all bytes of `key`, memory-mapped if possible, or None if it doesn't exist.

        The view is read-only, and stays valid even if the key is deleted.
        """

    def size(self, key: str) -> int | None:
        """Return the number of bytes of `key`, or None if it doesn't exist."""

    def keys(self, prefix: str = "") -> Iterator[str]:
        """Yield every published key that starts with `prefix`, sorted, each exactly once."""

    def writer(self) -> AbstractContextManager[BackendWriter]:
        """Open a new stream. If it isn't published before the context ends, it is discarded."""

    def swap(self, key: str, *, expected: bytes | None, new: bytes) -> bool:
        """Replace `expected` (None: no key) by `new`, and return whether `key` had that value.

        If several threads or processes try this at the same time, one succeeds, and the others get
        False.
        """

    def extend(self, key: str, data: bytes, *, at: int) -> bool:
        """Append `data` if `key` has exactly `at` bytes, and return whether it had.

        If several processes call this or `swap` at the same time, one succeeds, and the others get
        False. Like `append`, it is not atomic. It does not wait for the disk.
        """

    def append(self, key: str, *data: bytes, at: int, durable: bool = True) -> None:
        """Truncate `key` to its first `at` bytes, and append `data`.

        This is not atomic: a crash or an OSError may leave only a part of `data`, with zeros for
        the rest. So callers must store how many bytes are valid. Raises ValueError if `at` is
        beyond the end; a missing key has 0 bytes. With `durable=False`, it doesn't wait for the
        disk: use this for caches.
        """

    def sweep(self) -> int:
        """Remove temporary files of killed processes, and return their number."""

    def delete(self, key: str, *, durable: bool = True) -> None:
        """Remove `key`, if it exists. On Windows, raises EBUSY if another program has it open.

        Without `durable`, a power cut may bring the key back, until its folder is next flushed.
        """

    def delete_together(self, folder: str, keys: Collection[str]) -> None:
        """Remove some keys of a folder in one step.

        After an error or a crash, either all are gone, or all are still listed below the folder,
        but perhaps under other keys. The caller must hold the lock of the repository.
        """


def overwrite(backend: Backend, key: str, new: bytes) -> None:
    """Write `new` to `key`, unless it has this value already. If several processes do, one wins.

    Use this only for data that may be lost, such as caches. For other data, use `swap` in a loop.
    """
    old = backend.read(key)
    if old != new:
        backend.swap(key, expected=old, new=new)


def is_key(text: str) -> bool:
    """Return whether the text is a key: words of `a-z 0-9 . _ -`, joined by single slashes.

    Words can't start with a dot, `tmp-` or `lock-`, because backends use such names themselves.

    >>> is_key("objects/ab12.pack"), is_key("../refs"), is_key("tmp-1f")
    (True, False, False)
    """
    return len(text) <= MAX_KEY_LENGTH and _KEY.fullmatch(text) is not None


def check_key(key: str) -> str:
    """Return the key if it is valid; otherwise raise ValueError."""
    if not is_key(key):
        raise ValueError(
            f"{key!r} is not a key: use words of a-z 0-9 . _ - joined by /, which don't start with "
            "a dot, tmp- or lock-"
        )
    return key
