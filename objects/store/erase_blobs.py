"""Replace blobs by stubs, so that no pack has their bytes.

Idea.        Publish the stubs, note the chunks that only these blobs use, and note the oids as
             erased. From then on, a merge of packs prefers the stubs. So merge all packs that have
             any of the bytes. That compresses each block anew, so no base of a block stays either.
Invariant.   After a crash, everything else can be read, and the next call finishes the work.
Cost.        Rewrites only the packs that have these blobs. If one is in chunks, reads all trees.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress

from pyvcs.errors import Corrupt, InvalidObject, Refused
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.codec import references
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import decode_chunk_list
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import (
    DAMAGED_PREFIX,
    ERASED_KEY,
    ERASING_KEY,
    LOST_KEY,
    PARTIAL_PREFIX,
    read_oids,
)
from pyvcs.objects.store.repack import merge_packs
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.verify_objects import verify_copy


def erase_blobs(
    store: ObjectStore,
    oids: Iterable[Oid] = (),
    *,
    for_good: bool = True,
    progress: Progress = quiet,
) -> frozenset[Oid]:
    """Replace blobs by stubs, whether they are present, damaged, missing or stubs.

    Unless that is `for_good`, their content replaces the stubs if it turns up again.
    Also finishes earlier erasures, and deletes partial, damaged and temporary packs. Returns the
    blobs that stay, because they are chunks of other blobs. The caller must hold the repository's
    lock. Raises InvalidObject for another kind of object, Corrupt if other damage keeps a pack from
    being rewritten, and Refused if another program keeps it from being removed.
    """
    store.refresh()
    before = store.erased
    doomed = {*oids, *before}
    for oid in doomed:
        if (kind := store.local_kind(oid)) not in (None, Kind.BLOB):
            raise InvalidObject(f"{oid} is a {kind.value}, and only blobs can be erased")
    in_use = _chunks(store, _lists(store) - doomed)
    kept, doomed = frozenset(doomed & in_use), doomed - in_use
    chunks = (_chunks(store, doomed) | read_oids(store.backend, ERASING_KEY)) - in_use - doomed
    if chunks:
        chunks -= _files(store)
    if not for_good:
        lost = store.lost | (doomed - before)
        overwrite(store.backend, LOST_KEY, b"".join(sorted(lost)))
    _write_stubs(store, doomed)
    overwrite(store.backend, ERASING_KEY, b"".join(sorted(chunks)))
    overwrite(store.backend, ERASED_KEY, b"".join(sorted(doomed)))
    store.refresh()
    _drop(store, doomed, chunks, progress)
    if not for_good:
        overwrite(store.backend, ERASED_KEY, b"".join(sorted(before & doomed)))
        store.refresh()
    store.backend.sweep()
    for key in [*store.backend.keys(PARTIAL_PREFIX), *store.backend.keys(DAMAGED_PREFIX)]:
        store.backend.delete(key)
    store.backend.delete(ERASING_KEY)
    return kept


def is_unfinished(store: ObjectStore) -> bool:
    """Return whether an erasure was interrupted, so that `erase_blobs` must run again."""
    return store.backend.size(ERASING_KEY) is not None


def _lists(store: ObjectStore) -> set[Oid]:
    """Return all blobs that are stored in chunks."""
    indexes = (pack.index for pack in store.packs.values())
    return {oid for index in indexes for oid, place in index.items() if place.chunked}


def _chunks(store: ObjectStore, blobs: Iterable[Oid]) -> set[Oid]:
    """Return the chunks in all readable lists of these blobs. Two packs may cut one differently."""
    found: set[Oid] = set()
    for oid in blobs:
        for pack, place in store.copies(oid):
            with suppress(Corrupt):
                if place.chunked:
                    parts = decode_chunk_list(pack.record(place, store.block_cache))[2]
                    found.update(chunk for _, chunk in parts)
    return found


def _files(store: ObjectStore) -> set[Oid]:
    """Return all that trees and tags refer to. A chunk may be a small file, too."""
    found: set[Oid] = set()
    for pack in store.packs.values():
        for oid, place in pack.index.by_position():
            if place.kind not in (Kind.BLOB, Kind.COMMIT):
                found.update(references(store.value(oid)))
    return found


def _write_stubs(store: ObjectStore, blobs: Iterable[Oid]) -> None:
    with StoreWriter(store) as writer:
        for oid in sorted(blobs):
            if not any(place.is_stub for _, place in store.copies(oid)):
                writer.put_stub(oid, _length(store, oid))
        writer.publish()


def _length(store: ObjectStore, oid: Oid) -> int:
    """Return the length of a blob, or 0 if it is lost."""
    with suppress(Corrupt):
        return store.blob_size(oid) if store.has(oid) else 0
    return 0


def _drop(
    store: ObjectStore, blobs: Collection[Oid], chunks: Collection[Oid], progress: Progress
) -> None:
    """Merge the packs that have the content of these blobs or chunks with those of the stubs."""

    def holders() -> set[str]:
        found = {pack.key for oid in chunks for pack, _ in store.copies(oid)}
        copies = (copy for oid in blobs for copy in store.copies(oid))
        return found | {pack.key for pack, place in copies if not place.is_stub}

    if keys := holders():
        keys |= {pack.key for oid in blobs for pack, _ in store.copies(oid)}
        merge_packs(store, sorted(keys), keep=lambda oid: oid not in chunks, progress=progress)
    if store.damaged:
        raise Corrupt(f"{min(store.damaged)} is damaged, and may still have erased content")
    for key in holders():
        pack = store.packs[key]
        for oid, place in pack.index.by_position():
            if oid not in blobs and oid not in chunks:
                verify_copy(store, pack, oid, place)
    if keys := holders():
        raise Refused(
            f"{min(keys)} still has erased content, because it could not be removed",
            hint="close the programs that use the repository, and erase again",
        )
