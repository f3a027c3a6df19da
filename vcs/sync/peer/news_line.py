"""Learn when to sync with a remote over ssh or HTTP, from its answers to the request `News`.

For a folder on this machine, `FolderLine` in vcs/ext/wait_for_news.py has `wait` and `close`, too.

Invariant.   News only says when to sync. A line never carries commits, and never changes refs.
             A quiet login isn't renewed, but after five minutes it carries no new summary, and ends
             with the first news. So a revoked key stops working as soon as it does for syncs.
"""

import math
import random
import time
from contextlib import ExitStack
from dataclasses import replace
from threading import Event, Lock

from pyvcs.errors import (
    CannotWait,
    ConnectionLost,
    InvalidToken,
    NotARepository,
    PyvcsError,
    Refused,
    RemoteProtocolError,
)
from pyvcs.operations.remotes.other_machines import note_summaries, summaries_to_send
from pyvcs.replica import Replica
from pyvcs.state.remote import Http, Remote, Ssh
from pyvcs.sync.peer.channel import Channel
from pyvcs.sync.peer.failures import is_refusal
from pyvcs.sync.peer.transports.base import NewsTransport
from pyvcs.sync.peer.transports.open_url import open_news_transport
from pyvcs.sync.peer.transports.pipe import is_old_login
from pyvcs.sync.protocol.messages import MAX_WAIT_SECONDS, News

SILENT_SECONDS = MAX_WAIT_SECONDS + 20
"""A remote that says nothing for this long counts as lost."""

_MIN_CUT_SECONDS = 5.0
"""If a request over HTTP breaks off after this time, the reason may be the timeout of a proxy."""

_MIN_QUIET_SECONDS = 1.0
"""A wait without news takes at least this long, so that no server can keep us busy."""

_MAX_LOGIN_DELAY_SECONDS = 2.0
"""News reaches all watchers at once, but sshd drops connections beyond ten pending logins."""


class NewsLine:
    """A connection of its own to a remote, which one thread uses by calling `wait` in a loop.

    It connects in `wait`, and never asks for a password. Give it a `replica` of its own. It also
    exchanges the summaries of machines, and stores those that it hears.
    """

    def __init__(self, replica: Replica, remote: Remote, token: str | None = None) -> None:
        self._replica, self._remote, self._token = replica, remote, token
        self._last = News()
        self._sent = b""
        self._connection = ExitStack()
        self._transport: NewsTransport | None = None
        self._connected_at = -math.inf
        self._is_closed = Event()
        self._is_interrupted = False
        self._in_use = Lock()

    def wait(self) -> bool:
        """Return True once the remote has changed since the last call, or at once in the first one.

        Returns False if there is no news, at the latest after about a minute, and after `close`.
        Raises CannotWait, or the errors of a sync, such as ConnectionLost and InvalidToken. You can
        then call it again.
        """
        earliest = time.monotonic() + _MIN_QUIET_SECONDS
        with self._in_use:
            before = self._last.mark
            if self._is_interrupted:  # perhaps too late for the last request to notice
                self._disconnect()
                self._is_interrupted = False
            try:
                if not self._is_closed.is_set():
                    self._last = self._ask_past_proxy()
            except ConnectionLost:
                if not self._was_aborted():
                    raise
        if self._is_closed.is_set():
            self.close()  # The other thread couldn't disconnect.
        if self._last.mark != before:
            return True
        self._is_closed.wait(earliest - time.monotonic())
        return False

    def pass_on(self, summaries: bytes) -> None:
        """End a running `wait` if it has sent other `summaries`, so that the next one sends these.

        Any thread may call this with `summaries_to_send`, as after each round of a watcher.
        """
        if summaries != self._sent and self._in_use.locked() and (transport := self._transport):
            self._is_interrupted = True
            transport.abort()

    def close(self) -> None:
        """End the connection, and a running `wait`. Any thread may call this."""
        self._is_closed.set()
        if transport := self._transport:
            transport.abort()
        if self._in_use.acquire(blocking=False):
            self._disconnect()
            self._in_use.release()

    def _was_aborted(self) -> bool:
        return self._is_interrupted or self._is_closed.is_set()

    def _ask_past_proxy(self) -> News:
        """Wait for an answer. If a proxy ends the wait, ask for one at once, as a sign of life."""
        begun = time.monotonic()
        try:
            return self._ask(self._last)
        except ConnectionLost:
            has_waited = _MIN_CUT_SECONDS <= time.monotonic() - begun < SILENT_SECONDS
            if self._was_aborted() or not (has_waited and isinstance(self._remote, Http)):
                raise
        return self._ask(News())

    def _ask(self, last: News) -> News:
        sent_before, self._sent = self._sent, summaries_to_send(self._replica)
        if self._sent != sent_before and self._has_old_login():
            self._disconnect()
        answer = self._exchange(replace(last, summaries=self._sent))
        if answer != last and self._has_old_login():
            self._disconnect()
            self._is_closed.wait(random.uniform(0, _MAX_LOGIN_DELAY_SECONDS))
            return replace(last, mark=answer.mark)  # The next login gets the summaries again.
        note_summaries(self._replica, answer.summaries)
        return answer

    def _has_old_login(self) -> bool:
        return isinstance(self._remote, Ssh) and is_old_login(self._connected_at)

    def _exchange(self, request: News) -> News:
        try:
            return Channel(self._replica, self._connect()).wait(request)
        except (PyvcsError, OSError) as error:
            self._disconnect()
            if isinstance(error, PyvcsError) and _is_final(error):
                raise CannotWait(error.message, hint="") from None
            raise

    def _connect(self) -> NewsTransport:
        if self._transport is None:
            opened = open_news_transport(self._replica, self._remote, self._token, SILENT_SECONDS)
            self._transport = self._connection.enter_context(opened)
            self._connected_at = time.time()
        if self._is_closed.is_set():  # `close` may have come too early to see it.
            self._transport.abort()
        return self._transport

    def _disconnect(self) -> None:
        transport, self._transport = self._transport, None
        if transport is not None:
            transport.abort()  # A frozen ssh wouldn't end by itself.
        self._connection.close()


def _is_final(error: PyvcsError) -> bool:
    """Return whether asking again won't help. Older servers don't know the message, or its URL."""
    if isinstance(error, ConnectionLost):
        return is_refusal(error.message)
    is_refused = isinstance(error, Refused | RemoteProtocolError | NotARepository)
    return is_refused and not isinstance(error, InvalidToken)
