"""Read a file that this process is using, without opening it here.

When a process closes any descriptor of a file, it loses all its locks on that file (fcntl(2)). If
a program has a SQLite database open, and asks us for its status, our read would unlock the
database, and rows would be lost. So another process reads such a file for us.

Cost.        One `fstat` for each descriptor of this process, before the first file is read. That is
             repeated for at most a twentieth of the time.
Not handled. A file that another thread has opened since the last of these looks.
"""

from __future__ import annotations

import os
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

_REUSE_FACTOR = 20
"""How much longer we use a list of descriptors than it took to make. A watcher has thousands."""


class OwnFiles:
    """The files that this process writes to, or has locked. Make a new one for each operation."""

    def __init__(self) -> None:
        self._descriptors: dict[int, list[int]] = {}  # by inode
        self._expiry = float("-inf")

    def has(self, path: bytes, inode: int) -> bool:
        """Return whether we must not open the file at an absolute path, which has this inode."""
        start = time.monotonic()
        if start > self._expiry:
            self._descriptors = _descriptors_by_inode()
            self._expiry = start + _REUSE_FACTOR * (time.monotonic() - start)
        for descriptor in self._descriptors.get(inode, ()):
            with suppress(OSError):
                if os.path.samestat(os.fstat(descriptor), os.lstat(path)) and _may_lock(descriptor):
                    return True
        return False


def _descriptors_by_inode() -> dict[int, list[int]]:
    """Return this process's open files. On Windows, a lock belongs to its handle, and is safe."""
    found: dict[int, list[int]] = {}
    if sys.platform != "win32":
        with suppress(OSError):
            for descriptor in map(int, os.listdir("/dev/fd")):
                with suppress(OSError):
                    status = os.fstat(descriptor)
                    if stat.S_ISREG(status.st_mode):
                        found.setdefault(status.st_ino, []).append(descriptor)
    return found


def _may_lock(descriptor: int) -> bool:
    """Return whether a descriptor is open for writing, or has a lock. Only Linux can deny that."""
    try:
        with open(f"/proc/self/fdinfo/{descriptor}", "rb") as file:
            fields = dict(line.split(b":", 1) for line in file)
    except FileNotFoundError:
        return True
    return b"lock" in fields or bool(int(fields[b"flags"], 8) & (os.O_WRONLY | os.O_RDWR))


@contextmanager
def read_by_child(path: bytes) -> Iterator[int]:
    """Yield a pipe with the content of the file at an absolute path. It ends early on an error."""
    from subprocess import DEVNULL, PIPE, Popen  # Most commands start no program.

    with Popen([b"cat", path], stdin=DEVNULL, stdout=PIPE, stderr=DEVNULL) as child:
        assert child.stdout is not None
        yield child.stdout.fileno()
