"""Make saves idempotent: find the commit that an earlier attempt of the same request has made.

A program can give a save a request id, so that it can safely retry. A hash of that id and the
author, the *request key*, is stored in the commit itself. A separate table could disagree with the
history after a crash, and wouldn't reach other replicas when they sync. So our index is a cache.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from blake3 import blake3

from pyvcs.identity import Identity
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.cache_file import read_cache, with_checksum

KEY = "requests"
_MAGIC = b"pyvcsRQ\x01"

MAX_UNWRITTEN = 256
"""The cache is written once it lacks this many commits, which a new process has to read."""

_KEY_DIGITS = 12
_OID_BYTES = 8
"""An entry has only the start of a key and of an oid, because its commit is checked anyway."""


def request_key(request: str, author: Identity) -> bytes:
    """Hash a request id and its author into 32 hex digits, by which a retried save is recognized.

    The author is included so that one user's request ids can't collide with another's.
    """
    parts = (part.encode(errors="surrogatepass") for part in (request, str(author)))
    return blake3(b"".join(blake3(part).digest() for part in parts)).hexdigest(16).encode()


class RequestIndex:
    """An index from request keys to commits, to detect retried saves of any age.

    Use it only inside a transaction.

    Invariant.   Each commit with a request key that one of `_heads` reaches has an entry. Other
                 entries do no harm. So any process may replace the cache with its own index.
    Cost.        20 bytes for each request. Without the cache, a call reads all commits. Otherwise,
                 it reads the new ones, and searches the bytes of the entries.
    """

    def __init__(self) -> None:
        self._entries = bytearray()
        self._heads: dict[str, list[bytes]] = {}
        """The heads of each branch when it was last indexed. Its tip may not outlive a `gc`."""
        self._unwritten = 0

    def find(self, replica: Replica, refs: Refs, key: bytes, *, branch: str) -> Oid | None:
        """Return the commit in the history of `branch` that has this request key, or None."""
        store = replica.store
        self._catch_up(replica, branch, refs.branch(branch).oids)
        named = {oid for prefix in self._oid_prefixes(key) for oid in store.by_prefix(prefix)}
        # An `undo` may have taken a commit off the branch, and `gc` may have removed it.
        for commit in sorted(store.commits_of(named)):
            has_key = key in store.commit(commit).request_keys
            if has_key and replica.history.is_ancestor(commit, refs.tips[branch]):
                return commit
        return None

    def _oid_prefixes(self, key: bytes) -> Iterator[str]:
        at = 0
        while (found := self._entries.find(key[:_KEY_DIGITS], at)) >= 0:
            start = found + _KEY_DIGITS
            yield self._entries[start : start + _OID_BYTES].hex()
            at = found + 1

    def _catch_up(self, replica: Replica, branch: str, heads: Sequence[Oid]) -> None:
        """Add the commits that are new on a branch, and write the cache if that is due."""
        if not self._heads and (cached := read_cache(replica.backend, KEY, _MAGIC)):
            self._heads, self._entries = cached[0], bytearray(cached[1])
        # A new branch shares most of its history with others.
        known = self._heads.get(branch) or [oid for each in self._heads.values() for oid in each]
        haves = replica.store.commits_of(map(Oid, known))
        if not haves:
            self._heads, self._entries = {}, bytearray()
        new = replica.history.missing(wants=heads, haves=haves)
        for oid in new:
            for key in replica.store.commit(oid).request_keys:
                self._entries += key[:_KEY_DIGITS] + oid[:_OID_BYTES]
        self._heads[branch] = list(map(bytes, heads))
        self._unwritten += len(new)
        if self._unwritten >= MAX_UNWRITTEN:
            self._unwritten = 0
            with suppress(OSError):
                overwrite(replica.backend, KEY, with_checksum(_MAGIC, (self._heads, self._entries)))
