"""A link to a port on loopback, which dies after it has carried some bytes."""

import math
import select
import socket
from collections.abc import Callable
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Thread
from typing import Self
from urllib.parse import urlsplit

from pyvcs.errors import ConnectionLost
from support.replication.lossy_link import LOOPBACK

_PIECE = 65536


class DyingLink:
    """Carries all connections to the server at a URL; clients connect to our own `url`.

    Both directions count against `bytes_left`. Once that is 0, every connection is cut.
    """

    def __init__(self, url: str) -> None:
        self.bytes_left: float = math.inf
        self.carried = 0
        self._target = (LOOPBACK, urlsplit(url).port)
        carry = self._carry

        class Handler(BaseRequestHandler):
            def handle(self) -> None:
                carry(self.request)

        self._listener = ThreadingTCPServer((LOOPBACK, 0), Handler)
        self.port = self._listener.server_address[1]
        self.url = f"http://{LOOPBACK}:{self.port}/"

    def attempts(
        self,
        transfer: Callable[[], object],
        *,
        bytes_each: int,
        between: Callable[[], object] = lambda: None,
    ) -> int:
        """Retry a transfer after each ConnectionLost, and return the number of attempts."""
        for number in range(1, 20):
            self.bytes_left = bytes_each
            try:
                transfer()
            except ConnectionLost:
                between()
            else:
                self.bytes_left = math.inf
                return number
        raise AssertionError("the transfer makes no progress")

    def _carry(self, client: socket.socket) -> None:
        with suppress(OSError), socket.create_connection(self._target) as server:
            while self.bytes_left > 0:
                source = select.select([client, server], [], [])[0][0]
                data = source.recv(int(min(_PIECE, self.bytes_left)))
                if not data:
                    return
                self.bytes_left -= len(data)
                self.carried += len(data)
                (server if source is client else client).sendall(data)

    def __enter__(self) -> Self:
        Thread(target=self._listener.serve_forever, args=[0.01]).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._listener.shutdown()
        self._listener.server_close()
