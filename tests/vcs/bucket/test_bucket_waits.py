"""A request to a server on a bucket waits for no work that it doesn't need, and misses no save."""

import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx
import pytest

from pyvcs import Repository
from pyvcs.bucket.shared_pulls import SharedPulls
from pyvcs.errors import ConnectionLost
from pyvcs.ext.server import add_token, create_app
from pyvcs.sync.storage import remote
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.segment import MAX_INLINE_BYTES
from support.people import ADA
from support.replication.machines import Machines
from support.replication.moto_service import moto_bucket
from support.replication.servers import running
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = pytest.mark.slow

DOCUMENT = "api/documents/d.json"


class Requests:
    """Counts one kind of request to the bucket, and can hold back the next response."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, method: str, prefix: str) -> None:
        self.count = 0
        self._holds_next = False
        self._held, self._released = threading.Event(), threading.Event()
        original = getattr(BucketStorage, method)

        def request(storage: BucketStorage, name: str, *arguments: Any) -> Any:
            response = original(storage, name, *arguments)
            if name.startswith(prefix):
                self.count += 1
                if self._holds_next:
                    self._holds_next = False
                    self._held.set()
                    assert self._released.wait(PATIENCE_SECONDS)
            return response

        monkeypatch.setattr(BucketStorage, method, request)

    @contextmanager
    def holding_one(self, cause: Callable[[], object]) -> Iterator[None]:
        """Call `cause`, wait for the request that it leads to, and hold that during the block."""
        self._holds_next = True
        try:
            cause()
            assert self._held.wait(PATIENCE_SECONDS)
            yield
        finally:
            self._released.set()


def wait_for_compactions() -> None:
    for thread in threading.enumerate():
        if thread.name == "compaction":
            thread.join()


@pytest.fixture
def machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machines:
    return Machines(tmp_path, monkeypatch, moto_bucket().address())


@pytest.fixture
def writer(machines: Machines) -> Repository:
    """A program on another machine than the server."""
    machines.use("writer")
    writer = Repository.init(machines.address)
    writer.save({"d.json": {"n": 0}}, "first", author=ADA)
    return writer


@pytest.fixture
def client(machines: Machines, writer: Repository) -> Iterator[httpx.Client]:
    headers = {"authorization": f"Bearer {add_token(writer, 'ada')}"}
    with (
        running(create_app(Repository(machines.open("server")))) as url,
        httpx.Client(base_url=url, headers=headers, trust_env=False, timeout=None) as client,
    ):
        yield client
    wait_for_compactions()


def read(client: httpx.Client) -> Any:
    return client.get(DOCUMENT).raise_for_status().json()


def save(client: httpx.Client, n: int, rev: str) -> None:
    edit = {"id": str(n), "rev": rev, "ops": [{"op": "replace", "path": "/n", "value": n}]}
    client.post(DOCUMENT, json=edit).raise_for_status()


# -- listings ------------------------------------------------------------------------------------


def test_a_read_and_a_save_list_once_each(
    client: httpx.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    listings = Requests(monkeypatch, "list", "segments")
    rev = read(client)["rev"]
    assert listings.count == 1
    save(client, 1, rev)
    assert listings.count == 2


def test_waiting_reads_share_a_listing_but_not_one_that_began_before_them(
    client: httpx.Client, writer: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Law: If servers share a bucket and show the same branch, a read of a document sees every save
    that any of them had confirmed before the read arrived.
    """
    listings = Requests(monkeypatch, "list", "segments")
    joined, join = [], SharedPulls.join

    def counted_join(pulls: SharedPulls) -> Any:
        joined.append(ticket := join(pulls))
        return ticket

    monkeypatch.setattr(SharedPulls, "join", counted_join)
    with ThreadPoolExecutor(11) as pool:
        with listings.holding_one(lambda: pool.submit(read, client)):
            writer.save({"d.json": {"n": 1}}, "edit", onto="main", author=ADA)
            listings.count = 0
            reads = [pool.submit(read, client) for _ in range(10)]
            wait_until(lambda: len(joined) == 11, "all reads")
        assert [each.result()["value"] for each in reads] == [{"n": 1}] * 10
    assert listings.count == 1


def test_a_stranger_causes_no_listing(
    client: httpx.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    listings = Requests(monkeypatch, "list", "segments")
    assert client.get(DOCUMENT, headers={"authorization": "Bearer guess"}).status_code == 401
    assert listings.count == 0


def test_a_pull_that_failed_is_not_shared() -> None:
    pulls, pulled = SharedPulls(), []
    first, second, third = pulls.join(), pulls.join(), pulls.join()

    def fail() -> None:
        raise ConnectionLost("the bucket is down")

    with pytest.raises(ConnectionLost):
        first(fail)
    second(lambda: pulled.append("second"))
    third(lambda: pulled.append("third"))
    assert pulled == ["second"]


# -- compactions ---------------------------------------------------------------------------------


@pytest.fixture
def packs(writer: Repository, monkeypatch: pytest.MonkeyPatch) -> Requests:
    """The uploads of packs, from the moment at which the next save finds a large compaction due."""
    for number in range(3):
        writer.save({f"photo{number}": os.urandom(2 * MAX_INLINE_BYTES)}, "add", author=ADA)
    monkeypatch.setattr(remote, "COMPACT_AT", (4, 4))
    return Requests(monkeypatch, "put", "packs/")


@pytest.mark.parametrize("way", ["page", "sync"])
def test_no_request_waits_for_a_large_compaction(
    machines: Machines, client: httpx.Client, packs: Requests, way: str
) -> None:
    token = client.headers["authorization"].removeprefix("Bearer ")
    laptop = Repository.in_memory()

    def write(n: int) -> None:
        if way == "page":
            save(client, n, read(client)["rev"])
        else:
            laptop.sync(str(client.base_url), token=token)
            laptop.save({"d.json": {"n": n}}, "edit", onto="main", author=ADA)
            laptop.sync(str(client.base_url), token=token)

    with packs.holding_one(lambda: write(1)):
        for n in range(2, 8):  # Some of these compact small segments that the thread replaces, too.
            write(n)
            assert read(client)["value"] == {"n": n}
    wait_for_compactions()
    assert packs.count == len(machines.storage.list("packs")) == 1
    fresh = Repository(machines.open("fresh"))
    assert (fresh.read_json("d.json"), len(fresh.files()), fresh.fsck()) == ({"n": 7}, 4, [])


def test_a_running_compaction_adds_nothing_to_the_next_repository_at_its_address(
    machines: Machines, client: httpx.Client, packs: Requests
) -> None:
    old = machines.stored()
    with packs.holding_one(lambda: save(client, 1, read(client)["rev"])):
        machines.storage.delete([*old, *machines.storage.list("segments")])
        machines.push_history("other")
    wait_for_compactions()
    assert Repository(machines.open("fresh")).files() == ["other"]
    assert machines.storage.list("packs") == {}


def test_a_later_save_repeats_a_compaction_that_failed(
    machines: Machines, client: httpx.Client, packs: Requests, caplog: pytest.LogCaptureFixture
) -> None:
    bucket = moto_bucket()
    with packs.holding_one(lambda: save(client, 1, read(client)["rev"])):
        bucket.fault = lambda _method: (403, "AccessDenied")
    wait_for_compactions()
    bucket.fault = None
    assert "a compaction failed" in caplog.text
    save(client, 2, read(client)["rev"])
    wait_for_compactions()
    assert len(machines.storage.list("segments")) == 1
    assert Repository(machines.open("fresh")).read_json("d.json") == {"n": 2}
