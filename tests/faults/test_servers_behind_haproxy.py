"""examples/haproxy.cfg, unchanged, in front of three servers with `--all` on one bucket.

When exactly a server fails is up to chance, but the assertions hold for every moment.
"""

import signal
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from tempfile import mkdtemp
from threading import Event
from typing import Any
from uuid import uuid4

import httpx
import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token
from support.people import ADA
from support.project_files import ROOT
from support.replication.ports import reserved_ports
from support.replication.servers import Server
from support.replication.storage_services import (
    PATIENCE_SECONDS,
    new_prefix,
    retry,
    start_daemon,
)
from support.waiting import wait_until

pytestmark = [pytest.mark.storage, pytest.mark.needs("haproxy")]

HOME = {"office": 0, "school": 0, "garden": 1, "studio": 1, "harbour": 2}
"""The server of each repository while all three are up. It depends only on the name and the ids."""

RULES = b"""version = 1
[[file]]
path = "orders.json"
[[file.place]]
pointer = "/count"
merge = "counter"
"""


def orders(count: int) -> dict[str, Any]:
    """Return the document after `count` edits, in which a doubled edit would show."""
    return {"count": count, "records": [{"number": number} for number in range(count)]}


class Site:
    """HAProxy, and three servers with a cache each."""

    def __init__(self, address: str, folder: Path, stack: ExitStack) -> None:
        self._address = address
        self._folder = folder
        self._stack = stack
        port, *self._ports = stack.enter_context(reserved_ports(4))
        self.url = f"http://127.0.0.1:{port}"
        self.client = stack.enter_context(httpx.Client(timeout=PATIENCE_SECONDS, trust_env=False))
        self.servers = [self._start_server(port) for port in self._ports]
        self._start_proxy(port)

    def _start_server(self, port: int) -> Server:
        options = ("--all", "--trust-proxy=127.0.0.1", "--max-rate=1000000")
        new_machine = ("env", f"XDG_CACHE_HOME={mkdtemp(dir=self._folder)}")
        server = retry(
            lambda: Server(self._address, *options, address=f"127.0.0.1:{port}", within=new_machine)
        )
        self._stack.callback(server.kill)
        return server

    def _start_proxy(self, port: int) -> None:
        servers = [f"SERVER{n}=127.0.0.1:{each}" for n, each in enumerate(self._ports, start=1)]
        command = ["haproxy", "-db", "-f", str(ROOT / "examples" / "haproxy.cfg")]
        log = self._folder / "haproxy.log"
        with log.open("wb") as out:
            proxy = start_daemon(["env", f"LISTEN=127.0.0.1:{port}", *servers, *command], out)
        self._stack.callback(proxy.wait)
        self._stack.callback(proxy.kill)

        def listens() -> bool:
            assert proxy.poll() is None, log.read_text()
            with suppress(httpx.TransportError):
                return self.client.get(f"{self.url}/healthz").is_success
            return False

        wait_until(listens, "HAProxy listens")

    def replace(self, number: int) -> None:
        """Start a server with an empty cache, in the place of one that was killed."""
        self.servers[number] = self._start_server(self._ports[number])

    def send(self, method: str, path: str, **options: Any) -> httpx.Response:
        """Send a request through the proxy, and repeat it as the guide says."""
        responses: list[httpx.Response] = []

        def gets_response() -> bool:
            with suppress(httpx.TransportError):
                responses.append(self.client.request(method, self.url + path, **options))
                return responses[-1].status_code not in (502, 503, 504)
            return False

        wait_until(gets_response, "a server responds", patience=PATIENCE_SECONDS)
        return responses[-1]

    def server_of(self, name: str) -> int:
        """Return the number of the server whose log shows a new request for a repository."""
        path = f"/{name}/{uuid4().hex}"
        self.send("GET", path)

        def logging_servers() -> list[int]:
            return [n for n, server in enumerate(self.servers) if path in "".join(server.said)]

        wait_until(lambda: bool(logging_servers()), "a server logs the request")
        return logging_servers()[0]

    def wait_for_ring(self, holds: Callable[[dict[str, int]], bool], what: str) -> None:
        """Wait for a condition on the server of each repository."""
        wait_until(lambda: holds({name: self.server_of(name) for name in HOME}), what)


class Writer:
    """A client that keeps editing the document of one repository."""

    def __init__(self, site: Site, name: str, token: str) -> None:
        self._site = site
        self._path = f"/{name}/api/documents/orders.json"
        self._headers = {"authorization": f"Bearer {token}"}
        self.confirmed: list[str] = []
        """The commits of its edits."""

    def _ask(self, method: str, body: object = None) -> Any:
        response = self._site.send(method, self._path, json=body, headers=self._headers)
        assert response.status_code == 200, response.text
        return response.json()

    def edit_until(self, stop: Event) -> None:
        """Raise the counter and append a record, again and again."""
        while not stop.is_set():
            count = len(self.confirmed)
            seen = self._ask("GET")
            assert seen["value"] == orders(count)
            operations = [
                {"op": "replace", "path": "/count", "value": count + 1},
                {"op": "add", "path": "/records/-", "value": {"number": count}},
            ]
            edit = {"id": str(count), "rev": seen["rev"], "ops": operations}
            self.confirmed.append(self._ask("POST", edit)["mine"])


@contextmanager
def editing(writers: list[Writer]) -> Iterator[Callable[[], None]]:
    """Let the writers edit during the block. Yield a function that waits for new edits by all."""
    stop = Event()
    with ThreadPoolExecutor(len(writers)) as pool:
        running = [pool.submit(writer.edit_until, stop) for writer in writers]

        def wait_for_edits() -> None:
            # The first confirmation may be that of an edit which has already begun.
            goals = {writer: len(writer.confirmed) + 2 for writer in writers}

            def all_have_edited() -> bool:
                for future in running:
                    if future.done():
                        future.result()  # It has failed.
                return all(len(writer.confirmed) >= goal for writer, goal in goals.items())

            wait_until(all_have_edited, "each writer has edited", patience=PATIENCE_SECONDS)

        try:
            yield wait_for_edits
        finally:
            stop.set()
        for future in running:
            future.result()


def create_repository(prefix: str, name: str) -> str:
    """Create a repository below a prefix, and return a token for it."""
    address = prefix.replace("?", f"/{name}?")
    seed = Repository.in_memory()
    seed.save({".pyvcs.toml": RULES, "orders.json": orders(0)}, "first", author=ADA)
    seed.sync(address)
    return retry(lambda: add_token(Repository.open(address), uuid4().hex))


def moved(ring: dict[str, int]) -> set[str]:
    """Return the repositories that are not on their usual server."""
    return {name for name in HOME if ring[name] != HOME[name]}


def test_others_take_over_from_a_killed_or_frozen_server_and_each_edit_counts_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Law: If servers share a bucket, no confirmed edit is lost when one of them is killed or
    frozen. An edit that a client repeats on another server counts once. Servers that sign need the
    same Ed25519 or RSA key for that.
    """
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    prefix = new_prefix()
    tokens = {name: create_repository(prefix, name) for name in HOME}

    with ExitStack() as stack:
        site = Site(prefix, tmp_path, stack)
        writers = {name: Writer(site, name, token) for name, token in tokens.items()}
        site.wait_for_ring(lambda ring: ring == HOME, "each repository has its server")

        with editing(list(writers.values())) as wait_for_edits:
            wait_for_edits()

            site.servers[0].kill()
            wait_for_edits()
            orphans = {name for name, server in HOME.items() if server == 0}
            site.wait_for_ring(lambda ring: moved(ring) == orphans, "only its repositories move")
            site.replace(0)
            site.wait_for_ring(lambda ring: ring == HOME, "the new server gets them")
            wait_for_edits()

            site.servers[1].process.send_signal(signal.SIGSTOP)
            wait_for_edits()
            site.servers[1].process.send_signal(signal.SIGCONT)
            site.wait_for_ring(lambda ring: ring == HOME, "the woken server gets its own back")
            wait_for_edits()

        monkeypatch.setenv("PYVCS_HOST", site.url)
        for name, writer in writers.items():
            monkeypatch.setenv("PYVCS_TOKEN", tokens[name])
            clone = Repository.clone(f"{site.url}/{name}/", tmp_path / name, bare=True)
            assert clone.read_json("orders.json") == orders(len(writer.confirmed))
            edits = [commit.id for commit in clone.log() if commit.message == "edit orders.json"]
            assert sorted(edits) == sorted(writer.confirmed)
            assert clone.conflicts() == []


def test_a_page_that_closes_is_gone_before_the_next_heartbeat(tmp_path: Path) -> None:
    """A proxy that only notices this when a write fails would keep the page for two heartbeats."""
    repository = Repository.init(tmp_path / "all" / "office", bare=True)
    repository.save({"orders.json": orders(0)}, "first", author=ADA)
    headers = {"authorization": f"Bearer {add_token(repository, 'ada')}"}

    with ExitStack() as stack:
        site = Site(str(tmp_path / "all"), tmp_path, stack)

        @contextmanager
        def page(page_id: str) -> Iterator[Iterator[str]]:
            url = f"{site.url}/office/api/events/orders.json?id={page_id}"
            with site.client.stream("GET", url, headers=headers) as response:
                yield filter(None, response.iter_lines())

        with page("stays") as events:
            with page("closes") as own_events:
                # If it left something unread, its connection would be reset instead of closed.
                assert any("closes" in event for event in own_events)
                assert any("closes" in event for event in events)
            after_closing = next(events)
    assert "stays" in after_closing
    assert "closes" not in after_closing
