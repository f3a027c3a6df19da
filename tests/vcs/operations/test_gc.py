"""gc merges packs, and removes only what nothing names."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import ADA, commit, new_repository, write
from terminal import Terminal

from pyvcs.errors import ObjectMissing, Refused
from pyvcs.objects.commit import Timestamp
from pyvcs.objects.kind import Kind
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.operations.branch import delete_branch
from pyvcs.operations.fsck import check
from pyvcs.operations.gc import collect
from pyvcs.repository import Repository

DAY_MS = 24 * 3600 * 1000


def test_keeps_all_that_is_named_and_prunes_only_when_told(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    for number in range(5):
        commit(repository, {"a": f"{number}"})
    with StoreWriter(repository._replica.store) as writer:
        stray = writer.put(b"nobody names me")
        writer.publish()
    done = collect(repository._replica)
    assert (done.packs_before, done.packs_after, done.pruned) == (6, 1, 0)
    assert repository._replica.store.blob(stray) == b"nobody names me"
    assert collect(repository._replica, prune=True).pruned == 1
    with pytest.raises(ObjectMissing):
        repository._replica.store.blob(stray)
    assert check(repository._replica).is_clean
    assert len(list(repository.log())) == 5


def test_keeps_what_an_earlier_state_named(tmp_path: Path) -> None:
    """A deleted branch can be brought back from the operation log."""
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    repository.switch("topic", create=True)
    topic = commit(repository, {"a": "2"})
    repository.switch("main")
    delete_branch(repository._replica, "topic")
    assert collect(repository._replica, prune=True).pruned == 0
    assert repository._replica.store.commit(topic).author == ADA


def test_packs_are_merged_by_themselves_when_there_are_many(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    for number in range(120):
        commit(repository, {"a": f"{number}"})
    assert len(repository._replica.store.packs) < 60
    assert check(repository._replica).is_clean
    commits = [oid for oid, kind in set(repository._replica.store.oids()) if kind is Kind.COMMIT]
    assert len(commits) == 120


def test_prunes_what_no_branch_has_had_for_30_days(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    replica = repository._replica
    replica.now_ms = lambda: DAY_MS
    amended = commit(repository, {"a": "a secret"})
    replica.now_ms = lambda: 10 * DAY_MS
    write(tmp_path, {"a": "none"})
    repository.commit("better", amend=True)
    replica.now_ms = lambda: 39 * DAY_MS
    commit(repository, {"a": "later"})
    done = repository.gc(prune=True)
    assert (done.expired, done.pruned) == (1, 0)
    replica.now_ms = lambda: 41 * DAY_MS
    assert repository.gc().expired == 0
    assert repository.gc(prune=True).expired == 1
    assert not repository.has_object(amended)
    assert [each.number for each in repository.undo().operations] == [3]
    with pytest.raises(Refused, match="no operation to undo"):
        repository.undo()
    assert repository.fsck().is_clean


def test_prunes_now_when_told(tmp_path: Path) -> None:
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("first", {"a": "1"})
    ada.write("a", "never committed")
    ada.run("restore", "a")
    assert "0 objects removed" in ada.run("gc", "--prune").out
    assert "2 operations expired\n1 object removed" in ada.run("gc", "--prune=now").out
    ada.commit("second", {"a": "2"})
    assert "Undid operation 3" in ada.run("undo").out
    ada.run("fsck")


def test_an_expired_operation_is_not_redone(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    repository._replica.now_ms = lambda: 0
    commit(repository, {"a": "1"})
    repository._replica.now_ms = lambda: DAY_MS
    repository.undo()
    repository.gc(prune=True, expire=Timestamp(1))
    with pytest.raises(Refused, match="nothing to redo"):
        repository.redo()


def test_commits_stay_shared_when_their_descendants_are_pruned(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    repository.switch("topic", create=True)
    removed = commit(repository, {"a": "2"})
    repository.sync(Repository.in_memory(), share=["topic"])
    repository.switch("main")
    repository.delete_branch("topic", force=True)
    repository.gc(prune=True, expire=repository.now())
    assert not repository.has_object(removed)
    with pytest.raises(Refused, match="shared commit"):
        repository.commit("another message", amend=True)


def test_keeps_the_commits_of_a_bisection(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    good, _, bad = (commit(repository, {"a": text}) for text in "123")
    repository.undo()
    repository.restore(["a"])
    repository.bisect.start(bad, [good])
    repository.gc(prune=True, expire=repository.now())
    assert repository.has_object(bad)
