"""No command replaces a file that a program has open for writing: its later writes would vanish."""

import os
import socket
import subprocess
import sys
from pathlib import Path
from tempfile import NamedTemporaryFile

import pytest

from pyvcs.worktree.obstacles import is_open_database
from pyvcs.worktree.writers import Writers
from support.people import new_repository, write
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="only Linux tells who writes")

COMMANDS = ["pull", "merge origin/main", "rebase origin/main", "reset --hard origin/main", "rm log"]


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    """A clone that has fetched a new version of `log`."""
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {"log": "old\n", "other": "1\n"})
    there.run("clone", ".", "../here")
    there.commit("second", {"log": "new\n"})
    here = there.at(tmp_path / "here")
    here.run("fetch")
    return here


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command_refuses_until_the_file_is_closed(here: Terminal, command: str) -> None:
    """Law: On Linux, no checkout replaces or removes a file on a local disk while a program has it
    open for writing.
    """
    with (here.folder / "log").open("a") as log:
        assert "a program has it open" in here.run(*command.split(), check=False).err
        assert os.path.samestat(os.fstat(log.fileno()), (here.folder / "log").stat())
    here.run(*command.split())


def answers_on_macos(path: Path, monkeypatch: pytest.MonkeyPatch) -> tuple[bool, bool]:
    """Return whether a file is known to be open, and to be closed. Linux's `lsof` stands in."""
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", "darwin")
        writers = Writers()
        return writers.have_open(bytes(path)), writers.have_closed(bytes(path))


@pytest.mark.needs("lsof")
@pytest.mark.parametrize(("mode", "is_open"), [("a", True), ("r+", True), ("r", False)])
def test_a_writer_is_noticed_on_macos(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mode: str, *, is_open: bool
) -> None:
    """Guard: `cat` gets an absolute path, and `lsof` gets none. No shell parses it."""
    log = tmp_path / "née\nf1"
    log.touch()
    with log.open(mode) as file:
        program = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stderr=file)
    with program:
        assert answers_on_macos(log, monkeypatch) == (is_open, not is_open)


@pytest.mark.skipif(Path("/usr/sbin/lsof").exists(), reason="that one is found without PATH")
def test_without_lsof_macos_neither_stops_an_update_nor_trusts_a_database(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    with (tmp_path / "log").open("a"):
        assert answers_on_macos(tmp_path / "log", monkeypatch) == (False, False)


@pytest.mark.needs("lsof")
def test_on_macos_a_database_with_an_empty_log_waits_only_while_it_is_open(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Apple's SQLite leaves the log behind."""
    worktree = new_repository(tmp_path).worktree
    write(tmp_path, {"app.db": "SQLite format 3\0", "app.db-wal": ""})
    assert worktree.limits is not None  # Probe the disk as Linux.
    monkeypatch.setattr(sys, "platform", "darwin")
    with (tmp_path / "app.db-wal").open("r+"):
        assert is_open_database(worktree, b"app.db")
    assert not is_open_database(worktree, b"app.db")


@pytest.mark.slow
def test_a_reader_and_the_writer_of_another_file_stop_nothing(here: Terminal) -> None:
    with (here.folder / "log").open(), (here.folder / "other").open("a"):
        here.run("pull")
    assert here.read("log") == "new\n"


@pytest.mark.slow
def test_you_can_move_commit_and_untrack_a_file_while_it_is_written(here: Terminal) -> None:
    with (here.folder / "log").open("a") as log:
        here.run("mv", "log", "moved")
        here.run("commit", "-m", "move")
        here.run("rm", "--cached", "moved")
        log.write("later\n")
    assert here.read("moved") == "old\nlater\n"


@pytest.mark.slow
def test_a_writer_counts_even_if_we_cannot_see_its_process(here: Terminal) -> None:
    """That is so for another account or a container. No process lists a descriptor in transit."""
    sender, receiver = socket.socketpair()
    with sender, receiver:
        with (here.folder / "log").open("a") as log:
            socket.send_fds(sender, [b"."], [log.fileno()])
        here.run("watch", "--once", "--every", "0.01", check=False)
        assert here.read("log") == "old\n"
    here.run("watch", "--once", "--every", "0.01")
    assert here.read("log") == "new\n"


AS_NOBODY = """
import fcntl, os, signal, sys
from pyvcs.worktree.writers import Writers
path = os.fsencode(sys.argv[1])
os.setuid(65534)
print(Writers().have_open(path))
with open(path, "ab"):
    print(Writers().have_open(path))
"""


@pytest.mark.slow
@pytest.mark.root
def test_your_program_counts_if_it_writes_the_file_of_another_account() -> None:
    with NamedTemporaryFile("r") as file:  # Other accounts can't enter `tmp_path`.
        Path(file.name).chmod(0o666)
        printed = subprocess.check_output([sys.executable, "-c", AS_NOBODY, file.name], text=True)
    assert printed.split() == ["False", "True"]
