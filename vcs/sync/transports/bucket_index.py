"""The index of a bucket: branches and tags, and which parts hold the history.

Format: docs/formats/bucket.md. `Bucket.replace` writes it, if nobody else did in the meantime."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pyvcs.errors import DECODE_ERRORS, InvalidObject
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_codec import decode_branches_and_tags, decode_count, encode_branches_and_tags
from pyvcs.sync.transports.heads_file import checked_document, document_with_check

FORMAT = 1

SMALL_BYTES = 4 * 1024 * 1024
"""Parts of this size are never replaced."""

MAX_SMALL = 2
"""At most this many smaller parts are at the end of the list."""

MAX_DELAY = 1000
"""A small piece can be added to an index during this many operations of others."""

_GROWTH = 64
_NAME = re.compile(r"[0-9]{1,15}-[0-9a-f]{32}", re.ASCII)


@dataclass(frozen=True, slots=True)
class Piece:
    """An object in the bucket with some blocks of a part.

    Its name consists of the operation that it was written for, and the hash of its content.
    """

    name: str
    size: int


@dataclass(frozen=True, slots=True)
class Part:
    """A part of the history: everything that `tops` reach, except what the tops of earlier parts
    reach.

    `files` are the pieces of a large part that only have contents of files, and their index.
    """

    pieces: tuple[Piece, ...]
    tops: tuple[Oid, ...]
    files: tuple[Piece, ...] = ()

    @property
    def all_pieces(self) -> tuple[Piece, ...]:
        """All objects of the part."""
        return self.files + self.pieces

    @property
    def size(self) -> int:
        """The number of bytes."""
        return sum(piece.size for piece in self.all_pieces)


@dataclass(frozen=True, slots=True)
class BucketIndex:
    """Branches and tags, the parts in order, the number of changes so far, and who made the last.

    `id` is random, and tells repositories apart that were at the same address.
    `quoted`: whether this service wants versions in quotes, as the probe found out.
    """

    id: str
    operation: int
    writer: ReplicaId
    quoted: bool
    refs: Refs
    parts: tuple[Part, ...] = ()


def encode_index(index: BucketIndex) -> bytes:
    """Return an index as canonical JSON."""
    return document_with_check(
        {
            "format": FORMAT,
            "id": index.id,
            "operation": index.operation,
            "writer": str(index.writer),
            "quoted": index.quoted,
            **encode_branches_and_tags(index.refs),
            "parts": [*map(_encode_part, index.parts)],
        }
    )


def decode_index(content: bytes, name: str) -> BucketIndex:
    """Decode an index; errors call it `name`. Raises the errors of `checked_document`."""
    document = checked_document(content, name, FORMAT)
    try:
        return BucketIndex(
            ReplicaId(document["id"]),
            decode_count(document["operation"]),
            ReplicaId(document["writer"]),
            bool(document["quoted"]),
            decode_branches_and_tags(document),
            tuple(map(_decode_part, document["parts"])),
        )
    except DECODE_ERRORS as error:
        raise InvalidObject(f"{name} is not the index of a bucket: {error}") from None


def _encode_part(part: Part) -> dict[str, Any]:
    pieces, files = (
        [{"name": piece.name, "size": piece.size} for piece in pieces]
        for pieces in (part.pieces, part.files)
    )
    return {"pieces": pieces, "files": files, "tops": [*map(str, part.tops)]}


def _decode_part(document: Mapping[str, Any]) -> Part:
    pieces, files = (tuple(map(_decode_piece, document[key])) for key in ("pieces", "files"))
    return Part(pieces, tuple(map(Oid.from_hex, document["tops"])), files)


def _decode_piece(document: Mapping[str, Any]) -> Piece:
    name = str(document["name"])
    if not _NAME.fullmatch(name):  # it becomes a part of a key
        raise InvalidObject(f"{name!r} is not the name of a piece")
    return Piece(name, decode_count(document["size"]))


def parts_to_keep(parts: Sequence[Part], *, only_large: bool = False) -> int:
    """Return how many parts stay when another one is written. It replaces those after them.

    Idea.        Replace the last part again and again. When it is no longer much smaller than the
                 one before it, replace both.
    Result.      At most MAX_SMALL small parts at the end, so that a reader needs few requests. With
                 `only_large` there are none.
    Cost.        Each object is written up to _GROWTH times, but small parts cost hardly more than
                 the request itself.
    """
    small = 0
    while small < len(parts) and parts[-1 - small].size < SMALL_BYTES:
        small += 1
    if only_large:
        return len(parts) - small
    replaced = size = 0
    while replaced < small and (
        small - replaced >= MAX_SMALL or parts[-1 - replaced].size < _GROWTH * size
    ):
        size += parts[-1 - replaced].size
        replaced += 1
    return len(parts) - replaced


def add_part(
    index: BucketIndex, new: Part, *, base: tuple[Part, ...], replaced: tuple[Part, ...]
) -> tuple[Part, ...] | None:
    """Return the parts of `index` with a new one, or None if it must be written again.

    The new part builds on `base`, the first parts of the list, and contains `replaced`. All others
    may build on those, so they follow the new one.
    """
    first = len(base)
    if index.parts[:first] != base or any(
        is_late(each, index.operation) for each in new.all_pieces
    ):
        return None
    return (*base, new, *(part for part in index.parts[first:] if part not in replaced))


def abandoned(pieces: Iterable[Piece], index: BucketIndex) -> list[Piece]:
    """Return the pieces that can be removed: the index lacks them, and nobody may add them now."""
    listed = {piece.name for part in index.parts for piece in part.all_pieces}
    return [each for each in pieces if each.name not in listed and is_late(each, index.operation)]


def operation_without(pieces: Iterable[Piece], index: BucketIndex) -> int:
    """Return an operation after which nobody may add one of these pieces any more."""
    largest = max((piece.size for piece in pieces), default=0)
    return index.operation + MAX_DELAY + largest // 1024 + 1


def is_late(piece: Piece, operation: int) -> bool:
    """Return whether a piece may no longer be added to an index, so that no clock is needed.

    A writer has MAX_DELAY operations of others to add a piece, and one more for each KiB.
    """
    return operation > int(piece.name.partition("-")[0]) + MAX_DELAY + piece.size // 1024


def is_piece(name: str) -> bool:
    """Return whether an object has the name of a piece. Another bucket may be below this one."""
    return bool(_NAME.fullmatch(name))
