"""The headers for a proxy are secrets, and go only to the server that their key names."""

import subprocess
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest

from pyvcs.replica import Replica
from pyvcs.sync.peer.transports.extra_headers import extra_headers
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


@pytest.mark.git
@pytest.mark.parametrize(
    "scope",
    [
        "https://eu.example.org",
        "HTTPS://EU.Example.org:443/",
        "https://*.example.org/team",
        "https://eu.example.org/team/notes/",
        "https://*.org",
        "https://example.org",
        "https://eu.example.org:8443",
        "https://ann@eu.example.org",
        "http://eu.example.org",
    ],
)
def test_a_key_matches_the_same_urls_as_in_git(tmp_path: Path, scope: str) -> None:
    config = Replica.init(tmp_path / "ann").config
    config.set(f"HTTP.{scope}.extraheader", "X-Gate: sesame")
    git = ["git", "config", "--file", str(tmp_path / "gitconfig")]
    subprocess.run([*git, f"HTTP.{scope}.extraheader", "X-Gate: sesame"], check=True)
    paths = ["", "/team", "/team/notes", "/team/notes-old", "/Team/notes", "/team/../other"]
    urls = [f"https://eu.example.org{path}" for path in paths]
    for url in [*urls, "https://eu.example.org.evil.example/team", "https://euxexample.org/team"]:
        ask = [*git, "--get-urlmatch", "http.extraHeader", url]
        in_git = subprocess.run(ask, capture_output=True, check=False).stdout
        assert bool(extra_headers(config, url)) == bool(in_git), url


def test_a_longer_path_overrides_a_header_or_drops_all(tmp_path: Path) -> None:
    config = Replica.init(tmp_path).config
    config.set("http.https://example.org.extraHeader", "Id: ann\nSecret: all")
    config.set("http.https://example.org/a.extraHeader", "secret: a")
    config.set("http.https://example.org/public.extraHeader", "")
    assert extra_headers(config, "https://example.org/a/") == {"id": "ann", "secret": "a"}
    assert extra_headers(config, "https://example.org/public/") == {}


@pytest.mark.posix
@pytest.mark.parametrize("name", ["extraHeader", "extraheader"])
def test_they_are_kept_secret(ann: Terminal, proxy: Proxy, name: str) -> None:
    ann.run("config", "--global", f"http.{proxy.url}.{name}", "Secret sesame")
    settings = Path(ann.environ["XDG_CONFIG_HOME"], "pyvcs/config.toml")
    assert settings.stat().st_mode & 0o077 == 0
    assert "sesame" not in ann.run("config", "--global", "--list").out
    assert "sesame" not in ann.run("clone", f"{proxy.url}/notes", check=False).err
