"""Packs of interrupted syncs, under `partial/`, so that the next sync can continue.

Their objects are verified, and complete together with the store, because each was accepted only
after everything that it refers to. `gc` removes them. They can be deleted at any time.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby

from pyvcs.objects import codec
from pyvcs.objects.backends.base import Backend
from pyvcs.objects.kind import Kind
from pyvcs.objects.links import references
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import Record
from pyvcs.objects.packs.pack_reader import decode_chunk_list
from pyvcs.objects.store.pack_list import PARTIAL_PREFIX, PackList


class PartialPacks(PackList):
    """The partial packs of a backend."""

    def __init__(self, backend: Backend) -> None:
        super().__init__(backend, PARTIAL_PREFIX)

    def tops(self) -> list[Oid]:
        """Return the objects that no other object here refers to. They reach all others."""
        tops: dict[Oid, None] = {}
        named: set[Oid] = set()
        for oid, kind in self.oids():
            tops[oid] = None
            place, record = self.record(oid)
            if place.chunked:
                named.update(chunk for _, chunk in decode_chunk_list(record)[2])
            elif kind is not Kind.BLOB:
                named.update(references(codec.decode(record)))
        return [oid for oid in tops if oid not in named]

    def blocks(self) -> Iterator[tuple[bytes, dict[Oid, Record]]]:
        """Yield all compressed blocks, with the objects in each."""
        for pack in self.packs.values():
            for offset, inside in groupby(pack.index.by_position(), key=lambda item: item[1].block):
                found = {oid: (p.start, p.length, p.kind, p.chunked) for oid, p in inside}
                yield pack.stored(offset).encoded(), found

    def remove(self) -> None:
        """Remove these packs, after their objects were added to the store."""
        for key in self.packs:
            self.backend.delete(key)
