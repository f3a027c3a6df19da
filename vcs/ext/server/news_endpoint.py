"""Respond to a POST to `/news`: the request `News` of docs/formats/wire.md, which waits.

Idea.        A waiting client costs a connection, but no thread and no slot for syncs. A push wakes
             the clients at once. For other changes, the server looks at each repository that has
             waiting clients once a second, which needs no instance of inotify.
Invariant.   The response starts only after the wait, so app.py confirms the token again before it.
"""

import asyncio
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from io import BytesIO

from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from pyvcs.errors import CannotWait, ConnectionLost, PyvcsError
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.request import read_body
from pyvcs.ext.server.request_log import event_of
from pyvcs.ext.wait_for_news import file_versions, folder_to_follow, news_of
from pyvcs.operations.remotes.other_machines import note_summaries
from pyvcs.state.machine_summaries import MAX_SUMMARY_BYTES
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from pyvcs.sync.protocol.messages import MAX_WAIT_SECONDS, EndOfMessage, Hello, News, failure_of
from pyvcs.sync.protocol.session import Role, SyncSession
from pyvcs.sync.transfer.send import hello

_MAX_REQUEST_BYTES = 2 * MAX_SUMMARY_BYTES

_MAX_CACHED_SECONDS = 5.0
"""Some news changes no file, as when a watcher is killed."""

_SPACING_SECONDS = 0.02
"""The time between two clients that learn of a change, so that they don't all sync at once."""


@dataclass(frozen=True, slots=True)
class _Answer:
    hello: Hello
    news: News
    read_at: float


class WaitingRoom:
    """The waiting clients of all repositories of a server, which must call `check` and `stop`."""

    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self.clients: Counter[NewsEndpoint] = Counter()
        self.most_clients = 0
        """The most that have waited at the same time."""
        self.is_stopping = False

    @contextmanager
    def counting(self, endpoint: NewsEndpoint) -> Iterator[None]:
        """Count a client. Raises CannotWait if there are too many."""
        if self.clients.total() >= self._capacity:
            raise CannotWait("too many clients are waiting for news", hint="")
        self.clients[endpoint] += 1
        self.most_clients = max(self.most_clients, self.clients.total())
        try:
            yield
        finally:
            self.clients -= Counter([endpoint])  # This also removes a count of zero.

    def check(self) -> None:
        """Wake the clients of the repositories that have changed."""
        for endpoint in self.clients:
            endpoint.check()

    def stop(self) -> None:
        """End all waits, which would keep the server from stopping."""
        self.is_stopping = True
        for endpoint in self.clients:
            endpoint.wake()


class NewsEndpoint:
    """The ASGI endpoint for one repository."""

    def __init__(self, access: Access, room: WaitingRoom) -> None:
        self._access, self._room = access, room
        self._folder: str | None = None
        self._versions: object = None
        self._changed = asyncio.Event()
        self._read_lock = asyncio.Lock()
        self._cached: dict[bool, _Answer] = {}
        """The last answers, by whether they are for clients that may write."""
        self._next_turn = 0.0

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Respond to one request. Raises HTTPException to refuse it."""
        request = Request(scope, receive)
        session = SyncSession(Role.SERVER, max_bytes=_MAX_REQUEST_BYTES)
        client = await self._access.admit(request)
        try:
            with self._room.counting(self):
                last = await _read_request(request, session)
                answer = await self._answer(client, request, last)
            content = session.send(answer.hello) + session.send(answer.news)
            content += session.send(EndOfMessage())
            event_of(scope).is_routine = True
        except ConnectionLost:
            raise  # The bucket is down, so the client gets the status 503.
        except (PyvcsError, OSError) as error:
            content = session.send(failure_of(error))
        await Response(content, 200, {"connection": "close"}, MEDIA_TYPE)(scope, receive, send)

    @property
    def waiting(self) -> int:
        """The number of clients that are waiting."""
        return self._room.clients[self]

    def check(self) -> None:
        """Wake the waiting clients if the repository has changed."""
        versions = self._folder and file_versions(self._folder)
        if versions != self._versions:
            self._versions, self._cached = versions, {}
            self.wake()

    def wake(self) -> None:
        """Let the waiting clients look again."""
        self._changed.set()
        self._changed = asyncio.Event()

    async def _answer(self, client: AdmittedClient, request: Request, last: News) -> _Answer:
        """Return the news once they differ from `last`, or when the time is over."""
        may_write = bool(client.rights.move)
        if self._folder is None:
            self._folder = await asyncio.to_thread(self._find_folder)
        if may_write and last.summaries:
            await asyncio.to_thread(self._note, client, last.summaries)
        if (answer := await self._current(may_write)).news != last:
            return answer
        waiting = asyncio.create_task(self._until_other(last, may_write))
        disconnect = asyncio.ensure_future(request.receive())
        try:
            await asyncio.wait(
                [waiting, disconnect], timeout=MAX_WAIT_SECONDS, return_when=asyncio.FIRST_COMPLETED
            )
            if waiting.done():
                waiting.result()
            if not disconnect.done():  # Many clients may share an address, and syncs need its rate.
                self._access.refund(request)
        finally:
            waiting.cancel()
            disconnect.cancel()
        return await self._current(may_write)

    async def _until_other(self, last: News, may_write: bool) -> None:
        changed = self._changed  # This comes first, so that we miss no change while we read.
        while (await self._current(may_write)).news == last:
            if self._room.is_stopping:
                return
            await changed.wait()
            changed = self._changed
        turn = max(self._next_turn, time.monotonic())
        self._next_turn = turn + _SPACING_SECONDS
        await asyncio.sleep(turn - time.monotonic())

    async def _current(self, may_write: bool) -> _Answer:
        """Return the answer of this moment, which is read only once for all clients."""
        async with self._read_lock:
            self.check()
            cached = self._cached  # After a change during the read, nobody uses this one.
            answer = cached.get(may_write)
            if answer is None or time.monotonic() - answer.read_at > _MAX_CACHED_SECONDS:
                answer = cached[may_write] = await asyncio.to_thread(self._read, may_write)
            return answer

    def _read(self, may_write: bool) -> _Answer:
        replica = self._access.open_replica()
        return _Answer(hello(replica), news_of(replica, may_write=may_write), time.monotonic())

    def _find_folder(self) -> str:
        return folder_to_follow(self._access.open_replica())

    def _note(self, client: AdmittedClient, summaries: bytes) -> None:
        replica = self._access.open_replica()
        if client.confirm is not None:  # It may have been revoked while its request arrived.
            client.confirm()
        note_summaries(replica, summaries)


async def _read_request(request: Request, session: SyncSession) -> News:
    if request.headers.get("content-type") != MEDIA_TYPE:
        raise HTTPException(415, f"a request for news has the type {MEDIA_TYPE}")
    body = BytesIO()
    await read_body(request, body, _MAX_REQUEST_BYTES)
    match session.receive(body.getvalue()):
        case [Hello(), News() as news, EndOfMessage()]:
            return news
    raise HTTPException(400, "this is not a complete request for news")
