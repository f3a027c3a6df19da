"""Stop and kill processes, on POSIX and on Windows."""

import os
import select
import subprocess
import sys
import time
from typing import Any

from support.warm_pyvcs import warm_pyvcs

_CTRL_C_AT_END_OF_INPUT = """
import os, runpy, signal, threading

def interrupt(pipe):
    os.read(pipe, 1)
    signal.raise_signal(signal.SIGINT)

pipe = os.dup(0)
os.dup2(os.open(os.devnull, os.O_RDONLY), 0)  # a pending read blocks all other uses of a pipe
threading.Thread(target=interrupt, args=[pipe], daemon=True).start()
runpy.run_module("pyvcs", run_name="__main__")
"""

STOPPABLE_PYVCS = (
    (sys.executable, "-P", "-c", _CTRL_C_AT_END_OF_INPUT)
    if os.name == "nt"
    else (sys.executable, "-m", "pyvcs")
)
"""The command for a pyvcs that obeys `ask_to_stop`. Start it with `stdin=PIPE`."""


def warm_stoppable_pyvcs() -> tuple[str, ...]:
    """Return a command like STOPPABLE_PYVCS, which forks where `warm_pyvcs` can."""
    return STOPPABLE_PYVCS if os.name == "nt" else warm_pyvcs()


def ask_to_stop(process: subprocess.Popen[Any]) -> None:
    """Send SIGTERM to a STOPPABLE_PYVCS, or on Windows make it raise SIGINT.

    There `terminate` kills at once, and only a console can send Ctrl-C to another process.
    """
    if os.name == "nt":
        assert process.stdin is not None
        process.stdin.close()
    else:
        process.terminate()


def kill_within(process: subprocess.Popen[Any], seconds: float) -> None:
    """Kill a process after this delay, or as soon as it prints: Windows can't wait for that."""
    assert process.stdout is not None
    if os.name == "nt":
        time.sleep(seconds)
    else:
        select.select([process.stdout], [], [], seconds)
    process.kill()
