"""Serve all repositories directly below a folder or bucket prefix, each as /NAME/.

Idea.        Repositories share nothing, so a proxy can spread them over servers by their names.
Invariant.   The token is checked before a repository is opened or a route is chosen. So strangers
             get the same responses for all names, and can't make us download or close one.
Not handled. The caches of buckets stay on the disk. A refusal's timing may show that a name exists.
"""

from __future__ import annotations

import asyncio
import os
import re
import time
from collections.abc import Collection
from dataclasses import replace
from functools import partial

from starlette.concurrency import run_in_threadpool
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import RedirectResponse
from starlette.routing import Match, Route, Router
from starlette.types import Receive, Scope, Send

from pyvcs.errors import NotARepository
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.api import Api
from pyvcs.ext.server.app import app_with, health
from pyvcs.ext.server.limits import Limits, RateLimit
from pyvcs.ext.server.page_files import page_routes
from pyvcs.ext.server.sync_endpoint import SyncEndpoint
from pyvcs.ext.server.tokens import Token
from pyvcs.state.location import FORMAT_KEY
from pyvcs.state.remote import Bucket, parse_remote
from pyvcs.sync.storage.open_storage import open_files

# A name has only one spelling, for the proxy and for every file system. `%61` is not `a`.
_PATH = re.compile(rb"/([a-z0-9][a-z0-9_-]{0,63})(/.*)?")
_QUERY_CACHE_BYTES = 4 * 1024 * 1024
_REPLACE_SECONDS = 0.05  # A bucket can't rename, so replacing a repository takes many requests.


class _NamedAccess(Access):
    """Admits clients to a repository that may not exist. All names count against one `rate`."""

    def __init__(self, address: str, limits: Limits, rate: RateLimit) -> None:
        super().__init__(address, limits=limits)
        self._rate = rate

    async def admit(self, request: Request) -> AdmittedClient:
        """Admit a request only once, although its route asks again."""
        if "pyvcs.client" not in request.scope:
            admitted = await super().admit(request)
            confirm = partial(self._confirm, request, time.monotonic())
            request.scope["pyvcs.client"] = replace(admitted, confirm=confirm)
        client: AdmittedClient = request.scope["pyvcs.client"]
        return client

    def _confirm(self, request: Request, admitted_at: float) -> None:
        """While a request waits, another repository may get this name."""
        is_bucket = isinstance(parse_remote(self._folder), Bucket)
        if not is_bucket or time.monotonic() > admitted_at + _REPLACE_SECONDS:
            self.authenticate(request.headers, "")

    def _find_token(self, secret: str) -> Token | None:
        try:
            return super()._find_token(secret)
        except NotARepository:
            return None


class _Served:
    """What the server keeps for one repository. `api` is None until it has been opened."""

    def __init__(self) -> None:
        self.api: Api | None = None
        self.router = Router(redirect_slashes=False)
        self.opening = asyncio.Lock()
        self.requests = 0


class Repositories:
    """The `app` for the repositories below `root`. Raises an error if that can't be read."""

    def __init__(self, root: str, *, limits: Limits, origins: Collection[str]) -> None:
        self._root, self._limits = parse_remote(root), limits
        self._read_root()
        self._rate = RateLimit(limits.per_minute)
        self._sync_slots = asyncio.Semaphore(limits.at_once)
        self._pages = page_routes()
        self._served: dict[str, _Served] = {}
        """By name; the least recently used comes first."""
        probe = Route("/healthz", partial(health, self._read_root))
        self.app = app_with([probe], limits=limits, origins=origins)
        self.app.router.default = self._respond

    def end_streams(self) -> None:
        """End the event streams of all repositories."""
        for served in self._served.values():
            if served.api is not None:
                served.api.events.stop()

    def _read_root(self) -> None:
        """Check the storage, but no repository: one damaged one must not stop all servers."""
        if isinstance(self._root, Bucket):
            open_files(self._root, None, fail_fast=True).storage.get(FORMAT_KEY, limit=1024)
        else:
            os.scandir(self._root.address).close()

    def _address_of(self, name: str) -> str:
        if not isinstance(self._root, Bucket):
            return os.path.join(self._root.address, name)
        prefix, mark, options = self._root.address.partition("?")
        return f"{prefix.rstrip('/')}/{name}{mark}{options}"

    async def _respond(self, scope: Scope, receive: Receive, send: Send) -> None:
        path = _PATH.fullmatch(scope["raw_path"])
        if path is None:
            raise HTTPException(404, "a repository is at /NAME/; a name has only a-z, 0-9, - and _")
        name = path[1].decode()
        if not path[2]:
            return await RedirectResponse(f"{name}/")(scope, receive, send)
        scope["root_path"] = f"/{name}"
        for page in self._pages:
            if page.matches(scope)[0] == Match.FULL:
                return await page(scope, receive, send)

        access = _NamedAccess(self._address_of(name), self._limits, self._rate)
        await access.admit(Request(scope))
        served = self._served[name] = self._served.pop(name, _Served())
        served.requests += 1
        try:
            async with served.opening:  # Otherwise, each request would download the history.
                if served.api is None:
                    await run_in_threadpool(self._open, served, access)
            return await served.router(scope, receive, send)
        finally:
            served.requests -= 1
            self._close_unused()

    def _open(self, served: _Served, access: Access) -> None:
        access.open_replica().ref_store.read()
        api = Api(access, _QUERY_CACHE_BYTES)
        sync = SyncEndpoint(access, self._limits, self._sync_slots)
        served.router.routes = [*sync.routes, *api.routes]
        served.api = api

    def _close_unused(self) -> None:
        """Close what is over the limit. An event stream is a request, so none is cut off."""
        excess = max(0, len(self._served) - self._limits.repositories)
        unused = [name for name, served in self._served.items() if not served.requests]
        for name in unused[:excess]:
            if api := self._served.pop(name).api:
                api.close()
