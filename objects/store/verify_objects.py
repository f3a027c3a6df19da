"""Verify stored objects: their hashes, and their format by the same rules as received ones."""

from pyvcs.errors import ObjectMissing
from pyvcs.objects import codec
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import PackReader
from pyvcs.objects.packs.pack_index import PackEntry
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.untrusted_objects import Links, decode_untrusted


def verify(store: ObjectStore, oid: Oid) -> tuple[Links, CommitFacts | None]:
    """Verify an object; return its links, and the facts of a commit. A blob has no links.

    Raises Corrupt or InvalidObject if it is damaged.
    """
    return _verified(store, *store.record(oid))


def verify_copy(
    store: ObjectStore, pack: PackReader, oid: Oid, entry: PackEntry
) -> tuple[Links, CommitFacts | None]:
    """Like `verify`, for the copy in one pack, or for any copy if this pack is gone."""
    try:
        record = pack.record(oid, entry, store.block_cache)
    except ObjectMissing:  # another process has just merged this pack
        return verify(store, oid)
    return _verified(store, entry, record)


def _verified(
    store: ObjectStore, entry: PackEntry, record: bytes
) -> tuple[Links, CommitFacts | None]:
    if entry.chunked:
        for _ in store.chunk_contents(record):
            pass  # reading checks the hashes
    else:
        codec.split(record)  # checks the header
    return ({}, None) if entry.kind is Kind.BLOB else decode_untrusted(entry.kind, record)
