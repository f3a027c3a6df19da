"""gc merges packs, and removes only what nothing names."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import ADA, commit, new_repository

from pyvcs.errors import ObjectMissing
from pyvcs.objects.kind import Kind
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.operations.branch import delete_branch
from pyvcs.operations.fsck import check
from pyvcs.operations.gc import collect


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
