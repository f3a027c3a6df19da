"""A repository in object storage leaves large files there until somebody reads them."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from people import ADA
from replicas import assert_whole
from storage_server import KEYS, StorageServer, serving_storage
from waiting import wait_until

from pyvcs.cli.main import run
from pyvcs.errors import Corrupt
from pyvcs.operations.gc import collect
from pyvcs.repository import Repository
from pyvcs.sync.transports.bucket_index import decode_index
from pyvcs.transaction import Scope

FILES = {f"{number:02}": os.urandom(600_000) for number in range(40)}


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[StorageServer]:
    for name, value in {**KEYS, "XDG_CACHE_HOME": os.fspath(tmp_path / "cache")}.items():
        monkeypatch.setenv(name, value)
    with serving_storage() as server:
        yield server


@pytest.fixture
def ada(server: StorageServer, tmp_path: Path) -> Repository:
    """A replica that has shared 24 MB."""
    ada = Repository.init(os.fspath(tmp_path / "ada"), bare=True)
    ada.commit("photos", changes=FILES, author=ADA)
    ada.sync(server.address())
    return ada


def downloads(server: StorageServer, since: int) -> list[int]:
    """Return the size of everything that was downloaded after some requests."""
    keys = [key for method, key in server.requests[since:] if method == "GET"]
    return [len(server.objects[key][0]) for key in keys]


def test_reading_one_file_takes_few_requests(server: StorageServer, ada: Repository) -> None:
    before = len(server.requests)
    opened = Repository.open(server.address())
    assert opened.files() == list(FILES)
    assert opened.tip() == ada.tip()
    assert len(downloads(server, before)) <= 5
    assert sum(downloads(server, before)) < 500_000
    before = len(server.requests)
    assert opened.read("HEAD", "07") == FILES["07"]
    assert opened.read("HEAD", "07") == FILES["07"]
    assert len([size for size in downloads(server, before) if size > 5000]) <= 2


def test_every_file_can_be_read_edited_and_passed_on(
    server: StorageServer, ada: Repository, tmp_path: Path
) -> None:
    opened = Repository.open(server.address())
    edited = FILES["07"] + b"more"
    opened.commit("edit", changes={"07": edited}, author=ADA)
    assert run(["-C", server.address(), "bundle", "create", os.fspath(tmp_path / "all")]) == 0
    clone = Repository.clone(tmp_path / "all", tmp_path / "clone", bare=True)
    assert {name: clone.read("HEAD", name) for name in FILES} == {**FILES, "07": edited}
    ada.sync(server.address())
    assert ada.tip() == clone.tip()
    assert_whole([opened, clone, ada])


def test_files_that_a_repack_moved_are_found(server: StorageServer, ada: Repository) -> None:
    opened = Repository.open(server.address())
    ada.commit("edit", changes={"07": FILES["07"][1:]}, author=ADA)
    collect(ada._replica)
    ada.sync(server.address(), repack=True)
    wait_until(lambda: opened.tip() == ada.tip(), "the edit")  # it asks twice a second at most
    for _ in range(2):
        assert opened.read("HEAD~1", "07") == FILES["07"]
        assert opened.read("HEAD", "08") == FILES["08"]
        assert_whole([opened])
        opened = Repository.open(server.address())


def test_a_file_can_be_read_while_another_process_syncs(
    server: StorageServer, ada: Repository
) -> None:
    first = Repository.open(server.address())
    assert first.tip() == ada.tip()
    with first._replica.transaction("sync", Scope.REFS):
        assert Repository.open(server.address()).read("HEAD", "07") == FILES["07"]


def test_a_damaged_piece_is_named(server: StorageServer, ada: Repository) -> None:
    opened = Repository.open(server.address())
    assert opened.tip() == ada.tip()
    (part,) = decode_index(server.objects["team/index"][0], "").parts
    for piece in part.files:
        content, writer = server.objects[f"team/parts/{piece.name}"]
        server.objects[f"team/parts/{piece.name}"] = content[:-1] + b"?", writer
    with pytest.raises(Corrupt, match=r"1-[0-9a-f]+ in s3://notes/team is damaged"):
        opened.read("HEAD", "07")
