"""The ASGI application around the sync server: web pages, and the documents that they edit.

page/openapi.json describes the routes below `/api/`. Pages use the same tokens and rate limit as
syncs. A page sends its token in a header, never in a cookie, so no other site can act in its name.
"""

from __future__ import annotations

import asyncio
import logging
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from pyvcs.errors import (
    ContentAbsent,
    InvalidObject,
    Locked,
    NotFound,
    PyvcsError,
    Refused,
    Usage,
)
from pyvcs.live.document_version import DocumentReader
from pyvcs.merge.json.value import Json, dump_json
from pyvcs.server.documents import Documents, problem
from pyvcs.server.edit_together import EditRequest, edit_together
from pyvcs.server.event_stream import EventStreams
from pyvcs.server.listeners import LOOK_SECONDS
from pyvcs.server.page_files import HEADERS, PageFiles
from pyvcs.server.request import Request
from pyvcs.server.request_log import Receive, Scope, Send, event_of
from pyvcs.server.sync_app import Client, Response, SyncApp

AT_ONCE = 4
"""The most requests of pages that are handled at the same time."""

_STATUS = {
    NotFound: 404,
    ContentAbsent: 404,
    InvalidObject: 400,
    Usage: 400,
    Locked: 503,
    Refused: 403,
}
"""The status of a response by error. After 503, a page tries again."""

_log = logging.getLogger(__name__)


class DocumentApp:
    """Responds to pages, and passes syncs on to the sync server."""

    def __init__(
        self,
        sync: SyncApp,
        files: PageFiles | None = None,
        look_seconds: float = LOOK_SECONDS,
    ) -> None:
        self._sync = sync
        self._files = files or PageFiles()
        self._threads = ThreadPoolExecutor(AT_ONCE, "documents")
        self._edits: list[tuple[Client, Request, Json, asyncio.Future[Json]]] = []
        self._editor: asyncio.Task[None] | None = None
        self._events = EventStreams(sync, self._in_thread, look_seconds)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Respond to one request."""
        path = scope.get("path", "/").removeprefix("/")
        accepts = dict(scope.get("headers", ())).get(b"accept", b"")
        is_page = path in self._files and (path or b"text/html" in accepts)
        if scope["type"] != "http" or not (is_page or path.startswith("api/")):
            await self._sync(scope, receive, send)
        elif is_page and scope["method"] in ("GET", "HEAD"):
            content, headers = self._files.read(path)
            await _send_response(send, 200, content, headers)
        else:
            await self._api(Request.of(scope), scope, receive, send)

    def look(self) -> None:
        """Tell the pages now if the refs have moved."""
        self._events.look()

    def stop(self) -> None:
        """End the event streams. They would keep the server from stopping."""
        self._events.stop()

    async def _api(self, request: Request, scope: Scope, receive: Receive, send: Send) -> None:
        address = str((scope.get("client") or ("?",))[0])
        client = await self._sync.admit(request.headers, address)
        if isinstance(client, Response):
            content = dump_json(problem(PyvcsError(client.text)))
            await _respond(send, client.status, content, headers=client.headers)
            return
        event_of(scope).client = client.name
        if request.method not in request.methods:
            content = dump_json(problem(Usage(f"{request.method:.16} is not allowed here")))
            allow = ((b"allow", ", ".join(request.methods).encode()),)
            await _respond(send, 405, content, headers=allow)
        elif request.route == "events":
            await self._events.stream(client, request, receive, send)
        else:
            await self._answer(client, request, receive, send)

    async def _answer(self, client: Client, request: Request, receive: Receive, send: Send) -> None:
        try:
            body = await request.read_json(receive) if request.method == "POST" else None
            if request.route == "people":
                content = self._events.move(client, request, body)
            elif request.method == "POST":
                content = await self._edit(client, request, body)
            else:
                content = await self._in_thread(self._act, client, request)
            status = 200
        except PyvcsError as error:
            status = next((code for kind, code in _STATUS.items() if isinstance(error, kind)), 500)
            content = problem(error)
        except OSError as error:  # such as a full disk
            _log.error("%s", error)
            status, content = 503, problem(PyvcsError(f"the server says: {error.strerror}"))
        if request.method == "POST":
            self._events.look()
        headers: tuple[tuple[bytes, bytes], ...] = ()
        if status == 200 and request.route == "documents" and isinstance(content, dict):
            tag = f'"{content["rev"]}"'.encode()
            headers = ((b"etag", tag),)
            if request.method == "GET" and request.headers.get(b"if-none-match") == tag:
                await _respond(send, 304, b"", headers=headers)
                return
        await _respond(send, status, await self._in_thread(dump_json, content), headers=headers)

    async def _edit(self, client: Client, request: Request, body: Json) -> Json:
        """Commit an edit, together with all that arrive while others are committed."""
        response: asyncio.Future[Json] = asyncio.get_running_loop().create_future()
        self._edits.append((client, request, body, response))
        if self._editor is None:
            self._editor = asyncio.create_task(self._commit_edits())
        return await response

    async def _commit_edits(self) -> None:
        while self._edits:
            edits, self._edits = self._edits, []
            responses: list[Any]
            try:
                responses = await self._in_thread(self._edit_together, edits)
            except Exception as error:  # noqa: BLE001 - also a bug must not leave them waiting
                responses = [error] * len(edits)
            for (*_, waiting), response in zip(edits, responses, strict=True):
                if waiting.done():  # the page has disconnected
                    continue
                if isinstance(response, Exception):
                    waiting.set_exception(response)
                else:
                    waiting.set_result(response)
        self._editor = None

    def _edit_together(self, edits: list[tuple[Client, Request, Json, Any]]) -> list[Any]:
        reader = self._reader()
        requests = [
            EditRequest(
                Documents(reader, client.rights, client.name), request.path, body, request.as_text
            )
            for client, request, body, _ in edits
        ]
        return edit_together(reader, requests)

    def _act(self, client: Client, request: Request) -> Json:
        """Handle a request that changes nothing, in a thread."""
        documents = Documents(self._reader(), client.rights, client.name)
        route, path, query = request.route, request.path, request.query
        if route == "documents":
            if not path:
                return documents.files()
            return documents.read(path, query.get("rev", ""), as_text=request.as_text)
        if route == "commits":
            return documents.show(path.decode("latin-1")) if path else documents.log()
        if route == "history" and path:
            return documents.history(path, query.get("pointer", ""))
        if route == "blame" and path:
            return documents.blame(path, query.get("pointer", ""))
        raise NotFound("there is no such page", hint="/api/openapi.json lists them")

    def _reader(self) -> DocumentReader:
        return DocumentReader(self._sync.open_replica())

    async def _in_thread(self, work: Any, *arguments: Any) -> Any:
        return await asyncio.get_running_loop().run_in_executor(self._threads, work, *arguments)


async def _respond(
    send: Send,
    status: int,
    content: bytes,
    headers: tuple[tuple[bytes, bytes], ...] = (),
) -> None:
    own = (b"content-type", b"application/json"), *HEADERS
    await _send_response(send, status, content, (*own, *headers))


async def _send_response(
    send: Send, status: int, content: bytes, headers: tuple[tuple[bytes, bytes], ...]
) -> None:
    length = (b"content-length", b"%d" % len(content))
    await send({"type": "http.response.start", "status": status, "headers": [length, *headers]})
    await send({"type": "http.response.body", "body": content})
