"""Tell pages about edits: an event stream for each page, as `EventSource` in browsers reads it."""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import aclosing, suppress
from functools import lru_cache
from typing import Any

from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import Response, StreamingResponse
from starlette.types import Receive, Scope, Send

from pyvcs.errors import PyvcsError, Usage
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.documents import Documents, error_json
from pyvcs.ext.server.listeners import LOOK_SECONDS, Listener, Listeners
from pyvcs.ext.server.page_files import HEADERS
from pyvcs.ext.server.request import file_path, wants_text
from pyvcs.merge.json.value import Json, dump_json
from pyvcs.sync.protocol.permissions import Rights

BEAT_SECONDS = 15.0
"""How often an event stream sends a sign of life, and its token is checked again."""
MAX_POINTER = 1_000
"""The longest pointer that tells others what somebody edits."""
MAX_CACHED_EVENTS = 16
"""Changes of documents that are kept for other listeners who have the same version."""

_log = logging.getLogger(__name__)


class EventStreams:
    """The event streams of all pages. `in_thread` calls a function in another thread."""

    def __init__(
        self,
        access: Access,
        in_thread: Callable[..., Awaitable[Any]],
        look_seconds: float = LOOK_SECONDS,
    ) -> None:
        self._access = access
        self._in_thread = in_thread
        self._cached_changes = lru_cache(MAX_CACHED_EVENTS)(self._read_changes)
        self._read_lock = asyncio.Lock()
        self._is_stopping = False
        self._listeners = Listeners(access.open_replica(), look_seconds)

    def check_refs(self) -> None:
        """Tell the pages now if the refs have moved."""
        self._listeners.check_refs()

    def stop(self) -> None:
        """End all streams. They would keep the server from stopping."""
        self._is_stopping = True
        self._listeners.wake()

    def set_cursor(self, client: AdmittedClient, request: Request, body: Json) -> None:
        """Record which value a page is editing, as its other readers see it."""
        at = _cursor_in(body)
        key = request.query_params.get("id", "")
        self._listeners.set_cursor(key, file_path(request), _name(client, request), at)

    async def stream(self, request: Request) -> Response:
        """Send changes of a document, and who has it open; without a path, the tips of a branch."""
        return _EventResponse(self._listen(await self._access.admit(request), request))

    async def _listen(self, client: AdmittedClient, request: Request) -> AsyncGenerator[bytes]:
        listener = Listener(file_path(request), _name(client, request))
        key = request.query_params.get("id", "") or str(id(listener))
        # None differs from every tip, even from the "" of a missing branch, so an event follows.
        seen = request.query_params.get("rev") or None
        sent_state = b""
        next_heartbeat = time.monotonic() + BEAT_SECONDS
        self._listeners.join(key, listener)
        try:
            while not self._is_stopping:
                changed = self._listeners.next_change()
                if time.monotonic() >= next_heartbeat:
                    await self._in_thread(self._access.authenticate, request.headers, client.name)
                    next_heartbeat = time.monotonic() + BEAT_SECONDS
                    yield b":\n\n"  # a comment, which shows that the server is alive
                tip = self._listeners.tip(client.rights)
                if listener.path and tip != seen:
                    arguments = listener.path, wants_text(request), seen or "", tip, client.rights
                    async with self._read_lock:  # Other listeners then find the event in the cache.
                        seen, content = await self._in_thread(self._cached_changes, *arguments)
                    yield _event(content)
                state = self._state(client, request, listener.path)
                if state != sent_state:
                    sent_state = state
                    yield _event(state)
                with suppress(TimeoutError):
                    await asyncio.wait_for(changed.wait(), next_heartbeat - time.monotonic())
        except HTTPException:  # the page connects again, and learns why it is refused
            return
        except OSError as error:
            _log.error("%s", error)
        finally:
            self._listeners.leave(key, listener)

    def _state(self, client: AdmittedClient, request: Request, path: bytes) -> bytes:
        """Return who has a document open, or the tip of a branch. A hidden one seems missing."""
        if not path:
            branch = request.query_params.get("branch", "")
            return dump_json({"rev": self._listeners.tip(client.rights, branch)})
        may_see = self._listeners.tip(client.rights)
        return self._listeners.people(path) if may_see else dump_json({"people": []})

    def _read_changes(
        self, path: bytes, as_text: bool, seen: str, tip: str, rights: Rights
    ) -> tuple[str, bytes]:
        """Return the tip, and an event with the changes since the commit `seen`."""
        try:
            documents = Documents(DocumentReader(self._access.open_replica()), rights, "")
            changes = documents.changes_since(path, seen, as_text=as_text)
        except PyvcsError as error:
            return tip, dump_json({**error_json(error), "rev": tip})
        return str(changes["rev"]), dump_json(changes)


class _EventResponse(StreamingResponse):
    """An event stream. It closes its generator, also if the client goes during a write."""

    def __init__(self, events: AsyncGenerator[bytes]) -> None:
        super().__init__(events, headers=HEADERS, media_type="text/event-stream")
        self._events = events

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        async with aclosing(self._events):
            await super().__call__(scope, receive, send)


def _cursor_in(body: Json) -> str | None:
    """Return the pointer that a page is editing, or None. Raises Usage for an invalid body."""
    if isinstance(body, dict):
        pointer = body.get("at")
        if pointer is None:
            return None
        if isinstance(pointer, str) and len(pointer) <= MAX_POINTER:
            return pointer
    raise Usage(f"`at` is a pointer of at most {MAX_POINTER:,} characters, or null")


def _name(client: AdmittedClient, request: Request) -> str:
    """Return the name that other readers see. It is never an address."""
    return client.name if "authorization" in request.headers else "guest"


def _event(content: bytes) -> bytes:
    return b"data: " + content + b"\n\n"
