"""The headers for a proxy are secrets, and go only to the server that their key names."""

from __future__ import annotations

from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest

from support.terminals.terminal import Terminal


class Proxy(HTTPServer):
    """Records the headers of each request, and refuses it."""

    def __init__(self) -> None:
        self.seen: dict[str, str] = {}
        seen = self.seen

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                seen.update((name.lower(), value) for name, value in self.headers.items())
                self.send_error(403)

        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"


@pytest.fixture
def proxy() -> Iterator[Proxy]:
    with Proxy() as proxy:
        Thread(target=proxy.serve_forever, args=[0.01]).start()
        yield proxy
        proxy.shutdown()


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    return Terminal(tmp_path / "ann")


def test_a_clone_sends_the_headers_of_its_server(ann: Terminal, proxy: Proxy) -> None:
    key = f"http.{proxy.url}/.extraHeader"
    assert ann.run("config", "--global", key, "Id: ann\nSecret: sesame\n").err == ""
    ann.run("clone", f"{proxy.url}/notes", check=False)
    assert (proxy.seen["id"], proxy.seen["secret"]) == ("ann", "sesame")


@pytest.mark.parametrize(
    "scope",
    ["", "http://127.0.0.1.", "https://127.0.0.1:{}.", "http://localhost:{}.", "http://*:{}."],
)
def test_no_other_server_gets_them(ann: Terminal, proxy: Proxy, scope: str) -> None:
    key = f"http.{scope.format(proxy.server_port)}extraHeader"
    said = ann.run("config", "--global", key, "Secret: sesame").err
    assert ("name the server" in said) == (not scope)
    ann.run("clone", f"{proxy.url}/notes", check=False)
    assert "host" in proxy.seen
    assert "secret" not in proxy.seen


def test_the_token_makes_room_for_a_password(ann: Terminal, proxy: Proxy) -> None:
    ann.environ |= {"PYVCS_TOKEN": "ours", "PYVCS_HOST": proxy.url}
    ann.run("config", "--global", f"http.{proxy.url}.extraHeader", "Authorization: Basic YTpi")
    ann.run("clone", f"{proxy.url}/notes", check=False)
    assert proxy.seen["authorization"] == "Basic YTpi"
    assert proxy.seen["pyvcs-authorization"] == "Bearer ours"


@pytest.mark.posix
@pytest.mark.parametrize("name", ["extraHeader", "extraheader"])
def test_they_are_kept_secret(ann: Terminal, proxy: Proxy, name: str) -> None:
    ann.run("config", "--global", f"http.{proxy.url}.{name}", "Secret sesame")
    settings = Path(ann.environ["XDG_CONFIG_HOME"], "pyvcs/config.toml")
    assert settings.stat().st_mode & 0o077 == 0
    assert "sesame" not in ann.run("config", "--global", "--list").out
    assert "sesame" not in ann.run("clone", f"{proxy.url}/notes", check=False).err
