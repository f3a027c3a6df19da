"""Run the server: socket, TLS, signals, and a shutdown that lets running requests finish."""

import asyncio
import ctypes
import os
import socket
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from threading import Timer
from types import FrameType

import uvicorn
from starlette.types import ASGIApp

from pyvcs.errors import Usage
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.news_endpoint import WaitingRoom
from pyvcs.ext.wait_for_news import LOOK_SECONDS

_STOP_SECONDS = 5.0
"""How long running requests may take to finish when the server stops."""
_MAX_C_INT = 2**31 - 1
_M_ARENA_MAX = -8
"""The option of `mallopt` in glibc for the number of arenas."""


@dataclass(frozen=True, slots=True)
class Tls:
    """PEM files: the certificate with its chain, and its key."""

    certificate: str
    key: str | None = None


class StoppableServer(uvicorn.Server):
    """A server that stops soon. It calls `end_streams`, as they never finish by themselves."""

    def __init__(
        self, config: uvicorn.Config, end_streams: Callable[[], None], room: WaitingRoom
    ) -> None:
        super().__init__(config)
        self._end_streams, self._room = end_streams, room
        self._wake: Callable[[], object] = lambda: None

    async def main_loop(self) -> None:
        """Do the regular work once a second. uvicorn's own loop wakes up ten times as often."""
        woken = asyncio.Event()
        self._wake = partial(asyncio.get_running_loop().call_soon_threadsafe, woken.set)
        connections = self.config.limit_concurrency or 0
        while not await self.on_tick(0):
            self._room.check()
            self.config.limit_concurrency = connections + self._room.most_clients
            with suppress(TimeoutError):
                await asyncio.wait_for(woken.wait(), LOOK_SECONDS)

    def stop(self) -> None:
        """Stop when the running requests have finished. Any thread may call this."""
        self.should_exit = True
        with suppress(RuntimeError):  # It has stopped already.
            self._wake()

    def handle_exit(self, sig: int, frame: FrameType | None) -> None:
        """Stop when the running requests have finished, or else after `_STOP_SECONDS`.

        An edit is only acknowledged when it is on the disk, so ending the others loses none.
        """
        end = Timer(_STOP_SECONDS, os._exit, [0])
        end.daemon = True
        end.start()
        super().handle_exit(sig, frame)
        self.stop()

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        """Stop accepting connections, and wait for the running requests."""
        self._end_streams()
        self._room.stop()
        await super().shutdown(sockets)


def share_free_memory() -> None:
    """Let all threads use the same free memory. Call this before the first one starts.

    By itself, glibc keeps as much for each thread as its largest request has ever needed.
    """
    with suppress(AttributeError, TypeError):  # other C libraries don't have this function
        ctypes.CDLL(None).mallopt(_M_ARENA_MAX, 1)


def return_free_memory() -> None:
    """Return free memory to the system, for example after merging packs."""
    with suppress(AttributeError, TypeError):
        ctypes.CDLL(None).malloc_trim(0)


def listen(address: str, limits: Limits) -> socket.socket:
    """Listen on `HOST:PORT`; port 0 uses a free port. Raises Usage for an invalid address.

    Raises OSError with the address as its file name if it is in use or not allowed.
    """
    host, colon, port = address.rpartition(":")
    is_number = port.isascii() and port.isdigit() and len(port) <= len("65535")
    if not colon or not is_number or int(port) > 65535:
        raise Usage(f"{address!r} is not HOST:PORT", hint="for example 127.0.0.1:8080")
    bare_host = host.strip("[]")
    family = socket.AF_INET6 if ":" in bare_host else socket.AF_INET
    try:
        socket.getaddrinfo(bare_host or "127.0.0.1", int(port))
    except OSError, UnicodeError:
        raise Usage(f"{host!r} is not an address of this machine") from None
    try:
        listening = socket.create_server((bare_host, int(port)), family=family, backlog=128)
    except OSError as error:
        raise OSError(error.errno, error.strerror, address) from None
    # Connections inherit this. Without it, each body waits 40 ms until the client has acknowledged
    # the headers. asyncio only sets it for sockets that name their protocol, and ours doesn't.
    listening.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if hasattr(socket, "TCP_USER_TIMEOUT"):  # Linux then drops connections that no longer read
        seconds = 2 * limits.idle_seconds
        milliseconds = min(round(1000 * seconds), _MAX_C_INT)
        listening.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, milliseconds)
    return listening


def url_of(listening: socket.socket, tls: Tls | None) -> str:
    """Return the URL of a server on this socket, for this machine."""
    host, port = listening.getsockname()[:2]
    shown = f"[{host}]" if ":" in host else host
    return f"{'http' if tls is None else 'https'}://{shown}:{port}/"


def is_loopback(listening: socket.socket) -> bool:
    """Return whether only this machine can reach the socket."""
    host = str(listening.getsockname()[0])
    return host.startswith("127.") or host == "::1"


def prepare(
    app: ASGIApp,
    end_streams: Callable[[], None],
    room: WaitingRoom,
    *,
    limits: Limits,
    tls: Tls | None,
    proxies: Collection[str],
) -> StoppableServer:
    """Return a server, ready to run. Raises OSError, with the file name, for a bad certificate.

    Forwarded headers, which name the client of a proxy, are only trusted from `proxies`.
    """

    async def trim_memory() -> None:
        return_free_memory()

    share_free_memory()
    config = uvicorn.Config(
        app,
        http="h11",
        ws="none",
        lifespan="off",
        log_config=None,
        access_log=False,
        server_header=False,
        proxy_headers=bool(proxies),
        forwarded_allow_ips=list(proxies),
        limit_concurrency=limits.connections,
        callback_notify=trim_memory,
        timeout_notify=round(2 * limits.idle_seconds),
        ssl_certfile=None if tls is None else tls.certificate,
        ssl_keyfile=None if tls is None else tls.key,
    )
    try:
        config.load()
    except OSError as error:
        name = None if tls is None else tls.certificate
        raise OSError(error.errno, error.strerror, name) from None
    return StoppableServer(config, end_streams, room)
