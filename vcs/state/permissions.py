"""Read who may use a file or folder, and give a new one the same permissions."""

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
_ACCESS_LISTS = ("system.posix_acl_access", "system.posix_acl_default")
_UNCHANGED = -1


class Permissions(NamedTuple):
    """The mode of a file or folder, and the ids of its owner and group."""

    mode: int
    owner: int
    group: int
    access_lists: tuple[tuple[str, bytes], ...] = ()
    """The extended attributes in which Linux keeps them. With a list, the bits of the group are
    only a limit for its entries, so the mode alone would let the whole group in."""

    @classmethod
    def of(cls, path: str | bytes, status: os.stat_result) -> Permissions:
        """Return the permissions at a path. `status` is the result of its `lstat`."""
        lists: tuple[tuple[str, bytes], ...] = ()
        if sys.platform == "linux":
            with suppress(OSError):  # The disk may have no lists.
                names = os.listxattr(path, follow_symlinks=False)
                lists = tuple(
                    (name, os.getxattr(path, name, follow_symlinks=False))
                    for name in _ACCESS_LISTS
                    if name in names
                )
        return cls(status.st_mode, status.st_uid, status.st_gid, lists)

    @property
    def is_restricted(self) -> bool:
        """Whether some account may be unable to read it."""
        needed = 0o055 if stat.S_ISDIR(self.mode) else 0o044
        return self.mode & needed != needed or bool(self.access_lists)


OWNER_ONLY_FILE = Permissions(0o600, _UNCHANGED, _UNCHANGED)
OWNER_ONLY_FOLDER = Permissions(stat.S_IFDIR | OWNER_ONLY, _UNCHANGED, _UNCHANGED)


def copy_permissions(old: Permissions, descriptor: int, *, is_executable: bool) -> None:
    """Give a new file or folder the permissions of an old one, but not its executable bit.

    Create it only for its owner, so that nobody else can open it before this call.
    """
    if sys.platform != "win32" and old.group != _UNCHANGED:
        bits = _with_executable_bit(old.mode & EVERYONE, is_executable=is_executable)
        if stat.S_ISDIR(old.mode):
            bits |= old.mode & _SHARED_FOLDER
        try:
            os.fchown(descriptor, _UNCHANGED, old.group)
        except OSError:  # Both groups then get only what the old group and all others had.
            common = (bits >> 3) & bits & stat.S_IRWXO
            bits = bits & ~(stat.S_IRWXG | stat.S_IRWXO) | common << 3 | common
        if not _set_access_lists(descriptor, dict(old.access_lists)):
            bits &= ~(stat.S_IRWXG | stat.S_IRWXO)
        with suppress(OSError):  # some disks have no permissions
            os.fchmod(descriptor, bits)
        with suppress(OSError):  # only root may do this, and would otherwise lock the owner out
            os.fchown(descriptor, old.owner, _UNCHANGED)


def _set_access_lists(descriptor: int, lists: dict[str, bytes]) -> bool:
    """Replace the lists that a new file has inherited. Return whether it has got all `lists`."""
    if sys.platform == "linux":
        for name in _ACCESS_LISTS:
            try:
                if name in lists:
                    os.setxattr(descriptor, name, lists[name])
                else:
                    os.removexattr(descriptor, name)
            except OSError:
                if name in lists:
                    return False
    return True


def _with_executable_bit(bits: int, *, is_executable: bool) -> int:
    was_executable = bool(bits & stat.S_IXUSR)
    if is_executable == was_executable:
        return bits
    if not is_executable:
        return bits & ~EXECUTE
    executable_for_readers = (bits & _READ) >> 2
    return bits | executable_for_readers | stat.S_IXUSR
