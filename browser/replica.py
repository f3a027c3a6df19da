"""pyvcs in a browser: answer its pages like `pyvcs serve` does, and sync with the real server.

worker.js calls the methods of `Kept`. Arguments and results of type Any are JavaScript objects.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator
from typing import Any

import js
from pyodide.ffi import JsException, to_js
from starlette.applications import Starlette
from starlette.datastructures import Headers

from pyvcs import Oid, Repository
from pyvcs.errors import ConnectionLost, PyvcsError, Refused
from pyvcs.ext.server.access import Access
from pyvcs.ext.server.access import Client as Visitor
from pyvcs.ext.server.api import ERROR_HANDLERS, Api
from pyvcs.ext.server.limits import Limits
from pyvcs.merge.json.value import dump_json
from pyvcs.replica import Replica
from pyvcs.sync.bundle import create_bundle
from pyvcs.sync.client import Client
from pyvcs.sync.protocol.permissions import ALL_RIGHTS, READ_ONLY
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transports.base import MEDIA_TYPE

LOOK_SECONDS = 3600.0
"""Nobody else changes the refs, so each change here tells the pages."""
MAX_WAIT = 60_000
"""How long a request may take, in milliseconds. The worker does nothing else meanwhile."""
FOLDER, BUNDLE = "/replica", "/changes.bundle"


class Kept:
    """The repository that this browser keeps, for all its tabs."""

    def __init__(self, name: str, branch: str, editable: bool) -> None:
        if not os.path.exists(f"{FOLDER}/format"):
            Repository.init(FOLDER, branch=branch, bare=True)
        self._repository = Repository.open(FOLDER)
        # The browser's storage may have been restored from a backup, or copied. An id belongs to
        # one history, so each start is a new replica.
        self._repository._replica.renew_id()
        self._editable = editable
        visitor = Visitor(name, ALL_RIGHTS if editable else READ_ONLY)
        api = Api(_LocalAccess(self._repository, visitor), LOOK_SECONDS)
        self._app = Starlette(routes=api.routes, exception_handlers=ERROR_HANDLERS)
        self._events = api.events

    async def answer(
        self, method: str, url: str, headers: Any, body: Any, begin: Any, write: Any, gone: Any
    ) -> None:
        """Answer a request of a page. `begin` gets the status and headers, `write` the body."""
        path, _, query = url.partition("?")
        scope = {
            "type": "http",
            "method": method,
            "path": path,
            "raw_path": path.encode(),
            "query_string": query.encode(),
            "headers": [(name.encode(), value.encode()) for name, value in headers.to_py()],
        }
        arrived = [{"type": "http.request", "body": body.to_bytes()}]

        async def receive() -> Any:
            if arrived:
                return arrived.pop()
            await gone
            return {"type": "http.disconnect"}

        async def send(message: Any) -> None:
            if message["type"] == "http.response.start":
                fields = [(name.decode(), value.decode()) for name, value in message["headers"]]
                await begin(message["status"], to_js(fields))
            else:
                write(to_js(message["body"]), message.get("more_body", False))

        await self._app(scope, receive, send)

    def knows(self, edit: Any) -> bool:
        """Return whether the version that an edit is based on exists here."""
        revision = json.loads(edit.to_bytes()).get("rev")
        return not revision or self._repository._replica.store.has(Oid.from_hex(revision))

    def sync(self, address: str, token: str) -> str:
        """Sync with the server; return what is wrong, or ""."""
        try:
            transport: Any = _BrowserTransport(address, token)
            Client(self._repository._replica, transport, SyncOptions(push=self._editable)).run()
        except PyvcsError as error:
            return str(error)
        finally:
            self._events.look()
        return ""

    def state(self) -> str:
        """Return the branches, and how many commits only this browser has, as JSON."""
        refs = self._repository._replica.refs
        shared = self._repository._replica.shared
        state: dict[str, Any] = {
            "branch": refs.position.branch,
            "branches": list(refs.live_branches()),
            "unsynced": len(shared.compare.only_in(refs.shared_heads(), shared.heads())),
        }
        return dump_json(state).decode()

    def switch(self, branch: str, create: bool) -> None:
        """Switch to another branch."""
        self._repository.switch(branch, create=create)

    def bundle(self, everything: bool) -> Any:
        """Return a bundle of all commits, or only of those that the server lacks."""
        create_bundle(
            self._repository._replica,
            BUNDLE,
            since=() if everything else self._repository._replica.shared.heads(),
        )
        with open(BUNDLE, "rb") as file:
            content = file.read()
        os.remove(BUNDLE)
        return to_js(content)

    def apply(self, content: Any) -> int:
        """Apply the bundle of another browser; return the number of new commits."""
        with open(BUNDLE, "wb") as file:
            file.write(content.to_bytes())
        try:
            return self._repository.apply_bundle(BUNDLE).pulled.commits
        finally:
            os.remove(BUNDLE)
            self._events.look()


class _LocalAccess(Access):
    """Lets all pages of this browser in, as the person whose token they use."""

    def __init__(self, repository: Repository, visitor: Visitor) -> None:
        super().__init__(FOLDER, limits=Limits(per_minute=1_000_000))
        self._repository, self._visitor = repository, visitor

    def authenticate(self, headers: Headers, address: str) -> Visitor:  # noqa: ARG002
        """Return the client of a request."""
        return self._visitor

    def open_replica(self) -> Replica:
        """Return the open repository. It isn't a server, so it doesn't commit merges."""
        return self._repository._replica


class _BrowserTransport:
    """A connection to a server. The worker waits for each response."""

    def __init__(self, address: str, token: str) -> None:
        self.address, self._token = address, token

    def exchange(self, request: Iterable[bytes]) -> Iterator[bytes]:
        """Post a request; yield the response."""
        post = js.XMLHttpRequest.new()
        post.open("POST", self.address, False)
        post.responseType, post.timeout = "arraybuffer", MAX_WAIT
        post.setRequestHeader("content-type", MEDIA_TYPE)
        if self._token:
            post.setRequestHeader("authorization", f"Bearer {self._token}")
        try:
            post.send(to_js(b"".join(request)))
        except JsException:
            raise ConnectionLost(f"{self.address} cannot be reached") from None
        body = post.response.to_bytes()
        if post.status != 200:
            text = body[:200].decode("utf-8", "replace")
            kind = Refused if post.status in (401, 403) else ConnectionLost
            raise kind(f"the server answers {post.status}: {text}")
        yield body
