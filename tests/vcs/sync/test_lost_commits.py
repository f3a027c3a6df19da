"""A peer that has lost the commits of one branch still syncs the others, and gets them back."""

from __future__ import annotations

import os
import random
from collections.abc import Callable
from pathlib import Path

import pytest
from people import ADA, commit, new_repository
from replicas import START_MS
from terminal import Terminal
from wires import Wire

from pyvcs import init_folder
from pyvcs.errors import Corrupt
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import PackWriter
from pyvcs.objects.store.pack_list import pack_key
from pyvcs.operations.branch import create_branch, switch
from pyvcs.operations.fsck import check
from pyvcs.operations.tag import create_tag
from pyvcs.replica import Replica
from pyvcs.repository import Repository
from pyvcs.sync.client import Client
from pyvcs.sync.exchange import exchange
from pyvcs.sync.report import FetchResult, SyncOptions

Pull = Callable[[Repository, Repository], FetchResult]


def by_disk(here: Repository, there: Repository) -> FetchResult:
    return exchange(here._replica, there._replica, SyncOptions(), [])[0]


def by_wire(here: Repository, there: Repository) -> FetchResult:
    return Client(here._replica, Wire(there._replica), SyncOptions()).run()[0]


def new_replica() -> Repository:
    return Repository.in_memory(now_ms=lambda: START_MS)


def edit(replica: Repository, branch: str, content: bytes) -> None:
    switch(replica._replica, branch)
    replica.commit("edit", changes={f"{branch}.txt": content}, author=ADA)
    switch(replica._replica, "main")


def without(replica: Repository, lost: Oid) -> Repository:
    """Remove an object from the packs, and open the replica again."""
    old = list(replica._replica.store.packs)
    with replica._replica.backend.writer() as out:
        writer = PackWriter(out)
        for oid, kind in replica._replica.store.oids():
            if oid != lost:
                place, record = replica._replica.store.record(oid)
                writer.add(oid, kind, record, chunked=place.chunked)
        out.publish(pack_key(writer.finish()))
    for key in old:
        replica._replica.backend.delete(key)
    return Repository(Replica(replica._replica.backend, None, now_ms=replica._replica.now_ms))


def with_damage_in(replica: Repository, commit: Oid) -> Repository:
    """Change a byte in the pack with a commit, and open the replica again."""
    ((key, pack),) = [
        each for each in replica._replica.store.packs.items() if each[1].index.find(commit)
    ]
    content = bytearray(replica._replica.backend.read(key) or b"")
    content[min(place.block for _, place in pack.index.items()) + 100] ^= 1
    replica._replica.backend.delete(key)
    replica._replica.backend.swap(key, expected=None, new=bytes(content))
    return Repository(Replica(replica._replica.backend, None, now_ms=replica._replica.now_ms))


@pytest.fixture
def there() -> Repository:
    replica = new_replica()
    replica.commit("first", changes={"a": b"1"}, author=ADA)
    create_branch(replica._replica, "side")
    edit(replica, "side", b"1")
    return replica


@pytest.mark.parametrize("sync", [by_disk, by_wire])
def test_a_lost_branch_stops_no_other(there: Repository, sync: Pull) -> None:
    older, full = new_replica(), new_replica()
    sync(older, there)
    edit(there, "side", b"2")
    create_tag(there._replica, "v1", "side")
    sync(full, there)
    damaged, kept = (
        without(there, there._replica.refs.tips["side"]),
        there._replica.refs.branch("side"),
    )
    for number, here in enumerate([new_replica(), older]):
        before = here._replica.refs.tips.get("side")
        edit(damaged, "main", b"theirs %d" % number)
        assert sync(here, damaged).lost == ("side", "v1")
        edit(here, "main", b"ours %d" % number)
        sync(here, damaged)
        assert here._replica.refs.tips["main"] == damaged._replica.refs.tips["main"]
        assert here._replica.refs.tips.get("side") == before
        assert damaged._replica.refs.branch("side") == kept
    sync(full, damaged)
    assert check(damaged._replica).is_clean
    assert sync(older, damaged).lost == ()
    assert older._replica.refs.tips == full._replica.refs.tips == damaged._replica.refs.tips


@pytest.mark.parametrize("sync", [by_disk, by_wire])
@pytest.mark.parametrize("lost", ["parent", "tree", "blob"])
def test_a_branch_that_lost_an_older_object_stops_no_other(
    there: Repository, sync: Pull, lost: str
) -> None:
    older = new_replica()
    sync(older, there)
    edit(there, "side", b"2")
    edit(there, "side", b"3")
    tip = there._replica.store.commit(there._replica.refs.tips["side"])
    blob = oid_of(encode(b"3"))
    damaged = without(there, {"parent": tip.parents[0], "tree": tip.tree, "blob": blob}[lost])
    edit(damaged, "main", b"theirs")
    here = new_replica()
    assert sync(here, damaged).lost == ("side",)
    assert here._replica.refs.tips == {"main": damaged._replica.refs.tips["main"]}
    sync(older, damaged)
    assert older._replica.refs.tips["main"] == damaged._replica.refs.tips["main"]
    assert check(older._replica).is_clean


@pytest.mark.parametrize("sync", [by_disk, by_wire])
@pytest.mark.parametrize("is_damaged", [False, True])
def test_a_loss_that_is_found_after_megabytes_stops_no_other_branch(
    there: Repository, sync: Pull, is_damaged: bool
) -> None:
    """In a clone, and in a pull by somebody who has some of it."""
    older = new_replica()
    sync(older, there)
    noise = random.Random(2)
    for _ in range(5):
        edit(there, "side", noise.randbytes(300_000).hex().encode())
        edit(there, "main", noise.randbytes(300_000).hex().encode())
    last = there._replica.store.commit(there._replica.refs.tips["side"])
    damaged = (
        with_damage_in(there, there._replica.refs.tips["side"])
        if is_damaged
        else without(there, last.tree)
    )
    for here in (older, new_replica()):
        before = here._replica.refs.tips.get("side")
        assert sync(here, damaged).lost == ("side",)
        assert here._replica.refs.tips["main"] == damaged._replica.refs.tips["main"]
        assert here._replica.refs.tips.get("side") == before
        assert check(here._replica).is_clean


def test_a_push_names_the_branch_that_is_lost(there: Repository) -> None:
    older = new_replica()
    by_disk(older, there)
    edit(there, "side", b"2")
    edit(there, "side", b"3")
    damaged = without(
        there, there._replica.store.commit(there._replica.refs.tips["side"]).parents[0]
    )
    for _ in range(2):
        assert Client(damaged._replica, Wire(older._replica), SyncOptions()).run()[1].lost == (
            "side",
        )


@pytest.mark.parametrize("sync", [by_disk, by_wire])
def test_a_branch_with_a_damaged_file_stops_no_other(there: Repository, sync: Pull) -> None:
    edit(there, "side", random.Random(1).randbytes(9_000).hex().encode())
    edit(there, "side", b"3")
    damaged = with_damage_in(
        there, there._replica.store.commit(there._replica.refs.tips["side"]).parents[0]
    )
    edit(damaged, "main", b"theirs")
    here = new_replica()
    assert sync(here, damaged).lost == ("side",)
    assert here._replica.refs.tips == {"main": damaged._replica.refs.tips["main"]}
    assert check(here._replica).is_clean


@pytest.mark.parametrize("later", [0, 1])
def test_a_clone_names_the_branch_that_is_lost(tmp_path: Path, later: int) -> None:
    source = new_repository(tmp_path / "source")
    commit(source, {"a": "1"})
    create_branch(source._replica, "side")
    source.share_branch("side")
    packs = {*(tmp_path / "source/.pyvcs/objects").iterdir()}
    switch(source._replica, "side")
    commit(source, {"b": "1"})
    lost = {*(tmp_path / "source/.pyvcs/objects").iterdir()} - packs
    for number in range(later):
        commit(source, {"c": str(number)})
    for path in lost:
        path.unlink()
    cloned = Terminal(tmp_path / "here").run("clone", os.fspath(tmp_path / "source"), "clone")
    assert "lost commits of side" in cloned.err
    assert (tmp_path / "here/clone/a").read_text() == "1"
    for path in packs:
        path.unlink()
    with pytest.raises(Corrupt, match="lost commits of main, side"):
        Repository.clone(os.fspath(tmp_path / "source"), tmp_path / "none")


@pytest.mark.parametrize("lost", ["tip", "parent", "blob"])
def test_a_replica_that_lost_objects_syncs_where_nothing_runs(
    there: Repository, tmp_path: Path, lost: str
) -> None:
    edit(there, "side", b"2")
    edit(there, "side", b"3")
    tip = there._replica.refs.tips["side"]
    oids = {
        "tip": tip,
        "parent": there._replica.store.commit(tip).parents[0],
        "blob": oid_of(encode(b"3")),
    }
    full, here = new_replica(), new_replica()
    full.sync(there)
    damaged = without(there, oids[lost])
    edit(damaged, "main", b"theirs")
    place = init_folder(tmp_path / "stick")
    assert damaged.sync(place).pushed.lost == ("side",)
    here.sync(place)
    assert here._replica.refs.tips == {"main": damaged._replica.refs.tips["main"]}
    for replica in (full, damaged, here):
        replica.sync(place)
    assert here._replica.refs.tips == full._replica.refs.tips == damaged._replica.refs.tips
    assert check(here._replica).is_clean
    assert check(damaged._replica).is_clean == (lost == "tip")
