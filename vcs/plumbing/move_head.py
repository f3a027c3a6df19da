"""Update the working tree and HEAD to another commit."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.plumbing.change_files import replaced_files
from pyvcs.plumbing.merge_local_edits import plan_edit_merge
from pyvcs.plumbing.update_refs import update_refs
from pyvcs.refs.operation_log import NO_FILES, FileChanges
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.worktree.checkout import CheckoutPlan, plan_checkout, would_overwrite
from pyvcs.worktree.stat_cache import StatCache


def move_head(
    replica: Replica,
    old: Refs,
    new: Refs,
    position: Position,
    command: str,
    *,
    merge: bool = False,
) -> Oid | None:
    """Update the working tree, if there is one, to `position`; then set the refs to `new`.

    Returns the new commit. Raises the errors of `check_out`.
    """
    if not replica.has_worktree:
        position = Position(position.branch)
    check_out(replica, old, with_head(replica, old, new, position), command, merge=merge)
    return position.commit


def with_head(replica: Replica, old: Refs, new: Refs, position: Position) -> Refs:
    """Return `new` with another position. Conflicts that are marked as resolved stay marked."""
    there = replica.store.commit(position.commit).conflicts if position.commit else ()
    resolved = tuple(oid for oid in old.position.resolved if oid in there)
    return replace(new, position=replace(position, resolved=resolved))


def check_out(
    replica: Replica,
    old: Refs,
    new: Refs,
    command: str,
    *,
    merge: bool = False,
    known: FileChanges = NO_FILES,
) -> None:
    """Update the working tree to the position of the new refs, then the refs. Edits are kept.

    `known` has the results of earlier merges. Raises WouldOverwrite before anything changes if an
    edited file would be replaced. With `merge`, it raises this only if an edit conflicts with the
    new commit.
    """
    after = new.position.commit
    if old.position.commit == after:
        update_refs(replica, old, new, command)
        return
    cache = replica.stat_cache(old.position.commit)
    if merge and after is not None:
        plan = plan_edit_merge(replica, cache, after, known)
    else:
        plan = plan_checkout(replica.store, replica.worktree, cache, after)
    if plan.in_the_way:
        raise would_overwrite(replica.worktree, cache, plan.in_the_way)
    apply_checkout(replica, cache, plan, old, new, command)


def apply_checkout(
    replica: Replica, cache: StatCache, plan: CheckoutPlan, old: Refs, new: Refs, command: str
) -> None:
    """Update the working tree as planned, then the refs and the stat cache.

    Edits that are merged are saved to the store first, and recorded in the operation log.
    """
    if plan.edits:
        with StoreWriter(replica.store) as writer:
            for versions in plan.edits.values():
                for file in filter(None, versions):
                    writer.put(plan.objects.blob(file[1]))
            writer.publish()
    with replaced_files(replica, [step.replacement for step in plan.steps]) as written:
        update_refs(replica, old, new, command, files={**plan.absorbed, **plan.edits})
    for (path, _, _, after), committed in plan.steps:
        if committed is None:
            cache.remove(path)
        else:
            found = written[path] if after == committed else None
            cache.put(path, committed, None if found is None else found.stat)
    cache.commit, cache.left_out = plan.commit, plan.left_out
    cache.changed = True
    cache.save(replica.backend)
