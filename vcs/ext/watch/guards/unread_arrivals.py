"""Find the stale saves of a watcher's commit, even if their content doesn't give them away.

Idea.        To edit what has arrived, a program must first read the file (worktree/unread.py). If
             none has, any save is stale. Many editors save by renaming a new file over the old
             one, so we *pin* each arrived file: a descriptor keeps its access time in reach.
Cost.        One descriptor for each unread file, and one `fstat` for each in every round.
Not handled. A read by any other program, even a backup, counts. So does a save by rename while
             no watcher runs, or before we have seen a file that another process has written.
"""

import os
import sys
import threading
import weakref
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from shutil import rmtree
from typing import NamedTuple

from pyvcs.errors import PyvcsError
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.queries.renames import stored_renames
from pyvcs.replica import Replica
from pyvcs.worktree.arrivals import ARRIVALS, versions_in
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.own_files import without_locks
from pyvcs.worktree.unread import is_unread
from pyvcs.worktree.worktree import Worktree
lazy from pyvcs.ext.watch.guards.overwritten_versions import commit_conflicts

_OTHER_DESCRIPTORS = 800

type _Version = tuple[bytes, str]
"""A path, and the hex id of what has arrived there."""


class _Pin(NamedTuple):
    descriptor: int
    modified: int


class UnreadArrivals:
    """The files that syncs have written, and that no program has read since."""

    def __init__(self) -> None:
        self._pins: dict[_Version, _Pin] = {}
        self._overwritten: set[_Version] = set()
        """For these, a read no longer counts: it would see the save, and not what had arrived."""
        self._record: bytes | None = None
        self._versions: dict[bytes, list[str]] = {}
        self._looked_at: set[_Version] = set()
        self._lock = threading.Lock()  # A slow sync has a thread of its own.
        weakref.finalize(self, _unpin, self._pins, self._pins.keys())

    @contextmanager
    def following(self, replica: Replica) -> Iterator[None]:
        """Pin the files that the block writes before they get their names, as a save may follow."""
        staged: dict[_Version, _Pin] = {}
        replica.on_staged = lambda files: _pin(staged, files, others=len(self._pins))
        operation = replica.refs.operation
        try:
            yield
        finally:
            replica.on_staged = None
            with self._lock:
                _unpin(staged, staged.keys() & self._pins.keys())
                self._pins |= staged
                self._overwritten -= staged.keys() - self._looked_at
                self._looked_at |= staged.keys()
            if staged or replica.refs.operation != operation:
                self.update(replica)

    def update(self, replica: Replica) -> None:
        """Pin what has arrived or was renamed, and let go of what was read."""
        with self._lock, suppress(PyvcsError, OSError):
            worktree = replica.worktree
            record = replica.backend.read(ARRIVALS.key)
            if record != self._record:
                self._record, self._versions = record, versions_in(ARRIVALS.decode(record))
                links = os.path.join(worktree.repository_folder, b"unread-links")
                rmtree(links, ignore_errors=True)  # 1.0.0rc7 kept hard links there.
            self._forget_outdated()
            for version, pin in list(self._pins.items()):
                status = os.fstat(pin.descriptor)
                is_written = not status.st_nlink or status.st_mtime_ns != pin.modified
                if is_written or not is_unread(status):
                    self._release(worktree, version)
            last = {(path, versions[0]) for path, versions in self._versions.items()}
            new = last - self._looked_at
            self._looked_at = last  # An older version may arrive again.
            self._overwritten -= new
            _pin(self._pins, {version: worktree.absolute(version[0]) for version in sorted(new)})

    def keep_overwritten(self, replica: Replica, save: Oid) -> Oid | None:
        """Return a child of a new commit with conflicts for its stale saves, if it has any.

        Both get onto the branch in one step, so that no crash, and no sync, comes between them.
        """
        differences = commit_differences(replica.store, replica.refs.position.commit, save)
        changes = {path: (before, after) for path, before, after in differences}
        saves = {path: after for path, (_, after) in changes.items()}
        renames = partial(stored_renames, replica, changes)
        with self._lock:
            stale = replica.arrivals().stale_saves(saves, renames, self._is_unread)
            # After `echo tea >> list`, the file may still be unread, so we look at it anew.
            self._looked_at -= {each for each in self._overwritten if each[0] in saves}
        kept = {file.oid for file in saves.values() if file}  # as after `mv note old; edit note`
        lost = {path: each for path, each in stale.items() if each.version not in kept}
        if not lost:
            return None
        return commit_conflicts(replica, save, lost)

    def _is_unread(self, path: bytes, version: str) -> bool:
        if pin := self._pins.get((path, version)):
            return is_unread(os.fstat(pin.descriptor))
        return (path, version) in self._overwritten

    def close(self) -> None:
        """Close all descriptors."""
        with self._lock:
            self._record, self._versions, self._looked_at = None, {}, set()
            self._forget_outdated()

    def _forget_outdated(self) -> None:
        known = self._overwritten | self._pins.keys()
        outdated = {(path, oid) for path, oid in known if oid not in self._versions.get(path, ())}
        _unpin(self._pins, outdated & self._pins.keys())
        self._overwritten -= outdated

    def _release(self, worktree: Worktree, version: _Version) -> None:
        """Unpin a file that was read or written, and note if a save has overwritten it unread."""
        path, oid = version
        with suppress(PyvcsError, OSError):  # If a program is still writing it, we try again.
            entry = worktree.look(path)
            pin = self._pins[version]
            if is_unread(os.fstat(pin.descriptor)):
                if entry and str(oid_of_file(worktree, entry)) == oid:
                    self._looked_at.discard(version)  # A generator has written the same bytes.
                elif is_unread(os.fstat(pin.descriptor)):  # A read may have come just in time.
                    self._overwritten.add(version)
            _unpin(self._pins, [version])


def _pin(pins: dict[_Version, _Pin], files: Mapping[_Version, bytes], others: int = 0) -> None:
    """Pin the unread ones among `files`, given as absolute paths, beside some `others`."""
    if sys.platform != "linux" or not files:
        return
    _unpin(pins, pins.keys() & files.keys())
    limit = _make_room(others + len(pins) + len(files)) - others
    for version, absolute in files.items():
        with suppress(OSError):
            if len(pins) < limit and is_unread(status := os.lstat(absolute)):
                descriptor = os.open(absolute, os.O_PATH | os.O_NOFOLLOW)
                without_locks.add(descriptor)
                pins[version] = _Pin(descriptor, status.st_mtime_ns)


def _unpin(pins: dict[_Version, _Pin], versions: Collection[_Version]) -> None:
    for version in list(versions):
        descriptor = pins.pop(version).descriptor
        without_locks.discard(descriptor)
        os.close(descriptor)


def _make_room(wanted: int) -> int:
    """Return how many files we may pin. Raise the soft limit, often 1,024, for the `wanted`."""
    import resource  # Windows has none.

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    limit = max(soft, min(wanted + _OTHER_DESCRIPTORS, hard))
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, hard))
    return limit - _OTHER_DESCRIPTORS
