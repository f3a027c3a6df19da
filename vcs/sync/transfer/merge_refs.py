"""Check the refs of another replica, and merge them with ours."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace

from pyvcs.errors import InvalidObject, Refused, Usage
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.operations.heads import merge_branch, with_ref
from pyvcs.refs.ref import Ref, Refs, check_ref_name
from pyvcs.replica import Replica


def offered_refs(replica: Replica) -> Refs:
    """Return the refs of a replica as it offers them to others: without heads that it has lost.

    Such a branch or tag becomes an empty `Ref`, which changes nothing where it is merged. But it
    differs from the refs of those who have the commits, so they send them back.
    """
    refs, store = replica.refs, replica.store
    while not all(map(store.has, heads_of(refs))):
        if not store.refresh():  # otherwise another process has just written or merged packs
            branches, tags = (
                _without_lost_heads(store, refs.branches),
                _without_lost_heads(store, refs.tags),
            )
            return replace(refs, branches=branches, tags=tags)
    return refs


def _without_lost_heads(store: ObjectStore, refs: Mapping[str, Ref]) -> dict[str, Ref]:
    return {name: ref if all(map(store.has, ref.heads)) else Ref() for name, ref in refs.items()}


def lost_refs(offered: Refs) -> tuple[str, ...]:
    """Return the names of the branches and tags whose heads the other side has lost."""
    named = [*offered.branches.items(), *offered.tags.items()]
    return tuple(sorted({name for name, ref in named if ref == Ref()}))


def check_refs(refs: Refs) -> None:
    """Raise InvalidObject if refs of another replica have invalid names."""
    for name in (*refs.branches, *refs.tags):
        try:
            check_ref_name(name)
        except Usage as error:
            raise InvalidObject(
                f"the other side has a ref with a bad name: {error.message}"
            ) from None


def merge_refs(replica: Replica, refs: Refs, *theirs: Refs) -> Refs:
    """Merge `refs` with `theirs`, whose commits are in the receiver's store.

    `Ref.join` merges the heads of each branch. Its tip is computed again. A branch with a head that
    the receiver has lost stays as it is.
    """
    merged = refs
    for each in theirs:
        merged = merge_known(replica, merged, each)
    result = replace(refs, tags=merged.tags)
    for name, ref in merged.branches.items():
        if refs.branches.get(name) != ref and all(map(replica.store.has, ref.heads)):
            result = with_ref(replica, result, name, ref)
    return result


def merge_known(replica: Replica, refs: Refs, theirs: Refs) -> Refs:
    """Merge the states of refs, whether or not their commits exist here. Returns no tips."""
    branches = {
        name: merge_branch(replica, refs.branch(name), ref)
        for name, ref in theirs.branches.items()
        if ref != Ref()
    }
    tags = {name: refs.tag(name).join(ref) for name, ref in theirs.tags.items() if ref != Ref()}
    return Refs(refs.position, branches={**refs.branches, **branches}, tags={**refs.tags, **tags})


def would_update_refs(replica: Replica, theirs: Refs, *, to: Refs) -> bool:
    """Return whether `theirs` would change a head, or delete something that still exists."""
    merged = merge_known(replica, to, theirs)
    return any(
        merged_refs.get(name, Ref()).heads != (ours := known.get(name, Ref())).heads
        or any(epoch > ours.deleted.get(oid, -1) for oid, epoch in ref.deleted.items())
        for known, declared, merged_refs in (
            (to.branches, theirs.branches, merged.branches),
            (to.tags, theirs.tags, merged.tags),
        )
        for name, ref in declared.items()
    )


def are_related(replica: Replica, theirs: Collection[Oid]) -> bool:
    """Return whether these heads and ours have a commit in common, as far as they are here."""
    ours, others = (
        local_commits(replica.store, heads) for heads in (heads_of(replica.refs), theirs)
    )
    return not (ours and theirs) or bool(others and replica.history.merge_bases(ours, others))


def unrelated() -> Refused:
    """Return the error for two replicas that have commits, but none in common."""
    return Refused(
        "the two repositories have no commit in common",
        hint="if they belong together anyway, repeat this with `allow_unrelated=True`",
    )


def all_refs(refs: Refs) -> list[Ref]:
    """Return all branches and tags, including deleted ones."""
    return [*refs.branches.values(), *refs.tags.values()]


def heads_of(refs: Refs) -> set[Oid]:
    """Return the heads of all branches and tags."""
    return {oid for ref in all_refs(refs) for oid in ref.heads}


def branch_heads(refs: Refs) -> set[Oid]:
    """Return the heads of all branches."""
    return {oid for ref in refs.branches.values() for oid in ref.heads}


def commits_of(store: ObjectStore, refs: Refs) -> set[Oid]:
    """Return the commits that refs point to, directly or through tag objects."""
    found = {store.peeled(oid) for oid in heads_of(refs)}
    return {oid for oid in found if store.kind(oid) is Kind.COMMIT}


def local_commits(store: ObjectStore, oids: Iterable[Oid]) -> list[Oid]:
    """Return the commits that these heads point to, if they are in the store."""
    found = (store.peeled(oid) for oid in oids if store.has(oid))
    return [oid for oid in dict.fromkeys(found) if store.kind(oid) is Kind.COMMIT]
