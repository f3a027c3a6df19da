"""Make blocks of the objects that another store lacks, for a connection, a bucket, or a local sync.

If the receiver has nothing, `full_history` copies the blocks of the packs unchanged. Otherwise
`missing_objects` finds what to send. A folder or bundle has no commit graph, so there it is
`reachable_objects`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator

from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack_index import PackEntry
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.sync.protocol.blocks import ShortOid
from pyvcs.sync.transfer.block_writer import BlockWriter
from pyvcs.sync.transfer.full_history import FullHistory
from pyvcs.sync.transfer.missing_objects import MissingObjects
from pyvcs.sync.transfer.reachable_objects import reachable_objects


def blocks_to_send(
    store: ObjectStore,
    history: CommitHistory,
    *,
    wants: Collection[Oid],
    common: Collection[Oid],
    held: Collection[ShortOid] = (),
    thin: bool = True,
    progress: Callable[[str, int], None],
) -> Iterator[bytes]:
    """Yield blocks with everything that `wants` reach, except what `common` reach or is `held`.

    With `thin`, files and folders are compressed against their earlier versions. Without, blocks
    can follow those of an attempt that failed.
    """
    if not all(map(store.has, wants)):
        store.refresh()  # another process has just published them
    objects: Iterator[tuple[Oid, PackEntry, bytes, Oid | None]] | None = None
    if thin and not common and not held and store.fits_in_memory:
        full = FullHistory(store, history, wants)
        for count, block in enumerate(full.blocks()):
            progress("sending blocks", count)
            yield block
        objects = ((*found, None) for found in full.rest())
    if objects is None:
        missing = MissingObjects(store, history, common, held, thin=thin)
        objects = ((oid, *missing.record(oid), base) for oid, base in missing.objects(wants))
    yield from _in_blocks(store, objects, progress, quick=not thin)


def blocks_from(
    store: ObjectStore, wants: Collection[Oid], *, skip: Callable[[Oid], bool]
) -> Iterator[bytes]:
    """Yield blocks with what `wants` reach, except where `skip` returns True."""
    found = reachable_objects(store, wants, skip=skip)
    objects = ((oid, *store.record(oid), None) for oid in found)
    yield from _in_blocks(store, objects, lambda *_: None, quick=True)


def _in_blocks(
    store: ObjectStore,
    objects: Iterator[tuple[Oid, PackEntry, bytes, Oid | None]],
    progress: Callable[[str, int], None],
    *,
    quick: bool,
) -> Iterator[bytes]:
    writer = BlockWriter(lambda oid: store.record(oid)[1], quick=quick)
    for count, (oid, place, record, base) in enumerate(objects):
        writer.add(oid, place.kind, record, is_chunk_list=place.chunked, base=base)
        for block in writer.full():
            progress("sending objects", count)
            yield block
    yield from writer.finish()
