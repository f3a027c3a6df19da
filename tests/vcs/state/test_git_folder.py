"""The refs of git are read right while git changes them."""

from __future__ import annotations

import os
import sys
from pathlib import Path
from types import FrameType

from git_histories import GitHistory

from pyvcs.state.git_folder import GitFolder, GitRefs


def refs_while_packing(git: GitHistory, folder: GitFolder, moment: int) -> tuple[GitRefs, int]:
    """Read the refs, and let git pack them before the file or folder number `moment` is opened."""
    opened = 0

    def watch(_frame: FrameType, event: str, function: object) -> None:
        nonlocal opened
        if event == "c_call" and getattr(function, "__name__", "") in ("open", "scandir"):
            opened += 1
            if opened == moment:
                git.git("pack-refs", "--all")

    sys.setprofile(watch)
    try:
        return folder.refs(), opened
    finally:
        sys.setprofile(None)


def test_no_ref_is_missed_while_git_packs_them(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"})
    folder = GitFolder.of(os.fsencode(git.folder))
    assert folder is not None
    moment, opened = 0, 1
    while moment < opened:
        moment += 1
        git.commit({}, f"{moment}")  # a loose ref again
        there = folder.refs()
        found, opened = refs_while_packing(git, folder, moment)
        assert found == there
    assert moment > 3


def test_a_symbolic_branch_is_the_one_behind_it(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    branch = "main-with-24-letters-123"  # the file `old` is as long as one with a hash
    git.git("switch", "--quiet", "--create", branch)
    sha = git.commit({"a": b"1\n"})
    git.git("symbolic-ref", "refs/heads/old", f"refs/heads/{branch}")
    git.git("switch", "--quiet", "old")
    folder = GitFolder.of(os.fsencode(git.folder))
    assert folder is not None
    assert folder.refs() == GitRefs(branch, {f"refs/heads/{branch}": sha, "HEAD": sha})


def test_an_action_without_a_message_has_no_name(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n"}, "first")
    sha = git.commit({"a": b"2\n"}, "second")
    folder = GitFolder.of(os.fsencode(git.folder))
    assert folder is not None
    assert folder.last_action() == "commit: second"
    git.git("update-ref", "HEAD", f"{sha}~1")
    assert folder.last_action() == ""
