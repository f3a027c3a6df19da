"""The pager for long output, used only on a terminal."""

import os
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout, suppress
from io import TextIOWrapper
lazy import subprocess

from pyvcs.cli.output import is_broken_pipe
from pyvcs.cli.session import Session
from pyvcs.state.programs import find_program, shell_command, split_words


class _PagerInput(TextIOWrapper):
    """The pipe to a pager. It counts as a terminal, because the pager passes the text on to one."""

    def isatty(self) -> bool:
        return True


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
    process = subprocess.Popen(shell_command(command), stdin=subprocess.PIPE, env=environ)
    assert process.stdin is not None
    # Ctrl-C is for the pager. We end when it stops reading.
    old_handler = signal.signal(signal.SIGINT, lambda *_: None)
    pipe = _PagerInput(process.stdin, "utf-8", "surrogateescape", "\n", line_buffering=True)
    try:
        with redirect_stdout(pipe):
            yield
    except OSError as error:
        if not is_broken_pipe(error):
            raise
    finally:
        with suppress(OSError):
            pipe.close()  # so that the pager sees the end
        process.wait()
        signal.signal(signal.SIGINT, old_handler)


def _command(session: Session) -> str | None:
    """Return the pager: PYVCS_PAGER, the setting core.pager, PAGER, or `less`.

    Returns None if stdout is no terminal, or if the pager is empty, `cat`, or not installed.
    """
    if not sys.stdout.isatty():
        return None
    environ = os.environ
    choices = (environ.get("PYVCS_PAGER"), session.setting("core.pager"), environ.get("PAGER"))
    command = next((str(choice).strip() for choice in choices if choice is not None), "less")
    if command in ("", "cat"):
        return None
    program = next((word for word in split_words(command) if "=" not in word), "")  # LESS=R less
    return command if find_program(os.path.expanduser(program)) else None
