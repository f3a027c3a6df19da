"""Remember the files inside ignored folders, however many there are, for ignored_moves.py.

Idea.        A file can't leave a folder without changing the stat of that folder. So the listing of
             each folder stays packed, and is unpacked only if that stat has changed.
Cost.        One `lstat` for each ignored folder, and none for the files of an unchanged one. The
             listings take about 60 bytes for each file. They are spread over several cache files,
             so that a busy folder doesn't make each poll write all of them.
Format.      Each file in the folder `ignored-folders` maps paths to the fields of `_Listing`.
"""

import marshal
import os
import re
import time
from collections import deque
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from functools import cached_property
from stat import S_ISDIR
from typing import Final, NamedTuple
from zlib import crc32

from pyvcs.objects.backends.base import Backend
from pyvcs.paths.tree_paths import base_name, join
from pyvcs.state.cache_file import read_cache, with_checksum
from pyvcs.worktree.worktree import Numbers, Worktree, belongs_to_repository

FOLDER_SIZE = -1
"""The size in the stat of every folder."""

_KEYS = [f"ignored-folders/{number}" for number in range(16)]
_MAGIC = b"pyvcsIL\x01"
_MARSHAL = 2  # Equal values have equal bytes in this format.

_MODIFIED: Final = 0
_SIZE: Final = 2
_RACY_NS = 2 * 10**9
"""A folder that has changed this recently can change again without getting another time."""

TOOL_FOLDERS = frozenset(
    b"node_modules bower_components vendor .venv venv site-packages .tox .nox __pycache__"
    b" build _build dist out target site _site public .next .nuxt .cache cache".split()
)
_TOOL_MARKERS = (b"pyvenv.cfg", b"CACHEDIR.TAG")

_UNFINISHED = rb"(?i)[^/]\.(te?mp|(file)?part|partial|\w*download(ing)?|incomplete|!qb|crswap)$"


def is_tool_folder(worktree: Worktree, folder: bytes) -> bool:
    """Return whether a folder has packages, or the results of a build, by its name or a marker."""
    if base_name(folder) in TOOL_FOLDERS:
        return True
    return any(listed_stat(worktree, join(folder, marker)) for marker in _TOOL_MARKERS)


def is_unfinished(path: bytes) -> bool:
    """Return whether a name is that of a download or an export that is still being written."""
    return re.search(_UNFINISHED, path) is not None


def listed_stat(worktree: Worktree, path: bytes) -> Numbers | None:
    """Return the stat of a file or folder, or None if it is gone."""
    try:
        return _numbers(os.lstat(worktree.absolute(path)))
    except OSError:
        return None


def _numbers(status: os.stat_result) -> Numbers:
    size = FOLDER_SIZE if S_ISDIR(status.st_mode) else status.st_size
    return status.st_mtime_ns, status.st_ctime_ns, size, status.st_ino


def statuses_in(worktree: Worktree, folder: bytes) -> Iterator[tuple[bytes, os.stat_result]]:
    """Yield each name in a folder with its `lstat`, as far as they can be read."""
    with suppress(OSError):
        prefix = join(folder, b"")
        for name in os.listdir(worktree.absolute(folder)):
            try:
                yield name, os.lstat(worktree.absolute(prefix + name))
            except OSError:  # It is gone by now.
                continue


class _Listing(NamedTuple):
    stat: Numbers | None
    """That of the folder, or None if it can't show whether the listing is still valid."""
    subfolders: list[bytes]
    length: int
    packed: bytes
    """The stats of its files and subfolders, by name."""

    def entries(self, folder: bytes) -> dict[bytes, Numbers]:
        prefix = join(folder, b"")
        return {prefix + name: stat for name, stat in marshal.loads(self.packed).items()}


def _listing(stat: Numbers | None, by_name: dict[bytes, Numbers]) -> _Listing:
    subfolders = [name for name in by_name if by_name[name][_SIZE] == FOLDER_SIZE]
    return _Listing(stat, subfolders, len(by_name), marshal.dumps(by_name, _MARSHAL))


class IgnoredFolders:
    """The listings of the last poll, as one scan reads them. `save` writes what has changed."""

    def __init__(self, worktree: Worktree, backend: Backend) -> None:
        self._worktree = worktree
        self._backend = backend
        self._new: dict[bytes, _Listing] = {}

    @cached_property
    def _old(self) -> dict[bytes, _Listing]:
        parts = (read_cache(self._backend, key, _MAGIC) or {} for key in _KEYS)
        return {folder: _Listing(*fields) for part in parts for folder, fields in part.items()}

    @cached_property
    def _changed(self) -> set[bytes]:
        return {
            folder
            for folder, listing in self._old.items()
            if listing.stat is None or listing.stat != listed_stat(self._worktree, folder)
        }

    @cached_property
    def may_have_left(self) -> dict[bytes, Numbers]:
        """What the last poll has found in the folders that have changed since, by path."""
        entries: dict[bytes, Numbers] = {}
        for folder in self._changed:
            entries |= self._old[folder].entries(folder)
        return entries

    def follow(self, folders: Collection[bytes], limit: float) -> None:
        """List some `folders` and all below them, upper levels first, for `limit` files in all."""
        waiting = deque(folders)
        while waiting and limit > 0:
            folder = waiting.popleft()
            is_known = folder in self._old and folder not in self._changed
            listing = self._new[folder] = self._old[folder] if is_known else self._list(folder)
            limit -= listing.length
            waiting += (join(folder, name) for name in listing.subfolders)

    def _list(self, folder: bytes) -> _Listing:
        stat = listed_stat(self._worktree, folder)
        is_settled = stat is not None and time.time_ns() - stat[_MODIFIED] > _RACY_NS
        if stat is None or stat[_SIZE] != FOLDER_SIZE or is_tool_folder(self._worktree, folder):
            by_name = {}
        else:
            by_name = {
                name: _numbers(status)
                for name, status in statuses_in(self._worktree, folder)
                if not (belongs_to_repository(name) or is_unfinished(name))
            }
        return _listing(stat if is_settled else None, by_name)

    def lost(self) -> dict[bytes, Numbers]:
        """Return what the last poll has found, and `follow` hasn't, or not with the same stat."""
        lost: dict[bytes, Numbers] = {}
        for folder, old in self._old.items():
            new = self._new.get(folder)
            if new is None or new.packed != old.packed:
                now = new.entries(folder) if new else {}
                lost.update(old.entries(folder).items() - now.items())
        return lost

    def forget(self, is_found: Callable[[bytes], bool]) -> None:
        """Keep all listings, instead of calling `follow`, but without the paths that have moved."""
        self._new = dict(self._old)
        for folder in self._changed:
            entries = self._old[folder].entries(folder)
            kept = {base_name(path): stat for path, stat in entries.items() if not is_found(path)}
            self._new[folder] = _listing(None, kept)

    def save(self) -> None:
        """Write the cache files whose listings have changed."""
        old, new = self._old, self._new
        changed = (each for each in old.keys() | new.keys() if old.get(each) != new.get(each))
        for key in set(map(_key_of, changed)):
            part = {folder: tuple(new[folder]) for folder in new if _key_of(folder) == key}
            self._backend.append(key, with_checksum(_MAGIC, part), at=0, durable=False)


def _key_of(folder: bytes) -> str:
    return _KEYS[crc32(folder) % len(_KEYS)]
