"""`pyvcs merge` without arguments: check out the commits that syncs added to the branch."""

from dataclasses import replace

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.ours.note_sides import note_update
from pyvcs.errors import Usage
from pyvcs.identity import Identity
from pyvcs.merge.heads.canonical_merge import MAX_HEADS
from pyvcs.objects.oid import Oid
from pyvcs.operations.merge.outcome import (
    MergeKind,
    MergeOutcome,
    checked,
    with_our_conflicts_marked,
)
from pyvcs.operations.steps.heads import with_ref
from pyvcs.operations.steps.note_assumed import note_move_to_tip
from pyvcs.operations.steps.trial_merge import commit_merge, trial_merge
from pyvcs.operations.update_files.update_worktree import plan_update_to_tip, update_worktree
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.transaction import Transaction, transaction


def merge_heads(
    replica: Replica,
    *,
    message: str | None = None,
    author: Identity | None = None,
    markers: bool = False,
) -> MergeOutcome:
    """Update the working tree to the tip of its branch, which other replicas may have moved.

    Uncommitted edits are merged with the new commits, and files that an earlier sync couldn't
    update are tried again. If the branch has too many heads for one automatic merge, merge commits
    by `author` combine them first. With a `message`, the heads are merged here into an ordinary
    commit, which supersedes the automatic merge on all replicas.

    With `markers`, conflicts that involve your own changes get conflict markers.

    Raises Usage if you are on no branch, or if it has no commits, and Refused if a merge is in
    progress.
    """
    with replica.ref_store.one_command():
        with transaction(replica, "merge") as tx:
            branch = _branch_to_merge(tx.refs, message)
            merged = update_to_tip(
                replica, tx, branch, "merge", message=message, author=author, merge_edits=True
            )
        if replica.refs.held:
            merged = _with_held_files(replica, merged)
        if markers and replica.has_worktree:
            merged = with_our_conflicts_marked(replica, merged)
    return checked(replica, merged)


def update_to_tip(
    replica: Replica,
    tx: Transaction,
    branch: str,
    command: str,
    *,
    message: str | None = None,
    author: Identity | None,
    merge_edits: bool,
) -> MergeOutcome:
    """Recompute the tip of a branch from its heads, and check it out.

    `command` is the text for the operation log. If the checkout would change a file with
    uncommitted edits, this raises WouldOverwrite, unless `merge_edits` is true.
    """
    refs = tx.refs
    ref = refs.branch(branch)
    heads = _reduce_heads(replica, ref.oids, branch, author)
    if message is not None:
        heads = (commit_merge(replica, trial_merge(replica, heads), message, author),)
    if heads != ref.oids:
        ref = ref.moved(heads)
    moved = with_ref(replica, refs, branch, ref)
    checked_out = refs.position.commit
    tip = moved.tips[branch]
    files_are_behind = replica.has_worktree and checked_out != tip
    if moved == refs and not files_are_behind:
        return MergeOutcome.at(replica, MergeKind.UP_TO_DATE, before=tip, tip=tip)
    kind = MergeKind.FAST_FORWARD if message is None else MergeKind.AUTHORED
    note_move_to_tip(replica, before=checked_out, after=tip)
    if not replica.has_worktree:
        tx.move_head(moved, Position(branch, tip), command)
        return MergeOutcome.at(replica, kind, before=checked_out, tip=tip)
    if merge_edits:
        update = plan_update_to_tip(replica, checked_out, tip)
    else:
        update = replica.planner.plan_checkout(checked_out, tip)
    tx.commit(replace(moved, position=Position(branch, tip)), command, update)
    note_update(replica, update, before=checked_out, theirs=[tip])
    if update.merged_paths:
        return MergeOutcome(
            kind,
            checked_out,
            tip,
            open_conflicts(replica),
            merged_edits=update.edited_paths,
            edit_conflict_files=update.edit_conflict_files,
        )
    return MergeOutcome.at(replica, kind, before=checked_out, tip=tip)


def _branch_to_merge(refs: Refs, message: str | None) -> str:
    """Return the current branch, after checking that `pyvcs merge` without arguments can run."""
    branch = refs.position.branch
    if branch is None:
        raise on_no_branch()
    if message is not None and len(refs.branch(branch).heads) < 2:
        raise Usage("with a message, name what to merge")
    if branch not in refs.tips:
        reason = "was deleted" if refs.is_orphaned else "has no commits yet"
        raise Usage(f"nothing to merge: {branch} {reason}")
    return branch


def on_no_branch() -> Usage:
    """Build the error for a merge that can't run because HEAD is detached."""
    return Usage("you are on no branch", hint="name what to merge, or switch to a branch")


def _reduce_heads(
    replica: Replica, heads: tuple[Oid, ...], branch: str, author: Identity | None
) -> tuple[Oid, ...]:
    """Merge heads in batches until at most MAX_HEADS remain, the limit of an automatic merge."""
    total = len(heads)
    while len(heads) > MAX_HEADS:
        message = f"Merge {MAX_HEADS} concurrent commits on {branch}"
        merged = commit_merge(replica, trial_merge(replica, heads[:MAX_HEADS]), message, author)
        heads = (*heads[MAX_HEADS:], merged)
        replica.progress("merging commits", total - len(heads), total)
    return heads


def _with_held_files(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Update the files that earlier syncs left at an old version, even if that causes conflicts.

    A sync that is configured to stop at conflicts would never update them.
    """
    update = update_worktree(replica, ConflictPolicy.CONTINUE)
    return replace(
        merged,
        conflicts=open_conflicts(replica),
        merged_edits=merged.merged_edits + update.merged_edits,
        edit_conflict_files=merged.edit_conflict_files + update.edit_conflict_files,
    )
