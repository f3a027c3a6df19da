"""`serve --all`: many repositories on one server, which must learn nothing about each other.

test_routes_and_tokens.py has the table of all routes.
"""

import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPResponse
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Repository
from pyvcs.errors import PyvcsError, RemoteMismatch, Usage
from pyvcs.ext.server import add_token, revoke_token
from pyvcs.ext.server.access import Access
from pyvcs.ext.server.api import Api
from pyvcs.ext.server.listeners import Listeners
from pyvcs.ext.server.serve import HttpServer
from pyvcs.ext.server.sync_endpoint import SyncEndpoint
from pyvcs.ext.server.tokens import hash_of
from pyvcs.replica import Replica
from pyvcs.state.config import user_config
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from pyvcs.sync.storage.bucket import BucketStorage, _client
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder
from support.people import ADA
from support.replication.moto_service import moto_bucket
from support.replication.servers import Server
from support.replication.site import Answer, Site
from support.waiting import wait_until

pytestmark = pytest.mark.slow

JSON = {"content-type": "application/json"}
NEW_DOCUMENT = json.dumps({"id": "1", "value": ["of ada"]}).encode()


@pytest.fixture(params=["folder", "bucket"])
def site(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "admin"))
    root = moto_bucket().address() if request.param == "bucket" else str(tmp_path / "all")
    site = Site(root, "ada", "bob", "cy")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return site


@contextmanager
def listening(site: Site, name: str, who: str) -> Iterator[HTTPResponse]:
    with closing(site.connect()) as connection:
        connection.request("GET", f"/{name}/api/events/d.json", headers=site.headers(who))
        with connection.getresponse() as response:
            yield response


@contextmanager
def stalled(
    site: Site, method: str, path: str, body: bytes, headers: dict[str, str]
) -> Iterator[Callable[[], int]]:
    """Start a request of ada, and wait until the server asks for its body.

    Yields a function that sends the body, and returns the status.
    """
    with closing(site.connect()) as connection:
        waiting = {"content-length": str(len(body)), "expect": "100-continue"}
        connection.request(method, path, headers=site.headers("ada") | headers | waiting)
        assert connection.sock.recv(1000).startswith(b"HTTP/1.1 100")

        def finish() -> int:
            connection.send(body)
            with connection.getresponse() as response:
                return response.status

        yield finish


def before_first_call(
    monkeypatch: pytest.MonkeyPatch, owner: type, method: str, action: Callable[[], object]
) -> None:
    original = getattr(owner, method)

    def act_and_call(*arguments: Any) -> Any:
        monkeypatch.setattr(owner, method, original)
        action()
        return original(*arguments)

    monkeypatch.setattr(owner, method, act_and_call)


def save(site: Site, who: str, path: str) -> Answer:
    """Add a document to the repository ada."""
    body = {"id": path, "rev": str(site.open("ada").lookup().id), "value": [who]}
    return site.ask(f"/ada/api/documents/{path}", who, "PUT", json.dumps(body).encode(), JSON)


# -- strangers -----------------------------------------------------------------------------------


def test_a_token_opens_only_its_repository(site: Site, tmp_path: Path) -> None:
    with site.serving():
        clone = Repository.clone(site.url + "ada", tmp_path / "clone", token=site.tokens["ada"])
        assert clone.read_json("d.json") == {"owner": "owned by ada"}
        assert site.ask("/ada/api/documents/d.json", "bob").status == 401
        assert site.ask(f"/bob/api/documents/d.json?rev={clone.lookup().id}", "bob").status == 404


def test_strangers_cannot_tell_open_closed_and_unknown_apart(site: Site) -> None:
    with site.serving():
        assert site.ask("/ada/api/documents", "ada").status == 200
        for path in ("", "healthz", "api/documents", "x"):
            for who, method in (("", "GET"), ("cy", "GET"), ("cy", "POST"), ("cy", "OPTIONS")):
                ada, bob, no = (site.ask(f"/{n}/{path}", who, method) for n in ("ada", "bob", "no"))
                assert ada == bob == no


def test_strangers_leave_nothing_behind(site: Site, tmp_path: Path) -> None:
    with site.serving():
        clients = _client.cache_info().misses
        before = sorted(tmp_path.rglob("*"))
        for name in ("nobody", "bob"):
            assert site.ask(f"/{name}/", "ada", "POST").status == 401
            assert site.ask(f"/{name}/api/documents", "ada").status == 401
        assert sorted(tmp_path.rglob("*")) == before
        assert _client.cache_info().misses == clients


@pytest.mark.parametrize("file", ["tokens", "format"])
def test_damage_does_not_reveal_a_name(
    site: Site, file: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    if site.is_bucket:
        key = f"tokens/{hash_of(site.tokens['ada'])}" if file == "tokens" else file
        BucketStorage(site.address("ada")).overwrite(key, b"junk")
        if file == "format":
            monkeypatch.setenv("PYVCS_KEY", new_key())  # Only then does a token depend on it.
    else:
        Path(site.address("ada"), file).write_bytes(b"junk")
    with site.serving():
        for who in ("ada", "bob"):
            assert site.ask("/ada/api/documents", who) == site.ask("/no/api/documents", who)


def test_an_outage_is_not_taken_for_a_wrong_token(site: Site, tmp_path: Path) -> None:
    with site.serving():
        if site.is_bucket:
            moto_bucket().fault = lambda _method: (403, "AccessDenied")
        else:
            Path(site.root).rename(tmp_path / "unmounted")
        for path in ("/ada/api/documents", "/no/api/documents", "/healthz"):
            assert site.ask(path, "ada").status == 503


def test_the_secret_of_peers_opens_nothing(
    site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "settings"))  # All tests share a home.
    site.tokens["peer"] = "a secret that all peers share"
    user_config().set("gossip.token", site.tokens["peer"], "user")
    with site.serving():
        assert site.ask("/ada/api/documents", "peer").status == 401


def test_a_name_has_one_spelling(site: Site) -> None:
    with site.serving():
        for name in ("Ada", "%61da", "ada.", "./ada", "../all/ada", "/ada", "ada%2F", "ada%0A"):
            assert site.ask(f"/{name}/api/documents", "ada").status == 404
        assert site.ask("/bob/../ada/api/documents", "bob").status == 404


# -- names that get another repository -----------------------------------------------------------


def test_creating_and_deleting_need_no_restart(site: Site) -> None:
    with site.serving():
        assert site.ask("/new/api/documents", "ada").status == 401
        site.create("new")
        assert b"owned by new" in site.ask("/new/api/documents/d.json", "new").body
        site.delete("new")
        assert site.ask("/new/api/documents", "new") == site.ask("/no/api/documents", "new")
        site.replace("ada", by="bob")
        assert b"owned by bob" in site.ask("/ada/api/documents/d.json", "bob").body


@pytest.mark.parametrize(
    ("has_key", "reason"), [("repository", "you gave no key"), ("server", "you gave a key")]
)
def test_the_log_blames_a_wrong_key_and_not_the_token(
    has_key: str,
    reason: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    caplog: pytest.LogCaptureFixture,
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    with monkeypatch.context() as creating:
        if has_key == "repository":
            creating.setenv("PYVCS_KEY", new_key())
        site = Site(moto_bucket().address(), "ada")
    if has_key == "server":
        monkeypatch.setenv("PYVCS_KEY", new_key())
    with site.serving():
        assert site.ask("/ada/api/documents", "ada") == site.ask("/nobody/api/documents", "ada")
    assert reason in caplog.text
    assert "not a valid token" not in caplog.text


def test_a_clone_of_the_previous_repository_is_unrelated_to_the_next(site: Site) -> None:
    """The cache of a bucket still has the old commits, but must not say so to a client."""
    with site.serving():
        clone = Repository.in_memory()
        clone.sync(site.url + "ada", token=site.tokens["ada"])
        site.replace("ada", by="bob")
        with pytest.raises(RemoteMismatch, match="no commit in common"):
            clone.sync(site.url + "ada", token=site.tokens["bob"])


@pytest.mark.parametrize("route", ["documents", "raw", "history"])
def test_a_read_that_has_waited_gets_nothing_of_the_next_repository(
    site: Site, route: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with site.serving():
        assert site.ask(f"/ada/api/{route}/d.json", "ada").status == 200
        before_first_call(monkeypatch, Access, "open_for", lambda: site.replace("ada", by="bob"))
        assert site.ask(f"/ada/api/{route}/d.json", "ada").status == 401


def test_a_clone_that_has_waited_gets_nothing_of_the_next_repository(
    site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with site.serving():
        before_first_call(monkeypatch, Access, "open_for", lambda: site.replace("ada", by="bob"))
        with pytest.raises(PyvcsError, match="token"):
            Repository.clone(site.url + "ada", tmp_path / "clone", token=site.tokens["ada"])


def test_an_open_page_gets_nothing_of_the_next_repository(site: Site) -> None:
    with site.serving(), listening(site, "ada", "ada") as events:
        assert b"owned by ada" in events.readline()
        site.replace("ada", by="bob")
        assert b"owned by bob" not in events.read()


def test_the_next_owner_gets_no_cached_event(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    with site.serving():
        assert b"owned by ada" in site.ask("/ada/api/events/d.json", "ada").body
        monkeypatch.setattr(Listeners, "_read_refs", lambda listeners: listeners._refs)  # too soon
        site.replace("ada", by="bob")
        assert b"owned by bob" in site.ask("/ada/api/events/d.json", "bob").body


def test_a_slow_edit_does_not_reach_the_next_repository(site: Site) -> None:
    """Law: If another repository takes over a name while a request waits, that request neither
    reads nor changes it. A change that is already being written is the exception.
    """
    site.create("next", is_empty=True)
    with site.serving(), stalled(site, "PUT", "/ada/api/documents/n", NEW_DOCUMENT, JSON) as finish:
        site.replace("ada", by="next")
        assert finish() == 401
        assert site.open("ada").branches() == {}
        assert site.ask("/ada/api/documents/n", "next", "PUT", NEW_DOCUMENT, JSON).status == 201


def test_a_slow_part_of_a_push_does_not_reach_the_next_repository(tmp_path: Path) -> None:
    site = Site(str(tmp_path), "ada", "bob")  # A bucket takes no parts.
    before = site.files("bob")
    headers = {"content-type": MEDIA_TYPE}
    with site.serving(), stalled(site, "PUT", "/ada/uploads/x?offset=0", b"x", headers) as finish:
        site.replace("ada", by="bob")
        assert finish() == 401
    assert site.files("ada") == before


@pytest.mark.parametrize("way", ["edit", "push"])
def test_a_change_is_refused_if_its_token_ends_while_it_waits_for_the_lock(
    site: Site, way: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada = site.open("ada")
    before = ada.lookup().id
    locked = Replica.locked

    def revoke_and_lock(replica: Replica, command: str) -> Any:
        if replica.makes_server_merges:
            monkeypatch.setattr(Replica, "locked", locked)
            revoke_token(ada, "user")
        return locked(replica, command)

    with site.serving():
        clone = Repository.in_memory()
        clone.sync(site.url + "ada", token=site.tokens["ada"])
        clone.save({"n": b"late"}, "late", author=ADA)
        monkeypatch.setattr(Replica, "locked", revoke_and_lock)
        if way == "edit":
            assert save(site, "ada", "n").status == 401
        else:
            with pytest.raises(PyvcsError, match="token"):
                clone.sync(site.url + "ada", token=site.tokens["ada"])
    assert site.open("ada").lookup().id == before


def test_in_a_batch_only_the_edit_with_the_ended_token_is_refused(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada = site.open("ada")
    site.tokens["guest"] = add_token(ada, "guest")
    queues: list[list[Any]] = []
    may_commit = threading.Event()
    edit_together = Api._edit_together

    def wait_and_commit(api: Api, edits: list[Any]) -> Any:
        queues.append(api._queue)
        may_commit.wait(120)
        return edit_together(api, edits)

    monkeypatch.setattr(Api, "_edit_together", wait_and_commit)
    with site.serving(), ThreadPoolExecutor() as threads:
        first = threads.submit(save, site, "ada", "first")
        wait_until(lambda: bool(queues), "the first edit is being committed")
        second = threads.submit(save, site, "ada", "second")
        wait_until(lambda: len(queues[0]) == 1, "the second edit waits")
        third = threads.submit(save, site, "guest", "third")
        wait_until(lambda: len(queues[0]) == 2, "the third edit waits")
        revoke_token(ada, "guest")
        may_commit.set()
        assert [each.result().status for each in (first, second, third)] == [201, 201, 401]
        assert site.ask("/ada/api/documents/third", "ada").status == 404


def test_a_read_checks_its_token_once_and_a_save_twice() -> None:
    bucket = moto_bucket()
    site = Site(bucket.address(), "ada")

    def token_checks() -> int:
        return sum("/tokens/" in path for _, path in bucket.requests)

    with site.serving():
        assert site.ask("/ada/api/documents/d.json", "ada").status == 200
        bucket.requests.clear()
        assert site.ask("/ada/api/documents/d.json", "ada").status == 200
        assert token_checks() == 1
        assert save(site, "ada", "n").status == 201
        assert token_checks() == 3


# -- limits --------------------------------------------------------------------------------------


def test_all_names_share_the_rate(site: Site) -> None:
    with site.serving(per_minute=2):
        statuses = [site.ask(f"/{name}/api/documents", "ada").status for name in ("ada", "x", "y")]
        assert statuses == [200, 401, 429]
        assert site.ask("/healthz").status == 200


def test_only_unused_repositories_are_closed(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    closed: list[None] = []
    close = Api.close
    monkeypatch.setattr(Api, "close", lambda api: closed.append(close(api)))
    with site.serving(repositories=1), listening(site, "ada", "ada") as events:
        for name in ("bob", "cy", "bob"):
            assert site.ask(f"/{name}/api/documents", name).status == 200
            wait_until(lambda: bool(closed), f"{name} is closed")
            closed.clear()
        site.open("ada").save({"d.json": ["news"]}, "edit", onto="main", author=ADA)
        assert any(b"news" in line for line in events)


def test_no_repository_takes_all_event_streams(site: Site) -> None:
    with site.serving(connections=12), ExitStack() as stack:
        streams = [stack.enter_context(listening(site, "ada", "ada")) for _ in range(14)]
        assert [stream.status for stream in streams] == [200] * 3 + [429] * 11
        assert save(site, "ada", "n").status == 201
        assert b"owned by bob" in site.ask("/bob/api/events/d.json", "bob").body
        stack.close()
        wait_until(lambda: site.ask("/ada/api/events/d.json", "ada").status == 200, "there is room")


def test_no_repository_takes_all_connections(site: Site) -> None:
    with site.serving(connections=12), ExitStack() as stack:
        for _ in range(6):
            stack.enter_context(stalled(site, "PUT", "/ada/api/documents/n", NEW_DOCUMENT, JSON))
        assert site.ask("/ada/api/documents", "ada").status == 429
        assert site.ask("/ada/api/documents", "bob").status == 401
        assert site.ask("/bob/api/documents", "bob").status == 200


def test_no_repository_takes_all_sync_slots(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    arrived: list[str] = []
    may_go_on = threading.Event()
    open_for, receive = Access.open_for, SyncEndpoint._receive

    def stall_ada(access: Access, client: Any) -> Replica:
        if access._folder == site.address("ada"):
            may_go_on.wait(120)
        return open_for(access, client)

    async def receive_and_count(*arguments: Any) -> None:
        await receive(*arguments)
        arrived.append("request")

    def sync(name: str) -> None:
        Repository.in_memory().sync(site.url + name, token=site.tokens[name])

    monkeypatch.setattr(Access, "open_for", stall_ada)
    monkeypatch.setattr(SyncEndpoint, "_receive", receive_and_count)
    with site.serving(at_once=4), ThreadPoolExecutor(4) as threads:
        stalled_syncs = [threads.submit(sync, "ada") for _ in range(4)]
        try:
            wait_until(lambda: len(arrived) == 4, "all syncs of ada have arrived")
            sync("bob")
            assert not any(each.done() for each in stalled_syncs)
        finally:
            may_go_on.set()


# -- the start -----------------------------------------------------------------------------------


def test_the_start_counts_the_repositories_and_names_those_it_cannot_serve(site: Site) -> None:
    for name in ("Dora", "a.b", "healthz"):
        site.create(name, is_empty=True)
    if site.is_bucket:
        init_folder(site.address("other"), key=new_key())
        BucketStorage(site.address("photos")).put("cat", b"")
    else:
        init_folder(site.address("other"))
        Path(site.root, "lost+found").mkdir()
    with Server(site.root, "--all") as server:
        pass
    assert "Found 3 repositories to serve in " in server.said[0]
    warnings = [line for line in server.said if line.startswith("warning: can't serve")]
    assert [line.split("'")[2] for line in warnings] == ["Dora", "a.b", "healthz", "other"]


def test_a_repository_is_refused_as_the_folder(site: Site) -> None:
    with pytest.raises(Usage, match="is itself a repository"):
        HttpServer(site.address("ada"), "127.0.0.1:0", all_below=True)


def test_a_working_tree_is_refused_as_the_folder(tmp_path: Path) -> None:
    Repository.init(tmp_path)
    with pytest.raises(Usage, match="is itself a repository"):
        HttpServer(tmp_path, "127.0.0.1:0", all_below=True)
