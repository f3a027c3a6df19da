"""Choose the branches that our own sync doesn't send, such as those with conflicts.

A peer that fetches from us gets them anyway: only a private branch is hidden from others.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from pyvcs.conflicts.stop import Stop, StopReason, stop_at_unsent
from pyvcs.operations.follow.update_worktree import find_stop
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transfer.merge_refs import wants_of, without_tag_heads


def deferred_branches(
    replica: Replica, *, ours: Refs, theirs: Refs, options: SyncOptions
) -> dict[str, Stop]:
    """Return the offered branches that differ from theirs, but must not be sent, and why."""
    if not options.may_defer:
        return {}
    deferred = {}
    for name, ref in sorted(ours.branches.items()):
        if ref == theirs.branch(name):
            continue
        if stop := _reason_to_defer(replica, name, ref, theirs, options):
            deferred[name] = stop
    if deferred:
        # After a merge or a rename, only a deferred branch may have the commits of a deleted one.
        for name, ref in sorted(ours.branches.items()):
            if ref.is_deleted and theirs.branch(name).heads:
                deferred.setdefault(name, Stop(StopReason.DELETION, ()))
    return deferred


def _reason_to_defer(
    replica: Replica, branch: str, ref: Ref, theirs: Refs, options: SyncOptions
) -> Stop | None:
    if ref.is_deleted:
        return None
    tip = ref.tip or ref.oids[0]
    match options.conflicts:
        case ConflictPolicy.CONTINUE:
            return None
        case ConflictPolicy.STOP:
            return find_stop(replica, branch, tip)
        case ConflictPolicy.RESOLVE:
            if is_behind(replica, ours=ref, theirs=theirs.branch(branch), has_pulled=options.pull):
                return Stop(StopReason.BEHIND, ())
            return stop_at_unsent(replica, tip)


def is_behind(replica: Replica, *, ours: Ref, theirs: Ref, has_pulled: bool) -> bool:
    """Return whether their branch has commits that ours lacks, and has not deleted."""
    heads = theirs.heads.keys() - ours.deleted.keys()
    if not all(map(replica.store.has, heads)):
        return not has_pulled  # What a pull could not get must not hold back our commits.
    return bool(replica.shared.compare.only_in(heads, ours.oids))


def sendable_refs(replica: Replica, *, ours: Refs, theirs: Refs, deferred: Collection[str]) -> Refs:
    """Return our offered refs without the deferred branches, and without tags that may leak them.

    While a branch is deferred, a tag is only sent if they have its commit, or get it with a branch.
    """
    if not deferred:
        return ours
    for name in deferred:
        ours = ours.with_branch(name, Ref(), None)
    store = replica.store
    heads = (head for tag in ours.tags.values() for head in tag.heads)
    tagged = {head: commit for head in heads for commit in store.commits_of([head])}
    will_have = store.commits_of(wants_of(theirs) | wants_of(replace(ours, tags={})))
    lacking = set(replica.history.missing(wants=set(tagged.values()), haves=will_have))
    return without_tag_heads(ours, {head for head, commit in tagged.items() if commit in lacking})
