"""Find the files and folders that you have closed to other accounts, and remember them."""

import os
import stat
import sys
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from functools import cache, cached_property
from typing import Any

from blake3 import blake3

from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.paths.tree_paths import folder_of, join, path_prefixes
from pyvcs.state.access_lists import denies_group
from pyvcs.state.location import FORMAT_KEY
from pyvcs.state.permissions import EVERYONE, OWNER_ONLY, Permissions
from pyvcs.state.private_folders import is_own_home
from pyvcs.state.state_file import StateFile
from pyvcs.worktree.worktree import Worktree


def usual_mode(worktree: Worktree) -> int:
    """Return the mode of a new file under the umask of whoever created the repository."""
    try:
        return os.stat(os.path.join(worktree.repository_folder, os.fsencode(FORMAT_KEY))).st_mode
    except OSError:
        return EVERYONE


def is_closed(permissions: Permissions, usual: int) -> bool:
    """Return whether a file or folder keeps out other accounts, unlike one with the `usual` mode.

    What the umask does to every file says nothing about one of them. The other machine's umask
    then decides, and a web server there can still read its pages.

    >>> [is_closed(Permissions(0o640, 0, 0), usual) for usual in (0o644, 0o640, 0o600)]
    [True, False, False]
    """
    if permissions.mode & stat.S_IRWXO:
        return False
    if usual & stat.S_IRWXO:
        return True
    return bool(usual & stat.S_IRWXG) and not _admits_group(permissions)


def _admits_group(permissions: Permissions) -> bool:
    return bool(permissions.mode & stat.S_IRWXG) and not denies_group(permissions.access_lists)


def private_among(worktree: Worktree, paths: Iterable[bytes], usual: int = EVERYONE) -> list[bytes]:
    """Return those of the paths and of their folders that are closed; b"" is the working tree.

    A service that has a stricter umask than you passes the mode that is `usual` for it.
    """
    usual &= usual_mode(worktree)
    if sys.platform == "win32" or not usual & (stat.S_IRWXG | stat.S_IRWXO):
        return []
    prefixes = _with_folders(paths)
    if not is_own_home(worktree.root):  # On another machine, it may have a `public_html`.
        prefixes.add(b"")
    return [path for path in prefixes if _is_closed_at(worktree, path, usual)]


def _is_closed_at(worktree: Worktree, path: bytes, usual: int) -> bool:
    """Ask `is_closed` about a path. If its mode admits everyone, its access list doesn't count."""
    try:
        status = os.lstat(absolute := worktree.absolute(path))
    except OSError:
        return False
    return not status.st_mode & stat.S_IRWXO and is_closed(Permissions.of(absolute, status), usual)


def _with_folders(paths: Iterable[bytes]) -> set[bytes]:
    paths = set(paths)
    folders = {folder_of(path) for path in paths}
    return paths.union(*map(path_prefixes, folders))


def _unless_usual(worktree: Worktree, path: bytes, bits: int) -> Permissions | None:
    """Return the permissions at a path, unless it has all these bits, and no access list."""
    try:
        found = Permissions.of(absolute := worktree.absolute(path), os.lstat(absolute))
    except OSError:
        return None
    return None if found.mode & bits == bits and not found.access_lists else found


def permissions_reader(worktree: Worktree) -> Callable[[bytes], Permissions | None]:
    """Return a function that asks the disk once for each path, and not below a missing folder.

    A symlink, or what is behind one, has no permissions.
    """
    is_folder = cache(worktree.is_folder)

    @cache
    def permissions_of(path: bytes) -> Permissions | None:
        status = worktree.status(path) if is_folder(folder_of(path)) else None
        if status is None or stat.S_ISLNK(status.st_mode):
            return None
        return Permissions.of(worktree.absolute(path), status)

    return permissions_of


def restrict_conflict_files(worktree: Worktree, subjects: Mapping[bytes, Permissions]) -> None:
    """Take from conflict files the rights that the files they are about don't give any more."""
    for folder in set(map(folder_of, subjects)):
        with suppress(OSError, NotImplementedError):  # It may be gone, or somebody else's.
            for entry in list(os.scandir(worktree.absolute(folder))):
                name = parse_conflict_name(join(folder, entry.name))
                limit = name and subjects.get(name.subject)
                if limit and stat.S_ISREG(limit.mode) and entry.is_file(follow_symlinks=False):
                    # With an access list, the bits of the group don't say what the group may do.
                    allowed = OWNER_ONLY if limit.access_lists else limit.mode | OWNER_ONLY
                    mode = stat.S_IMODE(entry.stat().st_mode)
                    if mode & ~allowed:
                        os.chmod(entry.path, mode & allowed, follow_symlinks=False)


_Record = dict[str, Permissions]


def _to_json(record: _Record) -> dict[str, Any]:
    groups: dict[Permissions, list[str]] = {}
    for key, permissions in sorted(record.items()):
        groups.setdefault(permissions, []).append(key)
    return {
        "groups": [
            [mode, owner, group, {name: value.hex() for name, value in lists}, " ".join(keys)]
            for (mode, owner, group, lists), keys in groups.items()
        ]
    }


def _from_json(document: dict[str, Any]) -> _Record:
    record: _Record = {}
    for mode, owner, group, encoded, keys in document["groups"]:
        lists = tuple((name, bytes.fromhex(value)) for name, value in encoded.items())
        record |= dict.fromkeys(keys.split(), Permissions(mode, owner, group, lists))
    return record


_RECORD = StateFile[_Record]("permissions", _to_json, _from_json, dict)


class LastPermissions:
    """The restricted paths as we last saw them, so that they are so again when they come back.

    The record stays on this machine. It has hashes, so that a name doesn't outlive a filter. It
    must have no hash of a content, which would confirm a guessed password after a filter.
    """

    def __init__(self, worktree: Worktree) -> None:
        self._worktree = worktree
        self._backend = DirectoryBackend(os.fsdecode(worktree.repository_folder))

    @cached_property
    def _record(self) -> _Record:
        return _RECORD.read(self._backend)

    @property
    def is_empty(self) -> bool:
        """Whether no path was restricted."""
        return not self._record

    def of(self, path: bytes) -> Permissions | None:
        """Return the last permissions of a path, if they were restricted."""
        return self._record.get(_key(path)) if self._record else None

    def record_removed(self, paths: Iterable[bytes]) -> None:
        """Record files that we are about to remove, and their folders."""
        permissions_of = permissions_reader(self._worktree)
        self._save({path: permissions_of(path) for path in _with_folders(paths)})

    def record_renamed(self, renamed: Mapping[bytes, Permissions | None]) -> None:
        """Record the new names of restricted paths, which may get here only later."""
        changed: dict[str, Permissions | None] = {
            _key(path): each
            for path, each in renamed.items()
            if each and each.is_restricted and not self._worktree.status(path)
        }
        self._write(changed)

    def record_seen(self, paths: Iterable[bytes]) -> dict[bytes, Permissions]:
        """Record paths that a scan has found, and their folders, since you may delete them.

        Returns those that have got new, restricted permissions.
        What the umask restricts anyway is left out, or the record would list every file.
        """
        if prefixes := _with_folders(paths):
            bits = usual_mode(self._worktree) & (stat.S_IRGRP | stat.S_IROTH)
            found = {path: _unless_usual(self._worktree, path, bits) for path in prefixes}
            with suppress(OSError):  # You can ask for the status on a read-only disk.
                return {path: each for path, each in self._save(found).items() if each}
        return {}

    def _save(self, found: dict[bytes, Permissions | None]) -> dict[bytes, Permissions | None]:
        """Record the permissions of existing paths, and return those that have changed."""
        kept = {path: each if each and each.is_restricted else None for path, each in found.items()}
        changed = {
            path: each
            for path, each in kept.items()
            if each != self.of(path) and os.path.lexists(self._worktree.absolute(path))
        }
        self._write({_key(path): each for path, each in changed.items()})
        return changed

    def _write(self, changed: dict[str, Permissions | None]) -> None:
        if changed:
            self._record = _RECORD.update(
                self._backend, lambda old: {key: it for key, it in (old | changed).items() if it}
            )


def _key(path: bytes) -> str:
    return blake3(path).hexdigest(8)
