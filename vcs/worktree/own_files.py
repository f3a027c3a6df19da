"""Read a file that this process is using, without opening it here.

When a process closes any descriptor of a file, it loses all its locks on that file (fcntl(2)). If
a program has a SQLite database open, and asks us for its status, our read would unlock the
database, and rows would be lost. So another process reads such a file for us. And if a thread opens
a file while we read it, we keep our descriptor until that thread is done with the file.

Cost.        One `fstat` for each descriptor of this process, before the first file is read. That is
             repeated for at most a twentieth of the time.
Not handled. A file that another thread has opened and locked since the last of these looks. No
             system call closes a descriptor only if the process has no lock. A write lease would
             keep other threads out meanwhile, but it makes the `open` of other programs fail if
             they use O_NONBLOCK. A thread with its own table of descriptors has its own locks, but
             Python may finalize any file object in it. And `cat` for every file takes 300 times as
             long as a small read, and removes the mark of an unread file (unread.py).
"""

import os
import stat
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
lazy from subprocess import DEVNULL, PIPE, Popen

_REUSE_FACTOR = 20
"""How much longer we use a list of descriptors than it took to make. A server has thousands."""

_unclosed: list[int] = []
"""The descriptors that we are done with, but whose files were in use then."""

without_locks: set[int] = set()
"""Descriptors that only keep a file in reach. Remove one from here before you close it."""


class OwnFiles:
    """The files that this process writes to, or has locked. Make a new one for each operation."""

    def __init__(self) -> None:
        self._descriptors: dict[int, list[int]] = {}  # by inode
        self._expiry = float("-inf")

    def has(self, path: bytes, inode: int) -> bool:
        """Return whether we must not open the file at an absolute path, which has this inode."""
        self._refresh()
        return _is_in_use(self._descriptors.get(inode, ()), path)

    def close(self, descriptor: int) -> None:
        """Close a descriptor of ours, or leave that to a later look if it could release a lock."""
        self._refresh()
        self._close_if_unused(descriptor)

    def _refresh(self) -> None:
        start = time.monotonic()
        if start > self._expiry:
            unclosed = _take_unclosed()
            self._descriptors = _descriptors_by_inode(besides=unclosed | without_locks)
            self._expiry = start + _REUSE_FACTOR * (time.monotonic() - start)
            for descriptor in unclosed:
                self._close_if_unused(descriptor)

    def _close_if_unused(self, descriptor: int) -> None:
        listed = self._descriptors.get(os.fstat(descriptor).st_ino)
        if listed and _is_in_use(set(listed) - {descriptor}, descriptor):
            _unclosed.append(descriptor)
        else:
            os.close(descriptor)


def _is_in_use(descriptors: Iterable[int], file: bytes | int) -> bool:
    """Return whether one of the descriptors may lock a file, given by its path or a descriptor."""
    for descriptor in descriptors:
        with suppress(OSError):
            if os.path.samestat(os.fstat(descriptor), os.stat(file)) and _may_lock(descriptor):
                return True
    return False


def _take_unclosed() -> set[int]:
    """Remove them one by one, so that no two threads get the same."""
    taken = set()
    with suppress(IndexError):
        while True:
            taken.add(_unclosed.pop())
    return taken


def _descriptors_by_inode(*, besides: set[int]) -> dict[int, list[int]]:
    """Return this process's open files. On Windows, a lock belongs to its handle, and is safe."""
    found: dict[int, list[int]] = {}
    if sys.platform != "win32":
        with suppress(OSError):
            for descriptor in set(map(int, os.listdir("/dev/fd"))) - besides:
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
    with Popen([b"cat", path], stdin=DEVNULL, stdout=PIPE, stderr=DEVNULL) as child:
        assert child.stdout is not None
        yield child.stdout.fileno()
