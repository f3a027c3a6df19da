"""Take no tokens that cross the internet without TLS.

Idea.        We judge the client's address, not our own. A container must listen on 0.0.0.0, even
             if only its host can reach it, and a cloud machine has a private address, even if
             everybody can. TLS is the business of a trusted proxy, if a request comes through one.
Not handled. The refused request has already crossed the internet, so we tell its sender to replace
             the token. A gateway that hides the client's address looks like a private client.
"""

from collections.abc import Collection
from ipaddress import IPv4Address, IPv6Address, ip_address, ip_network

from starlette.exceptions import HTTPException
from starlette.requests import Request
from starlette.types import ASGIApp, Receive, Scope, Send

from pyvcs.errors import Refused, Usage
from pyvcs.ext.server.access import secret_in
from pyvcs.ext.server.api import refusal_response
from pyvcs.ext.server.request import route_path
from pyvcs.ext.server.request_log import RequestLog, address_of

_REFUSAL = (
    "this server refuses tokens from the internet without TLS, because others can read them;"
    " its owner must turn on TLS or name a trusted proxy, and replace any token that you have sent"
)
_LINK_BYTES = 8
"""The length of the prefix that the IPv6 addresses of one local network share."""


def check_not_public(address: str) -> None:
    """Raise Refused if `HOST:PORT` is on the internet, where nobody could use plain HTTP."""
    if _public_address(address.rpartition(":")[0].strip("[]")):
        raise Refused(
            f"{address} is an address of the internet, where others could read the tokens",
            hint="add `--tls-cert FILE`, or `--trust-proxy IP` if a proxy provides TLS",
        )


def check_proxies(proxies: Collection[str]) -> None:
    """Raise Usage for a proxy that no client's address could ever match, such as a host name."""
    if list(proxies) == ["*"]:
        return
    for proxy in proxies:
        try:
            ip_network(proxy)
        except ValueError:
            raise Usage(
                f"--trust-proxy needs an IP address or a network, not {proxy!r}",
                hint="for a proxy on this machine, use `--trust-proxy 127.0.0.1`",
            ) from None


class RefuseTokensInClear:
    """Middleware: refuse plain HTTP from the internet, except for probes and for `public_read`.

    A request that lacks its token is refused, too, so that nobody is asked to send one.
    """

    def __init__(self, app: ASGIApp, *, public_read: bool, proxies: Collection[str] = ()) -> None:
        self._app = app
        self._public_read = public_read
        self._proxies = proxies

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on, or respond with status 403."""
        app = self._app
        if scope["type"] == "http":
            request = Request(scope)
            if self._is_in_clear(request) and self._involves_token(request):
                app = RequestLog(await refusal_response(request, HTTPException(403, _REFUSAL)))
        await app(scope, receive, send)

    def _is_in_clear(self, request: Request) -> bool:
        """Return whether a request has come from the internet without TLS or a trusted proxy."""
        client = address_of(request.scope)
        if request.scope.get("scheme") == "https" or client in self._proxies:
            return False
        # The ASGI server takes the client's address from this header only if it trusts the proxy.
        if any(client in line for line in request.headers.getlist("x-forwarded-for")):
            return False
        server, _port = request.scope.get("server") or ("", 0)
        return _is_across_internet(client, server)

    def _involves_token(self, request: Request) -> bool:
        needs_none = self._public_read or route_path(request) == b"/healthz"
        return secret_in(request.headers) is not None or not needs_none


def _is_across_internet(client: str, server: str) -> bool:
    theirs, ours = _public_address(client), _public_address(server)
    if isinstance(theirs, IPv6Address) and isinstance(ours, IPv6Address):
        # With IPv6, even the machines of a home network have public addresses.
        return theirs.packed[:_LINK_BYTES] != ours.packed[:_LINK_BYTES]
    return theirs is not None and theirs != ours


def _public_address(host: str) -> IPv4Address | IPv6Address | None:
    """Parse an IP address of the internet. Return None for a private address, or a name."""
    try:
        address = ip_address(host)
    except ValueError:
        return None
    if isinstance(address, IPv6Address):
        address = address.ipv4_mapped or address
    return address if address.is_global else None
