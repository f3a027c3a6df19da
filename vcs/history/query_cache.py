"""A cache of recent logs and blames, so that repeating a query costs only the new commits.

Every key contains the id of a commit, and the history of a commit never changes. So no entry can
become stale, and a commit, a repack or a filter needn't invalidate any. Nothing is written to disk.
"""

from collections import OrderedDict
from collections.abc import Hashable
from threading import Lock
from typing import Any, NamedTuple

MAX_BYTES = 32 * 1024 * 1024


class _Entry(NamedTuple):
    value: object
    size: int


class QueryCache:
    """The most recently used results for one repository. Threads may share it."""

    def __init__(self, max_bytes: int = MAX_BYTES) -> None:
        self._max_bytes = max_bytes
        self._lock = Lock()
        self._entries: OrderedDict[Hashable, _Entry] = OrderedDict()
        self._bytes = 0

    def get(self, key: Hashable) -> Any:
        """Return a cached value, or None. The caller must not change it."""
        with self._lock:
            if key not in self._entries:
                return None
            self._entries.move_to_end(key)
            return self._entries[key].value

    def put(self, key: Hashable, value: object, *, size: int) -> None:
        """Add a value that takes about `size` bytes, and evict the least recently used ones."""
        if size > self._max_bytes:
            return
        with self._lock:
            if replaced := self._entries.pop(key, None):
                self._bytes -= replaced.size
            self._entries[key] = _Entry(value, size)
            self._bytes += size
            while self._bytes > self._max_bytes:
                _, evicted = self._entries.popitem(last=False)
                self._bytes -= evicted.size
