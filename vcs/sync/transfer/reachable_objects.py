"""Walk over the objects that refs reach, and find the refs that need a lost object.

This needs no commit graph, so it also works in a store that has lost some commits. It reads all
trees, so `missing_objects` is faster for two repositories with many commits.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from typing import TypeVar

from pyvcs.errors import Corrupt, NotFound, PyvcsError
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import decode_chunk_list
from pyvcs.objects.packs.pack_index import PackEntry
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.untrusted_objects import check_oid, decode_untrusted
from pyvcs.refs.ref import Refs
from pyvcs.sync.transfer.merge_refs import wants_of, without

T = TypeVar("T")


def reachable_objects(
    store: ObjectStore, wants: Collection[Oid], *, skip: Callable[[Oid], bool]
) -> Iterator[Oid]:
    """Yield the objects that `wants` reach, each after everything that it refers to.

    Where `skip` returns True, the walk leaves out the object, and what it refers to.
    """
    seen: set[Oid] = set()
    waiting = [(oid, False) for oid in wants]
    while waiting:
        oid, is_complete = waiting.pop()
        if is_complete:
            yield oid
        elif oid not in seen and not skip(oid):
            seen.add(oid)
            waiting.append((oid, True))
            waiting += [(each, False) for each in reversed(references_of(store, oid))]


def references_of(store: ObjectStore, oid: Oid) -> list[Oid]:
    """Return what an object refers to. Chunks count as references of a file."""
    if store.kind(oid) is Kind.BLOB:
        return store.chunks_of(oid)
    place, record = checked_record(store, oid)
    links, _ = decode_untrusted(place.kind, record)
    return [Oid(each) for oids in links.values() for each in oids]


def checked_record(store: ObjectStore, oid: Oid) -> tuple[PackEntry, bytes]:
    """Return a stored object. Raises Corrupt if it has another hash."""
    place, record = store.record(oid)
    check_oid(oid, decode_chunk_list(record).oid if place.chunked else codec.oid_of(record))
    return place, record


def leaving_out_lost(store: ObjectStore, refs: Refs, send: Callable[[Refs], T]) -> tuple[T, Refs]:
    """Call `send` with refs of this store; return its result, and the refs.

    If they need a lost object, call it again without those that do. Only then are they searched.
    """
    try:
        return send(refs), refs
    except (NotFound, Corrupt):
        whole = without_lost(store, refs)
        if whole == refs:
            raise
        return send(whole), whole


def without_lost(store: ObjectStore, refs: Refs) -> Refs:
    """Return the refs as `offered_refs` does, but also without those that need a lost object."""
    return without(refs, incomplete(store, wants_of(refs)))


def incomplete(store: ObjectStore, wants: Collection[Oid]) -> set[Oid]:
    """Return the objects that `wants` reach and that are missing or damaged, or need such a one."""

    def is_lost(oid: Oid) -> bool:
        try:
            checked_record(store, oid)
        except PyvcsError:
            found.add(oid)
        return oid in found

    found: set[Oid] = set()
    for oid in reachable_objects(store, wants, skip=is_lost):
        if not found.isdisjoint(references_of(store, oid)):
            found.add(oid)
    return found
