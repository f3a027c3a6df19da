"""Find the commits that were amended or rebased, and whose new versions a base has.

Ann builds `upper` on `lower`, and then amends a stray file out of `lower`. The old commit is still
on `upper`, so a rebase onto `lower` would bring the file back.

Idea.        The operation log says which commits each amend and rebase took off a branch, and which
             it put there. A commit is replaced if its new version is in the base, or is replaced.
Invariant.   A commit that has only left a branch, by `reset` or by `drop`, is not replaced. People
             move a commit to another branch in that way. Git's `--fork-point` loses it.
Cost.        One pass over the log, and a walk over the commits of each amend and rebase.
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence

from pyvcs.objects.oid import Oid
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.replica import Replica


def replaced_commits(replica: Replica, commits: Collection[Oid], *, base: Oid) -> frozenset[Oid]:
    """Return those of the `commits` that this repository has rewritten into commits of `base`."""
    if all(replica.history.is_ancestor(base, oid) for oid in commits):
        return frozenset()
    replaced: set[Oid] = set()
    for operation in replica.ref_store.operations():  # newest first
        for old, new in _rewrites(replica, operation):
            if new in replaced or replica.history.is_ancestor(new, base):
                replaced.add(old)
    return frozenset(replaced.intersection(commits))


def _rewrites(replica: Replica, operation: LoggedOperation) -> Iterator[tuple[Oid, Oid]]:
    """Yield each commit that an operation has rewritten, with its new version."""
    is_rebase = operation.command.startswith("rebase ")
    if not (is_rebase or operation.kind is OperationKind.COMMIT):
        return
    for branch, old_tip in operation.before.get("tips", {}).items():
        new_tip = operation.after["tips"][branch]
        if not (old_tip and new_tip):
            continue
        before, after = Oid.from_hex(old_tip), Oid.from_hex(new_tip)
        if not (replica.store.has(before) and replica.store.has(after)):
            continue  # `gc` or `filter` has removed them.
        if is_rebase:
            yield from _rebased(replica, before=before, after=after)
        elif operation.command.startswith("commit ") and _are_siblings(replica, before, after):
            yield before, after


def _are_siblings(replica: Replica, one: Oid, other: Oid) -> bool:
    parents = replica.history.graph.parents
    return parents(one) == parents(other)


def _rebased(replica: Replica, *, before: Oid, after: Oid) -> Iterator[tuple[Oid, Oid]]:
    """Yield each commit of the old tip `before` with its copy in the new tip, if it has one."""
    store, missing = replica.store, replica.history.missing
    old = missing(wants=[before], haves=[after])
    if store.commit(before).tree == store.commit(after).tree:  # A squash leaves no copies.
        yield from ((oid, after) for oid in old)
    else:
        yield from copies_among(
            replica, old=old, new=missing(wants=[after], haves=[before])
        ).items()


def copies_among(replica: Replica, *, old: Sequence[Oid], new: Sequence[Oid]) -> dict[Oid, Oid]:
    """Pair `old` commits with their `new` copies. A copy has the same author and time.

    A script makes many commits in one second. They are paired by subject, and then in order. But if
    one of them was dropped, the order doesn't tell which one was reworded, so neither has a copy.
    """

    def by_stamp(oids: Iterable[Oid], *, with_subject: bool) -> dict[Hashable, list[Oid]]:
        groups = defaultdict[Hashable, list[Oid]](list)
        for oid in oids:
            commit = replica.store.commit(oid)
            groups[commit.author, commit.authored, with_subject and commit.subject].append(oid)
        return groups

    copies: dict[Oid, Oid] = {}
    for with_subject in (True, False):
        paired = {*copies, *copies.values()}
        originals, candidates = (
            by_stamp((oid for oid in oids if oid not in paired), with_subject=with_subject)
            for oids in (old, new)
        )
        for stamp, alike in originals.items():
            if len(alike) == len(candidates.get(stamp, ())):
                copies.update(zip(alike, candidates[stamp], strict=True))
    return copies
