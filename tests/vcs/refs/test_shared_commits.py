"""A branch keeps what another replica has had on it. Everything else is yours to drop."""

from dataclasses import dataclass
from pathlib import Path

import pytest

from pyvcs.errors import ConnectionLost, Refused
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import delete_branch, rename_branch, share_branch, switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.reset import reset_branch
from pyvcs.operations.rewrite.rebase import rebase
from pyvcs.operations.undo import undo
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from pyvcs.sync.transfer.merge_refs import offered_refs
from pyvcs.sync.transfer.send import begin_sending
from support.memory_storage import MemoryStorage
from support.people import commit, new_repository, root_of
from support.replication.storage_remotes import sync_with
from support.replication.wires import run_session
from support.terminals.terminal import Terminal


@dataclass(frozen=True)
class Pair:
    """Ann and Ben both have main at `base`, and topic at its child `work`. Ann is on main."""

    ann: Replica
    ben: Replica
    base: Oid
    work: Oid


@pytest.fixture
def pair(tmp_path: Path) -> Pair:
    ben = new_repository(tmp_path / "ben")
    base = commit(ben, {"a": "1"})
    switch(ben, "topic", create=True)
    work = commit(ben, {"work": "1"})
    share_branch(ben, "topic")
    switch(ben, "main")
    return Pair(clone(root_of(ben), tmp_path / "ann"), ben, base, work)


def assert_kept(replica: Replica, revision: str = "HEAD~1") -> None:
    with pytest.raises(Refused, match="can't be rewritten"):
        reset_branch(replica, revision, hard=True)


@pytest.mark.slow
@pytest.mark.parametrize("message", [None, "a merge commit"])
@pytest.mark.parametrize("way", ["reset", "undo"])
def test_you_can_drop_a_trial_merge(pair: Pair, message: str | None, way: str) -> None:
    merge(pair.ann, "topic", message=message)
    if way == "reset":
        reset_branch(pair.ann, "HEAD~1", hard=True)
    else:
        undo(pair.ann)
    sync(pair.ann, pair.ben)
    assert pair.ann.refs.tips == pair.ben.refs.tips == {"main": pair.base, "topic": pair.work}


@pytest.mark.slow
def test_to_amend_a_commit_of_another_branch_leaves_it_there(pair: Pair) -> None:
    merge(pair.ann, "topic")
    commit_worktree(pair.ann, "better", amend=True)
    sync(pair.ann, pair.ben)
    assert pair.ben.refs.tips["topic"] == pair.work != pair.ben.refs.tips["main"]


@pytest.mark.slow
def test_you_can_rebase_commits_of_another_branch(pair: Pair) -> None:
    switch(pair.ann, "other", create=True)
    other = commit(pair.ann, {"other": "1"})
    switch(pair.ann, "main")
    merge(pair.ann, "topic")
    assert pair.ann.store.commit(rebase(pair.ann, "other").tip).parents == (other,)


@pytest.mark.slow
def test_a_dropped_commit_stays_with_a_replica_that_has_merged_it_too(pair: Pair) -> None:
    merge(pair.ben, "topic")
    merge(pair.ann, "topic")
    reset_branch(pair.ann, "HEAD~1", hard=True)
    sync(pair.ann, pair.ben)
    assert pair.ben.refs.tips["main"] == pair.work


@pytest.mark.slow
@pytest.mark.parametrize("way", ["push", "their pull", "storage", "broken", "equal"])
def test_a_fast_forward_stays_once_another_replica_may_have_it(pair: Pair, way: str) -> None:
    merge(pair.ann, "topic")
    if way == "push":
        sync(pair.ann, pair.ben)
    elif way == "their pull":
        run_session(pair.ben, pair.ann)
    elif way == "storage":
        sync_with(pair.ann, MemoryStorage())
    elif way == "broken":
        for limit in range(0, 2000, 10):  # until only the answer to the push is lost
            with pytest.raises(ConnectionLost):
                run_session(pair.ann, pair.ben, down=limit)
            if pair.ben.refs.tips["main"] == pair.work:
                break
    else:
        merge(pair.ben, "topic")
        sync(pair.ann, pair.ben)
    assert_kept(pair.ann)


@pytest.mark.slow
def test_a_slow_sync_does_not_forget_what_another_has_sent_meanwhile(pair: Pair) -> None:
    first = commit(pair.ann, {"a": "2"})
    with Replica.open(root_of(pair.ann)) as slow:
        offered = offered_refs(slow)
        commit(pair.ann, {"a": "3"})
        sync(pair.ann, pair.ben)
        begin_sending(slow, [first], offered)
    assert_kept(pair.ann)


@pytest.mark.slow
def test_a_branch_keeps_what_you_have_received_on_it(pair: Pair) -> None:
    switch(pair.ann, "topic")
    assert_kept(pair.ann)


@pytest.mark.parametrize("way", ["delete", "rename"])
def test_a_deletion_without_force_and_a_reset_remove_no_commit(pair: Pair, way: str) -> None:
    if way == "delete":
        merge(pair.ann, "topic", message="merge")
        delete_branch(pair.ann, "topic")
    else:
        rename_branch(pair.ann, "topic", "renamed")
        switch(pair.ann, "renamed")
    assert_kept(pair.ann)


@pytest.mark.slow
def test_you_can_undo_a_merge_after_undoing_the_deletion_of_its_branch(pair: Pair) -> None:
    merge(pair.ann, "topic")
    delete_branch(pair.ann, "topic")
    undo(pair.ann)
    undo(pair.ann)
    sync(pair.ann, pair.ben)
    assert pair.ben.refs.tips == {"main": pair.base, "topic": pair.work}


def test_a_branch_that_was_deleted_keeps_what_its_tombstones_would_remove(pair: Pair) -> None:
    """Ben may merge topic, too. After a reset, Ann's tombstone would take it off his main."""
    merge(pair.ann, "topic")
    switch(pair.ann, "topic")
    delete_branch(pair.ann, "main", force=True)
    undo(pair.ann)
    switch(pair.ann, "main")
    assert_kept(pair.ann)


@pytest.mark.slow
def test_a_filter_keeps_the_record_of_each_branch(pair: Pair) -> None:
    ann = Terminal(root_of(pair.ann))
    ann.commit("sent", {"secret": "1", "b": "1"})
    ann.run("sync")
    ann.run("filter", "--yes", "secret")
    ann.run("merge", "topic")
    ann.run("reset", "--hard", "HEAD~1")
    for branch in ("main", "topic"):
        ann.run("switch", branch)
        assert "can't be rewritten" in ann.run("reset", "HEAD~1", check=False).err


@pytest.mark.slow
def test_a_branch_keeps_the_parents_of_a_sent_commit_that_is_pruned(pair: Pair) -> None:
    ann = Terminal(root_of(pair.ann))
    ann.run("merge", "topic")
    ann.run("tag", "merged")
    last_operation = pair.ann.refs.operation
    sent = commit(pair.ann, {"b": "1"})
    ann.run("sync")
    ann.run("op", "restore", str(last_operation))
    ann.run("remote", "remove", "origin")
    ann.run("gc", "--prune=now")
    assert ann.run("cat", str(sent), check=False).code == 4
    assert "can't be rewritten" in ann.run("reset", "HEAD~1", check=False).err


@pytest.mark.slow
@pytest.mark.parametrize("drop", ["reset --hard HEAD~1", "reset --hard origin/main", "undo"])
def test_you_can_drop_a_fast_forward_to_a_fetched_branch(pair: Pair, drop: str) -> None:
    ann = Terminal(root_of(pair.ann))
    ann.run("branch", "-D", "topic")
    ann.run("merge", "origin/topic")
    ann.run("fetch")
    ann.run(*drop.split())
    ann.run("sync")
    assert pair.ann.refs.tips == pair.ben.refs.tips == {"main": pair.base, "topic": pair.work}


@pytest.mark.slow
@pytest.mark.parametrize("drop", ["reset --hard HEAD~1", "undo"])
def test_you_can_drop_the_merge_of_a_pull_until_you_push_it(pair: Pair, drop: str) -> None:
    ann = Terminal(root_of(pair.ann))
    commit(pair.ben, {"b": "1"})
    ours = commit(pair.ann, {"c": "1"})
    ann.run("pull")
    ann.run(*drop.split())
    assert pair.ann.refs.tips["main"] == ours
    ann.run("pull")
    ann.run("push")
    assert "can't be rewritten" in ann.run(*drop.split(), check=False).err


@pytest.mark.slow
def test_you_can_undo_a_pull_but_not_rewrite_what_it_has_brought(pair: Pair) -> None:
    ann = Terminal(root_of(pair.ann))
    commit(pair.ben, {"b": "1"})
    ann.run("pull")
    assert "can't be rewritten" in ann.run("commit", "--amend", "-m", "mine", check=False).err
    ann.run("undo")
    assert pair.ann.refs.tips["main"] == pair.base


def test_a_branch_that_you_forget_and_take_again_keeps_its_commits(pair: Pair) -> None:
    ann = Terminal(root_of(pair.ann))
    ann.run("branch", "-D", "topic")
    ann.run("switch", "topic")
    assert_kept(pair.ann)
