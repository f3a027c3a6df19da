"""Verify stored objects: their hashes, and their format by the same rules as received ones."""

from __future__ import annotations

from pyvcs.errors import Corrupt, ObjectMissing
from pyvcs.objects import codec
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import PackReader, decode_chunk_list
from pyvcs.objects.packs.pack_index import PackEntry
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.untrusted_objects import Links, decode_untrusted


def verify(store: ObjectStore, oid: Oid) -> tuple[Links, CommitFacts | None]:
    """Verify an object; return its links, and the facts of a commit. A blob has no links.

    Raises Corrupt or InvalidObject if it is damaged.
    """
    return _verified(store, oid, *store.record(oid))


def verify_copy(
    store: ObjectStore, pack: PackReader, oid: Oid, entry: PackEntry
) -> tuple[Links, CommitFacts | None]:
    """Like `verify`, for the copy in one pack, or for any copy if this pack is gone."""
    try:
        record = pack.record(entry, store.block_cache)
    except ObjectMissing:  # another process has just merged this pack
        return verify(store, oid)
    return _verified(store, oid, entry, record)


def _verified(
    store: ObjectStore, oid: Oid, entry: PackEntry, record: bytes
) -> tuple[Links, CommitFacts | None]:
    if entry.chunked:
        _verify_chunks(store, oid, entry, record)
        kind = Kind.BLOB
    else:
        _check_hash(oid, codec.oid_of(record))
        kind = codec.split(record)[0]
    if kind is not entry.kind:
        raise Corrupt(f"{oid} is a {kind.value}, but its pack says {entry.kind.value}")
    return ({}, None) if kind is Kind.BLOB else decode_untrusted(kind, record)


def _verify_chunks(store: ObjectStore, oid: Oid, entry: PackEntry, chunk_list: bytes) -> None:
    owner, length, _ = decode_chunk_list(chunk_list)
    if owner != oid:
        raise Corrupt(f"the chunk list of the blob {oid} belongs to {owner}")
    if entry.is_stub or oid in store.erased:
        return  # an erasure that was killed may have left a list without its chunks
    digest = codec.BlobHash(length)
    for chunk in store.chunk_contents(chunk_list):
        digest.update(chunk)
    _check_hash(oid, digest.oid())


def _check_hash(oid: Oid, actual: Oid) -> None:
    if actual != oid:
        raise Corrupt(f"the object {oid} is damaged: its bytes have the hash {actual}")
