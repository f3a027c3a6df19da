"""Tell whether a test failed only because this system lacks something: git, or a part of POSIX.

On Windows, only what the test itself asks for counts. If pyvcs needs POSIX, the test fails.
"""

from __future__ import annotations

import os
import re
import shutil
import sys
import traceback
from collections.abc import Iterable
from types import FrameType

_NO_GIT = re.compile(
    r"No such file or directory: b?'git'|git: (command )?not found|git is not inst"
)
"""What Python, a shell and pyvcs say if they can't start git."""

_POSIX_MODULES = {"fcntl", "grp", "pty", "pwd", "resource", "termios"}
_POSIX_CALLS = {"os.symlink": "symlinks", "os.chmod": "permissions"}
"""Calls that succeed on Windows, but don't do what they do elsewhere."""

_TESTS = os.path.dirname(os.path.dirname(__file__))
_used: dict[str, str] = {}


def note_posix_calls() -> None:
    """On Windows, remember from now on which tests make one of the _POSIX_CALLS."""

    def note(event: str, _: object) -> None:
        if event in _POSIX_CALLS and _caller().startswith(_TESTS):
            _used[_current_test()] = _POSIX_CALLS[event]

    if os.name == "nt":
        sys.addaudithook(note)


def what_is_lacking(error: BaseException) -> str | None:
    """Return the reason to skip the test that raised an error, or None if it has really failed."""
    if _NO_GIT.search(f"{error} {error!r}") and not shutil.which("git"):
        return "git is not installed"
    if os.name != "nt":
        return None
    lacking = _used.get(_current_test()) or _asked_for(error)
    return lacking and f"needs {lacking}, which this Windows lacks"


def _asked_for(error: BaseException) -> str | None:
    if found := re.search(r"\b(sh) is not installed", f"{error} {error!r}"):
        return found[1]
    frames = list(traceback.walk_tb(error.__traceback__))
    if not frames or _is_pyvcs(frames):
        return None
    last = frames[-1][0]
    if isinstance(error, ModuleNotFoundError) and error.name in _POSIX_MODULES:
        return f"the module {error.name}"
    if isinstance(error, AttributeError) and isinstance(error.obj, type(os)):
        module = error.obj.__name__
        return f"{module}.{error.name}" if module in ("os", "signal", "socket") else None
    if isinstance(error, FileNotFoundError) and last.f_code.co_name == "_execute_child":
        return f"the program {last.f_locals['args'].split()[0]}"
    is_odd_name = isinstance(error, OSError) and re.search(r'[\0-\x1f"*?<>|]', str(error.filename))
    if is_odd_name or (isinstance(error, UnicodeError) and last.f_code.co_name == "fsdecode"):
        return "any bytes in file names"
    return None


def _caller() -> str:
    """Return the file whose code is making an audited call, directly or through pathlib."""
    files = (frame.f_code.co_filename for frame, _ in traceback.walk_stack(sys._getframe()))
    return next(file for file in files if file != __file__ and "pathlib" not in file)


def _is_pyvcs(frames: Iterable[tuple[FrameType, int]]) -> bool:
    return any(frame.f_globals.get("__name__", "").startswith("pyvcs") for frame, _ in frames)


def _current_test() -> str:
    return os.environ.get("PYTEST_CURRENT_TEST", "").rpartition(" (")[0]
