"""A prefix in object storage: replicas sync through it, many at once, and nothing runs there."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from people import ADA
from replicas import Team, assert_whole, tips
from storage_server import KEYS, Request, StorageServer, lose_next_reply, serving_storage
from storage_services import needs_service, new_prefix
from transport_contract import Exchange, ExchangeContract

from pyvcs.cli.main import run
from pyvcs.errors import Corrupt, NotARepository, ObjectMissing, Refused
from pyvcs.operations.branch import delete_branch
from pyvcs.operations.remotes import add_remote
from pyvcs.repository import Repository
from pyvcs.sync.bucket_sync import prepare_bucket
from pyvcs.sync.bundle import commits_since
from pyvcs.sync.transports.bucket_index import (
    decode_index,
)


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[StorageServer]:
    for name, value in KEYS.items():
        monkeypatch.setenv(name, value)
    with serving_storage() as server:
        yield server


def requests(server: StorageServer, replica: Repository) -> list[str]:
    """Sync, and return what was requested: methods, and the first word of the key."""
    before = len(server.requests)
    replica.sync(server.address())
    return [f"{method} {key.split('/')[1]}" for method, key in server.requests[before:]]


class TestBucket(ExchangeContract):
    @pytest.fixture
    def exchange(self, server: StorageServer) -> Exchange:
        def exchange(here: Repository, there: Repository, allow_unrelated: bool = False) -> None:
            for replica in (there, here, there):
                replica.sync(server.address(), allow_unrelated=allow_unrelated)

        return exchange


@pytest.mark.storage
@needs_service
class TestService(ExchangeContract):
    @pytest.fixture
    def exchange(self) -> Exchange:
        address = new_prefix()

        def exchange(here: Repository, there: Repository, allow_unrelated: bool = False) -> None:
            for replica in (there, here, there):
                replica.sync(address, allow_unrelated=allow_unrelated)

        return exchange


def test_a_sync_needs_few_requests(server: StorageServer) -> None:
    team = Team(2)
    ada, bob = team.replicas
    prepare_bucket(ada._replica, server.address())
    team.commit(0, {"a": b"1"})
    assert requests(server, ada) == ["GET index", "PUT parts", "PUT index"]
    assert requests(server, ada) == ["GET index"]
    assert requests(server, bob) == ["GET index", "GET parts"]
    for number in range(10):
        team.commit(0, {"a": b"%d" % number})
        team.commit(1, {f"b{number}": b"1"})
    assert requests(server, ada) == ["GET index", "PUT parts", "PUT index"]
    assert requests(server, bob) == ["GET index", "GET parts", "PUT parts", "PUT index"]
    assert requests(server, ada) == ["GET index", "GET parts"]
    assert requests(server, ada) == requests(server, bob) == ["GET index"]
    assert ada.tip() == bob.tip()


def test_a_newcomer_needs_few_requests_after_many_small_syncs(
    server: StorageServer, tmp_path: Path
) -> None:
    team = Team(1)
    for number in range(30):
        team.commit(0, {"a": os.urandom(number * 500)})
        team.replicas[0].sync(server.address())
    before = len(server.requests)
    clone = Repository.clone(server.address(), os.fspath(tmp_path / "clone"))
    assert len(server.requests) - before <= 3
    assert clone.tip() == team.replicas[0].tip()
    assert_whole([clone])


def test_all_who_write_at_once_are_kept(server: StorageServer) -> None:
    team = Team(4)
    team.commit(0, {"a": b"1"})
    for replica in team.replicas:
        replica.sync(server.address())

    def write(at: int) -> None:
        for number in range(3):
            team.commit(at, {f"{at}/{number}": b"1"})
            team.replicas[at].sync(server.address())

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(write, range(4)))
    for replica in team.replicas:
        replica.sync(server.address())
    assert len(set(tips(team.replicas))) == 1
    assert len(team.replicas[0].files()) == 13
    assert_whole(team.replicas)


def test_a_sync_whose_reply_was_lost_is_done(server: StorageServer) -> None:
    team = Team(2)
    prepare_bucket(team.replicas[0]._replica, server.address())
    team.commit(0, {"a": b"1"})
    lose = lose_next_reply(server)
    server.fault = lambda request: request.key.endswith("index") and lose(request)
    assert team.replicas[0].sync(server.address()).pushed.commits == 1
    assert team.replicas[1].sync(server.address()).pulled.commits == 1


def test_one_way_only(server: StorageServer) -> None:
    team = Team(2)
    ada, bob = team.replicas
    team.commit(0, {"a": b"1"})
    with pytest.raises(
        NotARepository, match="no repository at s3://notes/team: its index is missing"
    ):
        ada.sync(server.address(), push=False)
    ada.sync(server.address())
    bob.sync(server.address())
    team.commit(0, {"a": b"2"})
    team.commit(1, {"b": b"1"})
    ada.sync(server.address(), pull=False)
    bob.sync(server.address(), pull=False)
    assert (ada.files(), bob.files()) == (["a"], ["a", "b"])
    stranger = Team(1)
    stranger.commit(0, {"c": b"1"})
    with pytest.raises(Refused, match="no commit in common"):
        stranger.replicas[0].sync(server.address(), pull=False)
    ada.sync(server.address(), push=False)
    bob.sync(server.address(), push=False)
    assert ada.tip() == bob.tip()


def sync_and_delete_a_branch(team: Team, server: StorageServer) -> None:
    """Leave a large part in the bucket that no branch of the first replica needs."""
    ada = team.replicas[0]
    team.commit(0, {"a": b"1"})
    ada.sync(server.address())
    ada.switch("large", create=True)
    team.commit(0, {"large": os.urandom(5_000_000)})
    ada.sync(server.address())
    ada.switch("main")
    delete_branch(ada._replica, "large")


def test_a_deleted_branch_is_not_downloaded(server: StorageServer) -> None:
    team = Team(2)
    ada, bob = team.replicas
    sync_and_delete_a_branch(team, server)
    team.commit(0, {"a": b"2"})
    ada.sync(server.address())
    assert len(decode_index(server.objects["team/index"][0], "").parts) == 3
    assert requests(server, bob) == ["GET index", "GET parts", "GET parts"]
    assert bob.tip() == ada.tip()


def test_a_damaged_part_is_named_and_nothing_of_it_is_taken(server: StorageServer) -> None:
    team = Team(2)
    team.commit(0, {"a": b"1"})
    team.replicas[0].sync(server.address())
    key = next(key for key in server.objects if "parts" in key)
    content, writer = server.objects[key]
    server.objects[key] = content[:-1], writer
    with pytest.raises(Corrupt, match=r"1-[0-9a-f]+ in s3://notes/team is damaged"):
        team.replicas[1].sync(server.address())
    del server.objects[key]
    with pytest.raises(ObjectMissing, match=r"s3://notes/team has no parts/1-[0-9a-f]+"):
        team.replicas[1].sync(server.address())
    assert team.replicas[1].tip() is None


def test_a_part_that_was_replaced_while_somebody_read_is_no_problem(server: StorageServer) -> None:
    team = Team(2)
    team.commit(0, {"a": b"1"})
    team.replicas[0].sync(server.address())

    def replace_part(request: Request) -> bool:
        if "parts" not in request.key:
            return False
        server.fault = None
        team.commit(0, {"a": b"2"})
        team.replicas[0].sync(server.address())
        team.commit(0, {"a": b"3"})
        team.replicas[0].sync(server.address())
        return request.fail(404, "NoSuchKey")

    server.fault = replace_part
    team.replicas[1].sync(server.address())
    assert team.replicas[1].tip() == team.replicas[0].tip()


def test_a_repack_leaves_one_part_while_others_write(server: StorageServer) -> None:
    team = Team(3)
    ada, bob, eve = team.replicas
    sync_and_delete_a_branch(team, server)
    bob.sync(server.address())
    team.commit(1, {"b": b"1"})
    swaps = []

    def write_first(request: Request) -> bool:
        if request.command == "PUT" and request.key.endswith("index"):
            swaps.append(request.key)
            if len(swaps) == 2:  # of the repack, after the one of the sync before it
                bob.sync(server.address())
        return False

    server.fault = write_first
    ada.sync(server.address(), repack=True)
    server.fault = None
    parts = [len(content) for key, (content, _) in server.objects.items() if "parts" in key]
    assert len(parts) <= 2
    assert sum(parts) < 10_000
    eve.sync(server.address())
    assert eve.files() == ["a", "b"]
    assert eve.branches() == ["main"]
    assert_whole([eve])


def test_a_repack_stores_similar_versions_together(server: StorageServer) -> None:
    team = Team(1)
    text = os.urandom(100_000)
    for number in range(10):
        team.commit(0, {"a": text + b"%d" % number})
    team.replicas[0].sync(server.address())
    assert sum(len(content) for content, _ in server.objects.values()) > 1_000_000
    team.replicas[0].sync(server.address(), repack=True)
    assert sum(len(content) for content, _ in server.objects.values()) < 200_000


def test_a_push_that_was_killed_half_way_continues(server: StorageServer, tmp_path: Path) -> None:
    ada = Repository.init(os.fspath(tmp_path), bare=True)
    prepare_bucket(ada._replica, server.address())
    files: dict[str, bytes | None] = {f"{n:03}": os.urandom(400_000) for n in range(100)}
    ada.commit("large", changes=files, author=ADA)
    command = [sys.executable, "-m", "pyvcs", "-C", os.fspath(tmp_path), "sync", server.address()]
    pushing = subprocess.Popen(command)

    def kill_after_two(_request: Request) -> bool:
        is_enough = len([key for key in server.objects if "parts" in key]) >= 2
        if is_enough:
            pushing.kill()
        return is_enough

    server.fault = kill_after_two
    assert pushing.wait() != 0
    server.fault = None
    there = {key for key in server.objects if "parts" in key}
    before = len(server.requests)
    subprocess.run(command, check=True)
    new = [key for method, key in server.requests[before:] if method == "PUT" and "parts" in key]
    assert there.isdisjoint(new)
    (part,) = decode_index(server.objects["team/index"][0], "").parts
    assert len(there) + len(new) == len(part.all_pieces)
    bob = Repository.in_memory()
    bob.sync(server.address())
    assert bob.tip() == ada.tip()


@pytest.mark.parametrize("status", [409, 412])
def test_a_lost_race_is_run_again(server: StorageServer, status: int) -> None:
    team = Team(2)
    prepare_bucket(team.replicas[0]._replica, server.address())
    for at in (0, 1):
        team.commit(at, {f"{at}": b"1"})

        def lose_once(request: Request) -> bool:
            if request.command != "PUT" or not request.key.endswith("index"):
                return False
            server.fault = None
            return request.fail(status, "ConditionalRequestConflict")

        server.fault = lose_once
        team.replicas[at].sync(server.address(), allow_unrelated=True)
        assert server.fault is None
    team.replicas[0].sync(server.address())
    assert team.replicas[0].files() == ["0", "1"]


def test_one_prefix_may_be_inside_another(server: StorageServer) -> None:
    places = [server.address(prefix) for prefix in ("a", "a/parts", "a/index/b")]
    replicas = [Team(1) for _ in places]
    for number, (team, place) in enumerate(zip(replicas, places, strict=True)):
        team.commit(0, {f"{number}": b"1"})
        team.replicas[0].sync(place)
    for team, place in zip(replicas, places, strict=True):
        team.replicas[0].sync(place, repack=True)
    for number, place in enumerate(places):
        reader = Repository.in_memory()
        reader.sync(place)
        assert reader.files() == [f"{number}"]


def test_copies_with_one_id_lose_nothing(server: StorageServer) -> None:
    team = Team(3)
    for at, replica in enumerate(team.replicas[:2]):
        replica._replica.backend.append("replica", b"0" * 32 + b"\nmemory\n", at=0)
        assert replica._replica.id == "0" * 32
        team.commit(at, {f"{at}": b"1"})
        replica.sync(server.address(), allow_unrelated=True)
    team.replicas[2].sync(server.address())
    assert team.replicas[2].files() == ["0", "1"]


def test_a_damaged_index_is_named_and_stays(server: StorageServer) -> None:
    team = Team(2)
    team.commit(0, {"a": b"1"})
    team.replicas[0].sync(server.address())
    content, writer = server.objects["team/index"]
    for bad in (
        content[:-9],
        b"",
        b"<html>",
        content.replace(b'"operation": 1', b'"operation": 2'),
    ):
        server.objects["team/index"] = bad, writer
        for replica in team.replicas:
            with pytest.raises(Corrupt, match="the index of s3://notes/team is truncated or dama"):
                replica.sync(server.address())
        assert server.objects["team/index"][0] == bad


def test_a_vanished_index_is_written_again(server: StorageServer, tmp_path: Path) -> None:
    ada, bob = (Repository.init(os.fspath(tmp_path / name), bare=True) for name in ("ada", "bob"))
    for replica, name in ((ada, "a"), (bob, "b")):
        add_remote(replica._replica, "cloud", server.address())
        assert replica.sync("cloud").notes == ()
        replica.commit(name, changes={name: b"1"}, author=ADA)
        replica.sync("cloud", allow_unrelated=True)
    del server.objects["team/index"]
    with pytest.raises(NotARepository, match="its index is missing"):
        ada.sync("cloud", push=False)
    (note,) = ada.sync("cloud").notes
    assert "the index of s3://notes/team was missing, and is there again" in note
    bob.sync("cloud")
    assert ada.sync("cloud").notes == ()
    assert ada.files() == bob.files() == ["a", "b"]
    assert_whole([ada, bob])


def test_a_misspelled_address_is_no_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    Repository.init(os.fspath(tmp_path))
    before = {*tmp_path.rglob("*")}
    for command in ("remote add cloud", "sync", "clone", "serve --http 127.0.0.1:0"):
        for address in ("S3://bucket/a", "s3:/bucket/a", "gs:bucket", "s3://key:secret@bucket"):
            assert run([*command.split(), address]) != 0
            assert "is not an address of object storage" in (said := capsys.readouterr().err)
            assert "secret" not in said
    assert {*tmp_path.rglob("*")} == before


def test_the_command_says_what_is_missing(server: StorageServer, tmp_path: Path) -> None:
    """The library for object storage is an extra."""
    script = (
        "import sys; sys.modules['obstore'] = None\n"
        "from pyvcs.cli.main import run; sys.exit(run(['clone', 's3://notes/team', 'here']))"
    )
    command = [sys.executable, "-c", script]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.stderr.splitlines() == [
        "error: object storage needs the library obstore",
        "hint: run: pip install 'pyvcs-store[s3]'",
    ]
    assert list(tmp_path.iterdir()) == []


def test_a_bundle_can_leave_out_what_a_bucket_has(server: StorageServer, tmp_path: Path) -> None:
    ada = Repository.init(os.fspath(tmp_path / "ada"), bare=True)
    first = ada.commit("first", changes={"a": b"1"}, author=ADA)
    add_remote(ada._replica, "cloud", server.address())
    assert commits_since(ada._replica, ["cloud"]) == set()
    ada.sync("cloud")
    ada.commit("second", changes={"a": b"2"}, author=ADA)
    assert commits_since(ada._replica, ["cloud"]) == {first}
