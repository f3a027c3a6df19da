"""A request of a page: its route, path and query, and the JSON in its body."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from urllib.parse import parse_qsl, unquote_to_bytes

from pyvcs.errors import NotJson, Usage
from pyvcs.merge.json.value import Json, parse_json
from pyvcs.server.request_log import Receive, Scope

MAX_BODY = 32 * 1024 * 1024
"""The most bytes in one edit."""
_SILENT_SECONDS = 30.0
"""How long a page may be silent while it sends an edit."""


@dataclass(frozen=True, slots=True)
class Request:
    """A request of a page. `route` is the first part of the path below /api/, `path` the rest."""

    method: str
    route: str
    path: bytes
    query: dict[str, str]
    headers: dict[bytes, bytes]

    @classmethod
    def of(cls, scope: Scope) -> Request:
        """Create the request from its ASGI scope."""
        raw = scope.get("raw_path") or scope["path"].encode()
        _, _, below = raw.partition(b"/api/")
        route, _, path = below.partition(b"/")
        query = dict(parse_qsl(scope["query_string"].decode("latin-1"), keep_blank_values=True))
        name = route.decode("latin-1")
        return cls(scope["method"], name, unquote_to_bytes(path), query, dict(scope["headers"]))

    @property
    def methods(self) -> tuple[str, ...]:
        """The methods that this route allows."""
        if self.route == "people":
            return ("POST",)
        return ("GET", "POST") if self.route == "documents" and self.path else ("GET",)

    @property
    def as_text(self) -> bool:
        """Whether the page shows the text of a document, not its value."""
        return self.query.get("text") == "1"

    async def read_json(self, receive: Receive) -> Json:
        """Return the value in the body. Raises Usage if it is too large or not JSON."""
        if not self.headers.get(b"content-type", b"").startswith(b"application/json"):
            raise Usage("the request must have the type application/json")
        body, more = bytearray(), True
        while more:
            try:
                message = await asyncio.wait_for(receive(), _SILENT_SECONDS)
            except TimeoutError:
                raise Usage("the request is incomplete") from None
            body += message.get("body", b"")
            more = message.get("more_body", False)
            if len(body) > MAX_BODY:
                raise Usage(f"a request may have at most {MAX_BODY:,} bytes")
        try:
            return parse_json(bytes(body)).value
        except NotJson as error:
            raise Usage(f"the request is not JSON: {error}") from None
