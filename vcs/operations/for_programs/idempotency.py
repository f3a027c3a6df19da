"""Make saves idempotent: find the commit that an earlier attempt of the same request has made.

A program can give a save a request id, so that it can safely retry. A hash of that id and the
author, the *request key*, is stored in the commit itself. A separate table could disagree with the
history after a crash, and wouldn't reach other replicas when they sync.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from itertools import takewhile

from blake3 import blake3

from pyvcs.identity import Identity
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica

DAY_MS = 24 * 60 * 60 * 1000


def request_key(request: str, author: Identity) -> bytes:
    """Hash a request id and its author into 32 hex digits, by which a retried save is recognized.

    The author is included so that one user's request ids can't collide with another's.
    """
    parts = (part.encode(errors="surrogatepass") for part in (request, str(author)))
    return blake3(b"".join(blake3(part).digest() for part in parts)).hexdigest(16).encode()


class RecentRequests:
    """An index from request keys to the commits of the last 24 hours, to detect retried saves.

    Use it only inside a transaction.

    Idea.        A retry usually has the same base commit, `onto`, so we search the commits after
                 that. But a program that reads the data again before retrying has a base that
                 already includes its first attempt. So we also search the last 24 hours.
    Cost.        One call a day reads 24 hours of commits. Other calls read only the new commits.
    """

    def __init__(self) -> None:
        self._commits: defaultdict[bytes, set[Oid]] = defaultdict(set)
        self._indexed_tip: Oid | None = None
        self._expires_ms = 0

    def find(self, replica: Replica, key: bytes, *, tip: Oid, onto: Oid | None) -> Oid | None:
        """Return the commit in the history of `tip` that has this request key, or None."""
        self._catch_up(replica, tip)
        if onto is not None and not _is_recent(replica, onto):
            self._add(replica, replica.history.missing(wants=[tip], haves=[onto]))
        for commit in sorted(self._commits.get(key, ())):
            # An `undo` may have taken the commit off the branch, and `gc` may have removed it.
            if replica.store.has(commit) and replica.history.is_ancestor(commit, tip):
                return commit
        return None

    def _catch_up(self, replica: Replica, tip: Oid) -> None:
        """Add the new commits up to `tip` to the index. Rebuild it daily, to drop old entries."""
        history, indexed, now_ms = replica.history, self._indexed_tip, replica.now_ms()
        if indexed is not None and now_ms < self._expires_ms and replica.store.has(indexed):
            self._add(replica, history.missing(wants=[tip], haves=[indexed]))
        else:
            self._commits.clear()
            ancestors = history.latest_first([tip])
            self._add(replica, takewhile(lambda oid: _is_recent(replica, oid), ancestors))
            self._expires_ms = now_ms + DAY_MS
        self._indexed_tip = tip

    def _add(self, replica: Replica, commits: Iterable[Oid]) -> None:
        for oid in commits:
            if key := replica.store.commit(oid).request_key:
                self._commits[key].add(oid)


def _is_recent(replica: Replica, commit: Oid) -> bool:
    return replica.now_ms() - replica.store.commit(commit).clock.milliseconds <= DAY_MS
