"""The first step of a sync: merge the refs that were received from a remote into the local ones.

Usually each branch gets the heads of both sides. Under the conflict policy `resolve`, a branch that
would get a new conflict stays as it is, and update_files.py begins a merge for you to finish.
"""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace

from pyvcs.operations.remotes.settings import drop_stale_upstream
from pyvcs.operations.remotes.tracking import tag_targets
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Position, Refs, branch_updates
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.sync.connection import Incoming
from pyvcs.sync.results.outcome import (
    Disputed,
    StepResult,
    Unmerged,
    branch_outcomes,
    lost_outcomes,
    tag_outcomes,
)
from pyvcs.sync.transfer.merge_refs import (
    branch_heads,
    check_refs,
    disputed_tips,
    heads_of,
    merge_refs,
    offers_better_tip,
    would_update_refs,
)
from pyvcs.sync.transfer.own_merges import with_own_merges
from pyvcs.sync.transfer.receive import object_receiver, publish_objects
from pyvcs.sync.transfer.unmerged import unmerged_tips
from pyvcs.transaction import Transaction, transaction

_SYNC = LoggedCommand("sync", OperationKind.SYNC)


def integrate(
    replica: Replica, incoming: Incoming, conflicts: ConflictPolicy = ConflictPolicy.CONTINUE
) -> StepResult:
    """Merge the received branches and tags into the local refs, without touching any files.

    Raises an error and changes nothing if a ref is invalid or an object is missing.
    """
    joined = _join(replica, incoming, conflicts) if _has_news(replica, incoming) else StepResult()
    disputed = map(Disputed, disputed_tips(replica, incoming.refs))
    left_out = {**lost_outcomes(incoming.refs), **incoming.not_sent}
    return joined + StepResult(0, left_out, (*incoming.remarks, *disputed))


def integrate_new_tags(replica: Replica, incoming: Incoming) -> StepResult:
    """Store the fetched commits, and create the fetched tags that don't exist locally.

    Local branches and existing tags stay unchanged.
    """
    theirs = incoming.refs
    outcomes = lost_outcomes(theirs)
    if theirs.all_refs():
        with _accepting(replica, incoming) as tx:
            # Check for mismatched filters now, because `pull` merges these heads without checking.
            replica.notice_guard.check_joining(heads_of(theirs))
            ours = tx.refs
            live = {name: tag for name, tag in theirs.tags.items() if tag.heads}
            new = {name: tag for name, tag in live.items() if not ours.tag(name).heads}
            after = tx.record(merge_refs(replica, ours, Refs(Position(None), tags=new)), _SYNC)
        outcomes |= tag_outcomes(before=tag_targets(ours), after=tag_targets(after))
    return StepResult(0, outcomes, incoming.remarks)


def store_objects(replica: Replica, incoming: Incoming) -> Incoming:
    """Add the downloaded objects to the local store, without updating any refs.

    The caller can then inspect the commits before it decides whether to call `integrate`.
    """
    with _accepting(replica, incoming):
        return incoming._replace(quarantine=None)


def _has_news(replica: Replica, incoming: Incoming) -> bool:
    """Return whether the download may contain new objects or ref updates.

    If not, the caller can avoid locking the repository.
    """
    theirs, ours = incoming.refs, replica.refs
    return bool(theirs.all_refs()) and (
        incoming.quarantine is not None
        or would_update_refs(replica, replace(theirs, pushed={}), to=ours)
        or offers_better_tip(replica, theirs, to=ours)
    )


def _join(replica: Replica, incoming: Incoming, conflicts: ConflictPolicy) -> StepResult:
    theirs = incoming.refs
    known = replica.shared.heads()
    with _accepting(replica, incoming) as tx:
        ours = tx.refs
        merged = merge_refs(replica, ours, theirs)
        unmerged = {}
        if conflicts is ConflictPolicy.RESOLVE:
            unmerged = unmerged_tips(replica, ours=ours, theirs=theirs, merged=merged)
        for name in unmerged:
            merged = merged.with_branch(name, ours.branch(name), ours.tips.get(name))
        arrived = [*(heads_of(merged) - heads_of(ours)), *unmerged.values()]
        if conflicts is ConflictPolicy.RESOLVE:
            merged = with_own_merges(replica, ours=ours, theirs=theirs, merged=merged)
        for name in merged.tips.keys() - ours.branches.keys():
            drop_stale_upstream(replica, name)
        after = tx.record(merged, _SYNC)
        commits = replica.shared.compare.only_in(arrived, [*known, *branch_heads(ours)])
    moved = (move for move in branch_updates(ours, after) if move.branch in theirs.branches)
    outcomes = branch_outcomes(moved)
    outcomes |= tag_outcomes(before=tag_targets(ours), after=tag_targets(after))
    outcomes |= {name: Unmerged(tip) for name, tip in unmerged.items()}
    return StepResult(len(commits), outcomes)


@contextmanager
def _accepting(replica: Replica, incoming: Incoming) -> Iterator[Transaction]:
    """Store the downloaded objects, and yield a transaction in which to update the refs.

    The repository stays locked in between, so that gc can't delete the still unreferenced objects.
    """
    theirs = incoming.refs
    check_refs(theirs)
    with ExitStack() as stack:
        receiver = incoming.quarantine or stack.enter_context(object_receiver(replica))
        tx = stack.enter_context(transaction(replica, "sync"))
        publish_objects(replica, receiver, theirs)
        yield tx
