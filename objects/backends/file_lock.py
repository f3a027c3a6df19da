"""Lock a file against other processes and threads.

The lock is one of the operating system, which releases it when its process ends. Some network disks
have no such locks. There, the lock is a folder next to the file, which a killed process leaves
behind, like git's lock files.
"""

import errno
import os
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial

from pyvcs.errors import Locked, NoLocks
from pyvcs.objects.backends.folder import Folder

if sys.platform == "win32":
    import msvcrt
else:
    import fcntl

WAIT_SECONDS = 10.0
"""Seconds to wait for another process."""

_FIRST_PAUSE = 0.001
_MAX_PAUSE = 0.01  # A program that saves in a loop frees the lock only for moments, so try often.
_FAR_BEYOND = 1 << 40  # Windows can't read or write locked bytes, so lock one that doesn't exist
_UNSUPPORTED = (errno.ENOLCK, errno.ENOSYS, errno.ENOTSUP, errno.EOPNOTSUPP, errno.EINVAL)


@contextmanager
def locked(folder: Folder, name: str, *, timeout: float) -> Iterator[int]:
    """Hold the lock on a file, which is created if necessary, and yield its descriptor.

    Raises Locked after `timeout` seconds. The error quotes the file, where the holder may say who
    it is. A lock that may be stale gets no more than WAIT_SECONDS.
    """
    with ExitStack() as stack:
        descriptor = folder.open(name, os.O_RDWR | os.O_CREAT)
        stack.callback(os.close, descriptor)
        try:
            _wait(partial(try_lock, descriptor), descriptor, timeout, "wait until it is done")
        except NoLocks:
            marker = f"{name}.held"
            advice = (
                f"wait until it is done; if it was killed, remove the folder {folder.path(marker)}"
            )
            _wait(
                partial(_try_create, folder, marker), descriptor, min(timeout, WAIT_SECONDS), advice
            )
            stack.callback(folder.remove_folder, marker)
        yield descriptor


def try_lock(descriptor: int) -> bool:
    """Take the lock on an open file if it is free, and return whether we have it now.

    Closing the file releases it. Raises NoLocks.
    """
    if sys.platform == "win32":
        os.lseek(descriptor, _FAR_BEYOND, os.SEEK_SET)
        try:
            msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
        except OSError:  # under wine, its number means nothing
            return False
        finally:
            os.lseek(descriptor, 0, os.SEEK_SET)
    else:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            if error.errno in _UNSUPPORTED:
                raise NoLocks("this disk has no locks") from error
            if error.errno not in (errno.EAGAIN, errno.EACCES):
                raise
            return False
    return True


def lock_until_exit(descriptor: int) -> bool:
    """Take a record lock on an open file. Return False if another process has one.

    Unlike the lock of `try_lock`, it survives `exec`, but no child inherits it. Closing any
    descriptor of the file releases it. Where there are no such locks, nobody has one.
    """
    if sys.platform != "win32":
        try:
            fcntl.lockf(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            return error.errno not in (errno.EAGAIN, errno.EACCES)
    return True


def wait_for_exit(descriptor: int, *, timeout: float) -> None:
    """Take that record lock. Raises Locked, as `locked` does, after `timeout` seconds."""
    _wait(partial(lock_until_exit, descriptor), descriptor, timeout, "wait until it is done")


def _try_create(folder: Folder, name: str) -> bool:
    with suppress(FileExistsError):
        folder.make_folder(name)
        return True
    return False


def _wait(attempt: Callable[[], bool], descriptor: int, timeout: float, advice: str) -> None:
    end = time.monotonic() + timeout
    pause = _FIRST_PAUSE
    while not attempt():
        if time.monotonic() >= end:
            raise Locked(
                f"the repository is in use by {_holder(descriptor)}",
                hint=f"{advice}, and try again",
            )
        time.sleep(pause)
        pause = min(2 * pause, _MAX_PAUSE)


def _holder(descriptor: int) -> str:
    """Return who holds the lock, according to the file."""
    with suppress(OSError):
        words = os.read(descriptor, 500).decode(errors="replace").strip()
        if words:
            return words
    return "another process"
