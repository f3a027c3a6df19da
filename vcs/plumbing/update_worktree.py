"""Update the working tree after its branch moved.

Receiving commits only moves refs. The files change only if the owner runs a command (`sync`,
`merge`) or has set `sync.follow`.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass

from pyvcs.merge.canonical import MAX_HEADS, flatten
from pyvcs.objects.errors import ChangedWhileRead, PyvcsError
from pyvcs.objects.oid import Oid
from pyvcs.plumbing.merge_local_edits import plan_edit_merge
from pyvcs.plumbing.move_head import apply_checkout, with_head
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica

FOLLOW_KEY = "sync.follow"


@dataclass(frozen=True, slots=True)
class WorktreeUpdate:
    """Result of updating the working tree after its branch moved.

    `commit` is the new commit, or None if the working tree stayed on its commit.
    `carried` are edited files that were merged with the new commit. They are still uncommitted.
    `in_the_way` are edited files with a conflict, because of which the working tree stayed.
    `is_apart`: it stayed because the branch has several heads, and merging was not allowed, or
    because it has too many heads for one merge.
    """

    commit: Oid | None = None
    carried: tuple[bytes, ...] = ()
    in_the_way: tuple[bytes, ...] = ()
    is_apart: bool = False

    @property
    def stands_on_tip(self) -> bool:
        """Whether the working tree is at the tip of its branch, if it is on one."""
        return not self.in_the_way and not self.is_apart


UP_TO_DATE = WorktreeUpdate()
"""The working tree is at the tip, and no edits were merged."""

_MAX_RETRIES = 2
"""How often to try again if another program saves a file at the same time."""


def update_worktree(replica: Replica, *, merge: bool = True) -> WorktreeUpdate:
    """Update the working tree to the tip of its branch, under the lock, and keep edits.

    Edited files that the tip changed, too, are merged, and stay uncommitted. If one of them has a
    conflict, nothing changes: the working tree stays on its commit, and the next commit there
    becomes another head of the branch. Without `merge`, neither edits nor several `heads_since` are
    merged.
    """
    if not replica.has_worktree or not replica.refs.is_behind:
        return UP_TO_DATE  # usually; imports nothing
    with replica.locked("follow"):
        for _ in range(_MAX_RETRIES):
            with suppress(ChangedWhileRead):
                return _update(replica, merge=merge)
        return _update(replica, merge=merge)


def follow_if_allowed(replica: Replica) -> None:
    """Update the working tree after another replica synced to this one, if its owner allows it.

    Raises no errors: the commits are already received, and `status` shows that files are behind.
    """
    if replica.has_worktree and replica.config.get(FOLLOW_KEY) is True:
        with suppress(PyvcsError, OSError):
            update_worktree(replica)


def edits_in_the_way(replica: Replica, refs: Refs) -> tuple[bytes, ...]:
    """Return the edited files that keep the working tree from moving to the tip of its branch."""
    cache = replica.stat_cache(refs.position.commit)
    tip = refs.tips[refs.position.branch or ""]
    return plan_edit_merge(replica, cache, tip).in_the_way


def heads_since(replica: Replica, heads: Collection[Oid], before: Oid | None) -> tuple[Oid, ...]:
    """Return the heads that people made since a commit, also if a server has merged them."""
    known = [] if before is None else [before]
    news = replica.history.missing(wants=heads, haves=known)
    authored = [oid for oid in news if not replica.store.commit(oid).is_automatic]
    return flatten(replica.store, replica.history, [*authored, *known])


def _update(replica: Replica, *, merge: bool) -> WorktreeUpdate:
    refs = replica.refs
    branch = refs.position.branch
    tip = refs.tips.get(branch or "")
    if branch is None or tip is None or not refs.is_behind:
        return UP_TO_DATE
    # Imported here because every sync calls this function, but few have to update files.
    heads = refs.branch(branch).oids
    if len(heads) > MAX_HEADS or (
        not merge and len(heads_since(replica, heads, refs.position.commit)) > 1
    ):
        return WorktreeUpdate(is_apart=True)
    cache = replica.stat_cache(refs.position.commit)
    plan = plan_edit_merge(replica, cache, tip)
    edited = tuple(plan.edits)
    if plan.in_the_way or (edited and not merge):
        return WorktreeUpdate(in_the_way=plan.in_the_way or edited)
    new = with_head(replica, refs, refs, Position(branch, tip))
    apply_checkout(replica, cache, plan, refs, new, f"follow {branch}")
    return WorktreeUpdate(tip, carried=edited)
