"""Tell pages about edits: an event stream for each page, as `EventSource` in browsers reads it."""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Awaitable, Callable
from functools import lru_cache
from typing import Any

from pyvcs.errors import PyvcsError, Usage
from pyvcs.live.document_version import DocumentReader
from pyvcs.merge.json.value import Json, dump_json
from pyvcs.server.documents import Documents, problem
from pyvcs.server.listeners import LOOK_SECONDS, Listener, Listeners
from pyvcs.server.page_files import HEADERS
from pyvcs.server.request import Request
from pyvcs.server.request_log import Receive, Send
from pyvcs.server.sync_app import Client, Response, SyncApp
from pyvcs.sync.protocol.permissions import Rights

BEAT_SECONDS = 15.0
"""How often a silent event stream sends a sign of life, and its token is checked again."""
MAX_POINTER = 1_000
"""The longest pointer that tells others what somebody edits."""
MAX_NEWS = 16
"""Changes of documents that are kept for other listeners who have the same version."""

_log = logging.getLogger(__name__)


class EventStreams:
    """The event streams of all pages. `in_thread` calls a function in another thread."""

    def __init__(
        self,
        sync: SyncApp,
        in_thread: Callable[..., Awaitable[Any]],
        look_seconds: float = LOOK_SECONDS,
    ) -> None:
        self._sync = sync
        self._in_thread = in_thread
        self._news = lru_cache(MAX_NEWS)(self._read_news)
        self._one_reads = asyncio.Lock()
        self._is_stopping = False
        self._listeners = Listeners(sync.open_replica(), look_seconds)

    def look(self) -> None:
        """Tell the pages now if the refs have moved."""
        self._listeners.look()

    def stop(self) -> None:
        """End all streams. They would keep the server from stopping."""
        self._is_stopping = True
        self._listeners.wake()

    def move(self, client: Client, request: Request, body: Json) -> Json:
        """Record which value a page is editing, as its other readers see it."""
        at = body.get("at") if isinstance(body, dict) else ...
        if not isinstance(at, str | None) or len(at or "") > MAX_POINTER:
            raise Usage(f"`at` is a pointer of at most {MAX_POINTER:,} characters, or null")
        self._listeners.move(request.query.get("id", ""), request.path, client.name, at)
        return {}

    async def stream(self, client: Client, request: Request, receive: Receive, send: Send) -> None:
        """Send changes of a document, and who has it open, until the page disconnects."""
        headers = (b"content-type", b"text/event-stream"), *HEADERS
        await send({"type": "http.response.start", "status": 200, "headers": headers})
        listener = Listener(request.path, client.name)
        key = request.query.get("id", "") or str(id(listener))
        gone = asyncio.ensure_future(_disconnected(receive))
        self._listeners.join(key, listener)
        try:
            await self._send_changes(client, request, send, gone)
        except OSError as error:  # the page connects again
            _log.error("%s", error)
        finally:
            gone.cancel()
            self._listeners.leave(key, listener)
        await send({"type": "http.response.body", "body": b""})

    async def _send_changes(
        self, client: Client, request: Request, send: Send, gone: asyncio.Future[Any]
    ) -> None:
        seen, people, checked = request.query.get("rev", ""), b"", time.monotonic()
        while not gone.done() and not self._is_stopping:
            changed = self._listeners.next_change()
            if time.monotonic() > checked + BEAT_SECONDS:
                found = await self._in_thread(self._sync.authenticate, request.headers, client.name)
                if isinstance(found, Response):
                    return
                checked = time.monotonic()
            if (tip := self._listeners.tip) != seen:
                version = request.path, request.as_text, seen, tip, client.rights
                async with self._one_reads:  # the others find the news in the cache
                    seen, content = await self._in_thread(self._news, *version)
                await _send_event(send, content)
            if (now := self._listeners.people(request.path)) != people:
                await _send_event(send, now)
                people = now
            waiting = asyncio.ensure_future(changed.wait())
            done, _ = await asyncio.wait(
                {waiting, gone}, timeout=BEAT_SECONDS, return_when=asyncio.FIRST_COMPLETED
            )
            waiting.cancel()
            if not done:
                await _send_event(send, b"")

    def _read_news(
        self, path: bytes, as_text: bool, seen: str, tip: str, rights: Rights
    ) -> tuple[str, bytes]:
        """Return the tip, and an event with the changes since the commit `seen`."""
        try:
            documents = Documents(DocumentReader(self._sync.open_replica()), rights, "")
            news = documents.news(path, seen, as_text=as_text)
        except PyvcsError as error:
            return tip, dump_json({**problem(error), "rev": tip})
        return str(news["rev"]), dump_json(news)


async def _send_event(send: Send, content: bytes) -> None:
    """Send an event. Without content, send a comment that shows that the server is alive."""
    data = b"data: " + content + b"\n\n" if content else b":\n\n"
    await send({"type": "http.response.body", "body": data, "more_body": True})


async def _disconnected(receive: Receive) -> None:
    while (await receive())["type"] != "http.disconnect":
        pass
