"""Git needs no --force to remove commits. Those that other replicas have stay until it is given."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from shared_project import Project
from terminal import Terminal


@pytest.fixture
def project(tmp_path: Path) -> Project:
    """A shared folder on main, with the commit `one` there, and `two` on topic."""
    project = Project(tmp_path / "project")
    project.git("switch", "--quiet", "--create", "topic")
    project.history.commit({"two": b"2\n"}, "two")
    project.git("tag", "v1")
    project.git("switch", "--quiet", "main")
    project.commit("one", "1\n")
    return project


@pytest.fixture
def ben(project: Project, tmp_path: Path) -> Terminal:
    """A replica that has all of it."""
    project.pyvcs("clone", ".", "../ben")
    return project.person.at(tmp_path / "ben")


def subjects(person: Terminal, name: str) -> set[str]:
    return {*person.run("log", "--no-merges", "--format=%s", name, check=False).out.split()}


@pytest.mark.parametrize(
    ("command", "name", "removed", "left"),
    [
        ("git reset -q --hard HEAD~1", "main", "one", "first"),
        ("git commit -q --amend -m better", "main", "one", "first better"),
        (
            "git rebase -q main topic && git commit -q --amend -m new",
            "topic",
            "two",
            "first one new",
        ),
        ("git branch -q -f topic main", "topic", "two", "first one"),
        ("git branch -q -D topic", "topic", "two", ""),
        ("git tag -f v1 main", "v1", "two", "first one"),
    ],
)
def test_shared_commits_stay_until_the_printed_command_is_run(
    project: Project, ben: Terminal, command: str, name: str, removed: str, left: str
) -> None:
    assert project.person.type_line(command).code == 0
    [forced] = re.findall("`pyvcs (.*)` does it for everybody", project.pyvcs("sync", "../ben").err)
    assert removed in subjects(ben, name) & subjects(project.person, name)
    assert removed in project.git("log", "--format=%s", name).split()
    project.pyvcs(*forced.split())
    assert "warning" in ben.run("sync").err
    assert subjects(ben, name) == subjects(project.person, name) == {*left.split()}
    assert project.changes() == ""


def test_git_and_the_files_stay_as_git_left_them_until_a_sync(
    project: Project, ben: Terminal
) -> None:
    project.commit("secret", "1\n")
    project.git("reset", "--quiet", "--hard", "HEAD~2")
    assert ": one)" in project.pyvcs("status").err
    assert (project.pyvcs("status").err, project.git("log", "--format=%s")) == ("", "first")
    project.pyvcs("sync", "../ben")
    assert subjects(ben, "main") == {"first", "one"}


def test_git_may_remove_what_is_not_shared_or_stays_on_a_branch(
    project: Project, ben: Terminal
) -> None:
    project.commit("mine", "1\n")
    project.git("commit", "--quiet", "--amend", "-m", "better")
    project.git("branch", "--move", "topic", "renamed")
    assert "for everybody" not in project.pyvcs("sync", "../ben").err
    assert subjects(ben, "main") == {"first", "one", "better"}
    assert (subjects(ben, "topic"), subjects(ben, "renamed")) == (set(), {"first", "two"})
