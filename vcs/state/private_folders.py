"""Recognize the folders whose content is only for you."""

import os
import stat
import sys
from contextlib import suppress

from pyvcs.state.access_lists import OWNER_ONLY_LISTS, read_access_lists, write_access_lists
from pyvcs.state.trust import upwards


def is_own_home(folder: bytes) -> bool:
    """Return whether a folder is your home folder, and you don't share it with a group.

    Under `sudo -E` it isn't yours: what only root may read would lock its owner out.
    """
    if sys.platform == "win32":
        return False
    try:
        status, home = os.stat(folder), os.stat(os.path.expanduser("~"))
    except OSError:
        return False
    is_yours = status.st_uid == os.geteuid() and not status.st_mode & stat.S_ISGID
    return is_yours and os.path.samestat(status, home)


def is_open_to_all(path: bytes) -> bool:
    """Return whether a folder exists, and every account can enter it and all folders above it."""
    try:
        modes = [os.stat(folder).st_mode for folder in upwards(os.path.realpath(path))]
    except OSError:
        return False
    return sys.platform != "win32" and all(mode & stat.S_IXOTH for mode in modes)


def create_closed(path: str) -> None:
    """Create a folder only for you, for a copy of a history.

    One inside the folder of a group is left to the caller, so that the umask decides. An empty
    folder of yours is closed, too, unless you have evidently opened it for others.
    """
    parent = os.path.dirname(os.path.abspath(path))
    with suppress(OSError):  # The caller reports that, when it creates the folder itself.
        os.makedirs(parent, exist_ok=True)
        if not os.stat(parent).st_mode & stat.S_ISGID:
            os.mkdir(path, stat.S_IRWXU)
            if sys.platform == "win32":  # Python's list names the owner, who may not be you.
                write_access_lists(OWNER_ONLY_LISTS, os.fsencode(path), -1)
    with suppress(OSError):
        if not os.listdir(path):
            close_unless_opened(path)


def close_unless_opened(path: str) -> None:
    """Close a folder of yours to other accounts, if it has just the rights that `mkdir` gives."""
    with suppress(OSError):  # Some disks have no permissions.
        if _is_as_mkdir_left_it(path):
            os.chmod(path, stat.S_IRWXU)


def _is_as_mkdir_left_it(path: str) -> bool:
    if sys.platform == "win32":
        return False
    status = os.stat(path)
    is_yours = (status.st_uid, status.st_gid) == (os.geteuid(), os.getegid())
    if not is_yours or not status.st_mode & (stat.S_IRWXG | stat.S_IRWXO):
        return False
    if read_access_lists(os.fsencode(os.path.realpath(path))):
        return False
    return stat.S_IMODE(status.st_mode) == default_mode(path)


def default_mode(folder: str) -> int:
    """Return the mode of what we create in a folder. To read the umask, we'd have to change it."""
    probe = os.path.join(folder, f"tmp-{os.urandom(8).hex()}")
    descriptor = os.open(probe, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o777)
    try:
        return stat.S_IMODE(os.fstat(descriptor).st_mode)
    finally:
        os.close(descriptor)
        with suppress(FileNotFoundError):  # `gc` sweeps such files.
            os.unlink(probe)
