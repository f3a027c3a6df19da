"""Read who may use a file or folder, and give a new one the same permissions."""

import os
import stat
import sys
from contextlib import suppress
from typing import NamedTuple

from pyvcs.objects.progress import log_warning
from pyvcs.paths.path_text import in_quotes
from pyvcs.state.access_lists import (
    OWNER_ONLY_LISTS,
    AccessLists,
    read_access_lists,
    write_access_lists,
)

OWNER_ONLY = 0o700
EVERYONE = 0o777
EXECUTE = 0o111
_READ = 0o444
_SHARED_FOLDER = stat.S_ISGID | stat.S_ISVTX
_UNCHANGED = -1


class Permissions(NamedTuple):
    """The mode of a file or folder, and the ids of its owner and group."""

    mode: int
    owner: int
    group: int
    access_lists: AccessLists = ()
    """With a list, the bits of the group are only a limit for its entries on Linux, so the mode
    alone would let the whole group in."""

    @classmethod
    def of(cls, path: str | bytes, status: os.stat_result) -> Permissions:
        """Return the permissions at a path. `status` is the result of its `lstat`."""
        lists = read_access_lists(os.fsencode(path))
        return cls(status.st_mode, status.st_uid, status.st_gid, lists)

    @property
    def is_restricted(self) -> bool:
        """Whether some account may be unable to read it."""
        needed = 0o055 if stat.S_ISDIR(self.mode) else 0o044
        return self.mode & needed != needed or bool(self.access_lists)


OWNER_ONLY_FILE = Permissions(0o600, _UNCHANGED, _UNCHANGED, OWNER_ONLY_LISTS)
OWNER_ONLY_FOLDER = Permissions(stat.S_IFDIR | OWNER_ONLY, _UNCHANGED, _UNCHANGED)


def copy_permissions(
    old: Permissions, path: bytes, descriptor: int, *, is_executable: bool, name: bytes
) -> None:
    """Give a new file or folder the permissions of an old one, but not its executable bit.

    Create it only for its owner, so that nobody else can open it before this call, and write to it
    afterwards. Windows needs no `descriptor`. A warning calls it by the `name` that it will get.
    """
    if sys.platform == "linux" and old.group == _UNCHANGED:
        return  # Here, its mode also keeps out those whom its inherited list would let in.
    has_group = _set_group(descriptor, old.group)  # first, since a list lets the group in
    has_lists = write_access_lists(old.access_lists, path, descriptor)
    if not has_lists:
        log_warning(
            f"could not give {in_quotes(name)} its access control list; check who can read it"
        )
    if sys.platform != "win32" and old.group != _UNCHANGED:
        bits = _with_executable_bit(old.mode & EVERYONE, is_executable=is_executable)
        if stat.S_ISDIR(old.mode):
            bits |= old.mode & _SHARED_FOLDER
        if not has_group:  # Both groups then get only what the old group and all others had.
            common = (bits >> 3) & bits & stat.S_IRWXO
            bits = bits & ~(stat.S_IRWXG | stat.S_IRWXO) | common << 3 | common
        if not has_lists:
            bits &= ~(stat.S_IRWXG | stat.S_IRWXO)
        with suppress(OSError):  # some disks have no permissions
            os.fchmod(descriptor, bits)
        with suppress(OSError):  # only root may do this, and would otherwise lock the owner out
            os.fchown(descriptor, old.owner, _UNCHANGED)


def _set_group(descriptor: int, group: int) -> bool:
    if sys.platform != "win32" and group != _UNCHANGED:
        with suppress(OSError):
            os.fchown(descriptor, _UNCHANGED, group)
            return True
    return False


def _with_executable_bit(bits: int, *, is_executable: bool) -> int:
    was_executable = bool(bits & stat.S_IXUSR)
    if is_executable == was_executable:
        return bits
    if not is_executable:
        return bits & ~EXECUTE
    executable_for_readers = (bits & _READ) >> 2
    return bits | executable_for_readers | stat.S_IXUSR
