"""Record the merges of a manual sync as ordinary merge commits by the user, as `git pull` does.

Idea.        An automatic merge is replaced when another head arrives, and none of its parents is
             the first parent. So we replace it right away, before the user sees its id, with a
             permanent merge commit that has the same files.
Termination. We do so only if the remote lacks a commit of ours that is not a merge. Once those
             commits have spread, any further merges are automatic, and all replicas converge.
             Without that condition, replicas would merge each other's merges forever.
"""

from pyvcs.errors import CannotSign, IdentityUnknown
from pyvcs.merge.engine_version import is_reproducible
from pyvcs.merge.heads.canonical_merge import flatten
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.heads import choose_tip, publish_object, with_heads
from pyvcs.refs.ref import BranchUpdate, Ref, Refs, branch_updates
from pyvcs.replica import Replica
lazy from pyvcs.operations.merge.branches import concurrent_merge_message
lazy from pyvcs.operations.steps.new_commit import CommitInfo, new_commit
lazy from pyvcs.queries.assumed import assumed_by


def with_own_merges(replica: Replica, *, ours: Refs, theirs: Refs, merged: Refs) -> Refs:
    """Replace a manual sync's automatic merges with ordinary merge commits by the user.

    This applies to each branch on which the user's new commits were merged with the remote's.
    Returns the updated `merged` refs. Nothing is replaced during an unfinished merge, if sync.push
    is false, if the user's identity is unknown, or if signing fails.
    """
    if ours.merging is not None or not replica.may_send:
        return merged
    for move in branch_updates(ours, merged):
        their_ref = theirs.branch(move.branch)
        if _adds_own_work(replica, move, their_ref) and _is_full_merge(replica, move, their_ref):
            try:
                commit = _commit_merge(replica, move, their_ref)
            except IdentityUnknown:
                pass
            except CannotSign as error:
                reason = f"{error.message}; {error.hint}"
                replica.warn(f"{move.branch} has an automatic merge instead of yours: {reason}")
            else:
                merged = with_heads(replica, merged, move.branch, [commit])
    return merged


def _adds_own_work(replica: Replica, move: BranchUpdate, theirs: Ref) -> bool:
    """Return whether a sync merged the remote's branch with new work from this repository.

    Our previous tip must have been committed here, and be the only head that the remote lacks. At
    least one of the commits that the remote lacks must not be a merge.
    """
    if move.before is None or set(move.heads).difference(theirs.heads) != {move.before}:
        return False
    if replica.store.commit(move.before).replica != replica.id:
        return False
    new_to_them = replica.history.missing(wants=[move.before], haves=theirs.oids)
    return any(len(replica.history.graph.parents(oid)) < 2 for oid in new_to_them)


def _is_full_merge(replica: Replica, move: BranchUpdate, theirs: Ref) -> bool:
    """Return whether a branch's new tip is an automatic merge that can become the user's own.

    It must come from our version of the merge algorithms, with all files parsed, and must contain
    every commit of the remote's branch.
    """
    assert move.after is not None
    tip = replica.store.commit(move.after)
    if tip.parents != move.heads or not is_reproducible(tip):
        return False
    # If we have deleted a head of theirs, it must not come back as an ancestor of the merge.
    return not replica.history.missing(wants=theirs.oids, haves=[move.after])


def _commit_merge(replica: Replica, move: BranchUpdate, theirs: Ref) -> Oid:
    """Create the user's merge commit of the local and the remote branch, and return its id.

    It reuses the tree of the automatic merge `move.after`.
    """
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
    replica.note_assumed(assumed_by(replica, move.after), merge=commit, branch=move.branch)
    return commit
