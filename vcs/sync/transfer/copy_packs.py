"""PackCopier: clone a repository on this disk by copying its packs, and check every object.

Idea.        The receiver is still empty. So blocks are copied unchanged, and all links are looked
             up once, at the end.
Invariant.   Each object is hashed and strictly decoded before anything refers to it. Before the
             pack appears, all linked objects exist and are of the right kind. A damaged store ends
             the copying, and nothing becomes visible.
Cost.        Each object is hashed once, and each tree and commit is decoded once. Bytes are written
             as they were read. Memory: the oids, and one block.
Result.      The facts of all commits, and whether there are more objects than the wants reach.
Not handled. Garbage is copied too. A gc of the copy removes it.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import ExitStack
from functools import lru_cache
from typing import Self

from pyvcs.errors import Corrupt, InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.backends.base import BackendWriter
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import (
    BLOCK_BYTES,
    MAX_STEPS,
    BlockCache,
    StoredBlock,
    read_block,
)
from pyvcs.objects.packs.pack import MAGIC, PackReader
from pyvcs.objects.packs.pack_index import CHUNK_LIST, CODES, PLAIN_BLOB
from pyvcs.objects.progress import BYTES
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.untrusted_objects import check_oid, decode_untrusted, join_chunks, missing
from pyvcs.replica import Replica

MAX_PACKS = 8
"""Each pack is flushed to the disk separately, so many packs are better sent as one."""


_KINDS = {code: kind for kind, code in CODES.items()}
_Found = tuple[int, int, int, bytes]
"""An object in a block: start, length, code of its kind, oid."""


_Oids = dict[int, set[bytes]]
"""Oids by a code of the index."""


def can_copy_packs(sender: ObjectStore) -> bool:
    """Return whether a store has few enough packs and objects to copy it pack by pack."""
    return 0 < len(sender.packs) <= MAX_PACKS and sender.fits_in_memory


class PackCopier:
    """A context: `add` each pack, then `check_connectivity`, then `publish`."""

    def __init__(self, replica: Replica) -> None:
        self._receiver = replica.store
        self._progress = replica.progress
        self._cache = replica.store.block_cache  # the checkout reads them again
        if not replica.has_worktree:
            self._cache = BlockCache(MAX_STEPS * BLOCK_BYTES)  # the bases of the current block
        self._streams = ExitStack()
        self._written: list[tuple[str, BackendWriter]] = []
        self._copied = 0
        codes = (*_KINDS, CHUNK_LIST)
        self._objects: _Oids = {code: set() for code in codes}
        self._links: _Oids = {code: set() for code in codes}
        """What the objects refer to. Chunks have the code CHUNK_LIST: they must be whole blobs."""
        self.commits: dict[Oid, CommitFacts] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self._streams.close()

    def add(self, pack: PackReader, sender: ObjectStore) -> None:
        """Check a pack of `sender`, and write it."""
        out = self._streams.enter_context(self._receiver.backend.writer())
        end = out.write(MAGIC)
        total = sum(len(each.index) for each in sender.packs.values())
        for offset, objects in sorted(_blocks(pack).items()):
            stored = pack.stored(offset)
            objects.sort()  # by position: commits come after their parents
            self._check_block(offset, stored, objects, pack, sender)
            if offset != end:
                raise Corrupt(f"{pack.key} has bytes before {offset} that belong to no object")
            end += out.write(stored.encoded())
            self._progress(BYTES, self._copied + end, None)
            self._progress("receiving objects", sum(map(len, self._objects.values())), total)
        pack.index.verify(pack.key)
        if pack.index.offset != end:
            raise Corrupt(f"{pack.key} has bytes before its index that belong to no object")
        out.write(pack.index.tail())
        self._copied += end
        self._written.append((pack.key, out))

    def _check_block(
        self,
        offset: int,
        stored: StoredBlock,
        objects: list[_Found],
        pack: PackReader,
        sender: ObjectStore,
    ) -> None:
        """Hash the objects of a block, decode those with links, and record all."""

        def stored_at(at: int) -> StoredBlock:
            return stored if at == offset else pack.stored(at)

        content = read_block(offset, stored_at, self._cache, pack.key)
        _check_hashes(content, [each for each in objects if each[2] != CHUNK_LIST], pack)
        for start, size, code, oid in objects:
            self._objects[code].add(oid)
            if code == CHUNK_LIST:
                chunk_list = content[start : start + size]
                self._links[code].update(_check_chunks(Oid(oid), chunk_list, sender))
            elif code != PLAIN_BLOB:
                links, facts = decode_untrusted(_KINDS[code], content[start : start + size])
                for kind, oids in links.items():
                    self._links[CODES[kind]].update(oids)
                if facts is not None:
                    parents, tree, clock, is_automatic = facts
                    self.commits[Oid(oid)] = CommitFacts(
                        tuple(map(Oid, parents)), Oid(tree), clock, is_automatic
                    )

    def check_connectivity(self, wants: Collection[Oid]) -> None:
        """Raise an error unless all wanted and linked objects were copied with the right kind."""
        blobs = self._objects[PLAIN_BLOB]
        for chunk in map(Oid, sorted(self._links[CHUNK_LIST] - blobs)):
            raise Corrupt(
                f"the chunk {chunk} of a blob is missing in the copied packs, or itself in chunks"
            )
        blobs |= self._objects[CHUNK_LIST]
        for kind, code in CODES.items():
            lacking = self._links[code] - self._objects[code]
            if lacking:
                oid = Oid(min(lacking))
                if not self._has(oid):
                    raise missing(oid)
                raise InvalidObject(f"an object refers to {oid} as a {kind.value}, but it is not")
        for oid in wants:
            if not self._has(oid):
                raise missing(oid)

    def _has(self, oid: Oid) -> bool:
        return any(oid in known for known in self._objects.values())

    def has_more_than(self, wants: Collection[Oid]) -> bool:
        """Return whether there are objects that `wants` do not reach."""
        links = self._links.values()
        return any(oids.difference(wants, *links) for oids in self._objects.values())

    def publish(self) -> None:
        """Make the copied packs visible."""
        for key, out in self._written:
            out.publish(key)
        self._receiver.refresh()


@lru_cache(8192)
def _header(code: int, size: int) -> bytes | tuple[()]:
    """Return the header of an object of this size; (), with which nothing starts, if impossible."""
    if code not in _KINDS:
        return ()
    length = codec.body_length(_KINDS[code], size)
    found = codec.header(_KINDS[code], length)
    return found if len(found) + length == size else ()


def _check_hashes(content: bytes, objects: list[_Found], pack: PackReader) -> None:
    """Raise Corrupt unless the objects of a block have the oids and kinds that the index says."""
    view = memoryview(content)
    digests = codec.digests([view[start : start + size] for start, size, _, _ in objects])
    if digests != [found[3] for found in objects]:
        for (_, _, _, expected), oid in zip(objects, digests, strict=True):
            if oid != expected:
                raise Corrupt(
                    f"{pack.key} has the object {Oid(oid)} where {Oid(expected)} should be"
                )
    headers = [_header(code, size) for _, size, code, _ in objects]
    if not all(map(content.startswith, headers, [found[0] for found in objects])):
        raise Corrupt(f"the index of {pack.key} has a wrong kind for an object")


def _check_chunks(oid: Oid, chunk_list: bytes, sender: ObjectStore) -> list[Oid]:
    """Return the chunks of a blob. Raises an error unless they are its content."""

    def chunk_content(chunk: Oid) -> bytes | None:
        return None if sender.is_chunked(chunk) else sender.blob(chunk)

    found, chunks = join_chunks(chunk_list, chunk_content)
    check_oid(oid, found)
    return chunks


def _blocks(pack: PackReader) -> dict[int, list[_Found]]:
    """Return the objects of a pack, grouped by block."""
    blocks: dict[int, list[_Found]] = {}
    for oids, rows in pack.index.table():
        for oid, (block, start, length, code) in zip(oids, rows, strict=True):
            if block in blocks:
                blocks[block].append((start, length, code, oid))
            else:
                blocks[block] = [(start, length, code, oid)]
    return blocks
