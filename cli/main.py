"""The entry point of the command line. Only this file turns errors into text."""

from __future__ import annotations

import errno
import gc
import os
import sys
from collections.abc import Sequence
from typing import NoReturn

_GC_THRESHOLD = 100_000
"""New objects before Python's garbage collector runs. With the default of 700, it would run about
sixty times while modules are imported, and find nothing."""

_MEMORY = "close other programs, or raise the limit (`ulimit -v`), and try again"


def main(arguments: Sequence[str] | None = None) -> NoReturn:
    """Run pyvcs with these arguments (by default those of the process), and exit.

    Skips Python's slow cleanup at exit.
    """
    gc.set_threshold(_GC_THRESHOLD)
    code = run(arguments)
    from pyvcs.cli.terminal.output import flush

    threading = sys.modules.get("threading")
    if threading is not None and threading.active_count() > 1:
        sys.exit(code)
    try:
        flush()
    finally:
        os._exit(code)  # also if the reader of the output is gone


def run(arguments: Sequence[str] | None = None) -> int:
    """Run pyvcs and return the exit code.

    Modules are imported inside the `try`, because Ctrl-C may come at any time.
    """
    try:
        return _run(sys.argv[1:] if arguments is None else list(arguments))
    except KeyboardInterrupt:
        from pyvcs.cli import exit_codes

        return _fail("interrupted; nothing is half-done", "", exit_codes.INTERRUPTED)


def _run(words: Sequence[str]) -> int:
    """Run pyvcs, and print errors, except interrupts."""
    from pyvcs.cli import exit_codes
    from pyvcs.cli.terminal.output import discard, flush, prepare
    from pyvcs.objects.errors import PyvcsError

    try:
        prepare()
        result = _invoke(words)
        flush()
        return result if isinstance(result, int) else exit_codes.DONE
    except PyvcsError as error:
        return _fail(error.message, error.hint, exit_codes.code_of(error))
    except BrokenPipeError:
        discard()  # to avoid a second error at exit
        return exit_codes.BROKEN_PIPE
    except OSError as error:
        path = "" if error.filename is None else f"{os.fsdecode(error.filename)}: "
        hint = "check this path, and try again" if path else "try again"
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            hint = "free some space on this disk, and try again"
        elif error.errno == errno.ENOMEM:
            hint = _MEMORY
        elif error.errno == errno.EROFS:
            hint = "`pyvcs clone` can copy the repository to a disk that you can write to"
        elif isinstance(error, PermissionError):
            hint = "check its owner and permissions; .gitignore can leave it out of commits"
        elif not path and isinstance(error, FileNotFoundError):  # as os.getcwd raises it
            hint = "was the current folder deleted? Go to another one"
        return _fail(f"{path}{error.strerror or error}", hint, exit_codes.SYSTEM)
    except MemoryError:
        return _fail("there is not enough memory for this", _MEMORY, exit_codes.SYSTEM)
    except Exception as error:
        if os.environ.get("PYVCS_TRACEBACK"):
            raise
        message = f"pyvcs crashed: {type(error).__name__}: {error}"
        return _fail(message, "set PYVCS_TRACEBACK=1 to see where", exit_codes.INTERNAL)


def _invoke(words: Sequence[str]) -> object:
    """Run a command line: simple ones directly, all others with click."""
    from pyvcs.cli.command_list import COMMANDS, load, overview
    from pyvcs.cli.terminal.output import write

    if "_PYVCS_COMPLETE" in os.environ:
        from pyvcs.cli.parser.shell_completion import answer

        answer(os.environ["_PYVCS_COMPLETE"])
        return None
    if words in (["--help"], ["-h"]):
        write(overview())
        return None
    folder, rest = os.curdir, list(words)
    if len(rest) > 1 and rest[0] == "-C" and os.path.isdir(rest[1]):
        folder, rest = rest[1], rest[2:]
    if rest and rest[0] in COMMANDS:
        command = load(rest.pop(0))
        while rest and rest[0] in command.subcommands:
            command = command.subcommands[rest.pop(0)]
        if command.is_runnable and (typed := command.read(rest)) is not None:
            return command.run(typed, folder)
    from pyvcs.cli.parser.click_commands import run_with_click

    return run_with_click(words)


def _fail(message: str, hint: str, code: int) -> int:
    from pyvcs.cli.terminal.output import info

    info(f"error: {message}")
    if hint:
        info(f"hint: {hint}")
    return code
