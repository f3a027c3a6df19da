"""Branches: made, renamed, deleted, and how that meets what others do at the same time."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import commit, new_repository, write
from replicas import Team, assert_whole, settle
from terminal import Terminal

from pyvcs.errors import Refused, RevisionUnknown, Usage
from pyvcs.operations.branch import create_branch


def test_a_new_name_reaches_everybody() -> None:
    team = Team(3)
    oid = team.commit(0, {"a": b"1"})
    create_branch(team.replicas[0]._replica, "topic")
    settle(team.replicas)
    assert team.replicas[1].rename_branch("topic", "done") == oid
    settle(team.replicas)
    for replica in team.replicas:
        assert replica._replica.refs.tips == {"main": oid, "done": oid}


def test_a_commit_made_on_the_old_name_meanwhile_stays_there() -> None:
    team = Team(2)
    first = team.commit(0, {"a": b"1"})
    create_branch(team.replicas[0]._replica, "topic")
    settle(team.replicas)
    team.replicas[0].rename_branch("topic", "done")
    team.replicas[1].switch("topic")
    second = team.commit(1, {"b": b"1"})
    settle(team.replicas)
    for replica in team.replicas:
        assert replica._replica.refs.tips == {"main": first, "done": first, "topic": second}
    assert_whole(team.replicas)


def test_a_deletion_reaches_a_replica_that_lacks_the_last_commits() -> None:
    team = Team(2)
    here, there = team.replicas
    team.commit(0, {"a": b"1"})
    create_branch(here._replica, "topic")
    here.switch("topic")
    team.commit(0, {"b": b"1"})
    there.sync(here)
    assert "topic" in there._replica.refs.tips
    team.commit(0, {"b": b"2"})
    here.switch("main")
    here.delete_branch("topic", force=True)
    there.sync(here)
    assert there._replica.refs.live_branches() == here._replica.refs.live_branches() == ["main"]


def test_renamed_on_two_sides_to_two_names_it_has_both() -> None:
    team = Team(2)
    oid = team.commit(0, {"a": b"1"})
    create_branch(team.replicas[0]._replica, "topic")
    settle(team.replicas)
    team.replicas[0].rename_branch("topic", "one")
    team.replicas[1].rename_branch("topic", "two")
    settle(team.replicas)
    assert all(
        r._replica.refs.tips == dict.fromkeys(["main", "one", "two"], oid) for r in team.replicas
    )


def test_the_branch_one_stands_on_keeps_its_edits(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    write(tmp_path, {"a": "edited"})
    Terminal(tmp_path).run("branch", "--move", "trunk")
    assert repository._replica.refs.position.branch == "trunk"
    assert repository._replica.refs.live_branches() == ["trunk"]
    assert [change.path for change in repository.status().changes] == [b"a"]


def test_a_branch_without_a_commit_can_be_renamed(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    assert repository.rename_branch("main", "trunk") is None
    commit(repository, {"a": "1"})
    assert list(repository._replica.refs.tips) == ["trunk"]


def test_what_cannot_be_renamed_is_refused(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"a": "1"})
    create_branch(repository._replica, "topic")
    before = repository._replica.refs
    for old, new, error in [
        ("main", "topic", Refused),
        ("main", "main", Refused),
        ("nowhere", "x", RevisionUnknown),
        ("main", "../x", Usage),
    ]:
        with pytest.raises(error):
            repository.rename_branch(old, new)
    assert repository._replica.refs == before
