"""Store the unshared branches that others push to this repository, and detect forced pushes.

Idea.        A *shared* branch syncs everywhere, and is never rewritten. Any other branch works as
             in git: `push` sets it at one remote, which keeps it in `Refs.pushed`, and others fetch
             it as `origin/NAME`. Your own copy is an unshared branch with an upstream.
Invariant.   `offered_refs` and `merge_refs` leave out pushed branches, so no sync passes one on.
Pushes.      A push sends its new tip as the only head, and lists the heads it replaces as deleted.
             The receiver accepts it only if those are still its heads (compare-and-swap).
Not handled. A folder or bucket remote can't reject a push. After two concurrent pushes to one,
             `origin/NAME` is the merge of both.
"""

from collections.abc import Collection, Mapping

from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.heads import choose_tip, merge_branch
from pyvcs.queries.pushed_branches import PUSHED_SUFFIX, is_absorbed
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote_state import RemoteState
from pyvcs.transaction import transaction


def with_pushed_branches(replica: Replica, refs: Refs, pushed: Mapping[str, Ref]) -> Refs:
    """Return `refs` after applying a push that sets or deletes the unshared branches in `pushed`.

    Their commits must already be stored. A pushed branch is removed once a shared branch of the
    same name contains all its commits.
    """
    for name, ref in pushed.items():
        if ref != Ref():  # Otherwise, the sender has lost its commits.
            # We compute an automatic merge ourselves, since theirs could hide files from a check.
            heads = merge_branch(replica, Ref(), Ref(ref.heads)).oids
            tip = choose_tip(replica, heads, next(iter(refs.pushed_branch(name).heads), None), ())
            refs = refs.with_pushed(name, Ref().moved([tip] if tip else []))
    for name, ref in refs.pushed.items():
        if is_absorbed(replica, ref, by=refs.shared(name)):
            refs = refs.with_pushed(name, Ref())
    return refs


def copy_pushed_branches(replica: Replica, theirs: Refs) -> None:
    """Copy the unshared branches that were pushed to a remote, for a bare clone or bucket cache."""
    ours = replica.refs
    if with_pushed_branches(replica, ours, theirs.pushed) != ours:  # Else we need no lock.
        with transaction(replica, "sync") as tx:
            replica.shared.add(oid for ref in theirs.pushed.values() for oid in ref.heads)
            copied = with_pushed_branches(replica, tx.refs, theirs.pushed)
            tx.record(copied, LoggedCommand("sync", OperationKind.SYNC))


def dropped_commits(
    replica: Replica, remote: RemoteState | None, branch: str, *, ours: Collection[Oid]
) -> list[Oid]:
    """Return the commits reachable from `ours` that a forced push removed from a remote branch."""
    if remote is None or branch not in remote.tips or not remote.dropped.get(branch):
        return []
    dropped = set(remote.dropped[branch])
    # A pushed branch is renamed if a shared one gets its name. Its commits are not lost then.
    displaced = [
        tip for name, tip in remote.tips.items() if name.startswith(branch + PUSHED_SUFFIX)
    ]
    only_here = replica.shared.compare.only_in(ours, [remote.tips[branch], *displaced])
    return [oid for oid in only_here if oid in dropped]


def has_rewritten(replica: Replica, branch: str, theirs: Collection[Oid]) -> bool:
    """Return whether the remote still has commits that were amended, rebased or reset away here."""
    only_there = replica.shared.compare.only_in(theirs, replica.refs.branch(branch).oids)
    return len(never_on_branch(replica, branch, theirs)) < len(only_there)


def never_on_branch(replica: Replica, branch: str, heads: Collection[Oid]) -> tuple[Oid, ...]:
    """Return the commits reachable from `heads` that have never been on the local `branch`.

    The branch's earlier states come from the operation log, where git would use the reflog.
    """
    earlier_heads = set(replica.refs.branch(branch).heads)
    for operation in replica.ref_store.operations():
        if branch in operation.before.get("branches", {}):
            before = operation.heads_before(branch)
            if not before:
                break
            earlier_heads.update(before)
    return replica.shared.compare.only_in(heads, earlier_heads)
