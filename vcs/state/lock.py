"""The lock of a repository: only one process at a time changes it.

This is a lock on the file `lock`, see `file_lock`; the content of the file only says who holds it.
Readers don't lock. Another thread of the same process has to wait, too. A forked child shares the
lock until it closes the file or exits.
"""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from pyvcs.objects.backends.file_lock import WAIT_SECONDS, locked
from pyvcs.objects.backends.folder import Folder

LOCK_FILE = "lock"


@contextmanager
def lock(
    folder: Folder, *, command: str, timeout: float = WAIT_SECONDS, name: str = LOCK_FILE
) -> Iterator[None]:
    """Hold the lock of the repository in `folder`, or the lock on its file `name`.

    Waits up to `timeout` seconds for another process, then raises Locked, which says who holds the
    lock, and since when. The lock is not re-entrant: taking it twice raises Locked.
    """
    with locked(folder, name, timeout=timeout) as descriptor:
        _write(descriptor, f"process {os.getpid()} on {_host()}, {command}, since {_now()}\n")
        yield
        _write(descriptor, "")


def is_lock_file(folder: Folder) -> bool:
    """Return whether the file `lock` is empty or names a holder, as those of pyvcs do."""
    with open(LOCK_FILE, "rb", opener=folder.open) as file:
        return file.read(len(b"process ")) in (b"", b"process ")


def _write(descriptor: int, text: str) -> None:
    with suppress(OSError):  # this text is only informative, so a full disk doesn't matter
        os.ftruncate(descriptor, 0)
        os.lseek(descriptor, 0, os.SEEK_SET)
        os.write(descriptor, text.encode())


def _host() -> str:
    return os.uname().nodename if hasattr(os, "uname") else os.environ.get("COMPUTERNAME", "?")


def _now() -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S %z")
