"""Keep a replica in sync with a remote, for `Document.follow`.

Idea.        A server announces each new tip of a branch. The follower syncs when that differs from
             its own tip, so it makes no requests while nothing happens. Other remotes can't
             announce anything: their tip counts as new at intervals.
Invariant.   Events only decide when to sync. If their stream ends, a sync follows, which brings
             what was missed, or raises the error that the server has for us.
"""

from __future__ import annotations

import asyncio
import logging
import random
import time
from contextlib import suppress

from pyvcs.errors import ConnectionLost, PyvcsError
from pyvcs.ext.watch.gossip import EVERY_SECONDS, backoff_seconds
from pyvcs.operations.remotes import address_of, is_url
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from pyvcs.sync.transports.open_url import is_http, token_for

RETRY_SECONDS = 1.0
"""The average pause after a failure. It doubles with each further one."""

_log = logging.getLogger(__name__)


class Follower:
    """Syncs with one remote. `token` is for a server."""

    def __init__(self, replica: Replica, remote: str, token: str | None) -> None:
        self._replica, self._remote, self._token = replica, remote, token
        self._theirs = object()
        """The tip that the server announced, or a new object if we don't know it."""
        self._synced: tuple[str, object] | None = None
        """Our tip and theirs, before the last sync that succeeded."""
        self._failures, self._retry_at = 0, 0.0
        self._listener: tuple[str, asyncio.Task[None]] | None = None

    def sync(self) -> bool:
        """Sync now; return whether that succeeded. Raises the errors that a retry won't solve."""
        try:
            sync(self._replica, self._remote, token=self._token)
        except ConnectionLost as error:
            if not self._failures:
                _log.warning("%s; pyvcs keeps your edits, and tries again", error.message)
            self._failures += 1
            self._retry_at = time.monotonic() + _pause(self._failures)
        else:
            self._failures = 0
        return not self._failures

    async def sync_if_due(self) -> None:
        """Sync if the current branch has moved on either side. It listens until `stop`."""
        refs = self._replica.refs
        branch = refs.position.branch or ""
        if self._listener is None or self._listener[0] != branch:
            self.stop()
            self._listener = branch, asyncio.create_task(self._listen(branch))
        tips = ours, theirs = str(refs.tips.get(branch, "")), self._theirs
        is_due = ours != theirs and tips != self._synced and time.monotonic() >= self._retry_at
        if is_due and await asyncio.to_thread(self.sync):
            self._synced = tips

    def stop(self) -> None:
        """Stop listening."""
        if self._listener is not None:
            self._listener[1].cancel()
            self._listener, self._theirs = None, object()

    async def _listen(self, branch: str) -> None:
        address = address_of(self._replica, self._remote)
        if is_http(address):
            await self._listen_to_server(address, branch)
        while True:  # a look at a folder costs no request
            await asyncio.sleep(EVERY_SECONDS if is_url(address) else 0.1)
            self._theirs = object()

    async def _listen_to_server(self, url: str, branch: str) -> None:
        from pyvcs.sync.transports.http import announced_tips

        failures = 0
        while True:
            with suppress(PyvcsError):  # the next sync reports it
                async for tip in announced_tips(
                    url, token_for(self._replica, url, self._token), branch
                ):
                    if failures:  # the server is back
                        failures, self._retry_at = 0, 0.0
                    self._theirs = tip
            self._theirs = object()
            failures += 1
            await asyncio.sleep(_pause(failures))


def _pause(failures: int) -> float:
    """Return seconds to wait. They are random, so that followers don't all come back at once."""
    return random.uniform(0.5, 1.5) * backoff_seconds(failures, RETRY_SECONDS)
