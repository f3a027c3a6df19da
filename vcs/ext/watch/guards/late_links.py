"""Take back the deletion of files that turn out to have moved, because a symlink leads to them.

You move `photos` to another disk, and need a minute to type `ln -s`. By then, the watcher has
committed the deletion. So it commits the files again, and from then on the link is skipped like one
that was there in time; see worktree/linked_content.py. A deletion that you commit by hand stays.
"""

from __future__ import annotations

import logging
import os
from collections.abc import Collection
from typing import NamedTuple

from pyvcs.objects.kind import Mode
from pyvcs.objects.store.tree_files import File
from pyvcs.operations.commit import CommitOptions, commit
from pyvcs.paths.path_text import some_paths
from pyvcs.paths.tree_paths import path_prefixes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.linked_content import leads_out_of_commits

MAX_DELAY_MS = 60 * 60 * 1000
"""A later link is no part of the move: you have lived with the deletion, and probably want it."""

_log = logging.getLogger(__name__)


class _Deletion(NamedTuple):
    file: File
    milliseconds: int


class RecentDeletions:
    """The files whose deletion this watcher has just committed."""

    def __init__(self) -> None:
        self._deleted: dict[bytes, _Deletion] = {}

    def note(self, committed: Collection[ChangedFile], now_ms: int) -> None:
        """Remember the deletions among the changes of a new commit."""
        self._deleted = {
            path: deletion
            for path, deletion in self._deleted.items()
            if now_ms - deletion.milliseconds < MAX_DELAY_MS
        }
        for change in committed:
            if change.before is not None and change.found is None:
                self._deleted[change.path] = _Deletion(change.before, now_ms)
            else:
                self._deleted.pop(change.path, None)

    def restore_linked(self, replica: Replica, scan: WorktreeScan) -> None:
        """Commit the deleted files again that a new symlink leads to. No file on disk changes."""
        if not self._deleted:
            return
        self.note((), replica.now_ms())
        links = {
            path
            for path, change in scan.changes.items()
            if change.found is not None and change.found.mode is Mode.SYMLINK
        }
        behind = [path for path in self._deleted if not links.isdisjoint(path_prefixes(path))]
        deleted = {path: self._deleted.pop(path).file for path in behind}
        moved = {path: file for path, file in deleted.items() if _has_moved(scan, path, file)}
        if not moved:
            return
        message = f"Keep {some_paths(sorted(moved))}, to which a symlink leads"
        options = CommitOptions(choose=lambda _: moved, skip_unconfirmed=True, is_unattended=True)
        oid = commit(replica, options, lambda _: message)
        _log.info(f"committed {oid.short()} {message}")


def _has_moved(scan: WorktreeScan, path: bytes, file: File) -> bool:
    """Return whether a link leads to a file that no commit has, with the size of a deleted one."""
    if scan.is_committed(path) or not leads_out_of_commits(scan.worktree, path, scan.is_committed):
        return False
    try:
        size = os.stat(scan.worktree.absolute(path)).st_size
    except OSError:
        return False
    return scan.store.has(file.oid) and size == scan.store.blob_size(file.oid)
