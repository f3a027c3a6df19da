"""Find the tips that a newer pyvcs claims to have merged.

We can't verify such a merge, and it may be forged, so the user is told. Merges further down in the
history get no warning, because a forger could name our own engine there: `fsck` checks them.
"""

from collections.abc import Iterable, Iterator

from pyvcs.merge.engine_version import ENGINE
from pyvcs.refs.ref import BranchUpdate
from pyvcs.replica import Replica
from pyvcs.sync.results.outcome import NewerMerge


def doubtful_tips(replica: Replica, moved: Iterable[BranchUpdate]) -> Iterator[NewerMerge]:
    """Yield a warning for each branch whose new tip is an automatic merge of a newer engine."""
    for move in moved:
        if move.after is not None and len(move.heads) > 1:
            engine = replica.store.commit(move.after).engine
            if engine is not None and engine > ENGINE:
                yield NewerMerge(move.branch, move.after, engine)
