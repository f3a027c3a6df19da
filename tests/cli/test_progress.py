"""The progress bar: on a terminal after a second, removed at the end; nothing in a pipe."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs.cli.progress import ProgressBar
from support.terminals.pseudo_terminal import shown_until_the_end
from support.terminals.terminal import Terminal

AT_ONCE = """
from pyvcs.cli import progress
progress.QUIET_SECONDS = 0.0
from pyvcs.cli.main import main
main()
"""


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    """A repository with two commits of 100 files each, and 100 more to commit."""
    made = Terminal.init(tmp_path / "source")
    for folder in "abc":
        for number in range(100):
            made.write(f"{folder}/{number}", os.urandom(2000))
        if folder != "c":
            made.run("commit", "-A", "-m", folder)
    return made


def screen(terminal: Terminal, *words: str) -> list[str]:
    """Run pyvcs on a pseudo-terminal; return each text that starts at its left edge."""
    ours, theirs = os.openpty()
    command = [sys.executable, "-c", AT_ONCE, *words]
    with subprocess.Popen(
        command, cwd=terminal.folder, env=terminal.environ, stdout=theirs, stderr=theirs
    ) as process:
        os.close(theirs)
        shown = shown_until_the_end(ours)
    assert process.returncode == 0, shown
    return shown.split("\r")


def has_bar(lines: list[str], step: str, total: str) -> bool:
    """Whether a line has the step, a bar, the total, time spent and left, and a rate."""
    bar = re.compile(rf"{step}: +\d+%\|.*\| \d+/{total} \[\d\d:\d\d<.*/s")
    return any(map(bar.match, lines))


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    ("command", "totals"),
    [
        ("commit -A -m c", {"recording files": "100"}),
        ("fsck", {"checking objects": "206"}),
        ("gc", {"packing objects": "206"}),
        ("clone . ../clone", {"receiving objects": "206", "writing files": "200"}),
    ],
)
def test_long_work_shows_total_rate_and_time_left(
    terminal: Terminal, command: str, totals: dict[str, str]
) -> None:
    lines = screen(terminal, *command.split())
    for step, total in totals.items():
        assert has_bar(lines, step, total), lines
    assert not lines[-2].strip()  # the bar is removed before the result is printed
    assert lines[-1].strip()
    assert "%|" not in lines[-1]


@pytest.mark.slow
@pytest.mark.posix
def test_both_ends_of_a_sync_know_the_total(terminal: Terminal) -> None:
    for name in ("pulls", "pushed"):
        terminal.run("init", "--bare", f"../{name}")
    assert has_bar(screen(terminal, "sync", "../pushed"), "sending objects", "206")
    pull = ["-C", "../pulls", "sync", "../source"]
    assert has_bar(screen(terminal, *pull), "receiving objects", "206")
    terminal.run("commit", "-A", "-m", "c")
    assert has_bar(screen(terminal, *pull), "receiving objects", "103")


@pytest.mark.slow
@pytest.mark.posix
def test_the_bar_is_removed_before_a_hook_prints(terminal: Terminal) -> None:
    terminal.run("init", "--bare", "../store")
    terminal.write(".pyvcs/hooks/post-sync", "#!/bin/sh\necho synced\n")
    (terminal.folder / ".pyvcs/hooks/post-sync").chmod(0o755)
    lines = screen(terminal, "sync", "../store")
    [hook] = [number for number, line in enumerate(lines) if line.startswith("synced")]
    assert has_bar(lines[:hook], "sending objects", "206"), lines
    assert not lines[hook - 1].strip()


@pytest.mark.slow
def test_nothing_is_shown_in_a_pipe(terminal: Terminal) -> None:
    command = [sys.executable, "-c", AT_ONCE, "clone", ".", "../clone"]
    assert not subprocess.run(command, cwd=terminal.folder, capture_output=True, check=True).stderr


def test_short_work_shows_nothing(capsys: pytest.CaptureFixture[str]) -> None:
    progress = ProgressBar()
    progress("receiving objects", 5, 10)
    progress.clear()
    assert capsys.readouterr().err == ""
