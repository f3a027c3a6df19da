"""A commit that replaces a file by a folder, or the reverse, has all that belongs to that."""

import shutil
from pathlib import Path

import pytest

from pyvcs.ext.watch import auto_commit
from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.replica import Replica
from pyvcs.sync.sync import SyncPolicy, sync
from pyvcs.worktree.skipped import SkipReason
from support.terminals.terminal import Terminal

PLAN = "soup on Monday\nfish on Friday\n"
EDITED = PLAN + "cake on Sunday\n"


def named(terminal: Terminal) -> Terminal:
    terminal.run("config", "user.name", "Ada")
    terminal.run("config", "user.email", "ada@example.org")
    return terminal


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    here = named(Terminal.init(tmp_path / "here"))
    here.commit("first", {"plan": PLAN, "old/list": "milk\n", "a": "a\n", "b": "b\n", "c": "c\n"})
    return here


@pytest.fixture
def behind(here: Terminal, tmp_path: Path) -> Terminal:
    """Another machine has edited `plan`. Here, it is deleted, and a new folder has its name."""
    here.run("clone", str(here.folder), str(tmp_path / "there"))
    there = named(here.at(tmp_path / "there"))
    there.commit("edit", {"plan": EDITED})
    here.run("rm", "plan")
    here.run("commit", "-m", "delete")
    here.write("plan/x.txt", "new\n")
    return here


def update_files(here: Terminal) -> str:
    """Sync as a watcher does, and return the new name of `plan`."""
    with here.inside(), Replica.open(here.folder) as replica:
        sync(replica, str(here.folder.with_name("there")), SyncPolicy(hold=True))
    [aside] = here.folder.glob("plan (aside *)")
    return aside.name


def poll(here: Terminal, committer: AutoCommitter, times: int = 1) -> None:
    for _ in range(times):
        with here.inside(), Replica.open(here.folder) as replica:
            committer.unread.update(replica)  # as after each sync
            committer.poll(replica)


def committed(here: Terminal, path: str) -> str:
    return here.run("show", f"HEAD:{path}", check=False).out


@pytest.mark.slow
@pytest.mark.parametrize("is_during_poll", [False, True])
def test_a_watcher_commits_a_new_folder_with_the_file_that_was_moved_aside(
    behind: Terminal, monkeypatch: pytest.MonkeyPatch, is_during_poll: bool
) -> None:
    committer, commit = AutoCommitter(), auto_commit.commit

    def commit_after_update(*arguments, **options):
        monkeypatch.setattr(auto_commit, "commit", commit)
        update_files(behind)
        return commit(*arguments, **options)

    poll(behind, committer)
    if is_during_poll:
        monkeypatch.setattr(auto_commit, "commit", commit_after_update)
    else:
        update_files(behind)
    poll(behind, committer)
    assert committed(behind, "plan") == EDITED
    poll(behind, committer, 2)
    assert committed(behind, update_files(behind)) == EDITED
    assert committed(behind, "plan/x.txt") == "new\n"
    assert not behind.run("diff", "HEAD").out


@pytest.mark.slow
def test_a_file_waits_for_the_new_name_of_the_folder_that_it_replaces(here: Terminal) -> None:
    committer = AutoCommitter()
    shutil.rmtree(here.folder / "old")
    here.write("old", "a file\n")
    poll(here, committer)
    here.write("new/list", "milk\n")
    poll(here, committer)
    assert committed(here, "old/list") == "milk\n"
    poll(here, committer)
    assert (committed(here, "old"), committed(here, "new/list")) == ("a file\n", "milk\n")


@pytest.mark.slow
def test_a_busy_file_in_the_new_folder_delays_only_itself(here: Terminal) -> None:
    committer = AutoCommitter()
    (here.folder / "plan").unlink()
    here.write("plan/x.txt", "new\n")
    for content in ("1", "12"):
        here.write("plan/download", content)
        poll(here, committer)
    assert here.run("status", "--short").out == "?? plan/download\n"


@pytest.mark.slow
@pytest.mark.parametrize("name", [".env", "plan/list"])
def test_a_new_folder_waits_with_the_deletion_that_it_would_cause(
    here: Terminal, name: str
) -> None:
    committer = AutoCommitter()
    here.run("config", "watch.machine", "true")
    (here.folder / "plan").rename(here.folder / ".env")
    (here.folder / "old").rename(here.folder / "plan")
    poll(here, committer, 2)
    assert (committed(here, "plan"), committed(here, "old/list")) == (PLAN, "milk\n")
    assert committer.waiting[b"plan/list"] is SkipReason.TIED
    here.run("add", name)
    poll(here, committer, 3)
    assert (committed(here, "plan/list"), committed(here, "old/list")) == ("milk\n", "")
    assert committed(here, ".env") == (PLAN if name == ".env" else "")


@pytest.mark.slow
@pytest.mark.parametrize("path", ["plan", "plan/x.txt"])
def test_a_commit_by_hand_keeps_the_conflicts_of_the_file_that_was_moved_aside(
    behind: Terminal, path: str
) -> None:
    aside = update_files(behind)
    assert "2 conflicts still to resolve" in behind.run("commit", "-m", "x", path).err
    assert committed(behind, aside) == EDITED
    assert ".conflict" not in behind.run("status", "--short").out


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        ["commit -m x plan/x.txt"],
        ["commit -m x plan"],
        ["commit -am x"],
        ["add plan/x.txt", "commit -m x"],
        ["add -u", "commit -m x"],
        ["add .", "commit -m x plan/x.txt"],
    ],
    ids=" && ".join,
)
def test_a_commit_by_hand_keeps_the_file_that_was_moved_aside(
    behind: Terminal, commands: list[str]
) -> None:
    aside = update_files(behind)
    behind.run("resolve", aside)
    for command in commands:
        behind.run(*command.split())
    assert committed(behind, aside) == EDITED
    assert ".conflict" not in behind.run("status", "--short").out
