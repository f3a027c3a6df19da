"""Find the files and folders that you have closed to other accounts."""

from __future__ import annotations

import os
import stat
import sys
from collections.abc import Iterable
from struct import iter_unpack

from pyvcs.paths.tree_paths import path_prefixes
from pyvcs.state.location import FORMAT_KEY
from pyvcs.state.private_folders import default_mode, is_own_home
from pyvcs.worktree.worktree import Worktree

_NOTHING_FOR_THE_GROUP = (4, 0)
"""The tag and the rights of that entry in an access control list."""


def private_among(worktree: Worktree, paths: Iterable[bytes]) -> list[bytes]:
    """Return those of the paths and of their folders that only their owner may use.

    The working tree itself is `b""`.

    A umask that closes every file says nothing about one of them, so the result is then empty.
    The other machine's umask decides, and a web server there can still read its pages.
    """
    # This file shows the umask of whoever created the repository. A service may have another one.
    sample = os.path.join(worktree.repository_folder, os.fsencode(FORMAT_KEY))
    if sys.platform == "win32" or _is_closed(sample):
        return []
    prefixes = {prefix for path in paths for prefix in path_prefixes(path)}
    if not is_own_home(worktree.root):  # On another machine, it may have a `public_html`.
        prefixes.add(b"")
    return [path for path in prefixes if _is_closed(worktree.absolute(path))]


def umask_closes_files(folder: bytes) -> bool:
    """Return whether what this process creates in a folder is only for you."""
    return not default_mode(os.fsdecode(folder)) & (stat.S_IRWXG | stat.S_IRWXO)


def _is_closed(path: bytes) -> bool:
    try:
        mode = os.lstat(path).st_mode
        if sys.platform == "linux" and mode & stat.S_IRWXG and not mode & stat.S_IRWXO:
            # With an access control list, the group's bits are only a limit for its entries.
            entries = os.getxattr(path, "system.posix_acl_access", follow_symlinks=False)[4:]
            return _NOTHING_FOR_THE_GROUP in (each[:2] for each in iter_unpack("<HHI", entries))
        return not mode & (stat.S_IRWXG | stat.S_IRWXO)
    except OSError:
        return False
