"""A repository in object storage, for programs and servers without a disk of their own."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from people import ADA
from replicas import Team, assert_whole
from servers import Server
from storage_server import KEYS, StorageServer, serving_storage

import pyvcs
from pyvcs.cli.main import run
from pyvcs.errors import NotARepository, PyvcsError, Refused
from pyvcs.server.tokens import TokenStore
from pyvcs.sync.protocol.permissions import ALL_RIGHTS


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[StorageServer]:
    for name, value in KEYS.items():
        monkeypatch.setenv(name, value)
    with serving_storage() as server:
        team = Team(1)
        team.commit(0, {"a": b"1"})
        team.replicas[0].sync(server.address())
        yield server


class Machines:
    """Machines with a cache each, for programs that run in this process."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch, address: str) -> None:
        self._folder = folder
        self._monkeypatch = monkeypatch
        self._address = address

    def use(self, name: str) -> None:
        """From now on, run on this machine."""
        self._monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(self._folder / name))

    def open(self, name: str) -> pyvcs.Repository:
        self.use(name)
        return pyvcs.Repository.open(self._address)

    def wipe(self, name: str) -> None:
        shutil.rmtree(self._folder / name)


@pytest.fixture
def machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, server: StorageServer) -> Machines:
    return Machines(tmp_path, monkeypatch, server.address())


def test_programs_on_two_machines_share_it(machines: Machines) -> None:
    one, two = machines.open("one"), machines.open("two")
    one.commit("one", changes={"b": b"1"}, author=ADA)
    two.commit("two", changes={"c": b"1"}, author=ADA)
    one, two = machines.open("one"), machines.open("two")
    assert one.files() == two.files() == ["a", "b", "c"]
    assert one.tip() == two.tip()
    assert_whole([one, two])


def test_a_commit_takes_three_requests(machines: Machines, server: StorageServer) -> None:
    one = machines.open("one")
    before = len(server.requests)
    one.commit("one", changes={"b": b"1"}, author=ADA)
    made = [(method, key.split("/")[1]) for method, key in server.requests[before:]]
    assert made[-3:] == [("GET", "index"), ("PUT", "parts"), ("PUT", "index")]
    assert len(made) <= 4  # one more if the refs were not read just before


def test_threads_on_two_machines_write_at_once(machines: Machines) -> None:
    opened = [machines.open(name) for name in ("one", "two") for _ in range(2)]

    def write(at: int) -> None:
        for number in range(3):
            opened[at].commit("edit", changes={f"{at}/{number}": b"1"}, author=ADA)

    with ThreadPoolExecutor(len(opened)) as pool:
        list(pool.map(write, range(len(opened))))
    assert len(machines.open("three").files()) == 1 + 3 * len(opened)


def test_its_cache_can_be_deleted_at_any_time(machines: Machines) -> None:
    tip = machines.open("one").commit("one", changes={"b": b"1"}, author=ADA)
    machines.wipe("one")
    assert machines.open("one").tip() == tip


def test_repositories_with_one_name_have_their_own_caches(
    machines: Machines, server: StorageServer
) -> None:
    """At two services, or one after the other at the same address."""
    first = machines.open("one")
    with serving_storage() as other:
        team = Team(1)
        team.commit(0, {"other": b"1"})
        team.replicas[0].sync(other.address())
        assert pyvcs.Repository.open(other.address()).files() == ["other"]
        server.objects.clear()
        server.objects.update(other.objects)
    with pytest.raises(NotARepository, match="s3://notes/team has another repository now"):
        first.commit("edit", changes={"a": b"2"}, author=ADA)
    assert machines.open("one").files() == ["other"]


def test_a_copy_of_a_bucket_gets_nothing_of_the_original(
    machines: Machines, server: StorageServer
) -> None:
    copied = {key.replace("team", "copy"): found for key, found in server.objects.items()}
    server.objects.update(copied)
    machines.open("one").commit("edit", changes={"b": b"1"}, author=ADA)
    assert pyvcs.Repository.open(server.address("copy")).files() == ["a"]


def test_a_commit_that_did_not_arrive_is_not_there(
    machines: Machines, server: StorageServer
) -> None:
    one = machines.open("one")
    server.fault = lambda request: request.command == "PUT" and request.fail(403, "AccessDenied")
    with pytest.raises(PyvcsError, match="denies access"):
        one.commit("one", changes={"b": b"1"}, author=ADA)
    server.fault = None
    assert one.files() == ["a"]
    one.commit("again", changes={"b": b"1"}, author=ADA)
    assert machines.open("two").files() == ["a", "b"]


def test_nothing_is_opened_where_nobody_synced(machines: Machines, server: StorageServer) -> None:
    machines.use("one")
    with pytest.raises(NotARepository, match="no repository at s3://notes/other"):
        pyvcs.Repository.open(server.address("other"))


def test_an_undo_is_refused_because_everybody_has_the_change(machines: Machines) -> None:
    one = machines.open("one")
    tip = one.commit("one", changes={"b": b"1"}, author=ADA)
    with pytest.raises(Refused, match="shared at once, so they can't be undone"):
        one.undo()
    assert one.tip() == tip
    assert_whole([one])


def test_paths_of_a_command_there_start_here(
    machines: Machines, server: StorageServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines.use("one")
    monkeypatch.chdir(tmp_path)
    assert run(["-C", server.address(), "bundle", "create", "notes.bundle"]) == 0
    assert run(["clone", "notes.bundle", "here"]) == 0
    before = {*server.objects}
    assert run(["-C", server.address(), "sync", "nowhere"]) != 0
    assert {*server.objects} == before
    assert (tmp_path / "here" / "a").read_bytes() == b"1"


def test_of_two_servers_any_can_die(machines: Machines, server: StorageServer) -> None:
    tokens = TokenStore(machines.open("one")._replica.backend)
    token = tokens.add("ada", ALL_RIGHTS, now_ms=0)[1]
    team = Team(2)
    with Server(server.address()) as first:
        machines.use("two")
        with Server(server.address()) as second:
            team.replicas[0].sync(first.url, token=token)
            team.commit(0, {"b": b"1"})
            team.replicas[0].sync(first.url, token=token)
            first.kill()
            team.replicas[1].sync(second.url, token=token)
            assert team.replicas[1].files() == ["a", "b"]
            assert second.stop() == 0


def test_a_server_without_its_storage_says_so(machines: Machines, server: StorageServer) -> None:
    token = TokenStore(machines.open("one")._replica.backend).add("ada", ALL_RIGHTS, now_ms=0)[1]
    team = Team(1)
    with Server(server.address()) as serving:
        server.fault = lambda request: request.fail(403, "AccessDenied")
        with pytest.raises(PyvcsError, match="the repository cannot be read"):
            team.replicas[0].sync(serving.url, token=token)
        server.fault = None
        team.replicas[0].sync(serving.url, token=token)
        assert team.replicas[0].files() == ["a"]
