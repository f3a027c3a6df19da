"""The work for each commit of a rebase hardly grows with what upstream has changed."""

from collections import Counter
from pathlib import Path

import pytest

from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

FOLDERS = 40


def calls_of_rebase(folder: Path, commits: int) -> Counter[str]:
    """Rebase small commits over one that has edited a file in each folder, and deleted one."""
    ann = Terminal.init(folder)
    ann.commit("base", {f"{n}/file": "old\n" for n in range(FOLDERS)} | {"0/a": "a\n"})
    ann.run("branch", "topic")
    ann.run("rm", "0/a")
    ann.commit("upstream", {f"{n}/file": "new\n" for n in range(FOLDERS)})
    ann.run("switch", "topic")
    for number in range(commits):
        ann.commit("ours", {"notes": f"{number}\n"})
    with counted_calls() as calls:
        ann.run("rebase", "main")
    return calls


@pytest.mark.slow
def test_a_further_commit_does_not_compare_each_changed_folder(tmp_path: Path) -> None:
    more = calls_of_rebase(tmp_path / "two", 2) - calls_of_rebase(tmp_path / "one", 1)
    # An id can look like the entry of a folder by chance, so a few may be compared.
    assert more["new_entries"] < FOLDERS
