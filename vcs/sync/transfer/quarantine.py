"""Quarantine: check received objects before they become visible, all at once or not at all.

Idea.        Objects come after everything that they refer to. So each block can be checked when it
             arrives: hash each object, decode it strictly, look up its links. Accepted blocks go to
             a pack that has no name yet.
Invariant.   Accepted objects are complete: everything that they reach exists here or was accepted
             too, and is of the right kind. So if the connection is lost, the accepted blocks are
             saved as a partial pack, and the next sync continues from there.
             Stubs are held back until the refs show that they are listed. Content that was erased
             here may arrive, as the base of other blocks, but is never published.
Cost.        Each object is hashed and decoded once. Memory: the oids, and one block.
Result.      `publish` makes one pack of the accepted blocks and those of earlier attempts.
Source.      git's quarantine in `receive-pack`, which checks a complete pack after it arrived.
Not handled. If the process is killed, or interrupted while it writes a block, the blocks of this
             attempt are lost.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from types import TracebackType
from typing import Self, TypeAlias

from pyvcs.errors import (
    ConnectionLost,
    Corrupt,
    InvalidObject,
    ObjectsLacking,
    PyvcsError,
    RemoteProtocolError,
)
from pyvcs.objects import codec
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, StoredBlock, encode_block, open_block
from pyvcs.objects.packs.pack import PackWriter, Record, decode_chunk_list
from pyvcs.objects.packs.pack_index import NO_CLOSURE, STUB_BYTES, Closure, PackOrder
from pyvcs.objects.progress import Progress
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import PARTIAL_PREFIX, PartialPacks, pack_key
from pyvcs.objects.store.store_writer import MAX_OBJECT_BYTES
from pyvcs.objects.store.untrusted_objects import decode_untrusted, join_chunks, missing
from pyvcs.refs.ref import ERASED_BRANCH
from pyvcs.sync.protocol.blocks import (
    MAX_BASES_BYTES,
    Bases,
    records,
    split_block,
)
from pyvcs.sync.transfer.stubs import unlisted, without_content

_Links: TypeAlias = tuple[Oid, Kind, Collection[bytes]]
"""An object, and the oids of one kind that it refers to."""

_FSCK_HINT = "run `pyvcs fsck` there; nothing from this sync was saved"


class _Unpacked:
    """A received block: its objects, and their links."""

    def __init__(self, content: bytes) -> None:
        self.content = content
        self.records: dict[Oid, Record] = {}
        self.links: list[_Links] = []


class ObjectReceiver:
    """A context that accepts blocks of objects for a store; see the module docstring."""

    def __init__(
        self, store: ObjectStore, *, progress: Progress, partial: PartialPacks | None = None
    ) -> None:
        self._store = store
        self._progress = progress
        self._stream = ExitStack()
        self._pack: PackWriter | None = None
        self.partial = PartialPacks(store.backend) if partial is None else partial
        self.commits: dict[Oid, CommitFacts] = {}
        """New commits, parents first, with their facts for the commit graph."""
        self.count = 0
        """Number of accepted objects."""
        self._known: dict[Kind, set[bytes]] = {kind: set() for kind in Kind}
        self._numbered: list[Oid] = []
        self._stubs: dict[Oid, bytes] = {}
        self._relied: set[Oid] = set()  # not in the stream, so a gc might remove them
        self._heads: set[bytes] = set()  # what nothing refers to, while the pack is their closure
        self._inflation = 0  # bytes that blocks have grown, because they lost bases in this pack

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        is_invalid = isinstance(error, PyvcsError) and not isinstance(error, ConnectionLost)
        with self._stream, suppress(OSError):  # if the disk is full, the next attempt starts again
            pack = self._pack
            if error is None or is_invalid or pack is None or not pack.is_open:
                return
            if not self._has_erased(pack):
                self._add_stubs()
                pack.out.publish(pack_key(pack.finish(), PARTIAL_PREFIX))

    def add(self, block: bytes, total: int = 0) -> None:
        """Accept a block of objects. After an error, don't call `add` or `publish` again.

        `total` is the number of objects that the sender expects to send, or 0.
        """
        with _as_received():
            stored, bases = split_block(block)
        before = self._bases(bases)
        with _as_received():
            content = open_block(stored, "stream", before)
        unpacked = self._unpack(content)
        self._check(unpacked)
        writer, found = self._writer(), unpacked.records
        new = {oid: record for oid, record in found.items() if not writer.has(oid)}
        for oid, (start, length, _, is_chunk_list) in found.items():
            if is_chunk_list and length == STUB_BYTES:
                self._stubs[oid] = content[start : start + length]
                new.pop(oid, None)
        if new and not self._add_unchanged(stored, bases, new):
            encoded = encode_block(unpacked.content)
            writer.add_block(encoded, new)
            self._inflation += len(encoded) - len(block) if bases.numbers else 0
        self.count += len(unpacked.records)
        self._progress("receiving objects", self.count, max(total, self.count) if total else None)

    def _add_unchanged(
        self, stored: StoredBlock, bases: Bases, objects: Mapping[Oid, Record]
    ) -> bool:
        """Write a block without compressing it again. Returns False unless its only base, if any,
        is an object of this pack."""
        if stored.encoding != AFTER:
            self._writer().add_block(stored.encoded(), objects)
            return True
        if bases.common or len(bases.numbers) != 1:
            return False
        base = self._numbered[bases.numbers[0]]
        return self._writer().add_after(base, stored.payload, stored.length, objects)

    def _unpack(self, content: bytes) -> _Unpacked:
        """Hash and decode each object of a block."""
        unpacked = _Unpacked(content)
        for start, end, kind, is_chunk_list in records(unpacked.content):
            record = unpacked.content[start:end]
            if is_chunk_list:
                with _as_received():
                    oid, _, parts = decode_chunk_list(record)
                if parts:
                    chunks = join_chunks(record, partial(self._chunk, unpacked))[1]
                    unpacked.links.append((oid, Kind.BLOB, chunks))
            elif len(record) > MAX_OBJECT_BYTES:
                raise InvalidObject(f"a {kind.value} of {len(record)} bytes; the limit is 64 MiB")
            else:
                oid = codec.oid_of(record)
                if kind is not Kind.BLOB:
                    self._read_links(oid, kind, record, unpacked.links)
            if oid in unpacked.records:
                raise RemoteProtocolError(f"the other side sent the object {oid} twice in a block")
            unpacked.records[oid] = (start, end - start, kind, is_chunk_list)
        return unpacked

    def _check(self, unpacked: _Unpacked) -> None:
        """Raise an error if an object refers to an unknown one."""
        for oid, (_, _, kind, _) in unpacked.records.items():
            self._known[kind].add(oid)
        for oid, kind, links in unpacked.links:
            if not self._known[kind].issuperset(links):
                self._check_links(oid, kind, links)
        self._numbered += unpacked.records
        if not self._relied:
            self._heads.update(unpacked.records)
            self._heads.difference_update(*[links for _, _, links in unpacked.links])

    def _read_links(self, oid: Oid, kind: Kind, record: bytes, links: list[_Links]) -> None:
        """Decode an object that may have links, and add those to `links`."""
        named, commit = decode_untrusted(kind, record)
        links += [(oid, wanted, oids) for wanted, oids in named.items()]
        if commit is not None and not self._store.has(oid):
            self.commits[oid] = commit

    def _writer(self) -> PackWriter:
        """Return the pack. The first block creates it."""
        if self._pack is None:
            out = self._stream.enter_context(self._store.backend.writer())
            self._pack = PackWriter(out)
        return self._pack

    def _bases(self, bases: Bases) -> bytes:
        """Return the bytes of the objects that a thin block was compressed against."""
        found = [self._by_short(name) for name in bases.common]
        found += [self._numbered[n] if n < len(self._numbered) else None for n in bases.numbers]
        parts: list[bytes] = []
        size = 0
        for oid in found:
            if oid is None:
                raise ObjectsLacking("the other side uses objects as bases that are missing here")
            record, is_chunk_list = self._read(oid)
            if is_chunk_list and len(record) == STUB_BYTES and oid not in self._stubs:
                raise ObjectsLacking(
                    f"the other side compressed objects against {oid.short()}, which was erased"
                    " here"
                )
            parts.append(record)
            size += len(parts[-1])
            if size > MAX_BASES_BYTES:
                raise RemoteProtocolError("the other side sent a block whose bases are too large")
        return b"".join(parts)

    def _by_short(self, name: bytes) -> Oid | None:
        """Find a base in the store or in the partial pack."""
        return self._store.resolve_short_oid(name) or self.partial.resolve_short_oid(name)

    def _chunk(self, unpacked: _Unpacked, oid: Oid) -> bytes | None:
        """Return the content of a chunk, or None if no blob is stored whole under this oid."""
        if oid in unpacked.records:
            start, length, _, is_chunk_list = unpacked.records[oid]
            record = unpacked.content[start : start + length]
        else:
            record, is_chunk_list = self._read(oid)
        if is_chunk_list:
            return None
        kind, content = codec.split(record)
        return content if kind is Kind.BLOB else None

    def _read(self, oid: Oid) -> tuple[bytes, bool]:
        """Return a stored object, and whether it is a chunk list."""
        pack = self._pack
        if pack is not None and (place := pack.entries.get(oid)) is not None:
            return pack.read_back(place), place.chunked
        if oid in self._stubs:
            return self._stubs[oid], True
        source = self.partial if self.partial.has(oid) else self._store
        if not source.has(oid):
            raise missing(oid)
        self._relied.add(oid)
        place, record = source.record(oid)
        return record, place.chunked

    def _check_links(self, oid: Oid, wanted: Kind, links: Collection[bytes]) -> None:
        """Look up links in the store and the partial pack, and cache those that were found."""
        known = self._known[wanted]
        for link in map(Oid, set(links) - known):
            kind = self._kind_of(link)
            if kind is None:
                raise missing(link, oid)
            if kind is not wanted:
                raise InvalidObject(
                    f"the other side sent {link} as a {wanted.value}, but it is a {kind.value}",
                    hint=_FSCK_HINT,
                )
            known.add(link)
            self._relied.add(link)

    def _kind_of(self, oid: Oid) -> Kind | None:
        for kind, known in self._known.items():
            if oid in known:
                return kind
        return self._store.local_kind(oid) or self.partial.local_kind(oid)

    @property
    def stubs(self) -> Collection[Oid]:
        """The blobs for which the sender has sent only a stub."""
        return self._stubs.keys()

    def check_connectivity(
        self, wants: Collection[Oid], *, commits: Collection[Oid], erasures: Collection[Oid] = ()
    ) -> None:
        """Raise an error unless everything that `wants` need is here.

        `commits` are the wants that must be commits. `erasures` are the heads of the branch of
        erasures, ours and theirs: they must list each new stub. Our own objects that the stream
        relied on must still exist, as a gc may have run. The caller must hold the lock.
        """
        self._store.refresh()
        self.partial.refresh()
        for oid in self._relied:
            if not (self._store.has(oid) or self.partial.has(oid)):
                raise missing(oid)
        for oid in wants:
            kind = self._kind_of(oid)
            if kind is None:
                raise missing(oid)
            if oid in commits and kind is not Kind.COMMIT:
                raise InvalidObject(f"the other side has a branch whose head is a {kind.value}")
        earlier = (oid for oid, _ in self.partial.oids() if self.partial.is_stub(oid))
        stubs = {*self._stubs, *earlier}
        has_new_list = not self.commits.keys().isdisjoint(erasures)  # reading checks it
        if (stubs or has_new_list) and (wrong := self._wrong_stubs(stubs, erasures)):
            self.partial.remove()  # or each later attempt would fail
            raise InvalidObject(
                f"the other side withheld the content of {min(wrong)}, which is not a blob that"
                f" the branch {ERASED_BRANCH} lists",
                hint=_FSCK_HINT,
            )

    def _wrong_stubs(self, stubs: Collection[Oid], erasures: Collection[Oid]) -> set[Oid]:
        """Return the stubs that are new and not listed, or that stand for something else.

        That includes content which is hidden from the sender: a stub would make it visible.
        """
        store = self._store
        others = [known for kind, known in self._known.items() if kind is not Kind.BLOB]
        wrong = {
            oid
            for oid in stubs
            for source in (store, self.partial)
            for _, place in source.copies(oid)
            if place.kind is not Kind.BLOB or not (place.is_stub or source.has(oid))
        }
        wrong.update(oid for oid in stubs for known in others if oid in known)
        heads = [oid for oid in erasures if self._kind_of(oid) is Kind.COMMIT]
        new = [oid for oid in stubs if not store.has(oid)]
        return wrong or unlisted(new, heads, lambda oid: self._read(oid)[0])

    def publish(self) -> list[Oid]:
        """Make the accepted objects visible in one pack; return the new commits.

        The caller must hold the lock.
        """
        closure = self._closure()
        commits = [*self._add_partial_pack(), *self.commits]
        if self._pack is not None:
            if self._has_erased(self._pack):
                self._leave_out_erased(self._pack)
            self._add_stubs()
            if not self._pack.is_empty:
                order = (
                    PackOrder.INFLATED
                    if 2 * self._inflation > self._pack.size
                    else PackOrder.AS_WRITTEN
                )
                self._pack.out.publish(pack_key(self._pack.finish(order=order, closure=closure)))
            self._store.refresh()
        self.partial.remove()
        return commits

    def _closure(self) -> Closure:
        """Return the blocks so far as a closure, if they need nothing else, and hide no object."""
        pack = self._pack
        if pack is None or self._relied or self._has_erased(pack) or len(pack.entries) < self.count:
            return NO_CLOSURE
        return pack.closure(map(Oid, self._heads))

    def _has_erased(self, pack: PackWriter) -> bool:
        return any(map(pack.has, self._store.erased))

    def _leave_out_erased(self, pack: PackWriter) -> None:
        """Go on with a copy of the pack that lacks the content which was erased here."""
        self._pack = None
        for oid, place, record in without_content(pack.entries, pack.read_back, self._store.erased):
            self._writer().add(oid, place.kind, record, chunked=place.chunked)

    def _add_stubs(self) -> None:
        """Add the stubs for which there is nothing better."""
        for oid, record in self._stubs.items():
            if not (self._writer().has(oid) or self._store.has(oid)):
                self._writer().add(oid, Kind.BLOB, record, chunked=True)

    def _add_partial_pack(self) -> list[Oid]:
        """Add the partial pack of earlier attempts; return its commits that are new here."""
        commits: list[Oid] = []
        for block, found in self.partial.blocks():
            writer = self._writer()
            fresh = {oid: place for oid, place in found.items() if not writer.has(oid)}
            writer.add_block(block, fresh)
            commits += [oid for oid, place in fresh.items() if place[2] is Kind.COMMIT]
        return [oid for oid in commits if not self._store.has(oid)]


@contextmanager
def _as_received() -> Iterator[None]:
    """Say that damage is in what the other side sent, not in this repository."""
    try:
        yield
    except Corrupt as error:
        message = f"the other side sent damaged data: {error.message}"
        raise RemoteProtocolError(message, hint=_FSCK_HINT) from None
