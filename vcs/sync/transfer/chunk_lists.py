"""Check received chunk lists. A large blob is stored as chunks, and a list that refers to them."""

from __future__ import annotations

from collections.abc import Callable

from pyvcs.errors import Corrupt, InvalidObject, ObjectsLacking
from pyvcs.objects import codec
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import decode_chunk_list
from pyvcs.objects.store.store_writer import MAX_CHUNK


def join_chunks(
    chunk_list: bytes, read_chunk: Callable[[Oid], bytes | None]
) -> tuple[Oid, list[Oid]]:
    """Check that the chunks in a list are its blob; return the blob's oid, and its chunks.

    `read_chunk` returns the content of a chunk, or None if no blob is stored whole there. Raises
    Corrupt for a wrong hash, InvalidObject for wrong sizes, or for a list of other objects.
    """
    oid, length, parts = decode_chunk_list(chunk_list)
    if length <= MAX_CHUNK or any(size > MAX_CHUNK for size, _ in parts):
        raise InvalidObject(f"the chunks of the blob {oid} have sizes that no pyvcs writes")
    digest = codec.BlobHash(length)
    for size, chunk in parts:
        content = read_chunk(chunk)
        if content is None or len(content) != size:
            raise InvalidObject(f"{chunk} in the chunk list of the blob {oid} is not a chunk")
        digest.update(content)
    check_oid(oid, digest.oid())
    return oid, [chunk for _, chunk in parts]


def check_oid(expected: Oid, found: Oid) -> None:
    """Raise Corrupt unless received bytes have the expected hash."""
    if expected != found:
        raise Corrupt(
            f"the other side sent bytes with the hash {found} for the object {expected}",
            hint="run `pyvcs fsck` there; nothing from this sync was saved",
        )


def missing(oid: Oid, by: Oid | None = None) -> ObjectsLacking:
    """Return the error for an object that should have been sent."""
    where = "" if by is None else f", which {by} refers to"
    return ObjectsLacking(
        f"the other side did not send the object {oid}{where}",
        hint="run `pyvcs fsck` on both sides; nothing from this sync was saved",
    )
