"""While an ignore file is not in force, a watcher commits no new file below it, and says why."""

import os
from collections.abc import Callable
from pathlib import Path

import pytest

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal

RULES = "diary*\n"
AS_USER = "setpriv --bounding-set=-dac_override,-dac_read_search"


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.run("config", "user.name", "Ann")
    ann.run("config", "user.email", "ann@example.org")
    ann.commit("first", {"notes/list": "milk\n", "notes/menu": "soup\n"})
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    return ann


def as_user(ann: Terminal, line: str) -> str:
    """Run a command to which permissions apply, even if the tests run as root."""
    done = ann.type_line(line if os.geteuid() else f"{AS_USER} {line}")
    return done.out + done.err


def link_it(ann: Terminal, path: str) -> None:
    (ann.folder / path).rename(ann.folder.parent / "rules")
    (ann.folder / path).symlink_to(ann.folder.parent / "rules")


def save_it_as_utf16(ann: Terminal, path: str) -> None:
    ann.write(path, RULES.encode("utf-16"))


def append_utf16(ann: Terminal, path: str) -> None:
    ann.write(path, b"*.log\n" + RULES.encode("utf-16-le"))


def forbid_reading(ann: Terminal, path: str) -> None:
    (ann.folder / path).chmod(0)


def get_a_conflict(ann: Terminal, path: str) -> None:
    ann.run("config", "sync.conflicts", "continue")
    ann.run("clone", ".", "../ben")
    ann.commit("ours", {path: "diary/*\n!diary/template\n"})
    ann.at(ann.folder.parent / "ben").commit("theirs", {path: "*.pdf\n"})
    ann.run("sync", "../ben", check=False)


def move_it_out_of_home(ann: Terminal, path: str) -> None:
    ann.environ["HOME"] = os.fspath(ann.folder)
    ann.run("watch", "--once", "--every", "0.01")
    (ann.folder / path).rename(ann.folder.parent / "rules")


def empty_it_in_home(ann: Terminal, path: str) -> None:
    move_it_out_of_home(ann, path)
    ann.write(path, "")


PROBLEMS = [
    (link_it, "is a symlink"),
    (save_it_as_utf16, "is not in UTF-8"),
    (append_utf16, "is not in UTF-8"),
    (forbid_reading, "can't be read"),
    (get_a_conflict, "has a conflict"),
]


@pytest.mark.posix
@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "cause", "why"),
    [
        *((path, *row) for path in (".pyvcsignore", "notes/.gitignore") for row in PROBLEMS),
        (".pyvcsignore", move_it_out_of_home, "is missing"),
        (".pyvcsignore", empty_it_in_home, "is missing or has no rules"),
    ],
)
def test_new_files_wait_edits_sync_and_status_says_why(
    ann: Terminal, path: str, cause: Callable[[Terminal, str], None], why: str
) -> None:
    ann.commit("rules", {path: RULES})
    cause(ann, path)
    for name in ("notes/diary/monday", "notes/tax.pdf", "notes/list", "plan"):
        ann.write(name, "new\n")

    assert f"{path} {why}" in as_user(ann, "pyvcs watch --once --every 0.01")
    assert f"{path} {why}" in as_user(ann, "pyvcs status")
    hub = ann.at(ann.folder.parent / "hub")
    assert hub.run("cat", "main:notes/list").out == "new\n"
    assert hub.run("cat", "main:notes/diary/monday", check=False).code
    assert hub.run("cat", "main:notes/tax.pdf", check=False).code
    has_plan = hub.run("cat", "main:plan", check=False).code == 0
    assert has_plan == path.startswith("notes/")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["commit -A -m new", "commit -A -m new notes"])
def test_a_commit_by_hand_names_the_conflict_of_an_ignore_file(ann: Terminal, command: str) -> None:
    ann.commit("rules", {".pyvcsignore": RULES})
    ann.run("watch", "--once", "--every", "0.01")
    get_a_conflict(ann, ".pyvcsignore")
    ann.write("notes/tax.pdf", "new\n")

    said = ann.run(*command.split(), check=False).err
    assert ".pyvcsignore has a conflict" in said
    assert "UTF-8" not in said
    assert ann.run("cat", "main:notes/tax.pdf", check=False).code


@pytest.mark.slow
def test_a_running_watcher_waits_until_the_file_is_repaired(ann: Terminal) -> None:
    committer = AutoCommitter()

    def committed() -> list[str]:
        for _ in range(2):
            with Replica.open(ann.folder) as replica:
                committer.poll(replica)
        return ann.run("ls-files", "diary", "plan", check=False).out.split()

    ann.write(".pyvcsignore", RULES)
    ann.write("diary", "rain\n")
    assert committed() == []
    save_it_as_utf16(ann, ".pyvcsignore")
    ann.write("plan", "swim\n")
    assert committed() == []
    [warning] = committer.warnings
    assert warning == (
        "not committed: diary, plan (an ignore file that applies to it is not in force);"
        " .pyvcsignore is not in UTF-8; save it in that encoding;"
        " `pyvcs add PATH` shares a file anyway"
    )
    ann.write(".pyvcsignore", RULES)
    assert committed() == ["plan"]
    assert not committer.warnings


@pytest.mark.posix
@pytest.mark.slow
def test_a_machine_that_receives_a_link_says_so(ann: Terminal) -> None:
    ann.commit("rules", {".pyvcsignore": RULES})
    ann.run("clone", ".", "../ben")
    ben = ann.at(ann.folder.parent / "ben")
    ben.environ["HOME"] = os.fspath(ben.folder)
    ben.write("diary/monday", "rain\n")
    (ann.folder / ".pyvcsignore").unlink()
    (ann.folder / ".pyvcsignore").symlink_to("dotfiles/.pyvcsignore")
    ann.run("commit", "-am", "link")
    ben.run("watch", "--once", "--every", "0.01", check=False)

    said = ben.run("watch", "--once", "--every", "0.01", check=False).err
    assert (
        "diary (an ignore file that applies to it is not in force); .pyvcsignore is a symlink"
        in said
    )
    assert "share it" not in said


@pytest.mark.slow
@pytest.mark.posix
def test_a_commit_by_hand_refuses_what_a_linked_rule_covers(ann: Terminal) -> None:
    ann.write("notes/.gitignore", RULES)
    link_it(ann, "notes/.gitignore")
    ann.commit("harmless", {"notes/plan": "swim\n"})
    assert "you ignore notes/diary" in ann.commit("all", {"notes/diary": "rain\n"}, check=False).err
    ann.type_line("pyvcs add --force notes/diary && pyvcs reset notes/diary")
    assert "you ignore notes/diary" in ann.run("commit", "-Am", "all", check=False).err
    ann.run("add", "--force", "notes/diary")
    ann.run("commit", "-m", "on purpose")
