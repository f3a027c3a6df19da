"""Notice that a save has overwritten a version which no program had read, and keep that version.

Idea.        A stale save can have the same bytes as a deliberate deletion. But to edit what has
             arrived, a program must first read the file (worktree/unread.py). If none has, the
             save is committed as it is, and the next commit adds a conflict with what it overwrote.
             Many editors save by renaming a new file over the old one, so we keep the old one open.
Not handled. After any read, even that of a backup, a save counts as an ordinary edit. So it
             does if the file was replaced while no watcher was running.
"""

from __future__ import annotations

import os
import weakref
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from io import FileIO
from itertools import islice, takewhile
from typing import Any

from pyvcs.errors import ChangedWhileRead, PyvcsError
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.refs.ref_codec import decode_held, decode_position
from pyvcs.replica import Replica
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.held_files import WorktreeBase, base_differences
from pyvcs.worktree.repeated_folders import checkout_differences
from pyvcs.worktree.unread import UnseenVersion, is_unread
from pyvcs.worktree.worktree import Worktree, WorktreeEntry

MAX_OPEN_FILES = 200
"""How many unread files to follow. Each needs a descriptor, and the newest ones get them."""

MAX_OPERATIONS = 200
"""How far to look back in the operation log."""

_ARRIVALS = (OperationKind.FOLLOW, OperationKind.MERGE)  # by a sync, or by a `pull`


@dataclass(slots=True)
class _Arrival:
    unseen: UnseenVersion
    file: FileIO
    found: WorktreeEntry
    is_overwritten: bool = False
    """From then on, a read no longer counts: it would see the save, and not what had arrived."""

    @property
    def is_unread(self) -> bool:
        return self.is_overwritten or is_unread(os.fstat(self.file.fileno()))


class UnreadArrivals:
    """The files that syncs have written, and that no program has read since."""

    def __init__(self) -> None:
        self._arrivals: dict[bytes, _Arrival] = {}
        self._overwritten: dict[bytes, UnseenVersion] = {}
        """What uncommitted saves have overwritten, if more has been merged into them since."""
        self._last_operation = -1
        weakref.finalize(self, _close_all, self._arrivals)

    def update(self, replica: Replica) -> None:
        """Follow what has arrived since the last call, and forget what was read or replaced."""
        with suppress(PyvcsError, OSError):  # A damaged log must not stop commits.
            new = self._new_arrivals(replica)
            # An editor is more likely to have an old copy of a file that isn't new.
            for path in sorted(new, key=lambda path: new[path].base is not None)[-MAX_OPEN_FILES:]:
                self._follow(replica.worktree, path, new[path])
        for path, arrival in list(self._arrivals.items()):
            if not _is_still_unseen(replica, arrival):
                self._forget([path])

    def keep_overwritten(self, replica: Replica, save: Oid, *, resolved: Collection[bytes]) -> Oid:
        """Record what a new commit has overwritten unread, and return the commit with the record.

        Call `update` just before making that commit. A person chose the `resolved` files.
        """
        parents = replica.store.commit(save).parents
        if not ((self._arrivals or self._overwritten) and parents):
            return save
        changes = checkout_differences(replica.store, parents[0], save).found
        committed = {change.after for change in changes}  # A version may also have been renamed.
        unseen = {path: each.unseen for path, each in self._arrivals.items()} | self._overwritten
        overwritten = {
            path: unseen[path]
            for path, _, after in changes
            if path in unseen and unseen[path].version not in committed
            if _is_file(after) and path not in resolved
        }
        if not overwritten:
            return save
        # It loads the merge engine, which most runs of a watcher don't need.
        from pyvcs.ext.watch.guards.overwritten_versions import keep_as_conflicts

        try:
            return keep_as_conflicts(replica, save, overwritten)
        except (PyvcsError, OSError):  # The save is committed, so a warning is all that is left.
            return save

    def _new_arrivals(self, replica: Replica) -> dict[bytes, UnseenVersion]:
        new: dict[bytes, UnseenVersion] = {}
        if replica.refs.operation == self._last_operation:
            return new
        log = islice(replica.ref_store.operations(), MAX_OPERATIONS)
        operations = list(takewhile(lambda each: each.number > self._last_operation, log))
        for operation in reversed(operations):
            self._last_operation = operation.number
            self._apply(replica, operation, new)
        return new

    def _apply(
        self, replica: Replica, operation: LoggedOperation, new: dict[bytes, UnseenVersion]
    ) -> None:
        """Add the arrivals of an operation to `new`, and drop those that it has made obsolete."""
        changes = {change.path: change for change in _base_changes(replica, operation)}
        on_disk_before = operation.files_before()  # These had uncommitted edits.
        for change in changes.values():
            earlier = self._overwritten.pop(change.path, None)
            if operation.kind in _ARRIVALS and change.path in on_disk_before:
                self._note_overwritten(change, earlier)
        for path, after in operation.files_after().items():
            changes[path] = Difference(path, on_disk_before.get(path), after)
        for path, before, after in changes.values():
            known = new.get(path) or (path in self._arrivals and self._arrivals[path].unseen)
            if known and known.version == after and operation.kind is OperationKind.COMMIT:
                continue  # The update had merged your edits into it, which are committed now.
            new.pop(path, None)
            is_arrival = operation.kind in _ARRIVALS and not parse_conflict_name(path)
            if is_arrival and after is not None and after.mode.is_file:
                new[path] = UnseenVersion(before if _is_file(before) else None, after)
            else:
                self._forget([path])

    def _note_overwritten(self, change: Difference, earlier: UnseenVersion | None) -> None:
        """Remember what a save lacks, although a new arrival has been merged into it."""
        arrival = self._arrivals.get(change.path)
        if (
            not earlier
            and arrival
            and arrival.is_unread
            and arrival.unseen.version == change.before
        ):
            earlier = arrival.unseen
        if earlier and change.after is not None and change.after.mode.is_file:
            self._overwritten[change.path] = earlier._replace(version=change.after)

    def _follow(self, worktree: Worktree, path: bytes, unseen: UnseenVersion) -> None:
        earlier = self._arrivals.get(path)
        if earlier and earlier.unseen.version == unseen.base and earlier.is_unread:
            unseen = unseen._replace(base=earlier.unseen.base)
        self._forget([path])
        with suppress(OSError):
            found = worktree.look(path)
            if found is not None and found.mode.is_file:
                self._arrivals[path] = _Arrival(unseen, FileIO(worktree.absolute(path)), found)
        self._forget(list(self._arrivals)[:-MAX_OPEN_FILES])

    def _forget(self, paths: Iterable[bytes]) -> None:
        for path in paths:
            if arrival := self._arrivals.pop(path, None):
                arrival.file.close()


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


def _is_still_unseen(replica: Replica, arrival: _Arrival) -> bool:
    """Return whether no program knows the version, and note it if one has overwritten it."""
    worktree, version = replica.worktree, arrival.unseen.version
    try:
        now = worktree.look(arrival.found.path)  # A read just before that write must still count.
        if not arrival.is_unread:
            return False
        if now is None or now.stat == arrival.found.stat:
            return True
        arrival.is_overwritten = True
        # A generator may write the very same bytes, and then no commit follows.
        has_same_size = now.stat.size == replica.store.blob_size(version.oid)
        return not (has_same_size and oid_of_file(worktree, now) == version.oid)
    except ChangedWhileRead:
        return True
    except (PyvcsError, OSError):
        return False


def _close_all(arrivals: Mapping[bytes, _Arrival]) -> None:
    for arrival in arrivals.values():
        arrival.file.close()


def _is_file(version: File | None) -> bool:
    return version is not None and version.mode.is_file
