"""Limit how long a client may take to send the body of a request, and to read the response."""

import asyncio
from contextlib import suppress

from starlette.datastructures import Headers, MutableHeaders
from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from pyvcs.ext.server.limits import Limits

_DRAIN_SECONDS = 2.0
"""How long the rest of a refused request is still read and discarded. Otherwise a client that is
still sending would see a reset connection instead of the response."""


class SlowClients:
    """Middleware: a slow request gets the status 408, and a response that isn't read is cut off."""

    def __init__(self, app: ASGIApp, limits: Limits) -> None:
        self._app, self._limits = app, limits

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass on one request."""
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        with suppress(TimeoutError):
            async with asyncio.timeout(None) as timeout:
                exchange = _Exchange(Headers(scope=scope), receive, send, self._limits, timeout)
                await self._app(scope, exchange.receive, exchange.send)


class _Exchange:
    """One request and its response. `timeout` cancels the application."""

    def __init__(
        self,
        headers: Headers,
        receive: Receive,
        send: Send,
        limits: Limits,
        timeout: asyncio.Timeout,
    ) -> None:
        self._receive, self._send = receive, send
        self._limits, self._timeout = limits, timeout
        self._now = asyncio.get_running_loop().time
        self._begun, self._received = self._now(), 0
        self._is_arriving = (
            "transfer-encoding" in headers or headers.get("content-length", "0") != "0"
        )

    async def receive(self) -> Message:
        """Return the next message of the client. Raises HTTPException if it comes too late."""
        if not self._is_arriving:
            return await self._receive()
        limits = self._limits
        due = self._begun + limits.idle_seconds + self._received / limits.bytes_per_second
        try:
            async with asyncio.timeout_at(min(due, self._deadline())):
                return await self._pull()
        except TimeoutError:
            raise HTTPException(
                408,
                f"this request took too long: it may pause for {limits.idle_seconds:g} s, and take"
                f" {limits.request_seconds:g} s in total, at {limits.bytes_per_second:,} bytes/s"
                " or more",
            ) from None

    async def send(self, message: Message) -> None:
        """Send a message. If the request is still arriving, the response closes the connection."""
        if not self._is_arriving:
            await self._push(message)
        elif message["type"] == "http.response.start":
            MutableHeaders(scope=message)["connection"] = "close"
            await self._push(message)
        elif message.get("more_body"):
            await self._push(message)
        else:
            await self._finish_early(message)

    async def _finish_early(self, last_message: Message) -> None:
        """Send the last bytes, but drain the request before the end closes the connection."""
        await self._push({**last_message, "more_body": True})
        await self._drain()
        await self._push({"type": "http.response.body"})

    async def _pull(self) -> Message:
        message = await self._receive()
        self._is_arriving = message.get("more_body", False)
        self._received += len(message.get("body", b""))
        return message

    async def _push(self, message: Message) -> None:
        self._cancel_at(self._deadline())
        await self._send(message)
        self._cancel_at(None)

    def _cancel_at(self, deadline: float | None) -> None:
        if not self._timeout.expired():
            self._timeout.reschedule(deadline)

    def _deadline(self) -> float:
        """Return until when we wait for the client."""
        limits = self._limits
        return min(self._now() + limits.idle_seconds, self._begun + limits.request_seconds)

    async def _drain(self) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(_DRAIN_SECONDS):
                while self._is_arriving:
                    await self._pull()
