"""Quarantine: check received objects before they become visible, all at once or not at all.

Idea.        Objects come after everything that they refer to. So each block can be checked when it
             arrives: hash each object, decode it strictly, look up its links. Accepted blocks go to
             an `IncomingPack`, which no reader of the store sees.
Invariant.   Accepted objects are complete: everything that they reach exists here or was accepted
             too, and is of the right kind. So if the connection is lost, the accepted blocks are
             saved as a partial pack, and the next sync continues from there.
Cost.        Each object is hashed and decoded once. Memory: the oids, and one block.
Result.      `publish` makes one pack of the accepted blocks and those of earlier attempts.
Source.      git's quarantine in `receive-pack`, which checks a complete pack after it arrived.
Not handled. If the process is killed, or interrupted while it writes a block, the blocks of this
             attempt are lost.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from types import TracebackType
from typing import Self

from pyvcs.errors import (
    ConnectionLost,
    Corrupt,
    ErasedContent,
    InvalidObject,
    ObjectsLacking,
    PyvcsError,
    RemoteProtocolError,
)
from pyvcs.history.notices import Notice, NoticeGuard
from pyvcs.objects import codec
from pyvcs.objects.commit import Commit, CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import open_block
from pyvcs.objects.packs.pack import Record, decode_chunk_list
from pyvcs.objects.packs.pack_index import NO_CLOSURE
from pyvcs.objects.progress import Progress
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import PartialPacks
from pyvcs.objects.store.store_writer import MAX_OBJECT_BYTES
from pyvcs.objects.store.untrusted_objects import Links, decode_untrusted, join_chunks, missing
from pyvcs.sync.protocol.blocks import (
    MAX_BASES_BYTES,
    Bases,
    records,
    split_block,
)
from pyvcs.sync.transfer.incoming_pack import IncomingPack
from pyvcs.sync.transfer.visible_store import VisibleStore

_FSCK_HINT = "run `pyvcs fsck` there; nothing from this sync was saved"


@dataclass(slots=True)
class DecodedBlock:
    """The decompressed content of a block, where its objects are, and what they refer to."""

    content: bytes
    records: dict[Oid, Record] = field(default_factory=dict)
    links: dict[Oid, Links] = field(default_factory=dict)


class ObjectReceiver:
    """A context manager that checks blocks of objects, and then adds all of them to a store.

    Call `add` for each block. Then take the lock, and call `check_connectivity` and `publish`.
    `partial` are the packs of interrupted syncs to continue from; by default, those of the store.
    The sender may refer only to the `visible` objects of the store; by default, to all of them.
    """

    def __init__(
        self,
        store: ObjectStore,
        *,
        guard: NoticeGuard,
        progress: Progress,
        partial: PartialPacks | None = None,
        visible: VisibleStore | None = None,
    ) -> None:
        self._store = store
        self._visible = store if visible is None else visible
        self._guard = guard
        self._progress = progress
        self._pack = IncomingPack(store)
        self.partial = PartialPacks(store.backend) if partial is None else partial
        self.commits: dict[Oid, CommitFacts] = {}
        """New commits, parents first, with their facts for the commit graph."""
        self._roots: list[Commit] = []
        """The commits without parents, which say how their histories were filtered."""
        self._numbered: list[Oid] = []
        """The accepted objects in order. A block names its bases by their index in this list."""
        self._known: dict[Kind, set[bytes]] = {kind: set() for kind in Kind}
        """The objects that a link may refer to without a lookup, by kind."""
        self._prerequisites: set[Oid] = set()
        """The objects that the stream needs, and that we already had."""
        self._heads: set[bytes] = set()
        """The accepted objects that no other refers to. Valid while there are no prerequisites."""

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        was_rejected = isinstance(error, PyvcsError) and not isinstance(error, ConnectionLost)
        was_interrupted = error is not None and not was_rejected
        try:
            if was_interrupted:
                with suppress(OSError):  # If the disk is full, the next attempt starts over.
                    self._pack.save_as_partial()
        finally:
            self._pack.close()

    @property
    def count(self) -> int:
        """The number of accepted objects."""
        return len(self._numbered)

    # -- step 1: accept blocks -------------------------------------------------------------------

    def add(self, block: bytes, total: int = 0) -> None:
        """Check a block of objects, and accept it.

        `total` is the number of objects that the sender expects to send, or 0. Raises
        ObjectsLacking if the block needs an object that we lack, and InvalidObject, Corrupt or
        RemoteProtocolError if it is invalid. After an error, don't call `add` or `publish` again.
        """
        with _blame_sender():
            stored, bases = split_block(block)
        base_bytes = self._read_bases(bases)
        with _blame_sender():
            content = open_block(stored, "stream", base_bytes)
        decoded = self._decode(content)
        self._check_links(decoded)
        self._numbered += decoded.records
        self._update_heads(decoded)
        self._pack.add_block(
            stored,
            content,
            decoded.records,
            bases=bases,
            numbered=self._numbered,
            received_bytes=len(block),
        )
        expected = max(total, self.count) if total else None
        self._progress("receiving objects", self.count, expected)

    def _read_bases(self, bases: Bases) -> bytes:
        """Return the bytes of the objects that a thin block was compressed against."""
        # Files come before their folders, but `VisibleStore` finds them faster from the top down.
        oids = [self._by_short_oid(prefix) for prefix in reversed(bases.common)]
        oids.reverse()
        oids += [self._by_number(number) for number in bases.numbers]
        parts: list[bytes] = []
        size = 0
        for oid in oids:
            if oid is None:
                raise ObjectsLacking(
                    "the other side uses objects as bases that are missing here",
                    hint="one of the two repositories may be damaged: run `pyvcs fsck` in both",
                )
            record, _ = self._read(oid)
            parts.append(record)
            size += len(record)
            if size > MAX_BASES_BYTES:
                raise RemoteProtocolError("the other side sent a block whose bases are too large")
        return b"".join(parts)

    def _decode(self, content: bytes) -> DecodedBlock:
        """Hash and validate each object in the content of a block."""
        block = DecodedBlock(content)
        for start, end, kind, is_chunk_list in records(content):
            record = content[start:end]
            if is_chunk_list:
                oid = self._decode_chunk_list(record, block)
            else:
                oid = self._decode_object(kind, record, block)
            if oid in block.records:
                raise RemoteProtocolError(f"the other side sent the object {oid} twice in a block")
            block.records[oid] = (start, end - start, kind, is_chunk_list)
        return block

    def _decode_object(self, kind: Kind, record: bytes, block: DecodedBlock) -> Oid:
        """Validate an object, add its links to `block`, and return its oid."""
        if len(record) > MAX_OBJECT_BYTES:
            raise InvalidObject(f"a {kind.value} of {len(record)} bytes; the limit is 64 MiB")
        oid = codec.oid_of(record)
        if kind is not Kind.BLOB:
            links, commit_facts = decode_untrusted(kind, record)
            block.links[oid] = links
            if commit_facts is not None and not self._store.has(oid):
                self.commits[oid] = commit_facts
            if commit_facts is not None and not commit_facts.parents:
                self._add_root(record)
        return oid

    def _add_root(self, record: bytes) -> None:
        """Check a first commit now, so that we don't download a history only to refuse it."""
        root = codec.decode(record)
        assert isinstance(root, Commit)
        if not self._roots:  # Each check walks the commit graph, and `publish` checks them all.
            self._guard.check([Notice.of(root)])
        self._roots.append(root)

    def _decode_chunk_list(self, record: bytes, block: DecodedBlock) -> Oid:
        """Check the hash of a chunked blob, add its links to `block`, and return its oid."""
        with _blame_sender():
            chunk_list = decode_chunk_list(record)
        _, chunks = join_chunks(record, lambda chunk: self._read_chunk(chunk, block))
        block.links[chunk_list.oid] = {Kind.BLOB: chunks}
        return chunk_list.oid

    def _read_chunk(self, oid: Oid, block: DecodedBlock) -> bytes | None:
        """Return the content of a chunk, or None if no blob is stored whole under this oid."""
        if oid in block.records:
            start, length, _, is_chunk_list = block.records[oid]
            record = block.content[start : start + length]
        else:
            record, is_chunk_list = self._read(oid)
        if is_chunk_list:
            return None
        kind, content = codec.split(record)
        return content if kind is Kind.BLOB else None

    def _check_links(self, block: DecodedBlock) -> None:
        """Raise an error if an object refers to one that is missing, or of the wrong kind."""
        # Within a block, objects may come in any order.
        for oid, (_, _, kind, _) in block.records.items():
            self._known[kind].add(oid)
        for source, links in block.links.items():
            for kind, targets in links.items():
                if self._known[kind].issuperset(targets):
                    continue  # This is the usual case, and needs no new set.
                for target in set(targets) - self._known[kind]:
                    self._require(Oid(target), kind, source=source)

    def _require(self, oid: Oid, expected: Kind, *, source: Oid) -> None:
        """Check that we already have an object that `source` refers to, and remember it."""
        kind = self._kind_of(oid)
        if kind is None:
            raise missing(oid, source)
        if kind is not expected:
            raise InvalidObject(
                f"the other side sent {oid} as a {expected.value}, but it is a {kind.value}",
                hint=_FSCK_HINT,
            )
        self._known[kind].add(oid)
        self._prerequisites.add(oid)

    def _update_heads(self, block: DecodedBlock) -> None:
        if self._prerequisites:
            return  # The pack can't be a closure, so `publish` won't need its heads.
        self._heads.update(block.records)
        for links in block.links.values():
            self._heads.difference_update(*links.values())

    # -- step 2: check the stream as a whole -----------------------------------------------------

    def check_connectivity(self, wants: Collection[Oid], *, commits: Collection[Oid]) -> None:
        """Raise ObjectsLacking or InvalidObject unless everything that `wants` need is here.

        `commits` are the wants that must be commits. The caller must hold the lock.
        """
        self._check_prerequisites()
        for oid in wants:
            kind = self._kind_of(oid)
            if kind is None:
                raise missing(oid)
            if oid in commits and kind is not Kind.COMMIT:
                raise InvalidObject(f"the other side has a branch whose head is a {kind.value}")

    def _check_prerequisites(self) -> None:
        """Look for the prerequisites again: a gc may have run while we didn't hold the lock."""
        self._store.refresh()
        self.partial.refresh()
        for oid in self._prerequisites:
            if not self._store.has(oid) and not self.partial.has(oid):
                raise missing(oid)

    # -- step 3: publish -------------------------------------------------------------------------

    def publish(self) -> list[Oid]:
        """Make the accepted objects visible in one pack, and return the new commits.

        Raises the errors of `NoticeGuard.accept`. The caller must hold the lock.
        """
        self._guard.accept([*self._roots, *self.partial.roots()])
        if self._prerequisites:
            closure = NO_CLOSURE
        else:
            closure = self._pack.closure(self._heads, object_count=self.count)
        commits = [*self._pack.add_partial_packs(self.partial), *self.commits]
        self._pack.publish(closure)
        self.partial.remove()
        return commits

    # -- lookups in this stream, the partial packs and the store ---------------------------------

    def _by_short_oid(self, prefix: bytes) -> Oid | None:
        oid = self._store.resolve_short_oid(prefix)
        if oid is not None and self._visible.has(oid):
            return oid
        return self.partial.resolve_short_oid(prefix)

    def _by_number(self, number: int) -> Oid | None:
        return self._numbered[number] if number < len(self._numbered) else None

    def _kind_of(self, oid: Oid) -> Kind | None:
        for kind, known in self._known.items():
            if oid in known:
                return kind
        packs = self._store if self._visible.has(oid) else self.partial
        return packs.local_kind(oid)

    def _read(self, oid: Oid) -> tuple[bytes, bool]:
        """Return the record of an object, and whether it is a chunk list.

        If the object didn't come with this stream, it becomes a prerequisite.
        """
        received = self._pack.read(oid)
        if received is not None:
            return received
        if not self.partial.has(oid) and not self._visible.has(oid):
            raise missing(oid)
        packs = self.partial if self.partial.has(oid) else self._store
        self._prerequisites.add(oid)
        entry, record = packs.record(oid)
        return record, entry.chunked


@contextmanager
def _blame_sender() -> Iterator[None]:
    """Say that damage is in what the other side sent, not in this repository."""
    try:
        yield
    except ErasedContent:
        raise  # Its hint is right for both sides.
    except Corrupt as error:
        message = f"the other side sent damaged data: {error.message}"
        raise RemoteProtocolError(message, hint=_FSCK_HINT) from None
