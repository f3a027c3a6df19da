"""An export moves the tags that you have moved, and replaces none that only git has."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.sample_sizes import sweep
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.git


@pytest.fixture
def git(tmp_path: Path) -> GitHistory:
    git = GitHistory(tmp_path / "git")
    git.commit({"f": b"1"})
    git.commit({"f": b"2"})
    return git


@pytest.fixture
def me(git: GitHistory, tmp_path: Path) -> Terminal:
    me = Terminal.init(tmp_path / "me")
    me.run("git", "import", str(git.folder))
    return me


def assert_git_keeps_its_tag(git: GitHistory, me: Terminal) -> None:
    before = git.git("rev-parse", "v1")
    me.run("tag", "other")
    assert "the tag v1 was skipped" in me.run("git", "export", "../git").err
    assert git.git("rev-parse", "v1") == before
    assert git.git("tag").split() == ["other", "v1"]


@pytest.mark.parametrize("is_imported", sweep([False, True], quick=1))
def test_a_tag_of_another_commit_stays(git: GitHistory, me: Terminal, is_imported: bool) -> None:
    commit = "HEAD~" if is_imported else git.git("commit-tree", "-m", "hotfix", "HEAD^{tree}")
    git.git("tag", "v1", commit)
    me.run("tag", "v1")
    assert_git_keeps_its_tag(git, me)


@pytest.mark.slow
@pytest.mark.parametrize("is_moved", [False, True])
def test_an_annotation_of_git_stays(git: GitHistory, me: Terminal, is_moved: bool) -> None:
    me.run("tag", "v1")
    me.run("git", "export", "../git")
    git.git("tag", "--force", "-m", "release notes", "v1")
    if is_moved:
        me.run("tag", "--force", "v1", "HEAD~")
    assert_git_keeps_its_tag(git, me)


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("-m", "release notes")])
@pytest.mark.parametrize("is_private", [False, True])
def test_a_tag_that_you_move_moves_in_git(
    git: GitHistory, me: Terminal, options: tuple[str, ...], is_private: bool
) -> None:
    if is_private:
        me.run("switch", "-c", "topic")
        me.commit("draft", {"f": "3"})
    me.run("tag", *options, "v1")
    me.run("git", "export", "../git")
    me.run("tag", "--force", "v1", "main~")
    assert not me.run("git", "export", "../git").err
    assert git.git("rev-parse", "v1") == git.git("rev-parse", "main~")
