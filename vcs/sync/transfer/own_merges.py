"""Let a sync by hand merge your new commits with theirs in a merge commit of yours.

Idea.        An automatic merge leaves the history when another head arrives, and it has no first
             parent. So your merge takes its place, with the same files, before anyone sees its id.
Termination. You merge only if their branch lacks a commit that is not a merge. Once all such
             commits have spread, heads meet in automatic merges again, so a ring comes to rest.
             If any unsent head were enough, replicas would merge each other's merges forever.
"""

from __future__ import annotations

from contextlib import suppress

from pyvcs.errors import IdentityUnknown
from pyvcs.merge.canonical import flatten
from pyvcs.merge.engine import is_reproducible
from pyvcs.objects.oid import Oid
from pyvcs.operations.common.heads import choose_tip, publish_object, with_heads
from pyvcs.refs.ref import BranchUpdate, Ref, Refs, branch_updates
from pyvcs.replica import Replica


def with_own_merges(replica: Replica, *, ours: Refs, theirs: Refs, merged: Refs) -> Refs:
    """Return the `merged` refs, with your merge as the head of each branch to which you add work.

    The merges stay automatic during a merge in progress, on a replica that only pulls, and if you
    have no name to commit with.
    """
    if ours.merging is not None or not replica.may_send:
        return merged
    for move in branch_updates(ours, merged):
        their_ref = theirs.branch(move.branch)
        if _adds_own_work(replica, move, their_ref) and _is_full_merge(replica, move, their_ref):
            with suppress(IdentityUnknown):
                commit = _commit_merge(replica, move, their_ref)
                merged = with_heads(replica, merged, move.branch, [commit])
    return merged


def _adds_own_work(replica: Replica, move: BranchUpdate, theirs: Ref) -> bool:
    """Return whether they lack only one head, which was made here and brings more than merges."""
    if move.before is None or set(move.heads).difference(theirs.heads) != {move.before}:
        return False
    if replica.store.commit(move.before).replica != replica.id:
        return False
    new_to_them = replica.history.missing(wants=[move.before], haves=theirs.oids)
    return any(len(replica.history.graph.parents(oid)) < 2 for oid in new_to_them)


def _is_full_merge(replica: Replica, move: BranchUpdate, theirs: Ref) -> bool:
    """Return whether the new tip is our engine's complete merge of our head and all of theirs."""
    assert move.after is not None
    tip = replica.store.commit(move.after)
    if tip.parents != move.heads or not is_reproducible(tip):
        return False
    # If we have deleted a head of theirs, it must not come back as an ancestor of the merge.
    return not replica.history.missing(wants=theirs.oids, haves=[move.after])


def _commit_merge(replica: Replica, move: BranchUpdate, theirs: Ref) -> Oid:
    """Store a commit with the files of the new tip. Its parents are our old tip and theirs."""
    # Most syncs merge nothing, and needn't load these.
    from pyvcs.operations.common.new_commit import CommitInfo, new_commit
    from pyvcs.operations.merge.branches import concurrent_merge_message

    assert move.before is not None
    assert move.after is not None
    author = replica.identity()
    their_heads = flatten(replica.store, replica.history, theirs.oids)
    their_tip = choose_tip(replica, their_heads, None, [theirs.tip])
    assert their_tip is not None
    info = CommitInfo((move.before, their_tip), concurrent_merge_message(move.branch), author)
    tree = replica.store.commit(move.after).tree
    commit = publish_object(replica, new_commit(replica, info, tree))
    replica.history.graph.extend([commit])
    return commit
