"""A file that stepped aside is a file of its own, also when you resolve conflicts."""

from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.operations.resolve.in_worktree import resolve
from support.people import Files, merged_branches


@pytest.mark.slow
def test_resolving_a_file_leaves_the_conflict_in_the_one_that_made_room(tmp_path: Path) -> None:
    aside = "plan (aside 3f2a9c1e00).txt"
    versions: list[Files] = [
        {"plan.txt": f"{drink}\n", aside: f"more {drink}\n"} for drink in ("milk", "tea", "juice")
    ]
    replica = merged_branches(tmp_path, versions[0], ours=versions[1], theirs=versions[2])
    resolve(replica, "plan.txt")
    assert [conflict.path for conflict in open_conflicts(replica)] == [aside.encode()]
