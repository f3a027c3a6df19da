"""No call of the library releases a lock that its own program holds on a working file."""

import os
import sqlite3
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.worktree import own_files
from pyvcs.worktree.update.replace_files import close_paths
from pyvcs.worktree.worktree import PIECE
from support.people import commit, new_repository
from support.terminals.terminal import Terminal

fcntl = pytest.importorskip("fcntl")

TRY_TO_LOCK = (
    "import fcntl, sys; fcntl.lockf(open(sys.argv[1], 'a'), fcntl.LOCK_EX | fcntl.LOCK_NB)"
)
RUN_SQL = (
    "import sqlite3, sys; c = sqlite3.connect(sys.argv[1]); c.executescript(sys.argv[2]); c.close()"
)


def is_locked(path: Path) -> bool:
    words = [sys.executable, "-I", "-S", "-c", TRY_TO_LOCK, path]
    return b"BlockingIOError" in subprocess.run(words, capture_output=True, check=False).stderr


@pytest.mark.slow
@pytest.mark.parametrize("size", [4, 3 * PIECE + 1])
@pytest.mark.parametrize(("mode", "lock"), [("r+", "LOCK_EX"), ("r", "LOCK_SH")])
def test_a_locked_file_is_compared_and_committed_but_stays_locked(
    tmp_path: Path, size: int, mode: str, lock: str
) -> None:
    """Law: The library releases no lock that its own process has on a working file, unless another
    thread takes it at that very moment.
    """
    here = Terminal.init(tmp_path / "here")  # Its commands run in this process.
    here.commit("first", {"data": "1" * size})
    here.write("data", "1" * size)
    path = here.folder / "data"
    with path.open(mode) as file:
        fcntl.lockf(file, getattr(fcntl, lock))
        assert here.run("status", "--short").out == ""
        here.type_line("tr 1 2 < data > ../new && cat ../new > data")
        for command in ("status", "diff", "add data", "commit -m second"):
            here.run(*command.split())
            assert is_locked(path), command
        assert "has it open" in here.run("switch", "--detach", "HEAD~1", check=False).err
        assert is_locked(path)
    assert here.run("cat", "main:data").out == "2" * size
    assert not is_locked(path)


@pytest.mark.slow
def test_a_file_that_gets_locked_during_a_long_read_stays_locked(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Law: The library also keeps a lock that its process takes during a long read of the file."""
    monkeypatch.setattr(own_files, "_REUSE_FACTOR", 0)  # The read outlasts the list of open files.
    replica = new_repository(tmp_path)
    commit(replica, {"data": "1" * 3 * PIECE, "note": "milk"})
    path, worktree = tmp_path / "data", replica.worktree
    descriptors = len(os.listdir("/dev/fd"))
    pieces = iter(worktree.stream(worktree.look(b"data")).pieces())
    next(pieces)
    with path.open("r+") as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        assert len(list(pieces)) == 2
        assert replica.worktree.read(b"note") == b"milk"
        assert is_locked(path)
    replica.worktree.read(b"note")
    assert len(os.listdir("/dev/fd")) <= descriptors


@pytest.mark.slow
def test_a_locked_file_that_becomes_private_stays_locked(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"data": "1"})
    path = tmp_path / "data"
    path.chmod(0o644)
    with path.open("r+") as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        close_paths(replica.worktree, [b"data"])
        assert (path.stat().st_mode & 0o777, is_locked(path)) == (0o600, True)


@pytest.mark.slow
@pytest.mark.parametrize("call", [Repository.status, lambda repository: repository.commit("note")])
def test_an_open_database_loses_no_row(
    tmp_path: Path, call: Callable[[Repository], object]
) -> None:
    here = Terminal.init(tmp_path / "here")
    path = here.folder / "app.db"

    def run_elsewhere(sql: str) -> None:
        subprocess.run([sys.executable, "-I", "-S", "-c", RUN_SQL, path, sql], check=True)

    run_elsewhere("pragma journal_mode=wal; create table t(x)")
    here.commit("first", {"note": "milk\n"})
    here.write("note", "eggs\n")
    with here.inside(), Repository.open(here.folder) as repository:
        repository.status()  # What this call has learned must not count for the next one.
        with closing(sqlite3.connect(path, isolation_level=None)) as database:
            database.executescript("insert into t values(1); pragma wal_checkpoint")
            call(repository)
            run_elsewhere("select * from t")
            database.execute("insert into t values(2)")
            run_elsewhere("insert into t values(3)")
    with closing(sqlite3.connect(path)) as database:
        assert database.execute("select * from t").fetchall() == [(1,), (2,), (3,)]
