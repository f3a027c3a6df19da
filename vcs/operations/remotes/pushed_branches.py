"""Keep the branches that others push here without sharing them, and recognize rewrites of those.

Idea.        A *shared* branch syncs everywhere, and is never rewritten. Any other branch works as
             in git: `push` sets it at one remote, which keeps it in `Refs.pushed`, and others fetch
             it as `origin/NAME`. Your own copy is an unshared branch with an upstream.
Invariant.   `offered_refs` and `merge_refs` leave out pushed branches, so no sync passes one on.
Pushes.      A push names its new tip as the only head, and the heads that it replaces as deleted.
             A repository takes it only if it still has exactly those, and keeps only the new tip.
Not handled. A storage can't refuse. If two pushes cross there, `origin/NAME` is the merge of both.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from pyvcs.objects.oid import Oid
from pyvcs.operations.common.heads import choose_tip, merge_branch
from pyvcs.queries.pushed_branches import PUSHED_SUFFIX, is_absorbed
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote_state import RemoteState


def with_pushed_branches(replica: Replica, refs: Refs, pushed: Mapping[str, Ref]) -> Refs:
    """Return our refs with these pushed branches set or deleted. Their commits must be here.

    A pushed branch ends once a shared branch of its name has all its commits.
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
    """Take over the pushed branches of a remote, for a bare clone or the cache of a bucket."""
    ours = replica.refs
    if with_pushed_branches(replica, ours, theirs.pushed) != ours:  # Else we need no lock.
        with replica.transaction("sync") as tx:
            replica.shared.add(oid for ref in theirs.pushed.values() for oid in ref.heads)
            copied = with_pushed_branches(replica, tx.refs, theirs.pushed)
            tx.record(copied, LoggedCommand("sync", OperationKind.SYNC))


def dropped_commits(
    replica: Replica, remote: RemoteState | None, branch: str, *, ours: Collection[Oid]
) -> list[Oid]:
    """Return the commits below our heads that a forced push has taken off a remote's branch."""
    if remote is None or branch not in remote.tips or not remote.dropped.get(branch):
        return []
    dropped = set(remote.dropped[branch])
    # If a shared branch has only taken its name, the pushed one still has its commits.
    displaced = [
        tip for name, tip in remote.tips.items() if name.startswith(branch + PUSHED_SUFFIX)
    ]
    only_here = replica.shared.compare.only_in(ours, [remote.tips[branch], *displaced])
    return [oid for oid in only_here if oid in dropped]


def has_rewritten(replica: Replica, branch: str, theirs: Collection[Oid]) -> bool:
    """Return whether their heads reach a commit that you have taken off your branch."""
    only_there = replica.shared.compare.only_in(theirs, replica.refs.branch(branch).oids)
    return len(never_on_branch(replica, branch, theirs)) < len(only_there)


def never_on_branch(replica: Replica, branch: str, heads: Collection[Oid]) -> tuple[Oid, ...]:
    """Return the commits below `heads` that our branch hasn't had since you created it.

    Git asks the reflog for this; we ask the operation log.
    """
    earlier_heads = set(replica.refs.branch(branch).heads)
    for operation in replica.ref_store.operations():
        if branch in operation.before.get("branches", {}):
            before = operation.heads_before(branch)
            if not before:
                break
            earlier_heads.update(before)
    return replica.shared.compare.only_in(heads, earlier_heads)
