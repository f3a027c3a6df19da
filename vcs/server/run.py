"""Run the server: socket, TLS, signals, and a shutdown that lets running requests finish."""

from __future__ import annotations

import ctypes
import os
import socket
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass
from threading import Timer
from types import FrameType
from typing import Any, ClassVar

import uvicorn
from uvicorn.protocols.http.h11_impl import H11Protocol

from pyvcs.errors import Usage
from pyvcs.server.document_app import DocumentApp
from pyvcs.server.limits import Limits
from pyvcs.server.request_log import RequestLog

_HEADER_SECONDS = 10.0
"""How long a connection may take to send the headers of a request."""
_MAX_SILENT = 128
"""The most connections that have not sent their headers yet."""
_STOP_SECONDS = 5.0
"""How long running requests may take to finish when the server stops."""
_M_ARENA_MAX = -8
"""The option of `mallopt` in glibc for the number of arenas."""


@dataclass(frozen=True, slots=True)
class Tls:
    """PEM files: the certificate with its chain, and its key."""

    certificate: str
    key: str | None = None


class _ImpatientProtocol(H11Protocol):
    """Closes connections that do not send the headers of a request in time.

    If there are too many of them, the oldest is closed at once, so that others still get through.
    """

    silent: ClassVar[dict[_ImpatientProtocol, None]] = {}
    _arrived = 0
    _progress: tuple[int, int] | None = None

    def connection_made(self, transport: Any) -> None:
        """Handle a new connection."""
        super().connection_made(transport)
        self.silent[self] = None
        self.loop.call_later(_HEADER_SECONDS, self._hang_up)
        if len(self.silent) > _MAX_SILENT:
            next(iter(self.silent))._hang_up()

    def data_received(self, data: bytes) -> None:
        """Handle received data."""
        self._arrived += len(data)
        super().data_received(data)
        if self.cycle is not None:
            self.silent.pop(self, None)

    def connection_lost(self, exc: Exception | None) -> None:
        """Handle the end of the connection."""
        self.silent.pop(self, None)
        super().connection_lost(exc)

    def drop_if_stalled(self) -> None:
        """Close the connection if its client was silent since the last call.

        While a request is being handled, the client waits for us, so the connection stays open.
        """
        unread = self.transport.get_write_buffer_size()
        is_arriving = self.cycle is not None and self.cycle.more_body
        is_due = unread or is_arriving or self.transport.is_closing()
        now = (self._arrived, unread) if is_due else None
        if now is not None and now == self._progress:
            self.transport.abort()
        self._progress = now

    def _hang_up(self) -> None:
        if self.silent.pop(self, self) is None:
            self.transport.close()


class Server(uvicorn.Server):
    """Disconnects clients that stall, returns free memory, and stops soon."""

    def __init__(self, config: uvicorn.Config, app: DocumentApp) -> None:
        super().__init__(config)
        self._app = app
        config.callback_notify = self._look_after  # runs every `timeout_notify` seconds

    def handle_exit(self, sig: int, frame: FrameType | None) -> None:
        """Stop when the running requests have finished, or else after `_STOP_SECONDS`.

        An edit is only acknowledged when it is on the disk, so ending the others loses none.
        """
        end = Timer(_STOP_SECONDS, os._exit, [0])
        end.daemon = True
        end.start()
        super().handle_exit(sig, frame)

    async def shutdown(self, sockets: list[socket.socket] | None = None) -> None:
        """Stop accepting connections, and wait for the running requests."""
        self._app.stop()  # event streams never finish by themselves
        await super().shutdown(sockets)

    async def _look_after(self) -> None:
        for connection in list(self.server_state.connections):
            if isinstance(connection, _ImpatientProtocol):
                connection.drop_if_stalled()
        return_free_memory()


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


def listen(address: str) -> socket.socket:
    """Listen on `HOST:PORT`; port 0 uses a free port. Raises Usage for an invalid address.

    Raises OSError with the address as its file name if it is in use or not allowed.
    """
    host, found, port = address.rpartition(":")
    is_number = port.isascii() and port.isdigit() and len(port) <= len("65535")
    if not found or not is_number or int(port) > 65535:
        raise Usage(f"{address!r} is not HOST:PORT", hint="for example 127.0.0.1:8080")
    bare = host.strip("[]")
    family = socket.AF_INET6 if ":" in bare else socket.AF_INET
    try:
        socket.getaddrinfo(bare or "127.0.0.1", int(port))
    except (OSError, UnicodeError):
        raise Usage(f"{host!r} is not an address of this machine") from None
    try:
        return socket.create_server((bare, int(port)), family=family, backlog=128)
    except OSError as error:
        raise OSError(error.errno, error.strerror, address) from None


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
    app: DocumentApp, *, limits: Limits, tls: Tls | None, proxies: Collection[str] = ()
) -> Server:
    """Return a server, ready to run. Raises OSError, with the file name, for a bad certificate.

    Forwarded headers, which name the client of a proxy, are only trusted from `proxies`.
    """
    share_free_memory()
    config = uvicorn.Config(
        RequestLog(app),
        http=_ImpatientProtocol,
        ws="none",
        lifespan="off",
        log_config=None,
        access_log=False,
        server_header=False,
        proxy_headers=bool(proxies),
        forwarded_allow_ips=list(proxies),
        limit_concurrency=limits.connections,
        timeout_notify=round(2 * limits.idle_seconds),
        ssl_certfile=None if tls is None else tls.certificate,
        ssl_keyfile=None if tls is None else tls.key,
    )
    try:
        config.load()
    except OSError as error:
        name = None if tls is None else tls.certificate
        raise OSError(error.errno, error.strerror, name) from None
    return Server(config, app)
