"""Start the programs that talk to a remote, ssh and git, and end those that are left at the exit.

A sync ends its own program. But a watcher or a server exits without a sync that waits for a silent
remote in another thread, and its ssh would then keep waiting, perhaps for ever.
"""

import atexit
from collections.abc import Sequence
from subprocess import Popen
from threading import RLock
from typing import Any
from weakref import WeakSet

UNSHARED_SSH_OPTIONS = (
    "-oControlPath=none",
    "-oControlMaster=no",
    "-oClearAllForwardings=yes",
    "-oForwardAgent=no",
    "-oForwardX11=no",
)
"""A watcher shares nothing with your own logins, or each would end or outlast the other.

Put these after the user's own options, because ssh takes the first value. A wrapper around ssh,
and the connection to a jump host, still follow `~/.ssh/config`.
"""

_started: WeakSet[Popen[bytes]] = WeakSet()
_lock = RLock()


def start_program(command: Sequence[str], **options: Any) -> Popen[bytes]:
    """Start a program with the options of `subprocess.Popen`. Raises OSError if it can't run."""
    with _lock:
        process = Popen(command, **options)
        _started.add(process)
    return process


def leave_running(process: Popen[bytes]) -> None:
    """Let a program that has done its work end by itself, even after this process."""
    with _lock:
        _started.discard(process)


@atexit.register
def end_programs() -> None:
    """End the programs that are still running. Call it only if this process is about to end."""
    _lock.acquire()  # for good, or the thread of a sync would connect again
    for process in _started:
        process.terminate()  # Unlike `kill`, this lets git remove its locks.
