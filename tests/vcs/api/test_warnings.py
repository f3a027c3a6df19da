"""Bad news reaches a person who has set nothing up."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from pyvcs.state.watcher import (
    MAX_AGE_MS,
    MAX_WARNING_AGE_MS,
    WATCHER,
    WatcherState,
    WatcherWarning,
)
from support.terminals.terminal import Terminal

PROGRAM = """
import sqlite3, sys, pyvcs
database = sqlite3.connect("data/orders.db")
database.executescript("pragma journal_mode=wal; create table t(x);")
ada = pyvcs.Identity("Ada", "ada@example.org")
pyvcs.Repository.open(".").commit("nightly", paths=sys.argv[1:] or None, author=ada)
"""


@pytest.mark.slow
@pytest.mark.parametrize("paths", [[], ["data"]])
def test_a_program_hears_what_its_commit_leaves_out(tmp_path: Path, paths: list[str]) -> None:
    here = Terminal.init(tmp_path / "here")
    here.write("data/notes.txt", "one\n")
    here.run("init", "data/nested")
    command = [sys.executable, "-c", PROGRAM, *paths]
    done = subprocess.run(command, cwd=here.folder, capture_output=True, check=True)
    assert b"not committed: data/orders.db" in done.stderr
    assert b"not committed: data/nested" in done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("has_commits", [True, False])
def test_status_says_that_a_sync_skipped_commits(tmp_path: Path, has_commits: bool) -> None:
    there = Terminal.init(tmp_path / "there")
    here = Terminal.init(tmp_path / "here")
    there.run("init", "--folder", "../stick")
    here.run("remote", "add", "origin", "../stick")
    if has_commits:
        there.commit("first", {"a": "1\n"})
        there.run("sync", "../stick")
        here.run("sync")
    old_files = set(tmp_path.glob("stick/**/*"))
    there.commit("second", {"a": "2\n"})
    there.run("sync", "../stick")
    [segment] = filter(Path.is_file, set(tmp_path.glob("stick/**/*")) - old_files)
    content = segment.read_bytes()
    segment.chmod(0o644)
    segment.write_bytes(content[:-20])
    for options in ([], [], ["--push"]):
        here.run("sync", *options, check=False)
        status = here.run("status").out
        assert "origin skipped commits" in status
        assert "Up to date" not in status
    [incomplete] = json.loads(here.run("status", "--json").out)["incomplete"]
    assert segment.name in incomplete["notes"][0]
    segment.write_bytes(content)
    here.run("sync")
    assert "Up to date" in here.run("status").out


def test_only_the_failure_of_a_watcher_never_expires() -> None:
    state = WatcherState(
        ("no stick",), warnings=(WatcherWarning(0, "took back"),), stopped_ms=0, failure="wrong key"
    )
    assert state.recent(MAX_WARNING_AGE_MS) == state
    assert not state.recent(MAX_WARNING_AGE_MS + 1).warnings
    assert state.recent(MAX_AGE_MS).waiting
    assert state.recent(MAX_AGE_MS + 1) == WatcherState(stopped_ms=0, failure="wrong key")


def test_status_shows_each_warning_of_a_watcher(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path)
    replica = Replica.open(tmp_path)
    past = tuple(WatcherWarning(replica.now_ms(), text) for text in ("oldest", "older", "newest"))
    WATCHER.update(replica.backend, lambda _: WatcherState(warnings=past))
    shown = here.run("status").out
    assert re.findall(r"At .*\d:\d\d.*, (\w+)\n", shown) == ["oldest", "older", "newest"]
    warnings = json.loads(here.run("status", "--json").out)["watcher"]["warnings"]
    assert [warning["text"] for warning in warnings] == ["oldest", "older", "newest"]


@pytest.mark.slow
@pytest.mark.parametrize("command", ["sync", "tag v1"])
def test_a_command_ends_what_a_stopped_watcher_waited_for(tmp_path: Path, command: str) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"a": "1\n"})
    here.run("watch", "--once", "../stick")
    (tmp_path / "stick").rename(tmp_path / "away")
    here.run("watch", "--once", check=False)
    assert "It had these problems" in here.run("status").out
    (tmp_path / "away").rename(tmp_path / "stick")
    here.run(*command.split())
    assert "problems" not in here.run("status").out
