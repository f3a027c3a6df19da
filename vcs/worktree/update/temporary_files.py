"""Name the files that an update writes before it renames them, and remove those of a killed one.

They are in the working tree, because a file gets its group and its access list from the folder in
which it is created. No commit takes them; see changes.py. The file `temporary-files` in the
repository has the common start of their names, and then their folders, all separated by zero bytes.
"""

import os
import re
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from itertools import count
from stat import S_ISDIR

from pyvcs.objects.backends.base import Backend
from pyvcs.paths.tree_paths import folder_of, folders_above, join
from pyvcs.state.location import TEMPORARY_KEY
from pyvcs.worktree.disk import is_reachable
from pyvcs.worktree.worktree import Worktree

_PREFIX = re.compile(rb"\.tmp-[0-9a-f]{16}-")


class TemporaryNames:
    """Free paths for temporary files, which `remove_temporary_files` can find after a crash."""

    def __init__(self, backend: Backend, worktree: Worktree) -> None:
        self._backend = backend
        self._worktree = worktree
        self._prefix = b".tmp-%s-" % os.urandom(8).hex().encode()
        self._numbers = count()

    def reserve_beside(self, paths: Iterable[bytes]) -> None:
        """Record the nearest folder that exists above each path, before you create anything."""
        is_folder = cache(self._worktree.is_folder)
        one_per_folder = {folder_of(path): path for path in paths}.values()
        folders = {next(filter(is_folder, folders_above(path))) for path in one_per_folder}
        if folders:
            self._backend.append(TEMPORARY_KEY, b"\0".join([self._prefix, *sorted(folders)]), at=0)

    def next_in(self, folder: bytes) -> bytes:
        """Return a new path in one of those folders, or in a temporary folder there."""
        return join(folder, b"%s%d.tmp" % (self._prefix, next(self._numbers)))


def remove_temporary_files(backend: Backend, worktree: Worktree) -> None:
    """Remove the files and folders that have got their paths from the last `TemporaryNames`."""
    prefix, *folders = (backend.read(TEMPORARY_KEY) or b"").split(b"\0")
    if _PREFIX.fullmatch(prefix):
        paths = list(map(worktree.absolute, filter(is_reachable, folders)))
        if not all(os.path.isdir(path) and not os.path.islink(path) for path in paths):
            paths = [path for path, _, _ in os.walk(worktree.root)]  # You have moved a folder.
        for path in paths:
            with suppress(OSError):  # A folder that has become read-only must block no command.
                _remove_from(path, prefix)
    backend.delete(TEMPORARY_KEY, durable=False)


def _remove_from(folder: bytes, prefix: bytes) -> None:
    for name in os.listdir(folder):
        if name.startswith(prefix):
            path = os.path.join(folder, name)
            if S_ISDIR(os.lstat(path).st_mode):
                _remove_from(path, prefix)
                os.rmdir(path)
            else:
                os.unlink(path)
