"""Stubs in syncs: they travel only if listed, destroy nothing, and erased bytes never return."""

from __future__ import annotations

import random
from collections.abc import Callable
from pathlib import Path

import pytest
from absent_blobs import has_bytes, list_as_erased, make_absent, oid_of_blob
from liars import with_entry
from memory_storage import MemoryStorage
from people import ADA
from replicas import Team, assert_whole
from storage_remotes import clone_of, sync_with
from wires import Wire, run_session

from pyvcs import Repository, init_folder, new_key
from pyvcs.errors import ConnectionLost, InvalidObject, Refused
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.erase_blobs import erase_blobs
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.operations.erase.requests import commit_request
from pyvcs.operations.heads import with_heads
from pyvcs.refs.ref import ERASED_BRANCH, Ref
from pyvcs.sync.client import Client
from pyvcs.sync.repair import copy_missing
from pyvcs.sync.report import SyncOptions

SECRET = random.Random(1).randbytes(40)
SMALL, LARGE = (random.Random(2).randbytes(size) for size in (3000, 700_000))
both_sizes = pytest.mark.parametrize("rest", [SMALL, LARGE], ids=["small", "large"])

Meet = Callable[[Repository, Repository], object]
WAYS: dict[str, Meet] = {
    "local": lambda ann, bob: ann.sync(bob),
    "ann asks": lambda ann, bob: run_session(ann._replica, bob._replica),
    "bob asks": lambda ann, bob: run_session(bob._replica, ann._replica),
    "bob only pushes": lambda ann, bob: run_session(
        bob._replica, ann._replica, SyncOptions(pull=False)
    ),
}


def leaked(rest: bytes = SMALL) -> tuple[Team, Repository, Repository]:
    """Ann and Bob have a file with the secret. Only Ann has changed it since, and erased it."""
    team = Team(2)
    ann, bob = team.replicas
    team.commit(0, {"conf": SECRET + rest, "other": b"1"})
    ann.sync(bob)
    team.commit(0, {"conf": b"clean"})
    make_absent(ann, SECRET + rest)
    return team, ann, bob


@both_sizes
@pytest.mark.parametrize("way", WAYS)
def test_a_peer_that_has_not_accepted_keeps_its_bytes_and_sends_none_back(
    way: str, rest: bytes
) -> None:
    team, ann, bob = leaked(rest)
    edit = team.commit(1, {"conf": b"x" + rest})  # would be compressed against the secret
    team.commit(1, {"copy": SECRET + rest})
    WAYS[way](ann, bob)
    assert ann.read(edit, "conf") == b"x" + rest
    assert not has_bytes(ann, SECRET)
    assert bob._replica.store.blob(oid_of_blob(SECRET + rest)) == SECRET + rest
    assert_whole([ann, bob])


@both_sizes
def test_a_peer_that_has_lost_our_list_since_the_last_sync_builds_on_no_stub(rest: bytes) -> None:
    team, ann, bob = leaked(rest)
    bob.create_branch("old")  # so that the cached heads are enough to find a common commit
    team.replicas[1] = restored = team.joins()
    restored.sync(bob)
    edit = team.commit(1, {"conf": b"x" + rest})
    for peer in (bob, restored):
        Client(ann._replica, Wire(peer._replica, name="one address"), SyncOptions()).run()
    assert ann.read(edit, "conf") == b"x" + rest
    assert not has_bytes(ann, SECRET)
    assert_whole([ann, restored])


@both_sizes
def test_content_that_arrives_all_the_same_is_left_out(rest: bytes) -> None:
    team, ann, bob = leaked(rest)
    ann.sync(bob)
    team.commit(1, {"copy": SECRET + rest, "new": b"new"})
    ann.sync(bob)
    assert not has_bytes(ann, SECRET)
    assert ann.read("main", "new") == b"new"
    assert_whole([ann])


def test_a_new_replica_gets_a_stub_which_content_fills_later() -> None:
    team, ann, bob = leaked()
    ann.sync(bob)
    new, later = team.joins(), team.joins()
    run_session(new._replica, ann._replica)
    assert new._replica.store.is_stub(oid_of_blob(SECRET + SMALL))
    new.sync(bob)
    team.commit(1, {"copy": SECRET + SMALL})
    new.sync(bob)
    run_session(later._replica, new._replica)
    assert new.read("main", "copy") == later.read("main", "copy") == SECRET + SMALL
    assert_whole([new, later])


def test_an_interrupted_sync_with_stubs_goes_on() -> None:
    team, ann, _ = leaked()
    team.commit(0, {"film": LARGE})
    new = team.joins()
    with pytest.raises(ConnectionLost):
        run_session(new._replica, ann._replica, down=600_000)
    assert list(new._replica.backend.keys("partial/"))
    run_session(new._replica, ann._replica)
    assert new.tip() == ann.tip()
    assert_whole([new])


@pytest.mark.parametrize("source", ["repository", "folder"])
def test_a_clone_has_stubs(source: str, tmp_path: Path) -> None:
    _, ann, _ = leaked()
    if source == "folder":
        ann.sync(init_folder(tmp_path / source))
    else:
        Repository.init(tmp_path / source, bare=True).sync(ann)
    clone = Repository.clone(tmp_path / source, tmp_path / "clone")
    assert (tmp_path / "clone/conf").read_bytes() == b"clean"
    assert not has_bytes(clone, SECRET)
    assert_whole([clone])


@pytest.mark.parametrize("is_deleted", [False, True], ids=["unlisted", "list with a tombstone"])
def test_no_peer_withholds_content_in_silence(is_deleted: bool) -> None:
    team = Team(2)
    liar, honest = team.replicas
    team.commit(0, {"a": b"hidden"})
    erase_blobs(liar._replica.store, [oid_of_blob(b"hidden")])
    if not is_deleted:
        with pytest.raises(InvalidObject, match="withheld the content"):
            honest.sync(liar)
        assert list(honest._replica.store.oids()) == []
        return
    list_as_erased(liar, oid_of_blob(b"hidden"))
    refs = liar._replica.refs
    heads = refs.branch(ERASED_BRANCH).heads
    forged = refs.with_branch(ERASED_BRANCH, Ref(heads, heads), next(iter(heads)))
    liar._replica.ref_store.swap(refs, forged, command="forge", now_ms=0)
    honest.sync(liar, push=False)
    assert honest._replica.refs.branch(ERASED_BRANCH).heads == heads


def test_a_stub_cannot_stand_for_a_tree() -> None:
    team = Team(2)
    liar, honest = team.replicas
    tree = honest._replica.store.commit(team.commit(1, {"a": b"1"})).tree
    team.commit(0, {"b": b"2"})
    list_as_erased(liar, tree)
    with StoreWriter(liar._replica.store) as writer:
        writer.put_stub(tree, 1)
        writer.publish()
    with_entry(liar, Mode.FILE, tree)
    with pytest.raises(InvalidObject, match="withheld the content"):
        honest.sync(liar, allow_unrelated=True)


def test_the_list_only_grows() -> None:
    _, ann, _ = leaked()
    with pytest.raises(Refused, match="lists erased files"):
        ann.delete_branch(ERASED_BRANCH, force=True)
    ann.restore_operation(1)
    assert ERASED_BRANCH in ann._replica.refs.tips


def test_a_repair_takes_a_stub_and_its_list() -> None:
    team, ann, bob = leaked()
    for key in list(bob._replica.backend.keys("objects/")):
        bob._replica.backend.delete(key)
    bob._replica.store.refresh()
    copy_missing(bob._replica, ann._replica)
    assert_whole([bob])
    assert bob.sync(team.joins()).is_complete


def test_a_repair_fills_the_stub_of_a_lost_blob_but_not_of_an_erased_one() -> None:
    team = Team(3)
    ann, bob, new = team.replicas
    team.commit(0, {"conf": SECRET, "film": LARGE})
    team.commit(0, {"conf": None, "film": None})
    ann.sync(bob)
    ann.erase(["conf"])
    make_absent(ann, LARGE)  # listed, but nobody is asked
    new.sync(ann)
    copy_missing(new._replica, bob._replica)
    assert new.read("main~1", "film") == LARGE
    assert not has_bytes(new, SECRET)


def test_a_repair_brings_the_file_of_a_tip_that_a_peer_has_withheld() -> None:
    team = Team(3)
    ann, eve, new = team.replicas
    team.commit(0, {"work": SMALL})
    eve.sync(ann)
    work = [oid_of_blob(SMALL)]
    with eve._replica.transaction("erase") as tx:
        commit_request(eve._replica, tx, work, subject="junk", author=ADA, asks=True)
    erase_blobs(eve._replica.store, work)
    new.sync(eve)
    copy_missing(new._replica, ann._replica)
    assert new.read("main", "work") == SMALL
    assert copy_missing(eve._replica, ann._replica) == 0


def test_nothing_but_a_list_gets_on_the_branch_that_nobody_can_clean() -> None:
    team, eve, bob = leaked()
    replica = eve._replica
    known = bob._replica.refs.branch("main").oids  # so no new object shows the lie
    with replica.transaction("erase") as tx:
        tx.record(with_heads(replica, tx.refs, ERASED_BRANCH, known), "junk")
    for other in (bob, team.joins()):
        with pytest.raises(InvalidObject, match="is not a list"):
            other.sync(eve)
        assert ERASED_BRANCH not in other._replica.refs.tips


@pytest.mark.parametrize("key", [None, new_key()], ids=["plain", "encrypted"])
def test_a_storage_forgets_by_a_repack_and_for_good(key: str | None) -> None:
    _, ann, bob = leaked()
    storage = MemoryStorage()
    sync_with(bob, storage, key=key)
    sync_with(ann, storage, key=key)
    assert has_bytes(clone_of(storage, key=key), SECRET)
    sync_with(ann, storage, key=key, repack=True)
    sync_with(bob, storage, key=key, repack=True)
    assert has_bytes(bob, SECRET)
    clone = clone_of(storage, key=key)
    assert not has_bytes(clone, SECRET)
    assert clone.tip() == ann.tip()


def test_a_folder_gives_erased_content_no_day_of_grace(tmp_path: Path) -> None:
    _, ann, bob = leaked()
    folder = init_folder(tmp_path / "stick")
    bob.sync(folder)
    ann.sync(folder, repack=True)
    assert not any(SECRET in each.read_bytes() for each in tmp_path.glob("stick/*/*"))


def test_only_who_has_erased_drops_content_in_a_compaction_or_repack() -> None:
    team, ann, bob = leaked()
    storage = MemoryStorage()
    sync_with(bob, storage)
    ann.sync(bob)
    team.replicas[1] = new = team.joins()
    new.sync(ann)
    for number in range(18):
        team.commit(1, {"other": SMALL + b"%d" % number})
        sync_with(new, storage)
    sync_with(new, storage, repack=True)
    assert has_bytes(clone_of(storage), SECRET)


def test_a_segment_that_builds_on_erased_content_is_an_error_until_its_writer_repacks() -> None:
    team, ann, bob = leaked()
    storage = MemoryStorage()
    sync_with(bob, storage)
    team.commit(1, {"conf": b"x" + SMALL})
    sync_with(bob, storage)
    report = sync_with(ann, storage)
    assert not report.is_complete
    assert "which was erased here" in report.notes[0]
    assert "--repack" in report.notes[0]
    sync_with(bob, storage, repack=True)
    assert sync_with(ann, storage).is_complete
    assert not has_bytes(ann, SECRET)
