"""Three servers share a bucket, each request goes to a random one, and servers are killed.

Which requests cross is up to chance, but the assertions hold for every order.
"""

import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from tempfile import mkdtemp
from typing import Any
from uuid import uuid4

import httpx
import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.ext.server.tokens import add_token
from support.people import ADA
from support.replication.servers import Server
from support.replication.storage_services import PATIENCE_SECONDS, new_prefix, retry
from support.waiting import wait_until

pytestmark = pytest.mark.storage

SERVERS = 3
WRITERS = ("ann", "bob", "cy", "dan")
ROUNDS = 4
"""One server is killed in each round."""
EDITS = 4
"""The edits of each writer in a round."""


class LoadBalancer:
    """Servers with a cache each, and a client that sends each request to any of them."""

    def __init__(self, address: str, token: str, folder: Path, stack: ExitStack) -> None:
        self._address = address
        self._folder = folder
        self._stack = stack
        self._client = stack.enter_context(
            httpx.Client(
                headers={"authorization": f"Bearer {token}", "connection": "close"},
                timeout=PATIENCE_SECONDS,
                trust_env=False,
            )
        )
        self._servers = [self._start() for _ in range(SERVERS)]
        self.revs: set[str] = set()
        """All revs that the servers have handed out."""

    def _start(self) -> Server:
        new_machine = ("env", f"XDG_CACHE_HOME={mkdtemp(dir=self._folder)}")
        server = retry(lambda: Server(self._address, "--max-rate", "1000000", within=new_machine))
        return self._stack.enter_context(server)

    def replace_oldest(self) -> None:
        """Kill a server, and start one with an empty cache."""
        oldest, *self._servers = self._servers
        oldest.kill()
        self._servers = [*self._servers, self._start()]

    def ask(self, method: str, **options: Any) -> Any:
        """Send a request for the document. Retry only after a lost connection or a 503."""
        responses: list[httpx.Response] = []

        def gets_response() -> bool:
            url = random.choice(self._servers).url.rstrip("/") + "/api/documents/lists.json"
            with suppress(httpx.TransportError):
                responses.append(self._client.request(method, url, **options))
                return responses[-1].status_code != 503
            return False

        wait_until(gets_response, "a server responds", patience=PATIENCE_SECONDS)
        assert responses[-1].status_code == 200, responses[-1].text
        content = responses[-1].json()
        self.revs.update(content[key] for key in ("rev", "mine") if key in content)
        return content


def append(servers: LoadBalancer, writer: str, numbers: range, confirmed: list[str]) -> None:
    """Append numbers to a writer's list. Send each edit twice, as if its response were lost."""
    for number in numbers:
        seen = servers.ask("GET")
        assert seen["value"][writer] == list(range(number))
        operation = {"op": "add", "path": f"/{writer}/-", "value": number}
        edit = {"id": f"{writer}-{number}", "rev": seen["rev"], "ops": [operation]}
        mine = servers.ask("POST", json=edit)["mine"]
        confirmed.append(mine)
        assert servers.ask("POST", json=edit)["mine"] == mine


def edit_during_a_kill(servers: LoadBalancer, numbers: range) -> list[str]:
    """Let all writers append these numbers, and return the commits that were confirmed."""
    confirmed: list[str] = []
    with ThreadPoolExecutor(len(WRITERS)) as pool:
        writing = [pool.submit(append, servers, name, numbers, confirmed) for name in WRITERS]
        wait_until(
            lambda: bool(confirmed) or any(writer.done() for writer in writing),
            "an edit is confirmed",
            patience=PATIENCE_SECONDS,
        )
        servers.replace_oldest()
        for writer in writing:
            writer.result()
    return confirmed


def test_no_edit_is_lost_or_doubled_and_no_rev_is_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    address = new_prefix()
    outsider = Repository.in_memory()
    outsider.save({"lists.json": {writer: [] for writer in WRITERS}}, "first", author=ADA)
    outsider.sync(address)
    token = retry(lambda: add_token(replica_of(Repository.open(address)), uuid4().hex))

    confirmed = []
    with ExitStack() as stack:
        servers = LoadBalancer(address, token, tmp_path, stack)
        for start in range(0, ROUNDS * EDITS, EDITS):
            confirmed += edit_during_a_kill(servers, range(start, start + EDITS))
            # Even if no requests cross, this hands out a merge that the bucket never gets.
            for step in ("one", "two"):
                outsider.save({f"{step}-{start}": b""}, "cross", author=ADA)
                outsider.sync(address, pull=False)
                servers.ask("GET")
        for rev in sorted(servers.revs):
            assert servers.ask("GET", params={"rev": rev})["rev"] == rev

    clone = Repository.clone(address, tmp_path / "clone", bare=True)
    expected = {writer: list(range(ROUNDS * EDITS)) for writer in WRITERS}
    assert clone.read_json("lists.json") == expected
    edits = [commit.id for commit in clone.log() if commit.message == "edit lists.json"]
    assert sorted(edits) == sorted(confirmed)
    assert clone.conflicts() == []
    assert clone.fsck() == []
