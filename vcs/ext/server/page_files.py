"""The files that browsers load: the page, and what `make browser` built to keep it offline.

A strict Content-Security-Policy protects them. Only the worker of `make browser` may compile
WebAssembly.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from pathlib import Path

from starlette.requests import Request
from starlette.responses import FileResponse, HTMLResponse, PlainTextResponse, Response
from starlette.routing import Route

from pyvcs.errors import Usage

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
    ".mjs": "text/javascript",
    ".json": "application/json",
    ".wasm": "application/wasm",
}
"""Media types by suffix. Those of the system can be wrong, and then browsers run no script."""
_BUTTON = b'<script type="module" src="browser/keep.js"></script>\n'


def page_routes(browser: str | None = None) -> list[Route]:
    """Return the routes of the public files. `browser` is the folder that `make browser` built.

    Raises Usage if it is another folder.
    """
    if browser and not Path(browser, "worker.js.gz").is_file():
        raise Usage(f"{browser!r} is not a folder that `make browser` built")
    return [
        Route("/", partial(_index, _BUTTON if browser else b"")),
        _file_route("/api/openapi.json", _PAGE / "openapi.json", HEADERS),
        *(_file_route(f"/{file.name}", file, HEADERS) for file in _PAGE.glob("*.*")),
        *map(_built_route, Path(browser).glob("*.gz") if browser else ()),
    ]


def _index(scripts: bytes, request: Request) -> Response:
    if "text/html" not in request.headers.get("accept", ""):
        return PlainTextResponse("This is a pyvcs repository. Sync with it: pyvcs sync URL\n")
    page = (_PAGE / "index.html").read_bytes()
    return HTMLResponse(page.replace(b"<script", scripts + b"<script", 1), headers=HEADERS)


def _built_route(file: Path) -> Route:
    """Return the route of a compressed file. offline.js also answers for the page above it."""
    headers = {**HEADERS, "content-encoding": "gzip", "service-worker-allowed": "../"}
    if file.stem == "worker.js":
        scripts = "script-src 'self' 'wasm-unsafe-eval'"
        headers["content-security-policy"] = _POLICY.replace("script-src 'self'", scripts)
    return _file_route(f"/browser/{file.stem}", file, headers)


def _file_route(path: str, file: Path, headers: Mapping[str, str]) -> Route:
    media_type = _TYPES.get(Path(path).suffix, "application/octet-stream")
    return Route(path, lambda _request: FileResponse(file, headers=headers, media_type=media_type))
