"""A conflict file names the commits of its sides, but gives nobody a way into a private one."""

import json
from pathlib import Path

import pytest

from pyvcs.conflicts.describe import describe_conflicts
from pyvcs.conflicts.open_conflicts import conflicts_in_commit, open_conflicts
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal

BASE = {"c.yaml": "db: 0\n"}
OURS = {"c.yaml": "db:\n  port: 1\n"}
THEIRS = {"c.yaml": "db:\n  - host  # a note\n  - spare\n"}


def with_private_branch(folder: Path) -> Terminal:
    me = Terminal.init(folder)
    me.commit("base", BASE)
    me.run("switch", "-c", "topic")
    me.commit("theirs", THEIRS)
    me.run("switch", "main")
    me.commit("ours", OURS)
    return me


def with_forged_conflicts(folder: Path, *, is_shared: bool) -> Terminal:
    """Commit a conflict file that names the tip of `topic`, without merging it, as a peer could."""
    me = with_private_branch(folder)
    topic = me.run("rev-parse", "topic").out.strip()
    sides = [
        {"by": "Eve", "commit": "", "writer": "", "value": {"port": 1}},
        {"by": f"Ada ({topic[:12]})", "commit": topic, "writer": "", "value": ["host", "spare"]},
    ]
    hunk = {"kind": "value", "address": ["db"], "shown": {"port": 1}, "base": 0, "sides": sides}
    files = {"c.yaml.conflict": json.dumps({"pyvcs conflict": 1, "places": [hunk]})}
    me.run("config", "sync.conflicts", "continue")
    me.commit("forged", files, check=False)
    if is_shared:
        me.run("branch", "--share", "topic")
    return me


shared_or_private = pytest.mark.parametrize("is_shared", [True, False], ids=["shared", "private"])


@pytest.mark.slow
@shared_or_private
def test_a_resolution_copies_no_comment_of_a_private_commit(
    tmp_path: Path, is_shared: bool
) -> None:
    me = with_forged_conflicts(tmp_path, is_shared=is_shared)
    me.run("resolve", "c.yaml", "--side", "2", check=False)
    assert "host" in me.read("c.yaml")
    assert ("a note" in me.read("c.yaml")) == is_shared


@pytest.mark.slow
@shared_or_private
@pytest.mark.parametrize("command", ["merge --squash main", "checkout main -- ."])
def test_a_forged_conflict_gains_nothing_by_being_uncommitted(
    tmp_path: Path, command: str, is_shared: bool
) -> None:
    me = with_forged_conflicts(tmp_path, is_shared=is_shared)
    me.run("switch", "-c", "review", "main~1")
    me.run(*command.split(), check=False)
    me.run("resolve", "c.yaml", "--side", "2", check=False)
    assert "host" in me.read("c.yaml")
    assert ("a note" in me.read("c.yaml")) == is_shared


@shared_or_private
def test_a_listing_tells_nothing_of_a_private_commit(tmp_path: Path, is_shared: bool) -> None:
    """Law: A conflict file that you receive can't reveal anything from a commit of your private
    branch.
    """
    with_forged_conflicts(tmp_path, is_shared=is_shared)
    with Replica.open(tmp_path) as replica:
        [document] = describe_conflicts(replica, conflicts_in_commit(replica), "main")
        assert any(side.commit for side in document.sides) == is_shared


@pytest.mark.slow
@pytest.mark.parametrize("command", ["merge", "merge --squash", "cherry-pick", "rebase"])
def test_your_own_command_may_read_its_private_commits(tmp_path: Path, command: str) -> None:
    me = with_private_branch(tmp_path)
    if command == "rebase":
        me.run("switch", "topic")
    me.run(*command.split(), "main" if command == "rebase" else "topic", check=False)
    with Replica.open(tmp_path) as replica:
        [document] = describe_conflicts(replica, open_conflicts(replica))
        assert all(side.commit for side in document.sides)
