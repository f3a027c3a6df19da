"""A token reaches only its own server. This crosses each source of a token with each way out."""

import base64
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Event, Thread

import pytest

from pyvcs import Repository
from pyvcs.errors import PyvcsError
from pyvcs.ext.watch import watch
from pyvcs.replica import Replica
from pyvcs.state.remote import parse_remote
from pyvcs.sync.tokens import token_for
from support.terminals.terminal import Terminal

TOKEN = "sesame"
GIT = pytest.param("soup.git", marks=pytest.mark.git)


class Listener(HTTPServer):
    """A server that asks every client to log in, and notes whether one has sent the token."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.was_asked = Event()
        self.has_token = False
        self.moved_to = ""
        """Where it redirects a client that has logged in."""


class _Handler(BaseHTTPRequestHandler):
    server: Listener

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        scheme, _, login = self.headers.get("Authorization", "").partition(" ")
        secret = base64.b64decode(login).decode() if scheme == "Basic" else login
        self.server.has_token |= TOKEN in secret or TOKEN in str(self.headers)
        self.server.was_asked.set()
        if self.server.has_token and self.server.moved_to:
            self.send_response(307)
            self.send_header("Location", self.server.moved_to + self.path[1:])
        else:
            self.send_response(401)
            self.send_header("WWW-Authenticate", "Basic")
        self.end_headers()

    def do_POST(self) -> None:
        self.do_GET()


@contextmanager
def listening() -> Iterator[Listener]:
    with Listener() as server:
        Thread(target=server.serve_forever, args=[0.005], daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


@pytest.fixture
def ours() -> Iterator[Listener]:
    with listening() as server:
        yield server


@pytest.fixture
def stranger() -> Iterator[Listener]:
    with listening() as server:
        yield server


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.environ.update(no_proxy="*", PYVCS_HOST="")
    ann.commit("soup", {"soup": "leek\n"})
    return ann


# -- the sources: each sets up a token for one URL -----------------------------------------------

Source = Callable[[Terminal, str], None]


def environment(ann: Terminal, url: str) -> None:
    ann.environ.update(PYVCS_TOKEN=TOKEN, PYVCS_HOST=url)


def setting(ann: Terminal, url: str) -> None:
    ann.run("remote", "add", "origin", url)
    ann.run("config", "remote.origin.token", TOKEN)


def global_setting(ann: Terminal, url: str) -> None:
    ann.run("config", "--global", "remote.team.url", url)
    ann.run("config", "--global", "remote.team.token", TOKEN)
    ann.run("config", "--global", "remote.origin.token", TOKEN)  # Every clone has an origin.


def added_peer(ann: Terminal, url: str) -> None:
    ann.run("config", "gossip.token", TOKEN)
    ann.run("peers", "add", url)


def learned_peer(ann: Terminal, url: str) -> None:
    ann.run("config", "gossip.token", TOKEN)
    ann.run("config", "gossip.learn", url)
    announce(ann, url)


def proxy_header(ann: Terminal, url: str) -> None:
    ann.run("config", "--global", f"http.{url}.extraHeader", f"X-Gate: {TOKEN}")


def announce(ann: Terminal, url: str) -> None:
    """Let another replica put a URL into Ann's list of peers."""
    ann.run("init", "--bare", "../peer")
    ann.run("-C", "../peer", "peers", "add", url)
    ann.run("sync", "../peer")


SOURCES = [
    *((source, "") for source in (environment, setting, global_setting, added_peer, learned_peer)),
    (proxy_header, ""),
    *(
        pytest.param(source, "soup.git", marks=pytest.mark.git)
        for source in (environment, setting, global_setting)
    ),
]

# -- the ways ------------------------------------------------------------------------------------

COMMANDS = [
    "fetch {}",
    "pull {} main",
    "push {} main",
    "push --delete {} topic",
    "sync {}",
    "sync --reset {}",
    "watch --once {}",
    "fsck --repair --from {}",
]


@pytest.mark.slow
@pytest.mark.parametrize(("source", "path"), SOURCES)
def test_a_command_sends_a_token_only_to_its_server(
    ann: Terminal, ours: Listener, stranger: Listener, source: Source, path: str
) -> None:
    """Law: A token is sent only to the server that it is for.

    Guard: `remote.NAME.token` and `PYVCS_TOKEN` are each for one server.
    """
    source(ann, ours.url + path)
    ann.run("remote", "add", "ours", ours.url + path)
    ann.run("remote", "add", "stranger", stranger.url + path)
    for command in COMMANDS if path else [*COMMANDS, "filter -y --like {}"]:  # Git has no filters.
        ours.has_token = False
        stranger.was_asked.clear()
        for remote in ("ours", "stranger"):
            ann.run(*command.format(remote).split(), check=False)
        assert ours.has_token, command
        assert stranger.was_asked.is_set(), command
        assert not stranger.has_token, command
    ann.run("clone", stranger.url + path, "../public", check=False)
    assert not stranger.has_token


@pytest.mark.slow
@pytest.mark.parametrize(("source", "path"), SOURCES)
def test_the_library_sends_a_token_only_to_its_server(
    ann: Terminal, ours: Listener, stranger: Listener, source: Source, path: str
) -> None:
    source(ann, ours.url + path)
    with pytest.MonkeyPatch.context() as patch:
        for name, value in ann.environ.items() - os.environ.items():
            patch.setenv(name, value)
        for server in (ours, stranger):
            with Repository.open(ann.folder) as repository, suppress(PyvcsError):
                repository.sync(server.url + path)
        with suppress(PyvcsError):
            Repository.clone(stranger.url + path, ann.folder.with_name("public"))
    assert stranger.was_asked.is_set()
    assert (ours.has_token, stranger.has_token) == (True, False)


@pytest.mark.slow
@pytest.mark.parametrize(("source", "path"), SOURCES)
def test_a_redirect_gets_no_token(
    ann: Terminal, ours: Listener, stranger: Listener, source: Source, path: str
) -> None:
    """Law: If a server redirects you, its token is not sent to the new address."""
    source(ann, ours.url + path)
    ours.moved_to = stranger.url
    ann.run("sync", ours.url + path, check=False)
    assert (ours.has_token, stranger.has_token) == (True, False)


@pytest.mark.slow
@pytest.mark.parametrize("source", [environment, setting, global_setting, proxy_header])
def test_a_learned_peer_gets_no_token_of_a_remote(
    ann: Terminal, ours: Listener, stranger: Listener, source: Source
) -> None:
    source(ann, ours.url)
    ann.run("config", "gossip.learn", stranger.url)
    announce(ann, stranger.url)
    ann.run("watch", "--once", check=False)
    assert stranger.was_asked.is_set()
    assert not stranger.has_token


@pytest.mark.slow
def test_the_token_of_a_watching_program_goes_only_to_origin(
    ann: Terminal, ours: Listener, stranger: Listener
) -> None:
    ann.run("remote", "add", "origin", ours.url)
    ann.run("remote", "add", "backup", stranger.url)
    ann.run("config", "remote.backup.watch", "true")
    with Repository.open(ann.folder) as repository, watch(repository, every=0.01, token=TOKEN):
        assert ours.was_asked.wait(60)
        assert stranger.was_asked.wait(60)
    assert (ours.has_token, stranger.has_token) == (True, False)


# -- PYVCS_HOST ----------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("path", ["", GIT])
def test_without_a_host_a_warning_says_why_no_token_is_sent(
    ann: Terminal, ours: Listener, path: str
) -> None:
    ann.environ["PYVCS_TOKEN"] = TOKEN
    assert "PYVCS_TOKEN is not sent" in ann.run("sync", ours.url + path, check=False).err
    assert not ours.has_token


@pytest.mark.parametrize(
    ("host", "url", "is_sent"),
    [
        ("ours.example", "https://ours.example/notes", True),
        ("https://Ours.example:443/notes/", "https://ours.example/", True),
        ("ours.example", "git+https://ann@ours.example/ann/soup", True),
        ("http://[::1]:8080/", "http://[::1]:8080/", True),
        ("http://10.7.*:*", "http://10.7.0.1:8080/", True),
        ("*.ours.example", "https://eu.ours.example/", True),
        ("*.ours.example", "https://evil.example/.ours.example", False),
        ("*.ours.example", "https://evil.example?.ours.example/soup.git", False),
        ("*.ours.example", "https://evil.example\\.ours.example/soup.git", False),
        ("http://10.7.*:*", "http://10.7.evil.example/", False),
        ("http://127.0.0.1:*", "http://127.0.0.1:80@evil.example/soup.git", False),
        ("ours.example", "ssh://ours.example/soup.git", False),
        ("", "https://ours.example/", False),
        ("ours.example", "http://ours.example/", False),
        ("ours.example", "https://ours.example:8443/", False),
        ("ours.example", "https://ours.example.evil.example/", False),
        ("ours.example", "https://ours.example@evil.example/soup.git", False),
        ("ours.example", "https://evil.example#@ours.example/soup.git", False),
        ("ours.example", "https://evil.example\\@ours.example/soup.git", False),
        ("http://[::1]:8080/", "http://[::2]:8080/", False),
    ],
)
def test_the_token_in_the_environment_goes_only_to_its_host(
    tmp_path: Path, host: str, url: str, *, is_sent: bool
) -> None:
    here = Replica.init(tmp_path)
    here.environ = {"PYVCS_HOST": host, "PYVCS_TOKEN": TOKEN}
    assert token_for(here, parse_remote(url), None) == (TOKEN if is_sent else None)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["remote set-url origin", "config remote.origin.url"])
def test_a_remote_that_moves_to_another_server_leaves_its_token(
    ann: Terminal, stranger: Listener, command: str
) -> None:
    setting(ann, "https://example.org/")
    assert "removed remote.origin.token" in ann.run(*command.split(), stranger.url).err
    ann.run("fetch", check=False)
    assert stranger.was_asked.is_set()
    assert not stranger.has_token


@pytest.mark.parametrize("is_unset_first", [False, True])
def test_no_caller_moves_a_token_to_another_server(tmp_path: Path, *, is_unset_first: bool) -> None:
    config = Replica.init(tmp_path).config
    config.set("remote.origin.token", TOKEN)
    config.set("remote.origin.url", "https://example.org/old")
    config.set("remote.origin.url", "git+https://ann@example.org/new")
    assert config.get("remote.origin.token") == TOKEN
    if is_unset_first:
        config.unset("remote.origin.url")
    config.set("remote.origin.url", "https://example.net/new")
    assert config.get("remote.origin.token") is None


def test_a_global_remote_leaves_its_token_and_says_so(ann: Terminal) -> None:
    ann.run("config", "--global", "remote.hub.url", "https://example.org/")
    ann.run("config", "--global", "remote.hub.token", TOKEN)
    moved = ann.run("config", "--global", "remote.hub.url", "https://example.net/")
    assert "warning: removed remote.hub.token" in moved.err
    assert not ann.run("config", "remote.hub.token", check=False).out


def test_a_token_of_a_repository_does_not_follow_a_global_url(ann: Terminal) -> None:
    ann.run("config", "remote.hub.token", TOKEN)
    for url in ("https://example.org/", "https://example.net/"):
        ann.run("config", "--global", "remote.hub.url", url)
    with ann._here(""), Replica.open(ann.folder) as replica:
        assert token_for(replica, parse_remote(url), None) is None
    assert "add `--global`" in ann.run("config", "remote.hub.token", TOKEN, check=False).err
    ann.run("config", "remote.hub.url", url)
    ann.run("config", "remote.hub.token", TOKEN)
    with ann._here(""), Replica.open(ann.folder) as replica:
        assert token_for(replica, parse_remote(url), None) == TOKEN


@pytest.mark.slow
def test_a_clone_has_its_own_origin_beside_a_global_one(
    ann: Terminal, ours: Listener, stranger: Listener
) -> None:
    ann.run("config", "--global", "remote.origin.url", ours.url)
    ann.run("config", "--global", "remote.origin.token", TOKEN)
    ann.run("clone", ".", "../copy")
    ann.commit("more", {"soup": "leek\nsalt\n"})
    ann.run("-C", "../copy", "pull")
    assert ann.read("../copy/soup") == "leek\nsalt\n"
    assert ann.run("config", "remote.origin.url").out.strip() == ours.url
    assert not ours.was_asked.is_set()

    for server in (stranger, ours):
        ann.run("clone", server.url, "../other", check=False)
        assert server.was_asked.is_set()
    assert ours.has_token
    assert not stranger.has_token


def test_a_token_that_another_process_has_set_stays_behind(tmp_path: Path) -> None:
    config = Replica.init(tmp_path / "app").config
    config.set("remote.origin.url", "https://example.org/")
    Terminal(tmp_path / "app").run("config", "remote.origin.token", TOKEN)
    config.set("remote.origin.url", "https://example.net/")
    assert config.get("remote.origin.token") is None
