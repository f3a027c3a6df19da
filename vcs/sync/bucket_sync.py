"""Sync through object storage, where replicas leave their commits for each other.

Idea.        The index of the bucket lists branches and tags, and the parts that hold the history.
             A replica downloads the parts whose tops it lacks. Then it uploads what it has as a new
             part, and replaces the index on the condition that nobody else did in the meantime.
Invariant.   A part is uploaded before the index lists it, and an index only adds to the refs of the
             one before. So no writer loses the commits of another, and any step can be repeated.
Cost.        One request if nothing is new. Pulling: one more for each part. Pushing: two more.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from pyvcs.errors import NotARepository, NotFound, ObjectMissing, ObjectsLacking, StaleRefs
from pyvcs.objects.oid import Oid
from pyvcs.operations.gc import collect
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.sync.report import FetchResult, SyncOptions, moved_branches
from pyvcs.sync.transfer.merge_refs import (
    all_refs,
    are_related,
    check_refs,
    commits_of,
    heads_of,
    lost_refs,
    merge_known,
    offered_refs,
    unrelated,
    would_update_refs,
)
from pyvcs.sync.transfer.parts import (
    count_commits,
    lacking,
    new_part,
    receive_part,
)
from pyvcs.sync.transfer.reachable_objects import leaving_out_lost
from pyvcs.sync.transfer.receive import object_receiver, publish
from pyvcs.sync.transports.bucket import Bucket
from pyvcs.sync.transports.bucket_index import (
    SMALL_BYTES,
    BucketIndex,
    Part,
    add_part,
    parts_to_keep,
)

_EVERYTHING = SyncOptions(allow_unrelated=True)

MAX_RACES = 100
"""At most this many other writers may be faster, one after the other."""


def exchange_with_bucket(
    replica: Replica, bucket: Bucket, options: SyncOptions
) -> tuple[FetchResult, FetchResult, Refs]:
    """Pull and push; return both results, and the refs in the bucket afterwards.

    Raises NotARepository if there is nothing to pull, and Refused if both have commits but none in
    common, unless the options allow it.
    """
    pulled, pushed, index = _exchange(replica, bucket, options)
    if options.repack:
        _repack(replica, bucket)
    return pulled, pushed, index.refs


def _exchange(
    replica: Replica, bucket: Bucket, options: SyncOptions
) -> tuple[FetchResult, FetchResult, BucketIndex]:
    index = bucket.read()
    if index is None:
        if not options.push:
            raise nothing_there(bucket)
        index = bucket.new_index(replica.id)
    replica.store.refresh()
    check_refs(index.refs)
    pulled = pushed = FetchResult()
    if bucket.is_repacked or would_update_refs(replica, index.refs, to=replica.refs):
        try:
            pulled = _pull(replica, bucket, index, options)
        except ObjectMissing:
            if bucket.read() == index:
                raise
            return _exchange(replica, bucket, options)  # a part was removed while we read
    if options.push:
        before = index

        def push(refs: Refs) -> tuple[BucketIndex, int]:
            return _push(replica, bucket, before, refs)

        (index, commits), refs = leaving_out_lost(replica.store, offered_refs(replica), push)
        moved = () if index == before else moved_branches(replica, before.refs, refs)
        pushed = FetchResult(commits, moved, lost_refs(refs))
    return pulled, pushed, index


def nothing_there(bucket: Bucket) -> NotARepository:
    """Return the error for an address without an index."""
    return NotARepository(
        f"there is no repository at {bucket.name}: its index is missing",
        hint="check the address; if it is right, `pyvcs sync` from any replica writes the index",
    )


def prepare_bucket(replica: Replica, url: str) -> None:
    """Check that a service is safe for several writers, and create the index if there is none.

    Raises Refused if commits could be lost.
    """
    bucket = Bucket(url)
    index = bucket.read()
    new = bucket.new_index(replica.id)
    if index is None:
        bucket.replace(new, replace(new, operation=1))


# -- pulling ---------------------------------------------------------------------------------------


def _pull(
    replica: Replica, bucket: Bucket, index: BucketIndex, options: SyncOptions
) -> FetchResult:
    is_related = options.allow_unrelated or are_related(replica, _tops(index.parts))
    count = 0
    if options.pull or not is_related:
        count = _receive_parts(replica, bucket, index)
    if not is_related and not are_related(replica, heads_of(index.refs)):
        raise unrelated()
    if not options.pull:
        return FetchResult()
    with object_receiver(replica) as nothing_more:
        return replace(publish(replica, nothing_more, index.refs), commits=count)


def _receive_parts(replica: Replica, bucket: Bucket, index: BucketIndex) -> int:
    """Receive the parts that we need, and return the number of new commits.

    Large parts that seem to hold only deleted branches come last, if something is still missing.
    Each part stays even if the next one fails, so another sync continues there.
    """
    refs = [*all_refs(replica.refs), *all_refs(index.refs)]
    deleted = {oid for ref in refs for oid in ref.deleted}

    def needed(*, all_parts: bool) -> list[Part]:
        return [
            part
            for part in index.parts
            if (bucket.is_repacked or not all(map(replica.store.has, part.tops)))
            and (all_parts or part.size < SMALL_BYTES or not deleted.issuperset(part.tops))
        ]

    count = 0
    with suppress(ObjectsLacking):
        count = _receive(replica, bucket, needed(all_parts=False))
    if not all(map(replica.store.has, heads_of(index.refs))):
        count += _receive(replica, bucket, needed(all_parts=True))
    bucket.note_received()
    return count


def _receive(replica: Replica, bucket: Bucket, parts: Sequence[Part]) -> int:
    return sum(
        receive_part(replica, blocks, part.tops) for part, blocks in bucket.read_parts(parts)
    )


# -- pushing ---------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class _Upload:
    """A new part, the parts that it builds on, and those that it replaces."""

    part: Part
    base: tuple[Part, ...]
    replaced: tuple[Part, ...]

    def added_to(self, index: BucketIndex) -> tuple[Part, ...] | None:
        """Return the new list of parts, or None if the part has to be written again."""
        return add_part(index, self.part, base=self.base, replaced=self.replaced)


def push_refs(replica: Replica, bucket: Bucket, refs: Refs) -> None:
    """Add refs, and the commits that they need, to a bucket that has an index."""
    index = bucket.read()
    if index is None:
        raise NotFound(f"the index of {bucket.name} is gone", hint="sync there again")
    _push(replica, bucket, index, refs)


def _push(
    replica: Replica, bucket: Bucket, index: BucketIndex, refs: Refs
) -> tuple[BucketIndex, int]:
    """Add refs and commits to the bucket; return its new index, and the number of new commits."""
    upload: _Upload | None = None
    commits = 0
    for tries in range(MAX_RACES):
        if not would_update_refs(replica, refs, to=index.refs):
            return index, 0
        parts = index.parts if upload is None else upload.added_to(index)
        if upload is None or parts is None:
            new = lacking(replica, heads_of(refs), _tops(index.parts))
            commits = count_commits(replica, new)
            upload = _upload(replica, bucket, index, refs, again=tries > 0) if new else None
            parts = index.parts if upload is None else upload.added_to(index)
            assert parts is not None
        following = _next_index(replica, index, refs, parts)
        if bucket.replace(index, following):
            replica.shared.add(commits_of(replica.store, refs))
            return following, commits
        bucket.pause(tries)
        index = bucket.read() or bucket.new_index(replica.id)
    raise _too_many(bucket)


def _too_many(bucket: Bucket) -> StaleRefs:
    return StaleRefs(f"too many others write to {bucket.name} at the same time", hint="try again")


def _next_index(
    replica: Replica, index: BucketIndex, refs: Refs, parts: tuple[Part, ...]
) -> BucketIndex:
    return replace(
        index,
        operation=index.operation + 1,
        writer=replica.id,
        refs=merge_known(replica, index.refs, refs),
        parts=parts,
    )


def _upload(
    replica: Replica, bucket: Bucket, index: BucketIndex, refs: Refs, *, again: bool = False
) -> _Upload:
    """Upload what `refs` reach and the bucket lacks.

    With `again`, it only builds on parts that others don't replace, however long it takes.
    """
    store = replica.store
    kept = parts_to_keep(index.parts, only_large=again)
    base = index.parts[:kept]
    replaced = tuple(part for part in index.parts[kept:] if all(map(store.has, part.tops)))
    tops, blocks = new_part(replica, heads_of(refs) | _tops(replaced), _tops(base))
    part = bucket.write_part(blocks, index.operation + 1, tops)
    return _Upload(part, base, replaced)


def _tops(parts: Sequence[Part]) -> set[Oid]:
    return {top for part in parts for top in part.tops}


# -- repacking -------------------------------------------------------------------------------------


def _repack(replica: Replica, bucket: Bucket) -> None:
    """Replace all parts by one with everything that the refs reach, and remove the others.

    Others may write at the same time: what they add follows the new part. A gc comes first, because
    blocks are sent as they are, and those of a gc take a fraction of the space.
    """
    collect(replica)
    base: tuple[Part, ...] = ()
    for tries in range(MAX_RACES):
        index = _exchange(replica, bucket, _EVERYTHING)[2]
        refs = offered_refs(replica)
        parts = base
        if lacking(replica, heads_of(refs), _tops(base)):
            view = replace(index, parts=base)
            parts = _upload(replica, bucket, view, refs, again=True).added_to(view) or base
        base = base or parts
        new = bucket.expire_unreferenced(_next_index(replica, index, refs, parts))
        if bucket.replace(index, new):
            bucket.sweep(new)
            return
        bucket.pause(tries)
    raise _too_many(bucket)
