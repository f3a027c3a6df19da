"""Give a new file the permissions of the file that it replaces. Commits don't record them."""

from __future__ import annotations

import os
import stat
import sys
from contextlib import suppress
from typing import NamedTuple

OWNER_ONLY = 0o700
EVERYONE = 0o777
EXECUTE = 0o111
_READ = 0o444
_SHARED_FOLDER = stat.S_ISGID | stat.S_ISVTX
_ACCESS_LIST = "system.posix_acl_access"
_DEFAULT_LIST = "system.posix_acl_default"


class Permissions(NamedTuple):
    """Who may use a file or folder: its mode bits, and the ids of its owner and group."""

    mode: int
    owner: int
    group: int

    @classmethod
    def of(cls, status: os.stat_result) -> Permissions:
        """Return the permissions in the result of `stat`."""
        return cls(status.st_mode, status.st_uid, status.st_gid)


OWNER_ONLY_FILE = Permissions(0o600, owner=-1, group=-1)
"""For a file that only you may read. An id of -1 leaves the owner or the group as it is."""


def copy_permissions(old: Permissions, descriptor: int, *, is_executable: bool) -> None:
    """Give a file the owner, group and permissions of an old one, but not its executable bit.

    If the group can't be set, the new group gets no more rights than all other users.
    """
    if sys.platform != "win32":
        bits = _with_executable_bit(old.mode & EVERYONE, is_executable=is_executable)
        if stat.S_ISDIR(old.mode):
            bits |= old.mode & _SHARED_FOLDER
        try:
            os.fchown(descriptor, -1, old.group)
        except OSError:
            rights_of_others = (bits & stat.S_IRWXO) << 3
            bits &= ~stat.S_IRWXG | rights_of_others
        with suppress(OSError):  # some disks have no permissions
            os.fchmod(descriptor, bits)
        with suppress(OSError):  # only root may do this, and would otherwise lock the owner out
            os.fchown(descriptor, old.owner, -1)


def copy_access_list(old: bytes, new: bytes) -> None:
    """Give a file the access control list of an old one, or none, and keep its mode.

    With a list, the group's bits are only a limit. Without it, the whole group would get them.
    """
    if sys.platform != "linux":
        return
    with suppress(OSError):  # The disk may have no lists.
        mode = stat.S_IMODE(os.stat(new).st_mode)
        if _ACCESS_LIST in os.listxattr(old, follow_symlinks=False):
            os.setxattr(new, _ACCESS_LIST, os.getxattr(old, _ACCESS_LIST, follow_symlinks=False))
            os.chmod(new, mode)
        elif _ACCESS_LIST in os.listxattr(new):
            os.removexattr(new, _ACCESS_LIST)


def create_as_if_in(folder: bytes, path: bytes, bits: int) -> int | None:
    """Create a file with the group and the list that another `folder` hands down, and open it.

    Returns None if that folder hands down nothing, or if the system can't do this.
    """
    if sys.platform != "linux":
        return None
    with suppress(OSError):
        if os.stat(folder).st_mode & stat.S_ISGID or _DEFAULT_LIST in os.listxattr(folder):
            descriptor = os.open(folder, os.O_TMPFILE | os.O_WRONLY, bits)
            try:  # Only with a `dir_fd` does every Python follow the link.
                os.link(f"/proc/self/fd/{descriptor}", path, src_dir_fd=descriptor)
            except OSError:
                os.close(descriptor)
                raise
            return descriptor
    return None


def _with_executable_bit(bits: int, *, is_executable: bool) -> int:
    was_executable = bool(bits & stat.S_IXUSR)
    if is_executable == was_executable:
        return bits
    if not is_executable:
        return bits & ~EXECUTE
    executable_for_readers = (bits & _READ) >> 2
    return bits | executable_for_readers | stat.S_IXUSR
