"""Update the working tree after its branch moved.

Receiving commits only moves refs. The files change only if the owner runs a command (`sync`,
`merge`) or has set `sync.follow`.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace

from pyvcs.conflicts.open_conflicts import (
    conflicts_in_tree,
    conflicts_without_pointers,
    open_conflicts,
)
from pyvcs.conflicts.ours.uncommitted_side import uncommitted_origin
from pyvcs.conflicts.stop import Stop, stop_at_edits, stop_at_tip
from pyvcs.errors import PyvcsError
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.heads.canonical_merge import MAX_HEADS
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import apply_changes
from pyvcs.operations.steps.note_assumed import note_move_to_tip
from pyvcs.operations.steps.retry import retry_if_file_changes
from pyvcs.operations.update_files.behind import Behind, BehindReason
from pyvcs.paths.tree_paths import is_selected
from pyvcs.refs.operation_log import FileChanges, LoggedCommand, OperationKind
from pyvcs.refs.ref import Held, Position, Refs
from pyvcs.refs.stage import unstaged_by
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy, unattended_policy
from pyvcs.transaction import Transaction, transaction
from pyvcs.worktree.held_files import TiedPaths
from pyvcs.worktree.obstacles import local_only_test
lazy from pyvcs.conflicts.ours.note_sides import note_update
lazy from pyvcs.operations.update_files.choose_held import HeldPathPlanner, hold_old_copies
lazy from pyvcs.worktree.update.plan_update import UpdatePlan
lazy from pyvcs.worktree.update.updated_files import UpdatedFiles

FOLLOW_KEY = "sync.follow"


@dataclass(frozen=True, slots=True)
class UpdateResult:
    """Result of updating the working tree after its branch moved.

    `commit` is the new commit, or None if the working tree stayed on its commit.
    `merged_edits` are edited files that were merged with the new commit, and are still uncommitted.
    `edit_conflict_files` record the conflicts between those edits and the new commit.
    `behind` says why the files were not updated, if they were not.
    `changed` has the old and new version of each file that was written or removed.
    `renames` has the old path of each renamed one, by its new path.
    `marked` are the files that got conflict markers, because `pyvcs sync` has started a merge.
    """

    commit: Oid | None = None
    merged_edits: tuple[bytes, ...] = ()
    edit_conflict_files: tuple[bytes, ...] = ()
    behind: Behind | None = None
    changed: FileChanges = field(default_factory=dict)
    renames: Mapping[bytes, bytes] = field(default_factory=dict)
    marked: tuple[bytes, ...] = ()

    @classmethod
    def of(cls, commit: Oid | None, updated: UpdatedFiles | None) -> UpdateResult:
        """Return the result for what an update has done to the files."""
        if updated is None:
            return cls(commit)
        return cls(commit, changed=updated.changed, renames=updated.renames)

    @property
    def stop(self) -> Stop | None:
        """The conflicts that prevented the update of the working tree, if any."""
        return self.behind.stop if self.behind else None


UP_TO_DATE = UpdateResult()
"""No files were changed, and none were in the way."""


def update_worktree(
    replica: Replica, conflicts: ConflictPolicy | None = None, *, hold: bool = False
) -> UpdateResult:
    """Update the working tree to the tip of its branch, keeping uncommitted edits.

    Edits are merged with the incoming changes, and stay uncommitted, as do any resulting conflicts.
    Nothing is updated during a merge in progress, or if a file is in the way that can't be merged,
    such as an ignored or a staged one. The next commit then becomes another head of the branch.

    `conflicts` says which conflicts prevent the update. It defaults to the `unattended_policy`.

    With `hold`, a file that is open, unwritable or ignored is left at its old version while the
    others are updated. Files left behind earlier are always tried again.
    """
    if not replica.has_worktree:
        return UP_TO_DATE
    if not replica.is_trusted:
        return UP_TO_DATE  # Only its owner updates the files, and sees that they are behind.
    if not _has_old_files(replica.refs):
        return UP_TO_DATE
    conflicts = conflicts or unattended_policy(replica.config)
    with transaction(replica, "follow") as tx:
        return retry_if_file_changes(lambda: _follow(replica, tx, conflicts, hold=hold))


def check_out_tip(replica: Replica) -> None:
    """Do the first checkout in a new repository, of the tip of the current branch."""
    with transaction(replica, "follow") as tx:
        branch = tx.refs.position.branch
        if tip := tx.refs.tips.get(branch or ""):
            tx.move_head(tx.refs, Position(branch, tip), _follow_command(branch))


def follow_if_allowed(replica: Replica) -> None:
    """Update the working tree after receiving a sync, if the `sync.follow` setting is true.

    Errors are ignored: the commits have arrived, and `status` will show that the files are behind.
    """
    if replica.has_worktree and replica.config.get(FOLLOW_KEY) is True:
        with suppress(PyvcsError, OSError):
            update_worktree(replica)


def why_behind(
    replica: Replica, conflicts: ConflictPolicy = ConflictPolicy.CONTINUE
) -> Behind | None:
    """Return why the working tree is behind its branch, or None if it isn't. This changes no files.

    `conflicts` says which conflicts count as a reason, as in `update_worktree`. The reason is
    never IN_USE, because only `update_worktree` notices that a program has a file open.
    """
    refs = replica.refs
    tip = refs.current_tip
    if tip is None or not replica.has_worktree or not refs.is_behind:
        return None
    update = retry_if_file_changes(lambda: plan_update_to_tip(replica, refs.position.commit, tip))
    if behind := _reason_to_stay(replica, update, conflicts):
        return behind
    if conflicts is ConflictPolicy.STOP and (stop := stop_at_tip(replica, tip)):
        return Behind(stop.reason, stop.paths)
    return Behind(BehindReason.NEEDS_MERGE)


def waiting_conflicts(replica: Replica, paths: Collection[bytes]) -> list[OpenConflict]:
    """Return the conflicts at `paths` that updating to the branch's tip would add, as a dry run."""
    refs = replica.refs
    tip = refs.current_tip
    if tip is None or not replica.has_worktree or not _has_old_files(refs):
        return []
    update = retry_if_file_changes(
        lambda: plan_update_to_tip(replica, refs.position.commit, tip, held={})
    )
    edits = {path: after for path, (_, after) in update.logged.items()}
    assert update.checkout is not None
    overlay = update.checkout.overlay
    tree = apply_changes(overlay, overlay, overlay.commit(tip).tree, edits)
    # The commit also has those that you have resolved in your files. They won't come back.
    old = open_conflicts(replica, with_pointers=False)
    if refs.position.commit is not None:
        held = TiedPaths(refs.held)  # These never got the conflicts of the commit.
        committed = conflicts_without_pointers(replica, refs.position.commit)
        old += tuple(conflict for conflict in committed if conflict.path not in held)
    known = {(conflict.path, conflict.hunk.id) for conflict in old}
    return [
        conflict
        for conflict in conflicts_in_tree(overlay, tree)
        if (conflict.path, conflict.hunk.id) not in known
        and any(is_selected(path, paths) for path in conflict.paths)
    ]


def plan_update_to_tip(
    replica: Replica, before: Oid | None, tip: Oid, *, held: Held | None = None
) -> UpdatePlan:
    """Plan a checkout of `tip` that merges in the uncommitted edits, even if they conflict."""
    return replica.planner.plan_update_to_tip(
        before, tip, origin=uncommitted_origin(replica), held=held
    )


def find_stop(replica: Replica, branch: str, tip: Oid) -> Stop | None:
    """Return the conflicts that block a `sync --stop-on-conflict` from sending `tip`, or None.

    They are either in `tip` itself, or between `tip` and uncommitted edits. No file is changed.
    """
    if stop := stop_at_tip(replica, tip):
        return stop
    return stop_at_update(replica, branch, tip)


def stop_at_update(replica: Replica, branch: str, tip: Oid) -> Stop | None:
    """Return the conflicts that checking out `tip` would cause with uncommitted edits, or None.

    This is a dry run. The result is always None if `branch` is not the current branch.
    """
    position = replica.refs.position
    if not replica.has_worktree or position.branch != branch or position.commit == tip:
        return None
    update = retry_if_file_changes(lambda: plan_update_to_tip(replica, position.commit, tip))
    return stop_at_edits(update.edit_conflict_files)


def _follow(
    replica: Replica, tx: Transaction, conflicts: ConflictPolicy, *, hold: bool
) -> UpdateResult:
    """Implement `update_worktree`. If a file can't be written and may wait, retry without it."""
    refs = tx.refs
    branch = refs.position.branch
    tip = refs.tips.get(branch or "")
    if branch is None or tip is None or not _has_old_files(refs):
        return UP_TO_DATE
    heads = refs.branch(branch).oids
    # The tip merges only the oldest heads. If you commit beside 130 others, it lacks your commit,
    # so checking it out would take your work out of your files.
    if len(heads) > MAX_HEADS:
        return UpdateResult(behind=Behind(BehindReason.NEEDS_MERGE))
    if conflicts is ConflictPolicy.STOP and (stop := stop_at_tip(replica, tip)):
        return UpdateResult(behind=Behind(stop.reason, stop.paths))
    tx.hold_filtered_content(tip)  # The plan depends on it.
    if hold and refs.position.commit is None:
        hold_old_copies(replica, tx, tip)
    planner = HeldPathPlanner(replica, tip, may_start=hold)
    while True:
        try:
            return _check_out(replica, tx, tip, planner, conflicts)
        except OSError as error:  # the transaction has restored the files
            if not planner.add_for_error(error):
                raise


def _check_out(
    replica: Replica, tx: Transaction, tip: Oid, planner: HeldPathPlanner, conflicts: ConflictPolicy
) -> UpdateResult:
    """Check out `tip`, except for the files whose update `planner` postpones.

    If another file blocks the checkout, nothing changes, and the result says why.
    """
    old = tx.refs.position
    while True:
        update = plan_update_to_tip(replica, old.commit, tip, held=dict(planner.held))
        if not planner.add_for_plan(update):
            break
    if planner.in_use:
        return UpdateResult(behind=Behind(BehindReason.IN_USE, tuple(sorted(planner.in_use))))
    if behind := _reason_to_stay(replica, update, conflicts):
        return UpdateResult(behind=behind)
    refs = replace(tx.refs, position=Position(old.branch, tip))
    note_move_to_tip(replica, before=old.commit, after=tip)
    tx.commit(refs, _follow_command(old.branch), update)
    if any(parse_conflict_name(file.path) for file in update.replacements):
        note_update(replica, update, before=old.commit)
    new_commit = None if tip == old.commit else tip
    return replace(
        UpdateResult.of(new_commit, tx.updated),
        merged_edits=update.edited_paths,
        edit_conflict_files=update.edit_conflict_files,
    )


def _reason_to_stay(
    replica: Replica, update: UpdatePlan, conflicts: ConflictPolicy
) -> Behind | None:
    """Return what blocks a working tree update (files in the way, or conflicts), or None."""
    if paths := update.blocking_paths:
        cache = replica.stat_cache(replica.refs.position.commit)
        is_local_only = local_only_test(replica.worktree, cache)
        local_only = tuple(filter(is_local_only, paths))
        return Behind(BehindReason.IN_THE_WAY, paths, local_only=local_only)
    spares_edits = conflicts is not ConflictPolicy.CONTINUE
    if spares_edits and (stop := stop_at_edits(update.edit_conflict_files)):
        return Behind(stop.reason, stop.paths)
    refs = replica.refs
    if staged := unstaged_by(replica.store, refs, refs.current_tip):
        return Behind(BehindReason.STAGED, tuple(sorted(staged)))
    return None


def _follow_command(branch: str | None) -> LoggedCommand:
    return LoggedCommand(f"follow {branch}", OperationKind.FOLLOW)


def _has_old_files(refs: Refs) -> bool:
    return refs.is_behind or (bool(refs.held) and refs.merging is None)
