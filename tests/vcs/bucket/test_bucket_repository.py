"""A repository in object storage, for programs and servers without a disk of their own."""

import os
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import httpx
import pytest

from pyvcs import Commit, Repository
from pyvcs.cli.main import run
from pyvcs.errors import (
    ConnectionLost,
    NotARepository,
    PyvcsError,
    Refused,
    WouldConflict,
)
from pyvcs.ext.server.tokens import add_token, hash_of, list_tokens, revoke_token
from pyvcs.find_replica import find_replica, open_replica
from pyvcs.operations.undo import undo
from pyvcs.queries.branches import tip
from pyvcs.queries.commit_files import list_files
from pyvcs.replica import Replica
from pyvcs.state.lock import lock
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder
from pyvcs.sync.sync import SyncPolicy, sync
from pyvcs.transaction import transaction
from support.heads import commit_changes
from support.people import ADA
from support.replication.machines import Machines
from support.replication.moto_service import MotoBucket, moto_bucket
from support.replication.replicas import Team, assert_whole
from support.replication.servers import Server
from support.waiting import wait_until


@pytest.fixture
def bucket() -> MotoBucket:
    return moto_bucket()


@pytest.fixture
def machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, bucket: MotoBucket) -> Machines:
    machines = Machines(tmp_path, monkeypatch, bucket.address())
    machines.push_history("a")
    return machines


@pytest.mark.slow
def test_programs_on_two_machines_share_it(machines: Machines) -> None:
    one, two = machines.open("one"), machines.open("two")
    commit_changes(one, "one", {"b": b"1"}, author=ADA)
    commit_changes(two, "two", {"c": b"1"}, author=ADA)
    one, two = machines.open("one"), machines.open("two")
    assert list_files(one) == list_files(two) == ["a", "b", "c"]
    assert tip(one) == tip(two)
    assert_whole([one, two])


@pytest.mark.slow
def test_a_guarded_save_sees_what_another_machine_has_just_confirmed(
    machines: Machines, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pyvcs.bucket.bucket_repository.FRESH_SECONDS", 3600)
    one, two, three = (Repository(machines.open(name)) for name in ("one", "two", "three"))
    seen = one.lookup()
    one.save({"seats/1": b"Ann"}, "book", author=ADA)

    def has_one_booking(merged: Commit) -> bool:
        return len(three.files("seats", at=merged)) == 1

    with pytest.raises(WouldConflict):
        two.save({"seats/1": b"Bob"}, "book", onto=seen, on_conflict="raise", author=ADA)
    with pytest.raises(Refused, match="your check"):
        three.save({"seats/2": b"Cleo"}, "book", check=has_one_booking, author=ADA)


@pytest.mark.slow
def test_a_commit_lists_and_writes_one_file(machines: Machines, bucket: MotoBucket) -> None:
    machines.open("one")
    bucket.requests.clear()
    open_one = open_replica(machines.address)
    commit_changes(open_one, "one", {"b": b"1"}, author=ADA)
    *listings, (method, path) = bucket.requests
    assert set(listings) == {("GET", "/notes")}  # on a slow machine, it lists again
    assert (method, path.split("/")[3]) == ("PUT", "segments")


@pytest.mark.slow
def test_a_read_shows_what_was_confirmed_while_the_cache_is_locked(
    machines: Machines, bucket: MotoBucket
) -> None:
    one, two = machines.open("one"), machines.open("two")
    with ThreadPoolExecutor() as pool:
        with transaction(one, "commit"):
            latest = commit_changes(two, "two", {"b": b"1"}, author=ADA)
            bucket.requests.clear()
            reading = pool.submit(lambda: tip(machines.open("one")))
            wait_until(lambda: reading.done() or len(bucket.requests) > 1, "a pull")
        assert reading.result() == latest


@pytest.mark.slow
def test_threads_on_two_machines_write_at_once(machines: Machines) -> None:
    opened = [machines.open(name) for name in ("one", "two") for _ in range(2)]

    def write(at: int) -> None:
        for number in range(3):
            commit_changes(opened[at], "edit", {f"{at}/{number}": b"1"}, author=ADA)

    with ThreadPoolExecutor(len(opened)) as pool:
        list(pool.map(write, range(len(opened))))
    assert len(list_files(machines.open("three"))) == 1 + 3 * len(opened)


@pytest.mark.slow
@pytest.mark.parametrize("where", ["disk", "bucket"])
def test_threads_that_share_a_replica_wait_without_a_timeout(
    machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, where: str
) -> None:
    replica = machines.open("one") if where == "bucket" else Replica.init(tmp_path / "disk")
    monkeypatch.setattr("pyvcs.replica.lock", partial(lock, timeout=0))
    paths = list("abcdef")

    def save(path: str) -> None:
        commit_changes(replica, "edit", {path: b"2"}, author=ADA)

    with ThreadPoolExecutor(len(paths)) as pool:
        list(pool.map(save, paths))
    assert list_files(replica) == paths


@pytest.mark.slow
def test_its_cache_can_be_deleted_at_any_time(machines: Machines) -> None:
    latest = commit_changes(machines.open("one"), "one", {"b": b"1"}, author=ADA)
    machines.wipe("one")
    assert tip(machines.open("one")) == latest


@pytest.mark.slow
def test_a_new_repository_at_the_address_gets_nothing_of_the_old_one(machines: Machines) -> None:
    machines.open("one"), machines.open("two")
    machines.storage.delete(machines.stored())
    with pytest.raises(NotARepository, match="no repository at s3://notes/"):
        machines.open("one")
    machines.push_history("other")
    for name in ("one", "two"):
        commit_changes(machines.open(name), "edit", {name: b"1"}, author=ADA)
    assert list_files(machines.open("three")) == ["one", "other", "two"]


@pytest.mark.slow
def test_a_bucket_that_was_set_back_gets_a_push_again(
    machines: Machines, caplog: pytest.LogCaptureFixture
) -> None:
    """Otherwise a server would confirm a commit that only its cache has."""
    team, before = Team(1), machines.stored()
    sync(team.replicas[0], machines.address)
    team.commit(0, {"b": b"1"})
    sync(team.replicas[0], machines.open("one"))
    machines.storage.delete(machines.stored().keys() - before.keys())
    sync(team.replicas[0], machines.open("one"))
    assert "was rolled back" in caplog.text
    assert list_files(machines.open("two")) == ["a", "b"]


@pytest.mark.slow
def test_a_commit_that_did_not_arrive_is_not_there(machines: Machines, bucket: MotoBucket) -> None:
    one = machines.open("one")
    bucket.fault = lambda method: (403, "AccessDenied") if method == "PUT" else None
    with pytest.raises(PyvcsError, match="denies access"):
        commit_changes(one, "one", {"b": b"1"}, author=ADA)
    bucket.fault = None
    assert list_files(one) == ["a"]
    commit_changes(one, "again", {"b": b"1"}, author=ADA)
    assert list_files(machines.open("two")) == ["a", "b"]


@pytest.mark.slow
def test_nothing_is_opened_where_nobody_synced(machines: Machines, bucket: MotoBucket) -> None:
    machines.use("one")
    with pytest.raises(NotARepository, match="no repository at s3://notes/other"):
        find_replica(bucket.address("other"))


@pytest.mark.slow
def test_an_undo_is_refused_because_everybody_has_the_change(machines: Machines) -> None:
    one = machines.open("one")
    latest = commit_changes(one, "one", {"b": b"1"}, author=ADA)
    with pytest.raises(Refused, match="shared at once, so they can't be undone"):
        undo(one)
    assert tip(one) == latest
    assert_whole([one])


@pytest.mark.slow
def test_paths_of_a_command_there_start_here(
    machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines.use("one")
    monkeypatch.chdir(tmp_path)
    assert run(["init", "--folder", "stick"]) == 0
    assert run(["-C", machines.address, "sync", "stick"]) == 0
    assert run(["clone", "stick", "here"]) == 0
    before = machines.stored()
    assert run(["-C", machines.address, "sync", "nowhere"]) != 0
    assert machines.stored() == before
    assert (tmp_path / "here" / "a").read_bytes() == b"1"


@pytest.mark.slow
def test_all_machines_share_the_tokens(machines: Machines, bucket: MotoBucket) -> None:
    opened = {name: machines.open(name) for name in ("ada", "bob", "eve")}
    with ThreadPoolExecutor() as pool:
        ada, bob, _ = pool.map(lambda name: add_token(opened[name], name, move=["topic"]), opened)
    assert [token.name for token in list_tokens(opened["ada"])] == ["ada", "bob", "eve"]
    assert all(token.rights.move == ("topic",) for token in list_tokens(opened["bob"]))
    with pytest.raises(Refused, match="'bob' already exists"):
        add_token(opened["ada"], "bob")
    revoke_token(opened["ada"], "bob")
    bucket.requests.clear()
    assert [machines.client("eve", secret) for secret in (ada, bob)] == ["ada", None]
    assert len(bucket.requests) == 2


@pytest.mark.slow
def test_a_damaged_token_allows_nothing_and_stops_nobody_else(
    machines: Machines, caplog: pytest.LogCaptureFixture
) -> None:
    one = machines.open("one")
    ada = add_token(one, "ada")
    machines.storage.put(f"tokens/{hash_of('damaged')}", b"{")
    machines.storage.put(f"tokens/{hash_of('copy')}", machines.stored()[f"tokens/{hash_of(ada)}"])
    assert [machines.client("one", each) for each in (ada, "damaged", "copy")] == [
        "ada",
        None,
        None,
    ]
    revoke_token(one, "ada")
    assert list_tokens(one) == []
    assert f"tokens/{hash_of('damaged')} in s3://notes/" in caplog.text


@pytest.mark.slow
def test_an_encrypted_bucket_shows_no_names_and_needs_its_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, bucket: MotoBucket
) -> None:
    key = new_key()
    machines = Machines(tmp_path, monkeypatch, init_folder(bucket.address(), key=key))
    monkeypatch.setenv("PYVCS_KEY", key)
    commit_changes(machines.open("one"), "a secret plan", {"a": b"1"}, author=ADA)
    secret = add_token(machines.open("one"), "a secret name")
    assert machines.client("two", secret) == "a secret name"
    assert list_files(machines.open("two")) == ["a"]
    stored = machines.stored()
    assert not any(b"a secret" in content or b"main" in content for content in stored.values())
    if os.name != "nt":  # which has no permissions of POSIX
        assert {path.stat().st_mode & 0o777 for path in tmp_path.glob("*/pyvcs/*")} == {0o700}
    for wrong, why in (("", "you gave no key"), (new_key(), "is wrong")):
        monkeypatch.setenv("PYVCS_KEY", wrong)
        with pytest.raises(Refused, match=why):
            machines.open("one")
    assert machines.stored() == stored


@pytest.mark.slow
def test_of_two_servers_any_can_die_and_they_survive_a_failing_bucket(
    machines: Machines, bucket: MotoBucket
) -> None:
    token = add_token(machines.open("one"), "ada")
    team = Team(2)
    ada, bob = team.replicas
    with Server(machines.address) as first:
        machines.use("two")
        with Server(machines.address) as second:
            sync(ada, first.url, token=token)
            team.commit(0, {"b": b"1"})
            bucket.fault = lambda _method: (403, "AccessDenied")
            with pytest.raises(PyvcsError, match="the repository cannot be read"):
                sync(ada, first.url, token=token)
            bucket.fault = lambda method: (403, "AccessDenied") if method == "PUT" else None
            with pytest.raises(PyvcsError, match="denies access"):
                Repository(ada).sync(first.url, token=token)
            bucket.fault = None
            sync(ada, first.url, token=token)
            first.kill()
            sync(bob, second.url, token=token)
            assert list_files(bob) == ["a", "b"]
            assert second.stop() == 0


@pytest.mark.slow
def test_a_server_on_a_bucket_takes_a_long_push_in_one_request(machines: Machines) -> None:
    token = add_token(machines.open("one"), "ada")
    team = Team(1)
    team.commit(0, {"photo": os.urandom(2_000_000)})
    with Server(machines.address) as server:
        sync(team.replicas[0], server.url, SyncPolicy(allow_unrelated=True), token=token)
    assert "POST /uploads" not in "".join(server.said)
    assert tip(machines.open("two")) == tip(team.replicas[0])


@pytest.mark.slow
def test_a_server_asks_its_clients_to_retry_while_the_bucket_is_down(
    machines: Machines, bucket: MotoBucket
) -> None:
    token = {"authorization": f"Bearer {add_token(machines.open('one'), 'ada')}"}
    with (
        Server(machines.address, "--public-read") as server,
        httpx.Client(base_url=server.url, trust_env=False, timeout=None) as client,
    ):
        bucket.fault = lambda _method: (500, "InternalError")
        for path in ("healthz", "api/documents/a"):
            for headers in ({}, token):
                response = client.get(path, headers=headers)
                assert (response.status_code, response.headers["retry-after"]) == (503, "5")
                assert "s3://" not in response.text
        with pytest.raises(ConnectionLost, match="responded with 503"):
            sync(Replica.in_memory(), server.url)
        bucket.fault = None
        wait_until(lambda: client.get("api/documents/a").is_success, "a response")
    assert "Traceback" not in "".join(server.said)
