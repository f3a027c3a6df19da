"""Tell whether a program has a file open for writing. If we replaced it, later writes would vanish.

Idea.        Linux grants a read lease only while nobody has the file open for writing, in any
             account or container. Where its answer means nothing, look at the open files of the
             processes that we may inspect: only the owner of a file gets a lease, and network disks
             may refuse any.
Cost.        One `open` for each file. At most one look at all processes.
Not handled. Other systems, and programs on other machines.
"""

from __future__ import annotations

import os
import sys
from contextlib import suppress
from functools import cached_property
from glob import iglob
from stat import S_IWUSR


class Writers:
    """The programs that write to files. Make a new one for each update, because it caches them."""

    def have_open(self, path: bytes) -> bool:
        """Return whether we can see that the file at an absolute path is open for writing."""
        error = lease_error(path)
        if error is None or sys.platform != "linux":
            return False
        folder, name = os.path.split(path)
        real_path = os.path.join(os.path.realpath(folder), name)
        if isinstance(error, BlockingIOError) and _is_on_local_disk(real_path):
            return True
        return real_path in self._visible_files

    @cached_property
    def _visible_files(self) -> set[bytes]:
        """The files that the processes which we may inspect have open for writing."""
        paths = set()
        for descriptor in iglob(b"/proc/[0-9]*/fd/*"):
            with suppress(OSError):
                if os.lstat(descriptor).st_mode & S_IWUSR:
                    paths.add(os.readlink(descriptor))
        return paths


def lease_error(path: bytes) -> OSError | None:
    """Try to get a read lease, which proves that no program has the file open for writing.

    Only Linux has leases, and only for your own files. A writer causes BlockingIOError.
    """
    if sys.platform != "linux":
        return OSError("there are no leases")
    # Windows has no fcntl, and most commands don't need signal.
    import fcntl
    import signal

    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
            # A writer that comes now causes a signal. The default, SIGIO, would end this process.
            fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
    except OSError as error:
        return error
    return None


def _is_on_local_disk(path: bytes) -> bool:
    from pyvcs.worktree.mounts import mounts_of  # It loads pathlib, which would slow `status`.

    mounts = mounts_of(os.fsdecode(path))
    return bool(mounts) and not any(mount.is_shared for mount in mounts)
