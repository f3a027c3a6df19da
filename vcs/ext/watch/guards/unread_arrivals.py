"""Notice that a save has overwritten a version which no program had read, and keep that version.

Idea.        A stale save can have the same bytes as a deliberate deletion. But to edit what has
             arrived, a program must first read the file (worktree/unread.py). If none has, the
             save is committed as it is, and the next commit adds a conflict with what it overwrote.
             Many editors save by renaming a new file over the old one, so we pin the old one
             (pinned_files.py), from before it gets its name, since a save may come at once.
             The operation log says what else happens to the file until then: more may be merged
             into it, and it may be renamed. A record hands all that over to the next watcher.
Invariant.   An arrival is followed until a program reads it, a command replaces it, or a commit
             overwrites it.
Cost.        One `lstat` for each unread file in each round.
Not handled. After any read, even that of a backup, a save counts as an ordinary edit. So it
             does if the file was replaced while no watcher was running, except right after a crash.
"""

from __future__ import annotations

import os
import threading
import weakref
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from itertools import islice, takewhile
from typing import Any

from pyvcs.errors import ChangedWhileRead, PyvcsError
from pyvcs.ext.watch.guards.pinned_files import Pin, PinnedFiles
from pyvcs.ext.watch.guards.unread_record import UNREAD, UnreadRecord, UnseenVersion
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.queries.renames import stored_renames
from pyvcs.refs.operation_log import FileChanges, LoggedOperation, OperationKind
from pyvcs.refs.ref_codec import decode_held, decode_position
from pyvcs.replica import Replica
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.held_files import WorktreeBase, base_differences
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.unread import is_unread
from pyvcs.worktree.worktree import FileStat, Worktree, WorktreeEntry

MAX_OPERATIONS = 200
"""How far to look back in the operation log."""

MAX_RESTART_MS = 2 * 60 * 1000
"""For this long, what a killed watcher found unread counts as unread, even if it is replaced."""

_ARRIVALS = (OperationKind.FOLLOW, OperationKind.MERGE)  # by a sync, or by a `pull`


@dataclass(slots=True)
class _Arrival:
    unseen: UnseenVersion
    is_overwritten: bool = False
    """From then on, a read no longer counts: it would see the save, and not what had arrived."""
    pin: Pin | None = None
    found: FileStat | None = None
    """The stat of what was at its path when we last looked."""

    def is_untouched(self, absolute: bytes) -> bool:
        """Return whether the file is unread, and as we last found it, apart from its links."""
        if self.found is None:
            return False
        try:
            status = os.lstat(absolute)
        except OSError:
            return False
        modified, _, size, inode = self.found
        is_same = (status.st_mtime_ns, status.st_size, status.st_ino) == (modified, size, inode)
        return is_same and is_unread(status)


class _Files:
    """The working tree during one look at all arrivals."""

    def __init__(self, replica: Replica, worktree: Worktree) -> None:
        self.store = replica.store
        self.worktree = worktree

    @cached_property
    def _stat_cache(self) -> StatCache:
        return StatCache.load(self.store.backend)

    def has_version(self, found: WorktreeEntry, version: File) -> bool:
        """Return whether a file has the content of a version."""
        cached = self._stat_cache.get(found.path)
        if cached is not None and cached.stat == found.stat:  # Or each start would read them all.
            return cached.oid == version.oid
        has_same_size = found.stat.size == self.store.blob_size(version.oid)
        return has_same_size and oid_of_file(self.worktree, found) == version.oid


class UnreadArrivals:
    """The files that syncs have written, and that no program has read since."""

    def __init__(self) -> None:
        self.is_running = False
        """Whether this belongs to a watcher that goes on, unless it is killed."""
        self._arrivals: dict[bytes, _Arrival] = {}
        self._pins = PinnedFiles()
        self._last_operation = -1
        self._recorded: UnreadRecord | None = None
        self._follows_crash = False
        self._lock = threading.Lock()  # A slow sync has a thread of its own.
        weakref.finalize(self, self._pins.close)

    def update(self, replica: Replica) -> None:
        """Follow what has arrived, and commit conflicts for what commits have overwritten unread.

        Call this before the first sync, after each one, and both before and after each commit.
        """
        # A damaged log must not stop commits. After a full disk, the next call goes on from here.
        with self._lock, suppress(PyvcsError, OSError):
            worktree = replica.worktree
            self._pins.attach(worktree.repository_folder)
            if self._recorded is None:
                self._resume(replica)
            for operation in self._new_operations(replica):
                try:
                    self._apply(replica, operation)
                except PyvcsError:  # `gc` may have removed its commits.
                    self._forget(list(self._arrivals))
                self._last_operation = operation.number
            files = _Files(replica, worktree)
            for path, arrival in list(self._arrivals.items()):
                if not self._is_still_unseen(files, path, arrival):
                    self._forget([path])
            self._follows_crash = False
            self._pins.remove_links(worktree.repository_folder, self._last_operation)
            self._record(replica)

    def close(self) -> None:
        """Stop following, so that updates make no more links. The record has all that we know."""
        with self._lock:
            self._forget(list(self._arrivals))
            self._recorded = None
            self._pins.close()

    def _resume(self, replica: Replica) -> None:
        self._recorded = record = UNREAD.read(replica.backend)
        self._last_operation = record.operation
        for path, unseen in record.unseen.items():
            self._arrivals[path] = _Arrival(unseen, path in record.overwritten)
        if self.is_running and record.running_ms is not None:
            self._follows_crash = 0 <= replica.now_ms() - record.running_ms < MAX_RESTART_MS

    def _record(self, replica: Replica) -> None:
        assert self._recorded is not None
        record = UnreadRecord(
            self._last_operation,
            {path: each.unseen for path, each in self._arrivals.items()},
            frozenset(path for path, each in self._arrivals.items() if each.is_overwritten),
            self._recorded.running_ms if self.is_running else None,
        )
        if record != self._recorded:
            record = record._replace(running_ms=replica.now_ms() if self.is_running else None)
            UNREAD.write_cache(replica.backend, record)
            self._recorded = record

    def _new_operations(self, replica: Replica) -> list[LoggedOperation]:
        """Return the operations since the last call, oldest first. After a gap, start anew."""
        missed = replica.refs.operation - self._last_operation
        if not missed:
            return []
        log = list(islice(takewhile(self._is_new, replica.ref_store.operations()), MAX_OPERATIONS))
        if len(log) < missed or missed < 0:
            self._forget(list(self._arrivals))
            self._last_operation = replica.refs.operation
        return log[::-1]

    def _is_new(self, operation: LoggedOperation) -> bool:
        return operation.number > self._last_operation

    def _apply(self, replica: Replica, operation: LoggedOperation) -> None:
        if operation.kind not in _ARRIVALS and not self._arrivals:
            return
        committed = {path: (old, new) for path, old, new in _base_changes(replica, operation)}
        before = operation.files_before()
        edited = {path: (before.get(path), new) for path, new in operation.files_after().items()}
        if operation.kind in _ARRIVALS:
            self._apply_update(replica, operation, committed, edited)
        elif operation.kind is OperationKind.COMMIT and committed:
            self._apply_commit(replica, operation, committed)
        else:
            self._forget([*committed, *edited])

    def _apply_update(
        self,
        replica: Replica,
        operation: LoggedOperation,
        committed: FileChanges,
        edited: FileChanges,
    ) -> None:
        """Follow what an update has written. The `edited` files had uncommitted changes."""
        written = {**committed, **edited}
        old_paths = self._renames(replica, written)
        new = {}
        for path, (_, after) in written.items():
            if after is None or not after.mode.is_file or parse_conflict_name(path):
                continue
            source = old_paths.get(path, path)
            before, _ = written[source]
            earlier = self._arrivals.get(source)
            has_save = earlier and source in edited and before != earlier.unseen.version
            if earlier and has_save and self._is_unseen(earlier):
                _, theirs = committed.get(path, (None, None))  # It has all that the save lacks.
                version = _if_file(theirs) or earlier.unseen.version
                new[path] = _Arrival(earlier.unseen._replace(version=version), is_overwritten=True)
            elif earlier and not has_save and not self._was_read(earlier):
                new[path] = _Arrival(earlier.unseen._replace(version=after))
            else:
                new[path] = _Arrival(UnseenVersion(_if_file(before), after))
        self._forget(written)
        self._arrivals.update(new)
        for path, arrival in new.items():
            if not arrival.is_overwritten:
                arrival.pin = self._pins.take(operation.number, path)

    def _apply_commit(
        self, replica: Replica, operation: LoggedOperation, committed: FileChanges
    ) -> None:
        """Keep what a commit has overwritten, and go on following what it has only added to."""
        old_paths = self._renames(replica, committed)
        versions = {after for _, after in committed.values()}
        resolved = _resolved(committed)
        extended, overwritten = {}, {}
        for path, (_, after) in committed.items():
            source = old_paths.get(path, path)
            arrival = self._arrivals.get(source)
            if (
                arrival is None
                or self._was_read(arrival)
                or after is None
                or not after.mode.is_file
            ):
                continue
            unseen = arrival.unseen
            if _begins_with(replica, after, unseen.version):  # as after `chmod`, `mv` or `>>`
                extended[path] = _Arrival(unseen._replace(version=after))
            is_saved = arrival.is_overwritten or (source != path and self._is_unseen(arrival))
            is_still_there = unseen.version in versions or unseen.version.oid == after.oid
            if is_saved and not is_still_there and path not in resolved:
                overwritten[path] = unseen
        if overwritten:
            # It loads the merge engine, which most runs of a watcher don't need.
            from pyvcs.ext.watch.guards.overwritten_versions import keep_as_conflicts

            parent = _base(operation.before["head"]).commit
            save = _base(operation.after["head"]).commit
            for path in keep_as_conflicts(replica, overwritten, parent=parent, save=save):
                extended.pop(path, None)
        self._forget(committed)
        self._arrivals.update(extended)

    def _renames(self, replica: Replica, changes: FileChanges) -> dict[bytes, bytes]:
        """Return the old paths by new path, if a file that we follow may be among them."""
        is_any_gone = any(path in self._arrivals and not new for path, (_, new) in changes.items())
        return stored_renames(replica, changes) if is_any_gone else {}

    def _was_read(self, arrival: _Arrival) -> bool:
        """Return whether it was read, or may have been. Without a pin, we know of no read."""
        if arrival.is_overwritten or arrival.pin is None:
            return False
        status = self._pins.status(arrival.pin)
        return status is None or not is_unread(status)

    def _is_unseen(self, arrival: _Arrival) -> bool:
        """Return whether we have reason to believe that no program has read it."""
        if arrival.is_overwritten or arrival.pin is not None:
            return not self._was_read(arrival)
        return self._follows_crash

    def _is_still_unseen(self, files: _Files, path: bytes, arrival: _Arrival) -> bool:
        """Return whether no program knows the version, and note it if one has overwritten it."""
        try:
            if arrival.is_untouched(files.worktree.absolute(path)):
                return True
            now = files.worktree.look(path)  # A read just before that write must still count.
            if self._was_read(arrival):
                return False
            if now is None or not now.mode.is_file:  # It may be on its way to another name.
                return self._is_unseen(arrival) and files.store.has(arrival.unseen.version.oid)
            if now.stat == arrival.found:
                return True
            if not (self._is_unseen(arrival) or self._pin_unread(files.worktree, path, arrival)):
                return False
            differs = not files.has_version(now, arrival.unseen.version)
            if differs and files.worktree.look(path) != now and self._was_read(arrival):
                return False  # A program has read and saved it while we compared.
            arrival.is_overwritten = differs
            arrival.found = now.stat
            # After `chmod`, it is still unread. If a generator has renamed the very same bytes
            # over it, the new file can't tell us.
            return arrival.is_overwritten or self._pin_unread(files.worktree, path, arrival)
        except ChangedWhileRead:
            return True
        except PyvcsError, OSError:
            return False

    def _pin_unread(self, worktree: Worktree, path: bytes, arrival: _Arrival) -> bool:
        """Pin the file at `path` if it is unread, and return whether it is."""
        absolute = worktree.absolute(path)
        status = os.lstat(absolute)
        if not is_unread(status):
            return False
        pinned = arrival.pin and self._pins.status(arrival.pin)
        if not (pinned and os.path.samestat(pinned, status)):
            self._unpin(arrival)
            arrival.pin = self._pins.pin(absolute, status)
        return True

    def _unpin(self, arrival: _Arrival) -> None:
        if arrival.pin is not None:
            self._pins.release(arrival.pin)
        arrival.pin = None

    def _forget(self, paths: Iterable[bytes]) -> None:
        for path in paths:
            if arrival := self._arrivals.pop(path, None):
                self._unpin(arrival)


def _begins_with(replica: Replica, file: File, start: File) -> bool:
    if file.oid == start.oid:
        return True
    whole, part = (replica.store.blob_up_to(each.oid, MAX_MERGE_BYTES) for each in (file, start))
    return whole is not None and part is not None and whole.startswith(part)


def _resolved(changes: FileChanges) -> set[bytes]:
    """Return the files whose conflict files are gone. An update may only have renamed them."""
    conflict_files = {path: new for path, (_, new) in changes.items() if parse_conflict_name(path)}
    removed = {subject_of(path) for path, new in conflict_files.items() if new is None}
    return removed - {subject_of(path) for path, new in conflict_files.items() if new is not None}


def _base_changes(replica: Replica, operation: LoggedOperation) -> Sequence[Difference]:
    """Return how an operation has changed the unedited files, unless it is the first checkout."""
    if "head" not in operation.before:
        return []
    before = _base(operation.before["head"])
    if before.commit is None:
        return []
    return base_differences(replica.store, before, _base(operation.after["head"])).found


def _base(head: Mapping[str, Any]) -> WorktreeBase:
    return WorktreeBase(decode_position(head).commit, decode_held(head))


def _if_file(version: File | None) -> File | None:
    return version if version is not None and version.mode.is_file else None
