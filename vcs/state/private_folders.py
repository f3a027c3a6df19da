"""Recognize the folders whose content is only for you. Commits don't record permissions."""

from __future__ import annotations

import os
import stat
import sys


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
