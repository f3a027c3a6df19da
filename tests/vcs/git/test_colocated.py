"""git and pyvcs in one folder: each command of one is seen by the other."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from counted_work import at_most_steps
from git_histories import ENVIRON, GitHistory
from shared_project import Project
from terminal import Terminal

from pyvcs.git.colocated import adopt
from pyvcs.git.import_history import import_git
from pyvcs.git.run_git import GitRepository
from pyvcs.replica import Replica


@pytest.fixture
def project(tmp_path: Path) -> Project:
    return Project(tmp_path / "project")


def test_each_sees_the_commits_of_the_other(project: Project) -> None:
    project.commit("ours", "1\n")
    project.history.commit({"theirs": b"1\n"}, "theirs")
    project.commit("ours-again", "1\n")
    assert project.log() == "ours-again theirs ours first"
    assert project.changes() == ""
    assert project.git("fsck") == ""


def test_git_sees_a_rebase_and_no_stash(project: Project) -> None:
    project.person.run("branch", "topic")
    project.commit("theirs", "1\n")
    project.person.run("switch", "topic")
    project.commit("ours", "1\n")
    project.person.write("ours", "2\n")
    project.person.run("stash")
    assert "stash" not in project.git("for-each-ref")
    project.person.run("rebase", "main")
    assert project.git("log", "--format=%s").split() == ["ours", "theirs", "first"]
    assert project.changes() == ""
    project.person.run("stash", "pop")
    assert project.git("status", "--short").split() == ["M", "ours"]


def test_git_clean_leaves_the_repository(project: Project) -> None:
    project.person.write("new", "1\n")
    project.git("clean", "--quiet", "-fdx")
    project.git("stash", "--quiet", "--all")
    assert project.log() == "first"
    assert not (project.history.folder / ".pyvcs").exists()


def test_an_empty_repository_beside_git_is_used(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "project")
    git.commit({"a.txt": b"one\n"}, "first")
    person = Terminal.init(git.folder)
    person.run("config", "sync.follow", "true")
    person.run("git", "import", ".")
    git.git("clean", "--quiet", "-fdx")
    assert person.run("log", "--format", "%s").out == "first\n"
    assert person.run("config", "sync.follow").out == "true\n"


def test_a_project_of_git_is_not_taken_for_a_part_of_the_one_above(project: Project) -> None:
    project.git("worktree", "add", "--quiet", "-b", "topic", "trees/topic")
    (project.history.folder / "trees/topic/d").mkdir(exist_ok=True)
    done = project.person.at(project.history.folder / "trees/topic/d").run("status", check=False)
    assert done.code == 3
    assert "`pyvcs git import .`" in done.err


def test_branches_and_tags_come_and_go_on_both_sides(project: Project) -> None:
    project.git("branch", "of-git")
    project.pyvcs("branch", "of-pyvcs")
    project.git("tag", "-m", "one", "one")
    project.pyvcs("tag", "-m", "two", "two")
    both = "main\nof-git\nof-pyvcs"
    assert project.git("for-each-ref", "--format=%(refname:short)", "refs/heads") == both
    listed = project.pyvcs("branch").out.splitlines()
    assert [line[2:].split()[0] for line in listed] == both.split()
    assert project.git("tag") == "one\ntwo"
    project.git("branch", "--quiet", "-D", "of-pyvcs")
    project.git("tag", "--delete", "two")
    project.pyvcs("branch", "-d", "of-git")
    project.pyvcs("tag", "-d", "one")
    assert project.pyvcs("branch").out.split()[1] == "main"
    assert project.git("for-each-ref", "--format=%(refname)") == "refs/heads/main"


def test_a_switch_of_one_is_a_switch_of_the_other(project: Project) -> None:
    project.git("switch", "--quiet", "--create", "topic")
    assert project.pyvcs("status").out.startswith("On branch topic\n")
    project.commit("new", "1\n")
    project.pyvcs("switch", "main")
    assert project.git("symbolic-ref", "--short", "HEAD") == "main"
    project.git("switch", "--quiet", "-")
    assert project.log() == "new first"
    project.git("checkout", "--quiet", "HEAD~1")
    project.commit("detached", "1\n")
    assert project.log() == "detached first"
    assert project.git("branch", "--show-current") == ""
    assert project.log("topic") == "new first"


def test_merges_of_both_are_seen_by_both(project: Project) -> None:
    for name in ("one", "two"):
        project.git("switch", "--quiet", "--create", name, "main")
        project.commit(name, "1\n")
    project.pyvcs("merge", "one")
    assert project.changes() == ""
    assert project.git("show", "--format=%s", "--no-patch") == "Merge changes by Ada"
    project.git("switch", "--quiet", "main")
    project.git("merge", "--quiet", "--no-ff", "-m", "merged", "two")
    assert project.pyvcs("log", "--format", "%s", "-n", "1").out == "merged\n"
    assert project.changes() == ""


def test_a_remote_branch_is_merged_by_git(project: Project) -> None:
    project.git("update-ref", "refs/remotes/origin/main", "HEAD")
    done = project.pyvcs("merge", "origin/main", check=False)
    assert done.code == 4
    assert "hint: remote branches belong to git: `git merge origin/main`, or" in done.err


def test_rewritten_commits_replace_the_old_ones(project: Project) -> None:
    project.commit("one", "1\n")
    project.git("commit", "--quiet", "--amend", "-m", "better")
    assert project.log() == "better first"
    project.git("switch", "--quiet", "--create", "topic", "HEAD~1")
    project.history.commit({"two": b"1\n"}, "two")
    project.git("rebase", "--quiet", "main")
    assert project.log() == "two better first"
    project.git("reset", "--quiet", "--hard", "HEAD~2")
    assert project.log() == "first"
    assert project.changes() == ""


def test_replicas_get_what_git_has_now(project: Project, tmp_path: Path) -> None:
    project.history.commit({"one": b"1\n"}, "one")
    project.person.at(tmp_path).run("clone", "project", "replica")
    replica = project.person.at(tmp_path / "replica")
    assert replica.read("one") == "1\n"
    project.history.commit({"two": b"1\n"}, "two")
    replica.run("sync")
    assert replica.read("two") == "1\n"


def test_what_a_replica_brings_waits_for_the_files(project: Project, tmp_path: Path) -> None:
    project.pyvcs("clone", ".", "../replica")
    replica = project.person.at(tmp_path / "replica")
    replica.commit("new", {"new": "1\n"})
    replica.run("sync")
    assert project.changes() == ""
    assert project.git("log", "--format=%s") == "first"
    project.pyvcs("merge")
    assert project.log() == "new first"
    assert project.changes() == ""


def test_while_git_is_in_a_merge_only_git_goes_on(project: Project) -> None:
    project.git("switch", "--quiet", "--create", "topic")
    project.history.commit({"a.txt": b"topic\n"}, "topic")
    project.git("switch", "--quiet", "main")
    tip = project.history.commit({"a.txt": b"main\n"}, "main")
    for command in ("merge", "rebase", "cherry-pick"):
        with pytest.raises(AssertionError):
            project.git(command, "topic")
        for refused in (("commit", "-m", "x"), ("switch", "topic"), ("undo",), ("restore", ".")):
            done = project.pyvcs(*refused, check=False)
            assert done.code == 5
            assert f"`git {command} --abort`" in done.err
        assert project.pyvcs("status").code == 0
        assert project.pyvcs("branch", "new").code == 0
        assert "refs/heads/new" not in project.git("for-each-ref")
        project.git(command, "--abort")
        project.pyvcs("branch", "-d", "new")
        assert project.git("rev-parse", "main") == tip
    assert project.log() == "main first"


def test_staged_changes_stay_staged(project: Project) -> None:
    project.person.write("a.txt", "staged\n")
    project.person.write("d/b.txt", "new\n")
    project.git("add", "a.txt")
    project.pyvcs("commit", "-m", "b", "d/b.txt")
    assert project.git("diff", "--cached", "--name-only") == "a.txt"
    assert project.changes() == "a.txt"


def test_undo_takes_back_what_git_did(project: Project) -> None:
    assert project.pyvcs("undo", check=False).code == 5  # not the import
    project.history.commit({"new": b"1\n"}, "new")
    project.pyvcs("undo")
    assert project.log() == "first"
    assert project.changes() == "new"
    project.pyvcs("redo")
    assert project.log() == "new first"
    project.git("reset", "--quiet", "--hard", "HEAD~1")
    project.pyvcs("undo")
    assert project.person.read("new") == "1\n"
    assert project.changes() == ""
    project.git("switch", "--quiet", "--create", "topic")
    project.pyvcs("undo")
    assert project.git("branch", "--show-current") == "main"


def test_one_undo_takes_back_a_rebase_that_had_a_conflict(project: Project) -> None:
    main = project.git("branch", "--show-current")
    project.git("switch", "--quiet", "--create", "topic")
    project.commit("a.txt", "topic\n")
    project.commit("new", "1\n")
    project.git("switch", "--quiet", main)
    project.commit("a.txt", "main\n")
    project.git("switch", "--quiet", "topic")
    before = project.git("rev-parse", "HEAD")
    project.pyvcs("status")
    rebase = ["git", "-c", "core.editor=true", "rebase"]
    folder, environ = project.history.folder, {**os.environ, **ENVIRON}
    assert subprocess.run([*rebase, main], cwd=folder, env=environ, check=False).returncode == 1
    project.pyvcs("status")  # as a prompt does
    project.person.write("a.txt", "both\n")
    project.git("add", "a.txt")
    project.pyvcs("status")
    subprocess.run([*rebase, "--continue"], cwd=folder, env=environ, check=True)
    after = project.git("rev-parse", "HEAD")
    project.pyvcs("undo")
    assert project.git("branch", "--show-current") == "topic"
    assert project.git("rev-parse", "HEAD") == before
    assert (project.changes(), project.person.read("a.txt")) == ("", "topic\n")
    project.pyvcs("redo")
    assert project.git("branch", "--show-current") == "topic"
    assert project.git("rev-parse", "HEAD") == after
    assert (project.changes(), project.person.read("a.txt")) == ("", "both\n")


def test_linked_working_trees_share_the_branches(project: Project, tmp_path: Path) -> None:
    project.git("worktree", "add", "--quiet", "-b", "topic", "../second")
    second = project.person.at(tmp_path / "second")
    second.run("git", "import", ".")
    second.commit("new", {"new": "1\n"})
    assert project.log("topic") == "new first"
    done = project.pyvcs("switch", "topic", check=False)
    assert done.code == 5
    assert os.fspath(second.folder) in done.err
    project.pyvcs("branch", "-d", "topic")
    assert second.run("status", "--short").out == ""
    assert second.run("log", "--format", "%s").out == "new\nfirst\n"


def test_hooks_that_only_git_runs_are_named(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "project")
    git.commit({"a.txt": b"one\n"})
    hook = git.folder / ".git/hooks/commit-msg"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text("#!/bin/sh\nexit 1\n")
    hook.chmod(0o755)
    person = Terminal(git.folder)
    assert "git's hooks: commit-msg;" in person.run("git", "import", ".").err
    person.commit("new", {"new": "1\n"})
    assert git.git("log", "-1", "--format=%s") == "new"


def test_a_copy_of_the_folder_goes_on_by_itself(project: Project, tmp_path: Path) -> None:
    shutil.copytree(project.history.folder, tmp_path / "copy")
    copy = project.person.at(tmp_path / "copy")
    copy.commit("new", {"new": "1\n"})
    assert project.log() == "first"


def test_a_history_is_imported_once(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "project")
    for number in range(40):
        git.commit({"a.txt": b"%d\n" % number})
    replica = Replica.init(git.folder)
    import_git(replica, GitRepository.at(os.fspath(git.folder)))
    objects = len([*replica.store.oids()])
    with at_most_steps(15_000):  # with a second import it takes 30,000
        adopt(replica)
    assert len([*replica.store.oids()]) == objects
