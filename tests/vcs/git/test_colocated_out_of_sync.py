"""git and pyvcs in one folder after a fault: what one could not see, the next command sees."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from shared_project import Project

from pyvcs.git.colocated import init_in_git
from pyvcs.git.import_history import import_git
from pyvcs.git.run_git import GitRepository


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path / "project")


@pytest.mark.parametrize("has_history", [False, True])
def test_an_interrupted_import_is_made_again(project: Project, has_history: bool) -> None:
    shutil.rmtree(project.history.folder / ".git/pyvcs")
    replica = init_in_git(os.fspath(project.history.folder))
    if has_history:
        import_git(replica, GitRepository(os.fspath(project.history.folder)))
    project.person.write("new", "1\n")
    done = project.pyvcs("commit", "-m", "new", check=False)
    assert "run `pyvcs git import .`" in done.err
    project.pyvcs("git", "import", ".")
    project.pyvcs("commit", "-m", "new")
    assert project.log() == "new first"
    assert project.changes() == ""


@pytest.mark.parametrize("left", [b"", bytes(41)], ids=["empty", "zeros"])
def test_a_branch_that_a_power_failure_damaged_in_git_is_not_deleted(
    project: Project, left: bytes
) -> None:
    ref = project.history.folder / ".git/refs/heads" / project.git("branch", "--show-current")
    whole = ref.read_text()
    ref.write_bytes(left)
    done = project.pyvcs("log", "--format", "%s")
    assert done.out == "first\n"
    assert "is damaged" in done.err
    [command] = re.findall(r"`(echo .*)` restores it", done.err)
    subprocess.run(command, shell=True, check=True)
    assert ref.read_text() == whole
    assert project.log() == "first"


def test_packed_refs_that_a_power_failure_emptied_delete_no_branch(project: Project) -> None:
    branch, oid = project.git("branch", "--show-current"), project.git("rev-parse", "HEAD")
    project.git("pack-refs", "--all")
    (project.history.folder / ".git/packed-refs").write_bytes(b"")
    done = project.pyvcs("log", "--format", "%s")
    assert done.out == "first\n"
    assert "packed-refs is damaged" in done.err
    project.git("update-ref", f"refs/heads/{branch}", oid)  # as the hint says
    project.git("pack-refs", "--all")
    assert project.pyvcs("status").err == ""
    assert project.log() == "first"


def test_a_locked_index_is_updated_by_the_next_command(project: Project) -> None:
    lock = project.history.folder / ".git/index.lock"
    lock.touch()
    project.person.write("new", "1\n")
    done = project.pyvcs("commit", "-m", "new")
    assert "git and pyvcs are not in step" in done.err
    assert project.git("log", "--format=%s") == "first"
    lock.unlink()
    assert project.log() == "new first"
    assert project.changes() == ""


@pytest.mark.parametrize("has_refs", [True, False], ids=["before the record", "before the refs"])
def test_a_step_that_was_interrupted_is_made_again(project: Project, has_refs: bool) -> None:
    git = project.history.folder / ".git"
    project.pyvcs("branch", "topic")
    record, tip = (git / "pyvcs/git-refs").read_bytes(), project.git("rev-parse", "HEAD")
    project.commit("new", "1\n")
    project.pyvcs("switch", "topic")
    project.commit("other", "1\n")
    (git / "pyvcs/git-refs").write_bytes(record)
    if not has_refs:
        for name in ("main", "topic"):
            (git / "refs/heads" / name).write_text(f"{tip}\n")
        (git / "HEAD").write_text("ref: refs/heads/main\n")
    assert project.log("main") == "new first"
    assert project.log("topic") == "other first"
    assert project.git("branch", "--show-current") == "topic"
    assert project.changes() == ""


def test_a_branch_that_git_deletes_leaves_head_where_pyvcs_moved_it(project: Project) -> None:
    project.git("branch", "old")
    lock = project.history.folder / ".git/index.lock"
    lock.touch()
    project.commit("new", "1\n")  # git can't have it yet
    lock.unlink()
    project.git("branch", "-D", "old")
    assert project.changes() == ""
    assert project.log() == "new first"
    assert "\n  git branch\n" in project.pyvcs("undo").out
    assert project.git("branch", "--format=%(refname:short)") == "main\nold"


def test_a_lost_or_damaged_record_loses_nothing(project: Project) -> None:
    record = project.history.folder / ".git/pyvcs/git-refs"
    project.commit("one", "1\n")
    record.write_bytes(b"damaged")
    assert project.log() == "one first"
    project.person.write("two", "1\n")
    record.write_bytes(b"damaged")
    project.pyvcs("commit", "-m", "two")
    record.write_bytes(b"damaged")
    project.history.commit({"three": b"1\n"}, "three")
    assert project.log() == "three two one first"
    assert project.changes() == ""


@pytest.mark.parametrize("names", [("a", "a/b"), ("a/b", "a")])
def test_of_names_that_git_cannot_have_together_the_first_stays(
    project: Project, names: tuple[str, str]
) -> None:
    project.git("branch", names[0])
    done = project.pyvcs("branch", names[1])
    assert f"git can't have refs/heads/{names[1]} " in done.err
    project.commit("new", "1\n")
    assert project.git("branch", "--format=%(refname:short)") == f"{names[0]}\nmain"
    assert project.log() == "new first"
    project.git("branch", "-D", names[0])
    project.commit("newer", "1\n")
    assert project.git("branch", "--format=%(refname:short)") == f"{names[1]}\nmain"


def test_a_branch_that_pyvcs_cannot_name_stays_as_it_is(project: Project) -> None:
    name = "x" * 100 + "/" + "y" * 100 + "/" + "z" * 100
    project.git("switch", "--quiet", "--create", name)
    assert "is not a valid name" in project.pyvcs("status").err
    assert project.git("branch", "--show-current") == name
    project.git("switch", "--quiet", "main")
    project.commit("new", "1\n")
    assert project.log() == "new first"
    assert name in project.git("branch")
