"""Request and response bodies for a thread, while the event loop runs in another.

A thread starts only when the whole request has arrived; a long request waits in a file. The
response is sent piece by piece, and the thread waits for a slow client. A client that is silent or
slow for too long is disconnected.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import CancelledError
from tempfile import SpooledTemporaryFile

from pyvcs.errors import ConnectionLost, Refused
from pyvcs.server.limits import Limits
from pyvcs.server.request_log import Receive, Send

_DRAIN_SECONDS, _DRAIN_BYTES = 2.0, 64 * 1024 * 1024
"""How much of a refused request is still read and discarded. Otherwise a client that is still
sending would see a reset connection instead of the response."""
_PIECE_BYTES = 64 * 1024
_MAX_IN_MEMORY = 1024 * 1024
"""Longer requests wait in a file."""


def _too_slow(limits: Limits) -> Refused:
    return Refused(
        f"this request took too long: it may pause for {limits.idle_seconds:g} s, and take"
        f" {limits.request_seconds:g} s in total, at {limits.bytes_per_second:,} bytes/s or more",
        hint="sync again: it continues where this one stopped",
    )


def _too_long(most: int) -> Refused:
    return Refused(
        f"the other side accepts at most {most:,} bytes a request",
        hint="sync fewer commits at once, or ask the server's owner for a higher limit",
    )


def in_pieces(parts: Iterable[bytes]) -> Iterator[bytes]:
    """Join small parts of a response, because each piece takes a round trip to the event loop."""
    piece = bytearray()
    for part in parts:
        piece += part
        if len(piece) >= _PIECE_BYTES:
            yield bytes(piece)
            piece.clear()
    if piece:
        yield bytes(piece)


class Bodies:
    """The request body (pulled) and the response body (pushed) of one ASGI request."""

    def __init__(self, receive: Receive, send: Send, limits: Limits, *, media_type: str) -> None:
        self._receive, self._send = receive, send
        self._limits = limits
        self._media_type = media_type.encode()
        self._loop = asyncio.get_running_loop()
        self._end = time.monotonic() + limits.request_seconds
        self._more = True
        self._file = SpooledTemporaryFile(_MAX_IN_MEMORY)  # noqa: SIM115 - closed by `close`
        self._problem: Refused | None = None
        self.status = 0
        """Status of the response once it has started, else 0."""
        self._received = 0

    def close(self) -> None:
        """Discard the request."""
        self._file.close()

    # -- from the thread -------------------------------------------------------------------------

    def incoming(self) -> Iterator[bytes]:
        """Yield the pieces of the request. Raises Refused if it was cut off."""
        while data := self._file.read(_PIECE_BYTES):
            yield data
        if self._problem is not None:
            raise self._problem

    def push(self, data: bytes) -> None:
        """Send a piece of the response. The first piece starts it. Raises ConnectionLost."""
        patience = min(self._limits.idle_seconds, self._end - time.monotonic())
        work = self._push(data, patience)
        try:
            asyncio.run_coroutine_threadsafe(work, self._loop).result()
        except TimeoutError:
            raise ConnectionLost("the client reads the response too slowly") from None
        except (RuntimeError, CancelledError):
            work.close()
            raise ConnectionLost("the server is stopping") from None

    # -- in the loop -----------------------------------------------------------------------------

    async def arrive(self, most: int) -> None:
        """Receive at most `most` bytes of the request, into a file if it is large.

        If it is too long or too slow, `incoming` yields the received part and then raises an error.
        """
        begun, limits = time.monotonic(), self._limits
        while self._more and self._problem is None:
            now = time.monotonic()
            is_slow = self._received < limits.bytes_per_second * (now - begun - limits.idle_seconds)
            try:
                if is_slow or now >= self._end:
                    raise TimeoutError
                patience = min(limits.idle_seconds, self._end - now)
                self._file.write(await asyncio.wait_for(self._pull(), patience))
            except TimeoutError:
                self._problem = _too_slow(limits)
            if self._received > most:
                self._problem = _too_long(most)
        self._file.seek(0)

    async def refuse(
        self, status: int, sentence: str, headers: tuple[tuple[bytes, bytes], ...]
    ) -> None:
        """Respond with a status and a message."""
        self._media_type = b"text/plain; charset=utf-8"
        await self._begin(status, headers)
        await self._body(sentence.encode())
        await self.finish()

    async def finish(self) -> None:
        """End the response, and discard the rest of the request."""
        if self.status and self._more:
            await self._drain()
        if self.status:
            await self._send({"type": "http.response.body", "body": b"", "more_body": False})

    async def _drain(self) -> None:
        end, room = time.monotonic() + _DRAIN_SECONDS, self._received + _DRAIN_BYTES
        while self._more and self._received < room and time.monotonic() < end:
            try:
                await asyncio.wait_for(self._pull(), end - time.monotonic())
            except TimeoutError:
                return

    async def _pull(self) -> bytes:
        message = await self._receive()
        if message["type"] == "http.disconnect":
            self._more = False
            return b""
        data: bytes = message.get("body", b"")
        self._more = message.get("more_body", False)
        self._received += len(data)
        return data

    async def _push(self, data: bytes, patience: float) -> None:
        async with asyncio.timeout(patience):
            if not self.status:
                await self._begin(200, ())
            await self._body(data)

    async def _begin(self, status: int, headers: tuple[tuple[bytes, bytes], ...]) -> None:
        self.status = status
        fixed = ((b"content-type", self._media_type), (b"connection", b"close"))
        await self._send(
            {"type": "http.response.start", "status": status, "headers": [*fixed, *headers]}
        )

    async def _body(self, data: bytes) -> None:
        await self._send({"type": "http.response.body", "body": data, "more_body": True})
