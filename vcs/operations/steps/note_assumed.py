"""Decide whether a move to an automatic merge counts as a merge, or as a fast-forward."""

from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
lazy from pyvcs.queries.assumed import assumed_by


def merges_our_side(replica: Replica, *, before: Oid | None, after: Oid | None) -> bool:
    """Return whether `after` is an automatic merge that has what we had `before` as one side.

    If Ann and Bob commit at the same time, the next sync of each is a merge, whoever computes it
    first. For Cid, who had neither commit, it is a fast-forward.
    """
    if before is None or after is None or before == after:
        return False
    graph = replica.history.graph
    if not graph.is_automatic(after):
        return False
    ours = graph.parents(before) if graph.is_automatic(before) else [before]
    return not set(ours).isdisjoint(graph.parents(after))


def note_move_to_tip(replica: Replica, *, before: Oid | None, after: Oid) -> None:
    """Note what the tip has assumed, if the working tree moves there by a merge."""
    if merges_our_side(replica, before=before, after=after):
        replica.note_assumed(assumed_by(replica, after), merge=after)
