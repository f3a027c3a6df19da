"""The files of the page that browsers load. A strict Content-Security-Policy protects them."""

from pathlib import Path

from starlette.requests import Request
from starlette.responses import FileResponse, HTMLResponse, PlainTextResponse, Response
from starlette.routing import Route

_POLICY = (
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'"
    " data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
)
HEADERS = {
    "content-security-policy": _POLICY,
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
    "cache-control": "no-cache",
}
"""The headers of all responses to pages."""

_PAGE = Path(__file__).with_name("page")
_TYPES = {
    ".html": "text/html",
    ".css": "text/css",
    ".js": "text/javascript",
    ".json": "application/json",
}
"""Media types by suffix. Those of the system can be wrong, and then browsers run no script."""


def page_routes() -> list[Route]:
    """Return the routes of the public files."""
    return [
        Route("/", _index),
        _file_route("/api/openapi.json", _PAGE / "openapi.json"),
        *(_file_route(f"/{file.name}", file) for file in _PAGE.glob("*.*")),
    ]


def _index(request: Request) -> Response:
    if "text/html" not in request.headers.get("accept", ""):
        return PlainTextResponse("This is a pyvcs repository. Sync with it: pyvcs sync URL\n")
    page = (_PAGE / "index.html").read_bytes()
    return HTMLResponse(page, headers=HEADERS)


def _file_route(path: str, file: Path) -> Route:
    media_type = _TYPES.get(Path(path).suffix, "application/octet-stream")
    return Route(path, lambda _request: FileResponse(file, headers=HEADERS, media_type=media_type))
