"""Clients that wait for news over HTTP: what they cost, and what ends their wait."""

import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing
from http.client import HTTPConnection

import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.errors import CannotWait
from pyvcs.ext.server import create_app, news_endpoint, revoke_token, run
from pyvcs.ext.server.news_endpoint import WaitingRoom
from pyvcs.replica import Replica
from pyvcs.state.remote import Http
from pyvcs.sync.peer.news_line import NewsLine
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from pyvcs.sync.protocol.messages import EndOfMessage, Failure, News
from pyvcs.sync.protocol.session import Role, SyncSession
from pyvcs.sync.transfer.send import hello
from support.people import ADA
from support.replication.moto_service import moto_bucket
from support.replication.servers import running
from support.replication.site import Site
from support.waiting import wait_until


class Client:
    """Sends a request for news to Ada's repository, and reads the response later."""

    def __init__(self, site: Site, prefix: str, last: News) -> None:
        self._session = SyncSession(Role.CLIENT)
        messages = (hello(Replica.in_memory()), last, EndOfMessage())
        headers = {**site.headers("ada"), "content-type": MEDIA_TYPE}
        self.connection: HTTPConnection = site.connect()
        body = b"".join(map(self._session.send, messages))
        self.connection.request("POST", f"{prefix}/news", body, headers)

    def answer(self) -> News | Failure | int:
        """Return the message of the server, or the status of a refusal."""
        with closing(self.connection), self.connection.getresponse() as response:
            if response.status != 200:
                return response.status
            events = self._session.receive(response.read())
        return next(event for event in events if isinstance(event, News | Failure))


@pytest.fixture
def site(tmp_path) -> Site:
    return Site(str(tmp_path / "all"), "ada", "bob")


@pytest.fixture
def rooms(monkeypatch) -> list[WaitingRoom]:
    created = []
    init = WaitingRoom.__init__

    def init_and_note(room, capacity):
        init(room, capacity)
        created.append(room)

    monkeypatch.setattr(WaitingRoom, "__init__", init_and_note)
    monkeypatch.setattr(run, "LOOK_SECONDS", 0.05)
    return created


def wait_for_clients(rooms: list[WaitingRoom], count: int) -> None:
    wait_until(lambda: sum(list(rooms[0].clients.values())) == count, f"{count} waiting clients")


@pytest.fixture
def last(site, rooms) -> Iterator[News]:
    """The first answer of a running server for all repositories."""
    with site.serving():
        yield Client(site, "/ada", News()).answer()


def save(site: Site, name: str) -> None:
    site.open(name).save({"new.json": [1]}, "second", author=ADA)


@pytest.mark.slow
@pytest.mark.parametrize("prefix", ["", "/ada"], ids=["one repository", "all"])
def test_200_clients_share_one_read_and_leave_room_for_a_push(
    site, rooms, prefix, monkeypatch
) -> None:
    monkeypatch.setattr(news_endpoint, "_SPACING_SECONDS", 0)
    monkeypatch.setattr(news_endpoint, "_MAX_CACHED_SECONDS", 600)
    reads = []
    news_of = news_endpoint.news_of
    monkeypatch.setattr(
        news_endpoint, "news_of", lambda *args, **kw: reads.append(1) or news_of(*args, **kw)
    )
    with site.serving("" if prefix else "ada"), ExitStack() as stack:
        last = Client(site, prefix, News()).answer()
        threads = threading.active_count()
        clients = []
        for count in range(50, 201, 50):
            clients += [Client(site, prefix, last) for _ in range(50)]
            wait_for_clients(rooms, count)
        assert threading.active_count() - threads < 40  # the pool of asyncio

        monkeypatch.setattr(rooms[0], "check", lambda: None)  # The push itself must wake them.
        for _ in range(100):
            stack.enter_context(closing(site.connect())).connect()
        laptop = Repository.init(site.root + "-laptop", bare=True)
        url, token = site.url + prefix.lstrip("/"), site.tokens["ada"]
        laptop.sync(url, token=token)
        laptop.save({"new.json": [1]}, "second", author=ADA)
        laptop.sync(url, token=token)
        (news,) = {client.answer() for client in clients}
        assert isinstance(news, News)
        assert news != last
        assert len(reads) <= 3


def test_another_process_changes_the_repository(site, rooms, last) -> None:
    client = Client(site, "/ada", last)
    wait_for_clients(rooms, 1)
    save(site, "ada")
    assert client.answer().mark != last.mark


@pytest.mark.slow
def test_a_quiet_wait_ends_in_time_and_does_not_count_against_the_rate(site, monkeypatch) -> None:
    monkeypatch.setattr(news_endpoint, "MAX_WAIT_SECONDS", 0.01)
    with site.serving(per_minute=2):
        last = Client(site, "/ada", News()).answer()
        save(site, "bob")
        assert [Client(site, "/ada", last).answer() for _ in range(5)] == [last] * 5


def test_a_token_that_is_revoked_during_the_wait_gets_no_news(site, rooms, last) -> None:
    """Guard: The token is checked again after the wait.

    Not handled: One client can use up all connections on which watchers wait, so that the others
    poll every few seconds. If you remove the ssh key of a watcher, its open connection still tells
    it once that something has changed.
    """
    client = Client(site, "/ada", last)
    wait_for_clients(rooms, 1)
    revoke_token(site.open("ada"), "user")
    save(site, "ada")
    assert client.answer() == 401


def test_a_waiting_client_learns_nothing_of_a_repository_that_takes_the_name(
    site, rooms, last
) -> None:
    client = Client(site, "/ada", last)
    wait_for_clients(rooms, 1)
    site.replace("ada", by="bob")
    assert client.answer() == 401


def test_a_client_that_goes_gives_up_its_place(site, rooms, last) -> None:
    client = Client(site, "/ada", last)
    wait_for_clients(rooms, 1)
    client.connection.close()
    wait_for_clients(rooms, 0)


@pytest.mark.slow
def test_a_full_server_refuses_and_a_stopping_one_ends_all_waits(site, rooms) -> None:
    with site.serving("ada", connections=4):
        last = Client(site, "", News()).answer()
        clients = []
        for count in range(1, 5):
            clients.append(Client(site, "", last))
            wait_for_clients(rooms, count)
            wait_until(lambda: site.ask("/healthz").status == 200, "room for other requests")
        assert "too many clients" in Client(site, "", last).answer().message
    assert [client.answer() for client in clients] == [last] * 4


@pytest.mark.parametrize(
    ("body", "status"), [(b"", 400), (bytes(200_000), 413)], ids=["empty", "long"]
)
def test_another_body_is_refused(site, last, body, status) -> None:
    assert site.ask("/ada/news", "ada", "POST", body, {"content-type": MEDIA_TYPE}).status == status


def test_the_app_in_another_server_lets_clients_poll(site) -> None:
    with running(create_app(site.open("ada"))) as url:
        line = NewsLine(replica_of(site.open("bob")), Http(url), site.tokens["ada"])
        with pytest.raises(CannotWait):
            line.wait()


@pytest.mark.slow
def test_a_server_on_a_bucket_lets_clients_poll(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    site = Site(moto_bucket().address(), "ada")
    with site.serving():
        line = NewsLine(Replica.in_memory(), Http(site.url + "ada"), site.tokens["ada"])
        with pytest.raises(CannotWait, match="unnoticed"):
            line.wait()
