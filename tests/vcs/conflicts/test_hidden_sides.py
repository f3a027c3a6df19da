"""The side that a merge did not show stays in its conflict file until somebody answers."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts
from pyvcs.errors import Refused
from pyvcs.operations.branch import switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.merge import merge
from pyvcs.operations.rewrite.cherry_pick import cherry_pick
from pyvcs.operations.rewrite.stash import stash
from pyvcs.operations.undo import redo, undo
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica


@pytest.fixture
def replica(tmp_path: Path) -> Iterator[Replica]:
    with Replica.init(tmp_path) as replica:
        replica.config.set("user.name", "Ann")
        replica.config.set("user.email", "ann@example.org")
        yield replica


def save(replica: Replica, folder: Path, drink: str) -> None:
    (folder / "menu.json").write_text(json.dumps({"drink": drink}))
    commit_worktree(replica, drink)


def diverge(replica: Replica, folder: Path, **drinks: str) -> None:
    """Give each branch its own drink, and stay on the last one."""
    save(replica, folder, "milk")
    for branch, drink in drinks.items():
        switch(replica, branch, create=True, start="main")
        save(replica, folder, drink)


@pytest.mark.parametrize(("own", "picked"), [("tea", "soup"), ("soup", "tea")])
def test_a_cherry_pick_in_conflict_does_not_replace_your_value(
    replica: Replica, tmp_path: Path, own: str, picked: str
) -> None:
    diverge(replica, tmp_path, first=picked, second="juice", work=own)
    cherry_pick(replica, "first")
    merge(replica, "second")
    [conflict] = conflicts(replica)
    assert sorted(conflict.place.contents) == [b'"juice"', b'"soup"', b'"tea"']


def test_one_undo_takes_back_a_commit_that_moved_a_conflict_file(
    replica: Replica, tmp_path: Path
) -> None:
    diverge(replica, tmp_path, first="tea", work="soup")
    merge(replica, "first")
    merged = tip(replica)
    (tmp_path / "menu.json").rename(tmp_path / "card.json")
    commit_worktree(replica, "rename")

    undo(replica)
    assert tip(replica) == merged
    assert {path.name for path in tmp_path.glob("*.json*")} == {"card.json", "menu.json.conflict"}
    redo(replica)
    assert {path.name for path in tmp_path.glob("*.json*")} == {"card.json", "card.json.conflict"}


def test_a_refused_amend_moves_no_conflict_file(replica: Replica, tmp_path: Path) -> None:
    diverge(replica, tmp_path, first="tea", work="soup")
    merge(replica, "first")
    (tmp_path / "menu.json").rename(tmp_path / "card.json")
    with pytest.raises(Refused, match="canonical merge"):
        commit_worktree(replica, "rename", amend=True)
    assert (tmp_path / "menu.json.conflict").exists()


def test_stash_refuses_markers_without_their_conflict_file(
    replica: Replica, tmp_path: Path
) -> None:
    diverge(replica, tmp_path, first="tea", work="soup")
    merge(replica, "first", markers=True)
    (tmp_path / "menu.json.conflict").unlink()
    with pytest.raises(Refused, match="markers"):
        stash(replica)
