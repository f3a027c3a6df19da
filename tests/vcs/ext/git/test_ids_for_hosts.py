"""With a git remote, you see and write ids that your colleagues can look up."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]


@pytest.fixture
def host(tmp_path: Path) -> GitHistory:
    host = GitHistory(tmp_path / "host")
    host.commit({"soup": b"leek"})
    host.git("config", "receive.denyCurrentBranch", "ignore")
    return host


@pytest.fixture
def ann(host: GitHistory, tmp_path: Path) -> Terminal:
    ann = Terminal(tmp_path / "ann")
    ann.run("clone", host.folder.as_uri(), ".")
    ann.write("soup", "onion")
    ann.run("commit", "-am", "onion")
    return ann


def test_people_see_the_id_that_the_host_gets(host: GitHistory, ann: Terminal) -> None:
    own = ann.run("rev-parse", "HEAD").out
    commands = "log", "log --oneline", "blame soup", "describe --always", "branch", "reflog", "push"
    for said in [ann.run(*command.split()).out for command in commands]:
        assert host.git("rev-parse", "main")[:8] in said
        assert own[:8] not in said
    assert ann.run("rev-parse", host.git("rev-parse", "main")).out == own


def test_scripts_get_the_same_id_everywhere(ann: Terminal) -> None:
    own = ann.run("rev-parse", "HEAD").out.strip()
    for command in ("log --json", "log --format=%H", "merge-base HEAD HEAD"):
        assert own in ann.run(*command.split()).out


def test_a_backup_in_git_changes_no_id(host: GitHistory, ann: Terminal) -> None:
    ann.run("remote", "remove", "origin")
    ann.run("remote", "add", "backup", host.folder.as_uri())
    assert ann.run("rev-parse", "HEAD").out[:12] in ann.run("log", "--oneline").out


def test_a_revert_names_a_commit_that_the_host_knows(host: GitHistory, ann: Terminal) -> None:
    ann.run("revert", "HEAD")
    ann.run("push")
    assert f"reverts commit {host.git('rev-parse', 'main~')}." in host.git("log", "-1")


def test_a_merge_of_an_id_names_one_that_the_host_knows(host: GitHistory, ann: Terminal) -> None:
    typed = ann.run("rev-parse", "HEAD").out[:12]
    ann.run("reset", "--hard", "HEAD~")
    ann.run("merge", "--no-ff", typed)
    ann.run("push")
    assert f"Merge {host.git('rev-parse', 'main^2')[:12]} into main" in host.git("log", "-1")


def test_without_a_git_remote_only_rev_parse_prints_the_id(ann: Terminal) -> None:
    ann.run("remote", "remove", "origin")
    in_git = ann.run("rev-parse", "--git", "HEAD").out.strip()
    ann.run("revert", "HEAD")
    assert in_git not in ann.run("log").out
    assert "names a file" in ann.run("rev-parse", "--git", "HEAD:soup", check=False).err
