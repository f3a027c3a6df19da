"""Recognize an ignored file or folder after a move, so that a watcher doesn't send it.

Programs move files, too: to a trash folder, to a backup name, or to rotate a log. So no move
publishes a file, except from a temporary name or from the folder of a build.

Idea.        Each poll notes the stat of what is left out, also inside ignored folders. A file has
             moved if it has left its path, and its stat turns up at another one. The inode alone
             proves nothing: ext4 reuses it at once, and a move to another disk, or within
             overlayfs, makes a copy. So it must either belong to a file that existed when we saw
             it, or size and modification time must be equal.
             A file that was rewritten on its way, as by `gzip`, is recognized by its name.
Invariant.   What one poll no longer finds is kept for the next, which may be the first to see it
             at its new path.
Cost.        The scan supplies the stats of ignored files, and ignored_folders.py those of the files
             inside ignored folders. Other commands read the stats only if a file has changed, and
             only a watched folder has any.
Format.      The cache file `ignored-files` has the two fields of `_Sightings`.
"""

import math
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from itertools import chain
from typing import Final

from pyvcs.objects.backends.base import Backend
from pyvcs.paths.tree_paths import base_name, folder_of, folders_above, join, path_prefixes
from pyvcs.state.cache_file import cache_bytes, parse_cache, with_checksum
from pyvcs.worktree.birth import birth_ns
from pyvcs.worktree.ignore_rules import IgnoreRule, is_temporary, worktree_ignore
from pyvcs.worktree.ignored_folders import (
    FOLDER_SIZE,
    TOOL_FOLDERS,
    IgnoredFolders,
    is_unfinished,
    listed_stat,
)
from pyvcs.worktree.unusable_ignore_files import contains_home
from pyvcs.worktree.worktree import FileStat, Numbers, Worktree
from pyvcs.worktree.writers import Writers

MAX_HOME_FILES = 20_000
"""How far we look into the rest of a home folder, of which a list of dotfiles chooses a few files.

That rest is like the disk outside of any other watched folder. It may have millions of files, and
network drives.
"""

_KEY = "ignored-files"
_MAGIC = b"pyvcsIF\x02"

_SIZE: Final = 2
_INODE: Final = 3

_HIDDEN_WHILE_WRITTEN = rb"\.%b\.(\w{6}|sw.)"
"""rsync and some editors write `.NAME.x7Kq2a`, and then rename it to NAME."""

_BACKUP_ENDING = rb"(?i)([._-](bak|backup|old|orig|save|\d+)|\.(gz|bz2|xz|zst|lz4|lzma|zip|7z))$"

type _Sighting = tuple[bytes, Numbers]


@dataclass(frozen=True)
class _Sightings:
    seen: dict[bytes, Numbers]
    """The topmost paths that the last poll has found. A folder has the size `FOLDER_SIZE`."""
    lost: dict[bytes, Numbers]
    """What an earlier poll has found, and the last one hasn't."""

    @cached_property
    def numbers(self) -> set[int]:
        """All inodes and times. This rules out most files, and is much faster than an index."""
        return set(chain(*self.seen.values(), *self.lost.values()))


@lru_cache(maxsize=1)  # Each scan reads it, but it only changes when an ignored file does.
def _parse(content: bytes | None) -> _Sightings:
    return _Sightings(*parse_cache(_MAGIC, content) or ({}, {}))


class IgnoredMoves:
    """Where the watcher has seen ignored files, as one scan reads it.

    Only what is at or below a path that is `left_out` counts, so a commit of a file ends that.
    `births` has the inode and birth of the paths that 1.0.0rc6 has followed.
    """

    def __init__(
        self,
        worktree: Worktree,
        backend: Backend,
        left_out: Collection[bytes],
        births: Mapping[bytes, tuple[int, int]],
    ) -> None:
        self._worktree = worktree
        self._backend = backend
        self._left_out = left_out
        self._births = births
        self._folders = IgnoredFolders(worktree, backend)
        self._found: set[bytes] = set()
        """The old paths of what has turned up elsewhere."""

    # -- recognizing -----------------------------------------------------------------------------

    def has_moved_to(self, path: bytes, *, also_by_name: bool = False) -> bool:
        """Return whether the file or folder at `path` was ignored at another one."""
        now = self._stat(path) if self._stored.numbers or self._births else None
        if now is None:
            return False
        origins = list(self._origins_by_stat(path, now))
        if also_by_name and now.size != FOLDER_SIZE:
            origins += self._origins_by_name(path, now)
        unfinished = _HIDDEN_WHILE_WRITTEN % re.escape(base_name(path)) if origins else b""
        origins = [old for old in origins if not re.fullmatch(unfinished, base_name(old))]
        self._found.update(origins)
        return bool(origins)

    def _origins_by_stat(self, path: bytes, now: FileStat) -> Iterator[bytes]:
        # A folder often has the time of its newest file.
        traits = (now.inode,) if now.size == FOLDER_SIZE else (now.inode, now.modified)
        known = self._stored.numbers, self._numbers_in_folders
        if all(numbers.isdisjoint(traits) for numbers in known) and not self._births:
            return
        for old, then in self._candidates(now.inode, but=path):
            existed = 0 < birth_ns(self._worktree.absolute(path)) <= then.changed
            if existed and self._has_left(old, then):
                yield old
        for old, then in self._candidates((now.size, now.modified), but=path):
            if now.size > 0 and self._has_left(old, then):
                yield old

    def _origins_by_name(self, path: bytes, now: FileStat) -> Iterator[bytes]:
        # An editor has saved it as a new file, which was then moved, all between two polls.
        if now.changed > now.modified and base_name(path) in self._all_names:
            for old, then in self._candidates(base_name(path), but=path):
                if then.changed <= now.modified and self._stat(old) is None:
                    yield old
        # `tool.1` is a manual while `tool` stays the same. `xz` removes its input only at the end.
        stem = path
        while ending := re.search(_BACKUP_ENDING, stem):
            stem = stem[: ending.start()]
            for old, then in self._candidates(base_name(stem), but=path):
                if old == stem and (self._stat(old) != then or self._is_being_written(path)):
                    yield old

    def _is_being_written(self, path: bytes) -> bool:
        return Writers().have_open(self._worktree.absolute(path))

    def _has_left(self, old: bytes, then: FileStat) -> bool:
        now = self._stat(old)
        return now is None or now.inode != then.inode

    def _candidates(self, trait: object, *, but: bytes) -> Iterator[tuple[bytes, FileStat]]:
        for path, numbers in self._by_trait.get(trait, ()):
            if path != but and any(part in self._left_out for part in path_prefixes(path)):
                yield path, FileStat._make(numbers)

    @cached_property
    def _numbers_in_folders(self) -> set[int]:
        return set(chain(*self._folders.may_have_left.values()))

    @cached_property
    def _sightings(self) -> list[_Sighting]:
        older = {path: (0, ns, FOLDER_SIZE, inode) for path, (inode, ns) in self._births.items()}
        sources = self._stored.seen, self._folders.may_have_left, self._stored.lost, older
        return [sighting for source in sources for sighting in source.items()]

    @cached_property
    def _all_names(self) -> set[bytes]:
        return {path.rpartition(b"/")[2] for path, _ in self._sightings}

    @cached_property
    def _by_trait(self) -> dict[object, list[_Sighting]]:
        """The sightings by inode, and those of files also by name, and by size and time."""
        index: dict[object, list[_Sighting]] = {}
        for sighting in self._sightings:
            path, (modified, _changed, size, inode) = sighting
            if inode:  # Some disks report 0 for everything.
                index.setdefault(inode, []).append(sighting)
            if size != FOLDER_SIZE:
                index.setdefault((size, modified), []).append(sighting)
                index.setdefault(base_name(path), []).append(sighting)
        return index

    @cached_property
    def _stored(self) -> _Sightings:
        return _parse(cache_bytes(self._backend, _KEY))

    def _stat(self, path: bytes) -> FileStat | None:
        """Return the stat of a path, if it exists in this spelling."""
        numbers = (
            listed_stat(self._worktree, path) if self._worktree.on_disk(path) == path else None
        )
        return None if numbers is None else FileStat._make(numbers)

    # -- noting ----------------------------------------------------------------------------------

    def follow(
        self,
        topmost: Collection[bytes],
        rules: Mapping[bytes, IgnoreRule],
        stats: Mapping[bytes, Numbers],
    ) -> None:
        """Note what is left out now: the `topmost` paths, some by `rules`, and what is in them.

        The scan has already found the `stats` of some.
        """
        old = self._stored
        new = _Sightings({}, {})
        entered = set(chain.from_iterable(map(path_prefixes, set(map(folder_of, topmost)))))
        builds = self._build_folders(entered)
        folders: list[bytes] = []
        for path in topmost:
            if (stat := stats.get(path) or listed_stat(self._worktree, path)) is None:
                continue
            is_dir = stat[_SIZE] == FOLDER_SIZE
            if not is_dir and old.seen.get(path) == stat:
                new.seen[path] = stat
                continue
            is_built = path in rules and not builds.isdisjoint(folders_above(path))
            may_publish = is_built or is_temporary(path, is_dir=is_dir) or is_unfinished(path)
            if not may_publish or self._was_private(path, stat):
                new.seen[path] = stat
            if is_dir and not may_publish and path not in entered:
                folders.append(path)
        self._follow_inside(folders, rules)
        new.lost.update(self._not_found(self._folders.lost().items()))
        if new.seen != old.seen:
            changed = (each for each in old.seen.items() if new.seen.get(each[0]) != each[1])
            new.lost.update(self._not_found(changed))
        away = [each for each in old.lost.items() if each[0] in self._left_out]
        new.lost.update(self._not_found(each for each in away if each[0] not in topmost))
        if new != old:
            self._write(new)
        self._folders.save()  # Only now, so that a crash loses no file that has just left.

    def _build_folders(self, entered: Iterable[bytes]) -> set[bytes]:
        """Return those whose files are ignored one by one, as with the rule `dist/*`."""
        ignore = worktree_ignore(self._worktree)
        return {
            folder
            for folder in entered
            if base_name(folder) in TOOL_FOLDERS
            if ignore.is_ignored(join(folder, b"\0\0"), is_dir=False)
        }

    def _was_private(self, path: bytes, stat: Numbers) -> bool:
        """Return whether a temporary name is only a stop, as on the way from `pay` to `wages`."""
        if path in self._stored.seen:
            return self._stored.seen[path][_INODE] == stat[_INODE]
        return path not in self._left_out and self.has_moved_to(path)

    def _follow_inside(self, folders: list[bytes], rules: Mapping[bytes, IgnoreRule]) -> None:
        rest_of_home: dict[IgnoreRule, list[bytes]] = {}
        for folder in folders:
            rule = rules.get(folder)
            if rule and rule.is_catch_all and self._is_home:
                rest_of_home.setdefault(rule, []).append(folder)
            else:
                self._folders.follow([folder], math.inf)
        for of_rule in rest_of_home.values():
            self._folders.follow(of_rule, MAX_HOME_FILES)

    @cached_property
    def _is_home(self) -> bool:
        return contains_home(os.fsdecode(self._worktree.root))

    def forget_found(self) -> None:
        """Forget the old paths of what has turned up, now that it is committed, or on record."""
        if self._found:
            old = self._stored
            seen, lost = self._not_found(old.seen.items()), self._not_found(old.lost.items())
            self._write(_Sightings(seen, lost))
            self._folders.forget(self._is_found)
            self._folders.save()

    def _not_found(self, sightings: Iterable[_Sighting]) -> dict[bytes, Numbers]:
        return {path: stat for path, stat in sightings if not self._is_found(path)}

    def _is_found(self, path: bytes) -> bool:
        return not self._found.isdisjoint(path_prefixes(path))

    def _write(self, sightings: _Sightings) -> None:
        fields = sightings.seen, sightings.lost
        self._backend.append(_KEY, with_checksum(_MAGIC, fields), at=0, durable=False)
