"""Recognize the folders whose content is only for you. Commits don't record permissions."""

from __future__ import annotations

import os
import stat
import sys
from contextlib import suppress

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

    A folder that exists stays as it is, and one inside the folder of a group is left to the caller,
    so that the umask decides.
    """
    parent = os.path.dirname(os.path.abspath(path))
    with suppress(OSError):  # The caller reports that, when it creates the folder itself.
        os.makedirs(parent, exist_ok=True)
        if not os.stat(parent).st_mode & stat.S_ISGID:
            os.mkdir(path, stat.S_IRWXU)
