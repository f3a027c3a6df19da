"""Run a command again and again, and let it fail at one change of a file after the other."""

import os
import subprocess
import sys
from pathlib import Path

from support.seeds import IS_EXHAUSTIVE
from support.terminals.terminal import NO_BYTECODE, Terminal

WORKER = """
import os, shutil, signal, sys

EVENTS = {"os.link", "os.mkdir", "os.remove", "os.rename", "os.rmdir", "os.symlink"}
folder, error, step, *words = sys.argv[1:]
moment, left, is_hit = 0, 0, True

def watch(event, arguments):
    global left
    writes = event == "open" and (arguments[2] or 0) & (os.O_WRONLY | os.O_RDWR)
    left -= bool(writes or event in EVENTS)
    if left == 0:
        left = -1
        if error == "0":
            os.kill(os.getpid(), signal.SIGKILL)
        raise OSError(int(error), os.strerror(int(error)))

from pyvcs.cli.main import run
shutil.copytree(folder, f"{folder}-0", symlinks=True)
os.chdir(f"{folder}-0")
run(words)  # loads what the command needs, once for all
while is_hit:
    moment += int(step)
    here = f"{folder}-{moment}"
    shutil.copytree(folder, here, symlinks=True)
    child = os.fork()
    if not child:
        os.chdir(here)
        left = moment
        sys.addaudithook(watch)
        run(words)
        os._exit(left < 0)
    is_hit = os.waitpid(child, 0)[1] != 0
"""


def tried(folder: Path, command: str, error: int, step: int) -> list[Path]:
    """Copies of a repository, in each of which the command failed at another change of a file.

    `error` is the number of an OSError, or 0 for a kill. The copy `NAME-0` had no failure.
    An ordinary run tries every `step`-th change, and `make fuzz` tries all.
    """
    if IS_EXHAUSTIVE:
        step = 1
    arguments = [os.fspath(folder), str(error), str(step), *command.split()]
    words = [sys.executable, "-c", WORKER, *arguments]
    subprocess.run(
        words, env={**Terminal(folder).environ, **NO_BYTECODE}, check=True, capture_output=True
    )
    found = sorted(folder.parent.glob(f"{folder.name}-*"))
    assert len(found) > 5
    return found
