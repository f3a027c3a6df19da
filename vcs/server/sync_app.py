"""The ASGI application: authenticate a client, and respond to its sync request.

A POST to `/` carries a request of the sync protocol (docs/formats/wire.md). The server keeps no
state between requests, so each request opens the repository again. Once a request has arrived
completely, a thread reads it and writes the response. So slow clients don't block others.
"""

from __future__ import annotations

import asyncio
import logging
import re
import time
from collections import Counter
from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from ipaddress import ip_address

from pyvcs.errors import ConnectionLost, PyvcsError
from pyvcs.replica import Replica
from pyvcs.server.limits import Limits, RateLimit
from pyvcs.server.request_body import Bodies, in_pieces
from pyvcs.server.request_log import Event, Receive, Scope, Send, event_of
from pyvcs.server.tokens import find_client
from pyvcs.sync.open_replica import open_replica
from pyvcs.sync.protocol.messages import failure_of
from pyvcs.sync.protocol.permissions import READ_ONLY, Rights
from pyvcs.sync.protocol.session import Role, Session
from pyvcs.sync.server import Server
from pyvcs.sync.transfer.receive import PublishQueue
from pyvcs.sync.transports.base import MEDIA_TYPE

MAX_QUESTION = 16 * 1024 * 1024
"""The most bytes in a request of a read-only client, which sends no objects."""

PAGE = "This is a pyvcs repository. Sync with it: pyvcs sync URL\n"


@dataclass(frozen=True, slots=True)
class Response:
    """A response without a sync, usually an error: status, text and headers."""

    status: int
    text: str
    headers: tuple[tuple[bytes, bytes], ...] = ()


@dataclass(frozen=True, slots=True)
class Client:
    """An authenticated client: the name of its token, or its address, and its rights."""

    name: str
    rights: Rights


_UNREADABLE = Response(503, "the repository cannot be read; see the log of the server")
_log = logging.getLogger(__name__)


class SyncApp:
    """Responds to requests for the repository in one folder.

    Without a token, clients can only read if they use an IP address, localhost, or one of the
    `names` of this server.
    """

    def __init__(
        self,
        folder: str,
        *,
        limits: Limits | None = None,
        public_read: bool = False,
        names: Collection[str] = (),
    ) -> None:
        self._folder = folder
        self._limits = limits or Limits()
        self._public_read = public_read
        self._names = {"localhost", *names}
        self._arriving: Counter[str] = Counter()
        self._rate = RateLimit(self._limits.per_minute)
        self._queue = PublishQueue()
        self._slots = asyncio.Semaphore(self._limits.at_once)
        self._threads = ThreadPoolExecutor(self._limits.at_once, "sync")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Respond to one request."""
        if scope["type"] != "http":
            return
        bodies = Bodies(receive, send, self._limits, media_type=MEDIA_TYPE)
        address = str((scope.get("client") or ("?",))[0])
        try:
            found = await self._admit_sync(scope, address)
            response = found if isinstance(found, Response) else None
            if isinstance(found, Client):
                event = event_of(scope)
                event.client = found.name
                response = await self._sync(found, bodies, event)
            if response is not None:
                await bodies.refuse(response.status, response.text, response.headers)
        finally:
            bodies.close()

    def open_replica(self) -> Replica:
        """Open the repository for a server."""
        replica = open_replica(self._folder)
        replica.is_server = True
        return replica

    async def _admit_sync(self, scope: Scope, address: str) -> Client | Response:
        """Return the client of a sync request, or the response to any other request."""
        if scope["path"] == "/healthz":
            return await asyncio.to_thread(self._health, event_of(scope))
        if scope["path"] != "/":
            return Response(404, "the repository is at /")
        if scope["method"] in ("GET", "HEAD"):
            return Response(200, PAGE)
        if scope["method"] != "POST":
            return Response(405, "only POST is allowed here", ((b"allow", b"GET, HEAD, POST"),))
        headers = dict(scope["headers"])
        if headers.get(b"content-type", b"") != MEDIA_TYPE.encode():
            return Response(415, f"a sync request has the type {MEDIA_TYPE}")
        length = headers.get(b"content-length", b"0")
        if not length.isdigit() or int(length) > self._limits.body_bytes:
            return Response(413, f"a request may have {self._limits.body_bytes:,} bytes")
        return await self.admit(headers, address)

    def _health(self, event: Event) -> Response:
        """Report whether the repository can be read. Probes and load balancers need no token."""
        event.is_routine = True
        try:
            open_replica(self._folder).refs  # noqa: B018 - reads them
        except (PyvcsError, OSError):
            return _UNREADABLE
        return Response(200, "ok")

    async def admit(self, headers: Mapping[bytes, bytes], address: str) -> Client | Response:
        """Return the client of a request, or the reason to refuse it. This counts the request."""
        if not self._rate.allows(address, time.monotonic()):
            return Response(429, "too many requests; try later", ((b"retry-after", b"10"),))
        return await asyncio.to_thread(self.authenticate, headers, address)

    def authenticate(self, headers: Mapping[bytes, bytes], address: str) -> Client | Response:
        """Return the client for a token, or the reason to refuse it. This reads the repository."""
        authorization = headers.get(b"authorization")
        challenge = ((b"www-authenticate", b'Bearer realm="pyvcs"'),)
        if authorization is None:
            if self._public_read and not self._is_own(headers.get(b"host", b"").decode("latin-1")):
                return Response(421, "this server has another name; start it with --host NAME")
            if self._public_read:
                return Client(address, READ_ONLY)
            return Response(401, "this repository needs a token", challenge)
        scheme, _, secret = authorization.decode("latin-1").partition(" ")
        try:
            token = find_client(open_replica(self._folder), secret.strip())
        except (PyvcsError, OSError) as error:  # such as object storage that can't be reached
            _log.error("%s", error)
            return _UNREADABLE
        if scheme.lower() != "bearer" or token is None:
            return Response(401, "this token is unknown, revoked or expired", challenge)
        return Client(token.name, token.rights)

    def _is_own(self, host: str) -> bool:
        """Return whether a request is for this server, not for a website with our IP address.

        Such a website could read the repository through the browser of its visitors.
        """
        name = host.rpartition(":")[0] if re.search(r":\d*$", host) else host
        try:
            ip_address(name.strip("[]"))
        except ValueError:
            return name.lower() in self._names
        return True

    async def _sync(self, client: Client, bodies: Bodies, event: Event) -> Response | None:
        """Run the sync in a thread; return a Response if the request wasn't complete."""
        if self._arriving[client.name] >= self._limits.per_client:
            return Response(429, "too many requests at the same time", ((b"retry-after", b"5"),))
        self._arriving[client.name] += 1
        try:
            await bodies.arrive(self._limits.body_bytes if client.rights.move else MAX_QUESTION)
        finally:
            self._arriving[client.name] -= 1
        busy = Response(503, "the server is busy; try later", ((b"retry-after", b"5"),))
        try:
            await asyncio.wait_for(self._slots.acquire(), self._limits.idle_seconds)
        except TimeoutError:
            return busy
        try:
            work = asyncio.get_running_loop().run_in_executor(
                self._threads, self._answer, client.rights, bodies, event
            )
            await asyncio.shield(work)
        finally:
            self._slots.release()
        await bodies.finish()
        return None if bodies.status else Response(400, "the request ended before it was complete")

    def _answer(self, rights: Rights, bodies: Bodies, event: Event) -> None:
        """Respond to one request, in a thread. Errors are sent to the client."""
        try:
            replica = self.open_replica()
            server = Server(replica, rights=rights, queue=self._queue, can_read_folder=False)
            for data in in_pieces(server.answer(bodies.incoming())):
                bodies.push(data)
            event.is_routine = server.was_up_to_date
        except ConnectionLost:
            return
        except (PyvcsError, OSError) as error:
            bodies.push(Session(Role.SERVER).send(failure_of(error)))
