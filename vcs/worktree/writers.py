"""Tell whether a program has a file open for writing. If we replaced it, later writes would vanish.

Idea.        Linux grants a read lease only while nobody has the file open for writing, in any
             account or container. Where its answer means nothing, look at the open files of the
             processes that we may inspect: only the owner of a file gets a lease, and network disks
             may refuse any. On macOS and other systems, ask `lsof` for those files.
Cost.        One `open` for each file. At most one look at all processes.
Not handled. Programs on other machines. Windows itself refuses to replace most open files.
"""

import os
import sys
from contextlib import suppress
from functools import cached_property
from glob import iglob
from stat import S_IWUSR
lazy import signal
lazy import subprocess

from pyvcs.worktree.own_files import OwnFiles
lazy from pyvcs.worktree.mounts import mounts_of

MAX_LSOF_SECONDS = 20
_LSOF = "/usr/sbin/lsof"
"""Where macOS has it. The PATH of a service may lack that folder."""


class Writers:
    """The programs that write to files. Make a new one for each update, because it caches them."""

    def __init__(self) -> None:
        self._own_files = OwnFiles()

    def have_open(self, path: bytes) -> bool:
        """Return whether we can see that the file at an absolute path is open for writing."""
        return self._is_open(path) is True

    def have_closed(self, path: bytes) -> bool:
        """Return whether we can see that it is not."""
        return self._is_open(path) is False

    def _is_open(self, path: bytes) -> bool | None:
        """Return whether a file is open for writing, or None if we can't tell."""
        try:
            status = os.lstat(path)
        except OSError:
            return None
        if sys.platform != "linux":
            listed = self._listed_files
            return None if listed is None else (status.st_dev, status.st_ino) in listed
        if self._own_files.has(path, status.st_ino):  # To ask for a lease, we'd have to open it.
            return True
        error = _lease_error(path)
        if error is None:
            return False
        folder, name = os.path.split(path)
        real_path = os.path.join(os.path.realpath(folder), name)
        if isinstance(error, BlockingIOError) and _is_on_local_disk(real_path):
            return True
        return True if real_path in self._visible_files else None

    @cached_property
    def _listed_files(self) -> set[tuple[int, int]] | None:
        """The device and inode of each file that `lsof` lists for writing; None if that fails."""
        if os.name == "nt":
            return None
        # These options save the time for names of hosts, ports and users, and for mapped files.
        options = ["-w", "-n", "-P", "-l", "-d", "^txt,^mem", "-F", "faDi"]
        try:
            done = subprocess.run(
                [_LSOF if os.path.exists(_LSOF) else "lsof", *options],
                stdin=subprocess.DEVNULL,
                capture_output=True,
                timeout=MAX_LSOF_SECONDS,
                check=False,  # It also fails if it can't inspect one of the processes.
            )
        except OSError, subprocess.TimeoutExpired:
            return None
        return _parse_lsof(done.stdout) if done.stdout else None

    @cached_property
    def _visible_files(self) -> set[bytes]:
        """The files that the processes which we may inspect have open for writing."""
        paths = set()
        for descriptor in iglob(b"/proc/[0-9]*/fd/*"):
            with suppress(OSError):
                if os.lstat(descriptor).st_mode & S_IWUSR:
                    paths.add(os.readlink(descriptor))
        return paths


def _parse_lsof(output: bytes) -> set[tuple[int, int]]:
    r"""Return the files with write access. Each line is a field, and `f` begins a file.

    >>> _parse_lsof(b"p7\nf0\nar\nD0x10\ni5\nf3\nau\nD0x10\ni6\nf4\naw\n")
    {(16, 6)}
    """
    files = set()
    for record in output.split(b"\nf"):
        fields = {line[:1]: line[1:] for line in record.split(b"\n")[1:]}
        if fields.get(b"a") in (b"w", b"u"):
            with suppress(KeyError, ValueError):  # Pipes and sockets lack these numbers.
                files.add((int(fields[b"D"], 16), int(fields[b"i"])))
    return files


def _lease_error(path: bytes) -> OSError | None:
    """Try to get a read lease, which proves that no program has the file open for writing.

    Only Linux has leases, and only for your own files. A writer causes BlockingIOError.
    """
    if sys.platform != "linux":
        return OSError("there are no leases")
    # Windows has no fcntl, and most commands don't need signal.
    import fcntl

    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
            # A writer that comes now causes a signal. The default, SIGIO, would end this process.
            fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
    except OSError as error:
        return error
    return None


def _is_on_local_disk(path: bytes) -> bool:
    mounts = mounts_of(os.fsdecode(path))
    return bool(mounts) and not any(mount.is_shared for mount in mounts)
