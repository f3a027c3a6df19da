"""Keep what a stale save has overwritten in a conflict; see worktree/arrivals.py.

The save is committed as it is, and a second commit adds the conflicts. Both get onto the branch in
one step, so that no crash, and no sync, comes between them.
"""

from __future__ import annotations

from functools import partial

from pyvcs.ext.watch.guards.unread_arrivals import UnreadArrivals
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.paths.path_text import path_argument, path_text
from pyvcs.queries.renames import stored_renames
from pyvcs.refs.operation_log import FileChanges
from pyvcs.replica import Replica


class StaleSaves:
    """The guard of one commit. Pass `keep` as its `follow_up`, and call `finish` if it is made."""

    def __init__(self, replica: Replica, unread: UnreadArrivals) -> None:
        self._replica = replica
        self._unread = unread
        self._changes: FileChanges = {}
        self._in_conflict: list[bytes] = []
        unread.update(replica)

    def keep(self, save: Oid) -> Oid | None:
        """Return a child of a new commit with the conflicts for its stale saves, if it has any."""
        replica = self._replica
        differences = commit_differences(replica.store, replica.refs.position.commit, save)
        self._changes = {path: (before, after) for path, before, after in differences}
        self._in_conflict = []
        saves = {path: after for path, (_, after) in self._changes.items()}
        renames = partial(stored_renames, replica, self._changes)
        stale = replica.arrivals().stale_saves(saves, renames, self._unread.has)
        kept = {file.oid for file in saves.values() if file}  # as after `mv note old; edit note`
        lost = {path: each for path, each in stale.items() if each.version not in kept}
        if not lost:
            return None
        # It loads the merge engine, which most runs of a watcher don't need.
        from pyvcs.ext.watch.guards.overwritten_versions import commit_conflicts

        child, self._in_conflict = commit_conflicts(replica, save, lost)
        return child

    def finish(self) -> None:
        """Warn of the new conflicts."""
        self._unread.committed(self._changes)
        for path in self._in_conflict:
            self._replica.warn(
                f"{path_text(path)} was saved without the changes that had just arrived, so they"
                f" are in a conflict; `pyvcs conflicts {path_argument(path)}` shows them"
            )
