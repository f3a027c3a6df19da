"""`sync --watch`: keeps in step, commits edits that have settled, runs hooks, and logs."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from git_histories import GitHistory
from terminal import Terminal
from waiting import wait_until

pytestmark = pytest.mark.skipif(os.name == "nt", reason="the hooks here are scripts of sh")


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    """A clone of `there`, which stands beside it."""
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {"depth.txt": "3 m\n"})
    there.run("clone", ".", "../here")
    return there.at(tmp_path / "here")


@contextmanager
def watching(here: Terminal, *options: str) -> Iterator[Path]:
    """Run `sync --watch` during the block; the file has what it says."""
    command = [sys.executable, "-m", "pyvcs", "sync", "--watch", "--every", "0.05", *options]
    path = here.folder.parent / "log"
    with (
        path.open("w") as log,
        subprocess.Popen(command, cwd=here.folder, env=here.environ, stderr=log) as process,
    ):
        try:
            yield path
        finally:
            process.send_signal(signal.SIGINT)
            assert process.wait(60) == 0


def events(log: Path) -> list[str]:
    """Return the lines of a log without their times."""
    first, *lines = log.read_text().splitlines()
    assert first.startswith("watching")
    matches = [re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ (.*)", line) for line in lines]
    return [match.group(1) for match in matches if match]


def test_keeps_in_step_and_logs_only_what_happened(here: Terminal) -> None:
    there = here.at(here.folder.parent / "there")
    with watching(here) as log:
        there.commit("news", {"news": "1\n"})
        wait_until(lambda: "pulled" in log.read_text(), "what the other committed")
    assert here.read("news") == "1\n"
    assert events(log) == [f"INFO {there.folder}: pulled 1 commit, pushed 0 commits"]


def test_edits_are_committed_when_they_have_settled(here: Terminal) -> None:
    there = here.at(here.folder.parent / "there")
    here.write(".pyvcs/hooks/post-commit", "#!/bin/sh\ntouch ../committed\n")
    (here.folder / ".pyvcs/hooks/post-commit").chmod(0o755)
    with watching(here, "--commit") as log:
        here.write("depth.txt", "4 m\n")
        wait_until(lambda: "Edit depth.txt" in there.run("log").out, "the commit over there")
        here.write("id_rsa", "secret\n")
        wait_until(lambda: "private keys: id_rsa" in log.read_text(), "a warning")
    assert (here.folder.parent / "committed").exists()
    assert here.run("status", "--short").out == "?? id_rsa\n"
    assert any(event.startswith("INFO committed") for event in events(log))


def test_hooks_run_around_each_sync(here: Terminal) -> None:
    for name in ("pre-sync", "post-sync"):
        here.write(
            f".pyvcs/hooks/{name}", f'#!/bin/sh\necho "$*" >> ../{name}; test ! -e ../stop\n'
        )
        (here.folder / ".pyvcs/hooks" / name).chmod(0o755)
    above = here.folder.parent
    with watching(here) as log:
        wait_until((above / "post-sync").exists, "a sync")
        (above / "stop").touch()
        wait_until(
            lambda: "pre-sync stopped the command" in log.read_text(), "a sync that is stopped"
        )
    there = os.fspath(above / "there")
    assert set((above / "post-sync").read_text().splitlines()) == {f"{there} {there}"}


def test_conflicts_and_files_left_behind_are_logged_and_listed_with_the_peers(
    here: Terminal,
) -> None:
    there = here.at(here.folder.parent / "there")
    there.commit("deeper", {"depth.txt": "4 m\n"})
    here.write("depth.txt", "3 ft\n")
    here.run("config", "merge.accept", "words")  # which the watcher ignores
    behind, conflict = "Edits in depth.txt are in the way", "conflict on main: contents: depth.txt"
    with watching(here) as log:
        wait_until(lambda: behind in log.read_text(), "files that stay behind")
        assert behind in here.run("peers").out
        here.run("commit", "-m", "flatter")
        wait_until(lambda: f"WARNING {conflict}" in log.read_text(), "a conflict")
        assert conflict in here.run("peers").out
        assert "suggested: words" in here.run("conflicts").out
        here.run("resolve", "depth.txt", "--ours")
        here.run("commit", "-m", "settled")
        wait_until(lambda: f"INFO settled: {conflict}" in log.read_text(), "no conflict")
    assert here.run("peers").out == ""


def test_commits_of_git_travel_too(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "project")
    git.commit({"depth.txt": b"3 m\n"})
    here = Terminal(git.folder)
    here.run("git", "import", ".")
    here.run("clone", ".", "../replica")
    replica = here.at(tmp_path / "replica")
    with watching(here, "../replica"):
        git.commit({"depth.txt": b"4 m\n"}, "deeper")
        wait_until(lambda: "deeper" in replica.run("log").out, "what git committed")
    assert replica.run("cat", "main:depth.txt").out == "4 m\n"
