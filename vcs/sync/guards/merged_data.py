"""Keep a sync or push by hand from sending our merge, if that breaks a rule such as `unique`."""

from collections.abc import Iterator

from pyvcs.history.violations import may_refuse, violations_in
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.rule_guard import RuleGuard

_HINT = "correct the data, commit, and try again; `--no-verify` sends it as it is"


def check_merged_data(replica: Replica, *, ours: Refs, theirs: Refs) -> None:
    """Raise FailedCheck until the data is repaired, or another replica has got the merge."""
    store = replica.store
    for branch, tip in ours.tips.items():
        if not may_refuse(store, tip):
            continue
        their_heads = list(filter(store.has, theirs.branch(branch).oids))
        sent = [*replica.shared.heads(), *their_heads]
        for merge in _our_merges(replica, set(replica.history.missing(wants=[tip], haves=sent))):
            if violations_in(store, merge, parents := store.commit(merge).parents):
                since = [*parents, *their_heads]
                RuleGuard(replica).refuse(tip, since, f"the merge on {branch}", _HINT)


def _our_merges(replica: Replica, unsent: set[Oid]) -> Iterator[Oid]:
    """Yield the merges that only we have, if they are automatic or bring in commits of others."""
    commits = {oid: replica.store.commit(oid) for oid in sorted(unsent)}
    # Whoever has the parents of an automatic merge has that merge, too.
    known = {oid for oid, c in commits.items() if c.is_automatic and unsent.isdisjoint(c.parents)}
    new = unsent - known
    for oid, commit in commits.items():
        if oid in new and (commit.is_automatic or not new.issuperset(commit.parents[1:])):
            yield oid
