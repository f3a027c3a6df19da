"""Serve all repositories directly below a folder or bucket prefix, each as /NAME/.

Idea.        Repositories share nothing, so a proxy can spread them over servers by their names.
Invariant.   A client is admitted before a repository is opened or a route is chosen. So strangers
             get the same responses for all names, and can't make us download or close one. No
             response starts until its token is confirmed; named_access.py says why.
Not handled. The caches of buckets stay on the disk. A refusal's timing may show that a name exists.
"""

import asyncio
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from functools import partial

from starlette.concurrency import run_in_threadpool
from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.responses import RedirectResponse
from starlette.routing import Match, Route, Router
from starlette.types import Receive, Scope, Send

from pyvcs.ext.server.access import RETRY_LATER
from pyvcs.ext.server.api import Api
from pyvcs.ext.server.app import app_with, health
from pyvcs.ext.server.limits import Limits, RateLimit
from pyvcs.ext.server.named_access import NamedAccess
from pyvcs.ext.server.news_endpoint import NewsEndpoint, WaitingRoom
from pyvcs.ext.server.page_files import page_routes
from pyvcs.ext.server.repository_root import NAME_RULE, RepositoryRoot, is_valid_name
from pyvcs.ext.server.request import route_path
from pyvcs.ext.server.sync_endpoint import SyncEndpoint

_QUERY_CACHE_BYTES = 4 * 1024 * 1024


class Repositories:
    """The `app` for the repositories below `root`."""

    def __init__(
        self, root: RepositoryRoot, room: WaitingRoom, *, limits: Limits, origins: Collection[str]
    ) -> None:
        self._root = root
        self._room = room
        self._limits = limits
        self._rate = RateLimit(limits.per_minute)
        self._sync_slots = asyncio.Semaphore(limits.at_once)
        self._pages = page_routes()
        self._open: dict[str, _OpenRepository] = {}
        """By name; the least recently used comes first."""
        # The probe reads no repository, because one damaged one must not stop all servers.
        probe = Route("/healthz", partial(health, root.check_readable))
        self.app = app_with([probe], limits=limits, origins=origins)
        self.app.router.default = self._respond

    def end_streams(self) -> None:
        """End the event streams of all repositories."""
        for repository in self._open.values():
            repository.end_streams()

    async def _respond(self, scope: Scope, receive: Receive, send: Send) -> None:
        # The raw path is what a proxy hashes, so `%61` is not `a`.
        name, slash, _ = scope["raw_path"].decode("latin-1").removeprefix("/").partition("/")
        if not is_valid_name(name):
            raise HTTPException(404, f"a repository is at /NAME/; {NAME_RULE}")
        scope["root_path"] = f"/{name}"
        if not slash:
            await RedirectResponse(f"{name}/")(scope, receive, send)
        elif page := self._public_page(scope):
            await page(scope, receive, send)
        else:
            await self._respond_with_token(name, scope, receive, send)

    def _public_page(self, scope: Scope) -> Route | None:
        return next((page for page in self._pages if page.matches(scope)[0] == Match.FULL), None)

    async def _respond_with_token(
        self, name: str, scope: Scope, receive: Receive, send: Send
    ) -> None:
        request = Request(scope)
        access = self._access_to(name)
        await access.admit(request)
        repository = self._open.pop(name, None)
        if repository is None:
            repository = _OpenRepository(access, self._limits, self._sync_slots, self._room)
        self._open[name] = repository
        try:
            with repository.counting(request):
                await repository.respond(scope, receive, send)
        finally:
            self._close_unused()

    def _access_to(self, name: str) -> NamedAccess:
        if name in self._open:
            return self._open[name].access
        return NamedAccess(self._root, name, limits=self._limits, rate=self._rate)

    def _close_unused(self) -> None:
        """Close what is over the limit. An event stream is a request, so none is cut off."""
        excess = max(0, len(self._open) - self._limits.repositories)
        unused = [name for name, repository in self._open.items() if not repository.requests]
        for name in unused[:excess]:
            self._open.pop(name).close()


class _OpenRepository:
    """The routes, threads and caches for one name. The first request creates them."""

    def __init__(
        self, access: NamedAccess, limits: Limits, sync_slots: asyncio.Semaphore, room: WaitingRoom
    ) -> None:
        self.access = access
        self._news = NewsEndpoint(access, room)
        self.requests = 0
        self._streams = 0
        self._limits = limits
        self._sync_slots = sync_slots
        self._api: Api | None = None
        self._router = Router(redirect_slashes=False)
        self._opening = asyncio.Lock()

    @contextmanager
    def counting(self, request: Request) -> Iterator[None]:
        """Count a running request. Raises HTTPException if the repository has used up its share.

        It gets half of the server's connections. Event streams get only half of those, so that its
        pages can still save. Clients that wait for news have a limit of their own.
        """
        is_stream = route_path(request).startswith(b"/api/events/")
        if self.requests - self._news.waiting >= max(1, self._limits.connections // 2):
            raise _too_many("requests at the same time")
        if is_stream and self._streams >= max(1, self._limits.connections // 4):
            raise _too_many("open live documents")
        self.requests += 1
        if is_stream:
            self._streams += 1
        try:
            yield
        finally:
            self.requests -= 1
            if is_stream:
                self._streams -= 1

    def end_streams(self) -> None:
        """End the event streams."""
        if self._api is not None:
            self._api.events.stop()

    def close(self) -> None:
        """Let the threads end. No request may follow."""
        if self._api is not None:
            self._api.close()

    async def respond(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on to its route."""
        async with self._opening:  # Otherwise, each request would download the history.
            if self._api is None:
                await run_in_threadpool(self._load)
        await self._router(scope, receive, send)

    def _load(self) -> None:
        self.access.open_replica().ref_store.read()  # This fills the cache of a bucket.
        api = Api(self.access, _QUERY_CACHE_BYTES)
        sync = SyncEndpoint(self.access, self._limits, self._news, self._sync_slots)
        self._router.routes = [*sync.routes, *api.routes]
        self._api = api


def _too_many(what: str) -> HTTPException:
    headers = {**RETRY_LATER, "connection": "close"}  # An idle connection would count, too.
    return HTTPException(429, f"this repository has too many {what}; try later", headers)
