"""A prefix in object storage that replicas sync through. Nothing runs there.

The index is replaced by compare-and-swap. Parts of the history never change.
Format: docs/formats/bucket.md.
"""

from __future__ import annotations

import os
import random
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from io import BytesIO
from itertools import chain, islice
from typing import TypeAlias, TypeVar

from blake3 import blake3

from pyvcs.errors import Corrupt, NotARepository
from pyvcs.objects.backends.object_storage import ObjectStorage
from pyvcs.objects.backends.open_storage import open_storage
from pyvcs.objects.backends.probe_storage import probe_storage
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Position, Refs
from pyvcs.sync.transports.bucket_index import (
    MAX_DELAY,
    BucketIndex,
    Part,
    Piece,
    abandoned,
    decode_index,
    encode_index,
    is_late,
    is_piece,
    operation_without,
)
from pyvcs.sync.transports.bucket_pieces import MARK, PIECE_BYTES, blocks_in, cut

Item = TypeVar("Item")
Result = TypeVar("Result")

Block: TypeAlias = bytes | Sequence[Oid]
"""A block, or the oids in one that stays in the bucket."""

INDEX_KEY = "index"
PART_PREFIX = "parts/"
MAX_TRANSFERS = 4
"""At most this many pieces are uploaded or downloaded at a time."""

FRESH_SECONDS = 0.5
"""An open repository shows the changes of others after at most this time."""

SWEEP_EVERY = 1000
"""After so many operations, one writer removes parts that are no longer needed."""


class Bucket:
    """The replicas' meeting place at a URL. With `identity`, only the repository with this id."""

    def __init__(self, url: str, identity: str = "") -> None:
        self._identity = identity
        self.name = url.partition("?")[0]
        self._endpoints = open_storage(url)
        self._storage = self._connect()
        self._read_at = -FRESH_SECONDS
        self.is_new = False
        """Whether we wrote its first index."""

    def _connect(self) -> ObjectStorage:
        endpoint = random.choice(self._endpoints)  # to spread the load
        return ObjectStorage(endpoint, name=self.name)

    def settings(self) -> ObjectStorage:
        """Return a connection for the tokens that all servers of this bucket share."""
        storage = self._connect()
        storage.quoted = self._storage.quoted
        return storage

    @property
    def is_fresh(self) -> bool:
        """Whether the index was read less than FRESH_SECONDS ago."""
        return time.monotonic() < self._read_at + FRESH_SECONDS

    def read(self) -> BucketIndex | None:
        """Return the index, or None if nobody has synced here yet."""
        content = self._storage.read(INDEX_KEY)
        self._read_at = time.monotonic()
        if content is None:
            return None
        try:
            index = decode_index(content, f"the index of {self.name}")
        except Corrupt as error:
            raise Corrupt(error.message, hint=_RENEW) from None
        if self._identity not in ("", index.id):
            raise NotARepository(f"{self.name} has another repository now", hint="open it again")
        self._storage.quoted = index.quoted
        return index

    @property
    def is_repacked(self) -> bool:
        """Whether to receive all parts again. Only a cache without all files needs this."""
        return False

    def note_received(self) -> None:
        """Note that all parts were received."""

    def new_index(self, writer: ReplicaId) -> BucketIndex:
        """Probe the service, and return an index that is not there yet, with operation 0.

        Raises Refused if the service could lose commits.
        """
        self._storage.quoted = probe_storage(self._endpoints, self.name)
        return BucketIndex(
            os.urandom(16).hex(), 0, writer, self._storage.quoted, Refs(Position(None))
        )

    def replace(self, old: BucketIndex, new: BucketIndex) -> bool:
        """Replace the index `old` by `new`; return False if another writer was faster."""
        expected = None if old.operation == 0 else encode_index(old)
        if not self._storage.swap(INDEX_KEY, expected=expected, new=encode_index(new)):
            return False
        self.is_new = self.is_new or old.operation == 0
        if new.operation % SWEEP_EVERY == 0:
            self.sweep(new)
        return True

    def expire_unreferenced(self, index: BucketIndex) -> BucketIndex:
        """Advance the operation past the grace period of all unreferenced pieces, for `sweep`."""
        return replace(index, operation=operation_without(self._pieces(), index))

    def sweep(self, index: BucketIndex) -> None:
        """Remove abandoned pieces. Others may write at the same time."""
        keys = [PART_PREFIX + piece.name for piece in abandoned(self._pieces(), index)]
        if keys:
            self._storage.delete(keys)

    def _pieces(self) -> list[Piece]:
        """List the pieces in the bucket. Those of the last seconds may be missing."""
        found = self._storage.sizes(PART_PREFIX).items()
        named = [(key.removeprefix(PART_PREFIX), size) for key, size in found]
        return [Piece(name, size) for name, size in named if is_piece(name)]

    def write_part(self, blocks: Iterable[bytes], operation: int, tops: Sequence[Oid]) -> Part:
        """Upload blocks as a part for this operation, while they are being made.

        Pieces that an interrupted upload left in the bucket are not uploaded again.
        """
        cuts = cut(blocks)
        first = next(cuts)
        there: dict[str, Piece] = {}
        if len(first[0]) >= PIECE_BYTES:  # small uploads are not worth a listing
            soon = operation + MAX_DELAY
            there = {_digest_in(each): each for each in self._pieces() if not is_late(each, soon)}

        def upload(made: tuple[bytes, bool]) -> tuple[Piece, bool]:
            content, is_for_files = made
            digest = _digest(content)
            piece = there.get(digest)
            if piece is None:
                piece = Piece(f"{operation}-{digest}", len(content))
                self._storage.put(PART_PREFIX + piece.name, content)
            return piece, is_for_files

        found = list(_in_threads(upload, chain([first], cuts), at_once=MAX_TRANSFERS))
        history, files = (
            tuple(piece for piece, is_for_files in found if is_for_files == wanted)
            for wanted in (False, True)
        )
        return Part(history, tuple(tops), files)

    def read_parts(self, parts: Sequence[Part]) -> Iterator[tuple[Part, Iterator[Block]]]:
        """Download parts; yield each with its blocks, in order. Read all blocks of one first.

        Raises ObjectMissing if one was replaced in the meantime, and Corrupt if one is damaged.
        """
        history = self._download([piece for part in parts for piece in part.pieces])
        files = self._files(parts)
        for part in parts:
            blocks = chain.from_iterable(map(blocks_in, islice(history, len(part.pieces))))
            yield part, (next(files, b"") if block == MARK else block for block in blocks)

    def _files(self, parts: Sequence[Part]) -> Iterator[Block]:
        """Yield the blocks for the marks in these parts, or only the oids in each."""
        pieces = [piece for part in parts for piece in part.files[:-1]]
        return chain.from_iterable(map(blocks_in, self._download(pieces)))

    def _download(self, pieces: Sequence[Piece]) -> Iterator[BytesIO]:
        return map(BytesIO, _in_threads(self.read_piece, pieces, at_once=MAX_TRANSFERS))

    def read_piece(self, piece: Piece) -> bytes:
        """Download a piece. Raises ObjectMissing, and Corrupt if it is damaged."""
        content = self._storage.get(PART_PREFIX + piece.name)
        if _digest(content) != _digest_in(piece):
            raise Corrupt(f"{piece.name} in {self.name} is damaged", hint=_REPAIR)
        return content

    @staticmethod
    def pause(tries: int) -> None:
        """Wait for a random time, longer after each lost race."""
        time.sleep(random.random() * min(0.01 * 2**tries, 2.0))


_RENEW = (
    "check the address; if it is right, delete the object `index` there, and sync from each"
    " replica: this writes it again"
)
_REPAIR = "`sync(repack=True)` from a complete repository replaces it"


def _digest(content: bytes) -> str:
    return blake3(content).hexdigest()[:32]


def _digest_in(piece: Piece) -> str:
    return piece.name.partition("-")[2]


def _in_threads(
    work: Callable[[Item], Result], items: Iterable[Item], *, at_once: int
) -> Iterator[Result]:
    """Yield the result for each item, in order. At most `at_once` are worked on, or wait for you.

    The items are made in your thread, while others are worked on.
    """
    from concurrent.futures import Future, ThreadPoolExecutor

    with ThreadPoolExecutor(at_once) as threads:
        started: list[Future[Result]] = []
        try:
            for item in items:
                if len(started) == at_once:
                    yield started.pop(0).result()
                started.append(threads.submit(work, item))
            while started:
                yield started.pop(0).result()
        finally:
            for future in started:
                future.cancel()
