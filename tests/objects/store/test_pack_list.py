"""Packs whose blocks are in object storage, while only their indexes are here."""

from __future__ import annotations

import pytest

from pyvcs.errors import Corrupt
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import MAGIC, PackWriter, encode_chunk_list
from pyvcs.objects.packs.pack_index import PackEntry, encode_index
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import pack_key

HELLO, OTHER = (oid_of(encode(content)) for content in (b"hello", b"other"))


def store_with_storage(*oids: Oid) -> ObjectStore:
    """Return a store that has the index of a pack with these blobs."""
    backend = MemoryBackend()
    index = encode_index({oid: PackEntry(8, 0, 12, Kind.BLOB) for oid in oids}, 100)
    backend.swap("storage/1.pack", expected=None, new=MAGIC + index)
    return ObjectStore(backend)


def test_finds_objects_in_storage_but_never_merges_their_packs() -> None:
    store = store_with_storage(HELLO)
    assert store.has(HELLO)
    assert store.is_in_storage(HELLO)
    assert store.by_prefix(str(HELLO)[:8]) == [HELLO]
    assert [oid for oid, _ in store.oids()] == [HELLO]
    assert store.packs == {}


def test_a_chunk_list_that_lies_is_noticed_when_it_is_read() -> None:
    """If chunks may be in storage, nobody has read them all before."""
    store = store_with_storage()
    with store.backend.writer() as out:
        writer = PackWriter(out)
        writer.add(OTHER, Kind.BLOB, encode(b"other"))
        writer.add(HELLO, Kind.BLOB, encode_chunk_list(HELLO, 5, [(5, OTHER)]), chunked=True)
        out.publish(pack_key(writer.finish()))
    with pytest.raises(Corrupt, match="are those of another one"):
        store.blob(HELLO)
