"""Two repositories on one disk end as after a session."""

from __future__ import annotations

import os
import random
from collections.abc import Callable
from pathlib import Path

import pytest
from liars import two_replicas
from packs import put_all
from people import ADA, commit, new_repository
from replicas import START_MS, assert_whole
from wires import run_session

from pyvcs.errors import ObjectsLacking, PyvcsError
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.progress import BYTES, Progress
from pyvcs.operations.branch import create_branch, delete_branch
from pyvcs.operations.gc import collect
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.repository import Repository
from pyvcs.sync.exchange import exchange
from pyvcs.sync.peers import PeerStore, add_peer
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import blocks_from

Sync = Callable[[Repository, Repository], object]


def by_disk(here: Repository, there: Repository) -> None:
    here.sync(there)


def played(seed: int, sync: Sync) -> list[Repository]:
    """What three replicas are after a random play: commits, branches and tags, syncs in between."""
    rng, now = random.Random(seed), [START_MS]
    team = [Repository.in_memory(now_ms=lambda: now[0]) for _ in range(3)]
    for number, replica in enumerate(team):
        replica._replica.__dict__["id"] = ReplicaId(f"{number + 1:032x}")
    team[0].commit("first", changes={"d/a": b"1\n" * 20, "b": rng.randbytes(700_000)}, author=ADA)
    for other in (1, 2):
        sync(team[other], team[0])
    for step in range(15):
        now[0] += 1000
        one, other = rng.sample(range(3), 2)
        replica = team[one]
        act = rng.choice(["edit", "edit", "large", "branch", "delete", "tag"])
        if act == "branch":
            create_branch(replica._replica, f"b{step}")
        elif act == "delete":
            create_branch(replica._replica, f"b{step}")
            sync(replica, team[other])
            delete_branch(replica._replica, f"b{step}")
        elif act == "tag":
            replica.tag(f"t{step}")
        else:
            content = rng.randbytes(600_000) if act == "large" else b"%d\n" % step
            path = f"{rng.choice('de')}/{rng.choice('abc')}"
            replica.commit(f"step {step}", changes={path: content}, author=ADA)
        if rng.random() < 0.7:
            sync(replica, team[other])
    return team


@pytest.mark.parametrize("seed", range(6))
def test_replicas_end_as_after_talks(seed: int) -> None:
    for disk, wire in zip(
        played(seed, by_disk),
        played(seed, lambda one, other: run_session(one._replica, other._replica)),
        strict=True,
    ):
        assert (disk._replica.refs.branches, disk._replica.refs.tags) == (
            wire._replica.refs.branches,
            wire._replica.refs.tags,
        )
        assert disk._replica.refs.tips == wire._replica.refs.tips
        assert {oid for oid, _ in disk._replica.store.oids()} == {
            oid for oid, _ in wire._replica.store.oids()
        }
        assert disk._replica.backend.read("shared") == wire._replica.backend.read("shared")
        assert_whole([disk])


# -- while others work ---------------------------------------------------------------------------


def test_packs_of_the_other_end_may_be_merged_meanwhile(tmp_path: Path) -> None:
    there = new_repository(tmp_path / "there")
    commit(there, {"a": "0"})
    here = Repository.clone(os.fspath(tmp_path / "there"), os.fspath(tmp_path / "here"))
    for number in range(5):
        commit(there, {f"d/{number}": os.urandom(200_000).hex(), "a": f"{number}"})
    calls: list[str] = []

    def gc(what: str, done: int, total: int | None) -> None:
        del done
        if not calls:
            collect(Repository.open(os.fspath(tmp_path / "there"))._replica, prune=True)
        calls.append(what)

    here._replica.progress = gc
    assert here.sync("origin").pulled.commits == 5
    assert len(calls) > 5
    assert_whole([here])


def test_what_a_gc_takes_away_between_looking_and_publishing_is_missed(tmp_path: Path) -> None:
    there, here = new_repository(tmp_path / "there"), new_repository(tmp_path / "here")
    commit(there, {"a": "1"})
    commit(here, {"b": "2"})
    (blob,) = put_all(here._replica.store, [b"1"])  # no ref of ours needs it
    tree = there._replica.store.commit(there.heads()[0]).tree
    with object_receiver(here._replica) as receiver:
        for block in blocks_from(there._replica.store, [tree], skip=here._replica.store.has):
            receiver.add(block)
        collect(Repository.open(os.fspath(tmp_path / "here"))._replica, prune=True)
        with pytest.raises(ObjectsLacking, match=f"did not send the object {blob}"):
            receiver.check_connectivity([tree], commits=())


def test_what_is_committed_here_meanwhile_goes_along(tmp_path: Path) -> None:
    there = new_repository(tmp_path / "there")
    commit(there, {"a": "0"})
    here = Repository.clone(os.fspath(tmp_path / "there"), os.fspath(tmp_path / "here"))
    commit(there, {"a": "1"})
    edits = [{"b": b"meanwhile"}]

    def edit(what: str, done: int, total: int | None) -> None:
        del what, done
        if edits:
            other = Repository.open(os.fspath(tmp_path / "here"))
            other.commit("meanwhile", changes=edits.pop(), author=ADA)

    here._replica.progress = edit
    here.sync("origin")
    there = Repository.open(os.fspath(tmp_path / "there"))
    assert here.tip() == there.tip()
    assert there.read("main", "b") == b"meanwhile"
    assert_whole([here, there])


class Sealed(MemoryBackend):
    """A backend that takes nothing more once it is sealed."""

    is_sealed = False

    def swap(self, key: str, *, expected: bytes | None, new: bytes) -> bool:
        if self.is_sealed:
            raise PermissionError(13, "read-only")
        return super().swap(key, expected=expected, new=new)


def test_what_can_only_be_read_can_be_pulled_from() -> None:
    here = Repository.in_memory()
    here.commit("first", changes={"a": b"1"}, author=ADA)
    backend = Sealed()
    there = Repository(Replica(backend, None))
    there._replica.ref_store.create(Refs(Position("main")))
    there.sync(here)
    there.commit("second", changes={"a": b"2"}, author=ADA)
    add_peer(here._replica, "https://here.example")
    add_peer(there._replica, "https://there.example")
    there._replica.history.graph.ensure(there.heads()[0])
    backend.is_sealed = True
    assert here.sync(there, push=False).pulled.commits == 1
    assert len(PeerStore(here._replica.backend).read().live()) == 2
    here.commit("third", changes={"a": b"3"}, author=ADA)
    with pytest.raises(PyvcsError, match="says: read-only"):
        here.sync(there)


# -- many objects --------------------------------------------------------------------------------


def test_objects_come_in_blocks_and_an_interrupted_try_is_gone_on_from() -> None:
    here, there = two_replicas({"text": b"1"})
    rng = random.Random(3)
    for number in range(3):
        there.commit("big", changes={f"big{number}": rng.randbytes(900_000)}, author=ADA)
    sizes: list[int] = []

    def note(what: str, done: int, total: int | None) -> None:
        if what == BYTES:
            sizes.append(done)

    def interrupt(what: str, done: int, total: int | None) -> None:
        note(what, done, total)
        if sizes[-1:] > [1_500_000]:
            raise KeyboardInterrupt

    def take(progress: Progress) -> int:
        here._replica.progress = progress
        return exchange(here._replica, there._replica, SyncOptions(push=False), [])[0].commits

    with pytest.raises(KeyboardInterrupt):
        take(interrupt)
    assert list(here._replica.backend.keys("partial/"))
    assert take(note) == 4
    assert sizes[-1] < 2_000_000
    assert here.tip() == there.tip()
    assert not list(here._replica.backend.keys("partial/"))
    assert_whole([here])
