"""IncomingPack: the pack that a sync writes while it receives. `quarantine` checks what goes in.

The pack has no name until it is published, so no reader of the store sees it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import ExitStack

from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, StoredBlock, encode_block
from pyvcs.objects.packs.pack import PackWriter, Record
from pyvcs.objects.packs.pack_index import NO_CLOSURE, Closure, PackOrder
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import PARTIAL_PREFIX, PartialPacks, pack_key
from pyvcs.sync.protocol.blocks import Bases


class IncomingPack:
    """The blocks that one attempt at a sync has accepted. Call `close` at the end."""

    def __init__(self, store: ObjectStore) -> None:
        self._store = store
        self._open_files = ExitStack()
        self._pack: PackWriter | None = None
        self._inflation = 0  # Bytes by which blocks grew, because they couldn't keep their bases.

    def close(self) -> None:
        """Delete the file, unless it was published or saved."""
        self._open_files.close()

    def read(self, oid: Oid) -> tuple[bytes, bool] | None:
        """Return the record of an object and whether it is a chunk list, or None if we lack it."""
        if self._pack is not None and oid in self._pack.entries:
            entry = self._pack.entries[oid]
            return self._pack.read_back(entry), entry.chunked
        return None

    def add_block(
        self,
        stored: StoredBlock,
        content: bytes,
        objects: Mapping[Oid, Record],
        *,
        bases: Bases,
        numbered: list[Oid],
        received_bytes: int,
    ) -> None:
        """Write a block that has been checked, if possible without compressing it again.

        `stored` is the block as it arrived, and `content` is the same block, decompressed.
        `numbered` are the objects of this stream in order, to which the numbers in `bases` refer.
        """
        writer = self._writer()
        new = {oid: record for oid, record in objects.items() if not writer.has(oid)}
        if not new:
            return
        if stored.encoding != AFTER:
            writer.add_block(stored.encoded(), new)
            return
        # On the wire, a block may have many bases. In a pack it has only one, in the same pack.
        if not bases.common and len(bases.numbers) == 1:
            base = numbered[bases.numbers[0]]
            is_added = writer.add_after(base, stored.payload, stored.length, new)
            if is_added:
                return
        encoded = encode_block(content)
        writer.add_block(encoded, new)
        if bases.numbers:
            self._inflation += len(encoded) - received_bytes

    def add_partial_packs(self, partial: PartialPacks) -> list[Oid]:
        """Copy the blocks of earlier attempts, and return their commits that the store lacks."""
        commits: list[Oid] = []
        for block, objects in partial.blocks():
            writer = self._writer()
            new = {oid: record for oid, record in objects.items() if not writer.has(oid)}
            writer.add_block(block, new)
            commits += [oid for oid, (_, _, kind, _) in new.items() if kind is Kind.COMMIT]
        return [oid for oid in commits if not self._store.has(oid)]

    def closure(self, heads: Collection[bytes], *, object_count: int) -> Closure:
        """Return the blocks so far, which have `object_count` objects, as the closure of `heads`.

        Returns NO_CLOSURE if these blocks can't be passed on to a clone as they are.
        """
        if self._pack is None:
            return NO_CLOSURE
        if len(self._pack.entries) < object_count:
            return NO_CLOSURE  # The blocks have duplicates that the index doesn't list.
        return self._pack.closure(map(Oid, heads))

    def publish(self, closure: Closure) -> None:
        """Add the pack to the store, unless it is empty. The caller must hold the lock."""
        if self._pack is None:
            return
        if not self._pack.is_empty:
            size_as_sent = self._pack.size - self._inflation
            has_doubled = self._pack.size > 2 * size_as_sent
            order = PackOrder.INFLATED if has_doubled else PackOrder.AS_WRITTEN
            name = self._pack.finish(order=order, closure=closure)
            self._pack.out.publish(pack_key(name))
        self._store.refresh()

    def save_as_partial(self) -> None:
        """Keep the blocks for the next attempt, unless they are incomplete."""
        if self._pack is None or not self._pack.is_open:
            return
        self._pack.out.publish(pack_key(self._pack.finish(), PARTIAL_PREFIX))

    def _writer(self) -> PackWriter:
        """Return the writer. The first block creates it, so an idle sync writes no file."""
        if self._pack is None:
            out = self._open_files.enter_context(self._store.backend.writer())
            self._pack = PackWriter(out)
        return self._pack
