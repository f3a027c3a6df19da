"""A link to a port on loopback, which is slow, or falls silent without closing its connections."""

import math
import select
import socket
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Event, Thread
from typing import Self

from support.replication.lossy_link import LOOPBACK

_PIECE = 16384


class StallingLink:
    """Accepts connections at its own `port`, and carries them to the port `target`.

    It falls silent after `bytes_left`, counted in both directions, and then sets `has_stalled`.
    Between `hold` and `release`, the answers of the target wait, and then `is_holding` is true.
    """

    def __init__(self, target: int) -> None:
        self.bytes_left = math.inf
        self.bytes_per_second = math.inf
        self.has_stalled = False
        self.is_holding = False
        self._released = Event()
        self._released.set()
        self._target = target
        self._closed = Event()
        carry = self._carry

        class Handler(BaseRequestHandler):
            def handle(self) -> None:
                with suppress(OSError):
                    carry(self.request)

        self._listener = ThreadingTCPServer((LOOPBACK, 0), Handler)
        self.port = self._listener.server_address[1]

    def hold(self) -> None:
        self.is_holding = False
        self._released.clear()

    def release(self) -> None:
        self._released.set()

    def _carry(self, client: socket.socket) -> None:
        with socket.create_connection((LOOPBACK, self._target)) as server:
            while not self._closed.is_set():
                for source in select.select([client, server], [], [], 0.1)[0]:
                    if self.bytes_left <= 0:
                        self.has_stalled = True
                        self._closed.wait()
                        return
                    data = source.recv(_PIECE)
                    if not data:
                        return
                    if source is server and not self._released.is_set():
                        self.is_holding = True
                        self._released.wait()
                    self.bytes_left -= len(data)
                    (server if source is client else client).sendall(data)
                    self._closed.wait(len(data) / self.bytes_per_second)

    def __enter__(self) -> Self:
        Thread(target=self._listener.serve_forever, args=[0.01]).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._closed.set()
        self.release()
        self._listener.shutdown()
        self._listener.server_close()
