"""Log requests: client, request, status, bytes in and out, seconds."""

import logging
import time

from starlette.types import ASGIApp, Message, Receive, Scope, Send

_MAX_PATH = 200
_log = logging.getLogger(__name__)


class Event:
    """The log entry of one request. The application fills it in.

    `client` is the name of the token. An `is_routine` request is only logged if it fails. Examples
    are a probe, and a sync that changes nothing.
    """

    def __init__(self) -> None:
        self.client = "-"
        self.is_routine = False
        self.status = self.received = self.sent = 0


def event_of(scope: Scope) -> Event:
    """Return the event for the request in an ASGI scope."""
    event: Event = scope.setdefault("state", {}).setdefault("event", Event())
    return event


def address_of(scope: Scope) -> str:
    """Return the IP address of the client of a request."""
    host, _port = scope.get("client") or ("?", 0)
    return str(host)


class RequestLog:
    """Middleware that logs a line for each request."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass on a request, and log it afterwards."""
        if scope["type"] != "http":  # All requests would inherit an event of the "lifespan" scope.
            await self._app(scope, receive, send)
            return
        event = event_of(scope)
        begun = time.monotonic()

        async def receive_and_count() -> Message:
            message = await receive()
            event.received += len(message.get("body", b""))
            return message

        async def send_and_count(message: Message) -> None:
            event.status = message.get("status", event.status)
            event.sent += len(message.get("body", b""))
            await send(message)

        try:
            await self._app(scope, receive_and_count, send_and_count)
        finally:
            _write(scope, event, time.monotonic() - begun)


def _write(scope: Scope, event: Event, seconds: float) -> None:
    is_fine = 0 < event.status < 400
    if event.is_routine and is_fine:
        return
    address = address_of(scope)
    client = "-" if event.client == address else event.client
    path = scope.get("raw_path", b"").decode("latin-1")[:_MAX_PATH]
    _log.log(
        logging.INFO if is_fine else logging.WARNING,
        f"{address} {client} {scope['method']} {path} {event.status or 'cut'}"
        f" in {event.received} out {event.sent} {seconds:.2f} s",
    )
