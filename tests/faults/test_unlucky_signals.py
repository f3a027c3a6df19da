"""A watcher and a server stop at a signal, whatever lock the interrupted code holds."""

import subprocess
import sys
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal
from support.waiting import PATIENCE_SECONDS

pytestmark = [pytest.mark.posix, pytest.mark.slow]

_AT_EVERY_CALL = """
import runpy, signal, sys

def interrupt(*_):
    if callable(signal.getsignal(signal.SIGTERM)):
        signal.raise_signal(signal.SIGTERM)

sys.setprofile(interrupt)
runpy.run_module("pyvcs", run_name="__main__")
"""

_WHILE_A_THREAD_STARTS = """
import runpy, signal, threading

def interrupt(*_):
    if getattr(signal.getsignal(signal.SIGTERM), "__name__", "") == "handle_exit":
        signal.setitimer(signal.ITIMER_REAL, 0)
        with threading._active_limbo_lock:  # as in Thread.start
            signal.raise_signal(signal.SIGTERM)

signal.signal(signal.SIGALRM, interrupt)
signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
runpy.run_module("pyvcs", run_name="__main__")
"""


@pytest.mark.parametrize(
    ("script", "words"),
    [
        pytest.param(_AT_EVERY_CALL, "watch", id="watcher"),
        pytest.param(_WHILE_A_THREAD_STARTS, "serve --http 127.0.0.1:0", id="server"),
    ],
)
def test_it_stops_at_the_worst_moment(tmp_path: Path, script: str, words: str) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"menu": "leek\n"})
    done = subprocess.run(
        [sys.executable, "-c", script, *words.split()],
        cwd=ann.folder,
        env=ann.environ,
        capture_output=True,
        timeout=PATIENCE_SECONDS,
        check=False,
    )
    assert done.returncode == 0, done.stderr
