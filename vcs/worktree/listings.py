"""Tell names apart on a disk that finds one file under several names.

Idea.        Don't ask the disk whether a name exists, but whether its folder lists it. Then
             `readme.md` is gone once it is renamed to `README.md`, as on any other disk.
Cost.        One `listdir` for each folder, and another one if a file has appeared since.
"""

from __future__ import annotations

import os
from collections.abc import Callable

from pyvcs.objects.tree import folded
from pyvcs.worktree.disk import ABSENT, likeness


class Listings:
    """The names in the folders of a working tree. `absolute` returns the full path of a folder."""

    def __init__(self, absolute: Callable[[bytes], bytes]) -> None:
        self._absolute = absolute
        self._folders: dict[bytes, dict[str, list[bytes]]] = {}

    def forget(self) -> None:
        """List folders again from now on, because names were removed or changed."""
        self._folders.clear()

    def name_for(self, path: bytes) -> bytes | None:
        """Return the listed name that has the place of the last name of `path`, or None if free.

        This is the name itself, another spelling of it, or a name that the disk confuses with it.
        It is b"" if `path` is the short name of some other file, such as `PROGRA~1`.
        """
        folder, _, name = path.rpartition(b"/")
        key = likeness(name)
        known = self._folders.get(folder)
        if known is None or (key not in known and os.path.lexists(self._absolute(path))):
            self._folders[folder] = self._list(folder)
        similar = self._folders[folder].get(key, [])
        if name in similar:
            return name
        spellings = [each for each in similar if folded(each) == folded(name)]
        if spellings:
            return spellings[0]
        if (similar or b"~" in name) and os.path.lexists(self._absolute(path)):
            return similar[0] if similar else b""
        return None

    def _list(self, folder: bytes) -> dict[str, list[bytes]]:
        found: dict[str, list[bytes]] = {}
        try:
            for name in os.listdir(self._absolute(folder)):
                found.setdefault(likeness(name), []).append(name)
        except OSError as error:
            if error.errno not in ABSENT:
                raise
        return found
