"""The pager for long output, used only on a terminal."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from shlex import split
from shutil import which

from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import discard, flush


@contextmanager
def pager(session: Session) -> Iterator[None]:
    """Send stdout through a pager until the block ends, if it is a terminal.

    Leaving the pager early is not an error. If the pager is not installed, stdout stays as it is.
    """
    command = _command(session)
    if command is None:
        yield
        return
    # As in git. F: exit if the output fits on one screen; R: colours; X: leave it on the screen.
    environ = {"LESS": "FRX", "LV": "-c", **os.environ}
    sys.stdout.flush()
    terminal = os.dup(1)
    # Ctrl-C is for the pager. We end when it stops reading.
    before = signal.signal(signal.SIGINT, lambda *_: None)
    process = subprocess.Popen(command, shell=True, stdin=subprocess.PIPE, env=environ)
    assert process.stdin is not None
    os.dup2(process.stdin.fileno(), 1)
    process.stdin.close()
    try:
        yield
        flush()
    except BrokenPipeError:
        discard()
    finally:
        os.dup2(terminal, 1)  # closes our end of the pipe, so that the pager sees the end
        os.close(terminal)
        process.wait()
        signal.signal(signal.SIGINT, before)


def _command(session: Session) -> str | None:
    """Return the pager: PYVCS_PAGER, the setting core.pager, PAGER, or `less`.

    Returns None if stdout is no terminal, or if the pager is empty, `cat`, or not installed.
    """
    if not sys.stdout.isatty():
        return None
    environ = os.environ
    known = (environ.get("PYVCS_PAGER"), session.setting("core.pager"), environ.get("PAGER"))
    command = next((str(each).strip() for each in known if each is not None), "less")
    if command in ("", "cat"):
        return None
    with suppress(ValueError):  # an open quotation
        program = next((word for word in split(command) if "=" not in word), "")  # LESS=R less
        return command if which(os.path.expanduser(program)) else None
    return None
