"""Decide which files keep their old version when the working tree moves to the tip of its branch.

A file that can't be replaced now, because it is open, or too large for the free space, shouldn't
keep all other files from being updated. So the watcher *holds* it: the file stays on its old commit
until a later update succeeds. Other commands only keep holding the files that are held already.

`hold_old_copies` uses the same mechanism before the first checkout into a folder that has outdated
copies of the files. worktree/held_files.py explains how held files are recorded and read.
"""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import ChangedWhileRead, PathUnknown
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.disk import is_out_of_space
from pyvcs.worktree.held_files import (
    TiedPaths,
    WorktreeBase,
    base_differences,
    base_file,
    new_sizes,
    tied_among,
)
from pyvcs.worktree.ignore_rules import committed_ignore, is_ignored_edit, worktree_ignore
from pyvcs.worktree.marked_files import file_has_markers
from pyvcs.worktree.obstacles import Obstacle, find_obstacles
from pyvcs.worktree.repeated_folders import checkout_differences
from pyvcs.worktree.update.plan_update import UpdatePlan


class HeldPathPlanner:
    """Decides which files a checkout of `tip` must *hold*, that is, leave at their old version.

    A file is held if it can't be replaced now, for example because it is open. Only `pyvcs watch`
    passes `may_start`. Without it, only files that are already held can stay held, and any other
    open file is added to `in_use`, which blocks the whole checkout.

    The `add_` methods return True if they held more files. The checkout must then be planned again.
    """

    def __init__(self, replica: Replica, tip: Oid, *, may_start: bool) -> None:
        self.held: dict[bytes, Oid | None] = {}
        self.in_use: set[bytes] = set()
        self._may_start = may_start
        self._store = replica.store
        self._worktree = replica.worktree
        self._cache = replica.stat_cache(replica.refs.position.commit)
        self._arriving = committed_ignore(replica.store, tip)
        self._held_before = TiedPaths(self._cache.held)
        incoming = base_differences(replica.store, self._cache.base, WorktreeBase(tip, {})).found
        self._incoming = {difference.path: difference for difference in incoming}
        self._merged_paths: tuple[bytes, ...] = ()  # those of the latest plan
        self._hold(self._blocked(incoming))

    def add_for_plan(self, update: UpdatePlan) -> bool:
        """Exclude from the checkout the files that block `update`, or that it could not write.

        Returns whether more files were excluded, in which case the caller must plan again.
        """
        self._merged_paths = update.merged_paths
        if update.blocking_paths:
            return self._hold(filter(self._keeps_blocking, update.blocking_paths))
        side_effects = [
            Difference(path, before, after)
            for path, _, before, after in update.replacements
            if before != after and path not in self._incoming
        ]
        return self._avoid(self._blocked(side_effects))

    def add_for_error(self, error: OSError) -> bool:
        """Exclude the file that caused `error` from the checkout. Return whether to try again."""
        path = self._worktree.failed_path(error)
        if path is None:
            return False
        if is_out_of_space(error):  # one try for each file would fill the disk again and again
            return self._avoid(self._at_least_as_large_as(path))
        return self._avoid([path])

    def _avoid(self, paths: list[bytes]) -> bool:
        """Postpone the incoming changes that write to `paths`. Return whether any was found."""
        if self._hold(paths):
            return True
        # Merging an edit can change a file that no incoming path is tied to. If you have moved
        # plan.md into a folder that is read-only now, a colleague's edit can't be written there.
        # Holding the old path lets the other files be updated.
        if any(path in self._merged_paths for path in paths):
            return self._hold(self._merged_paths)
        return False

    def _at_least_as_large_as(self, failed: bytes) -> list[bytes]:
        sizes = new_sizes(self._store, self._incoming.values())
        if failed not in sizes:
            return [failed]
        return [path for path, size in sizes.items() if size >= sizes[failed]]

    def _blocked(self, wanted: list[Difference]) -> list[bytes]:
        """Return the paths in `wanted` that can't be written now.

        Open files whose update we are not allowed to postpone are also added to `in_use`.
        """
        obstacles = find_obstacles(self._worktree, self._cache, wanted, self._arriving)
        for path, obstacle in obstacles.items():
            if obstacle is Obstacle.IN_USE and not self._may_hold(path):
                self.in_use.add(path)
        return list(obstacles)

    def _keeps_blocking(self, path: bytes) -> bool:
        """Return whether a file that blocks the checkout would still do so after the next commit.

        Only such files are held at their old version. An ordinary edit should be committed instead,
        which is impossible while its file is held. No commit takes an edited conflict file.
        """
        is_untracked = self._cache.get(path) is None
        if is_untracked or path in self._held_before or parse_conflict_name(path):
            return True
        is_ignored = is_ignored_edit(self._worktree, worktree_ignore(self._worktree), path)
        return is_ignored or file_has_markers(self._worktree, path)

    def _may_hold(self, path: bytes) -> bool:
        return self._may_start or path in self._held_before

    def _hold(self, paths: Iterable[bytes]) -> bool:
        """Postpone the update of `paths`, and of the files that must be updated along with them.

        Returns whether any path was added to `held`.
        """
        new = tied_among(self._incoming.keys() - self.held.keys(), filter(self._may_hold, paths))
        self.held.update({path: self._cache.commit_of(path) for path in new})
        return bool(new)


def hold_old_copies(replica: Replica, tx: Transaction, tip: Oid) -> None:
    """Before the first checkout into a non-empty folder, recognize outdated copies of files.

    A file that equals an earlier version on the branch is recorded as checked out from ("held on")
    the commit that wrote that version. The checkout then updates or removes it, instead of treating
    it as a local edit. At worst, this compares each commit of the branch with its first parent.
    """
    store = replica.store
    unmatched = _files_unlike(replica, tip)
    held: dict[bytes, Oid] = {}
    unchanged: dict[bytes, tuple[File, File]] = {}  # so that `undo` doesn't remove them
    for commit in replica.history.latest_first([tip]):
        if not unmatched:
            break
        parent = next(iter(store.commit(commit).parents), None)
        for path, _, file in checkout_differences(store, parent, commit).found:
            if file is None:
                continue
            _, blob = file
            if blob == unmatched.get(path):
                del unmatched[path]
                held[path] = commit
                unchanged[path] = file, file
    if held:
        with replica.ref_store.one_command():
            refs = replace(tx.refs, held={**tx.refs.held, **held})
            tx.commit(refs, "recognize old copies", UpdatePlan([], unchanged))


def _files_unlike(replica: Replica, tip: Oid) -> dict[bytes, Oid]:
    """Return {path: content hash} for the files on disk that differ from `tip` or are not in it."""
    scan = WorktreeScan(replica, None)
    files = {}
    for path, change in scan.changes.items():
        if change.found is None:
            continue
        with suppress(OSError, ChangedWhileRead, PathUnknown):
            oid = oid_of_file(scan.worktree, change.found)
            at_tip = base_file(replica.store, tip, {}, path)
            if at_tip is None or at_tip[1] != oid:
                files[path] = oid
    return files
