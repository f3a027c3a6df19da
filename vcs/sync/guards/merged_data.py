"""Keep a sync or push by hand from sending our merge, if that breaks a rule such as `unique`."""

from pyvcs.history.violations import may_refuse
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.rule_guard import RuleGuard
lazy from pyvcs.operations.merge.branches import concurrent_merge_message

_HINT = "correct the data, commit, and try again; `--no-verify` sends it as it is"


def check_merged_data(replica: Replica, *, ours: Refs, theirs: Refs) -> None:
    """Raise FailedCheck until the data is repaired, or another replica has got the merge."""
    for branch, tip in ours.tips.items():
        if not may_refuse(replica.store, tip):
            continue
        their_heads = list(filter(replica.store.has, theirs.branch(branch).oids))
        sent = [*replica.shared.heads(), *their_heads]
        unsent = set(replica.history.missing(wants=[tip], haves=sent))
        for oid in sorted(unsent):
            commit = replica.store.commit(oid)
            # Whoever has the parents of an automatic merge has that merge, too.
            is_new_merge = commit.is_automatic and not unsent.isdisjoint(commit.parents)
            if is_new_merge or commit.subject == concurrent_merge_message(branch):
                since = [*commit.parents, *their_heads]
                RuleGuard(replica).refuse(tip, since, f"the merge on {branch}", _HINT)
