"""Validate objects from other machines, and return what a receiver needs to know about them.

Most commits and trees have a common form, which a regular expression can validate quickly. All
others are decoded, and encoded again to compare. A chunk list must add up to its blob.
"""

import re
from collections.abc import Callable, Collection, Mapping
from functools import lru_cache
from itertools import chain

from pyvcs.errors import Corrupt, InvalidObject, ObjectsLacking
from pyvcs.objects import codec
from pyvcs.objects.codec import links
from pyvcs.objects.commit import Commit, CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import decode_chunk_list
from pyvcs.objects.partial_decode import FOLDER, MAX_PIECES, entries_from, tree_pieces
from pyvcs.objects.store.store_writer import MAX_CHUNK
from pyvcs.objects.tree import are_plain

_new = bytes.__new__
_ZONE = rb"(?:\+|-(?!0000))(?:[01][0-9]|2[0-3])[0-5][0-9]"
_PERSON = rb"[ -;=?-~]* <[ -;=?-~]*> (?:0|[1-9][0-9]{0,17}) " + _ZONE + rb"\n"
_PLAIN_COMMIT = re.compile(
    rb"commit [0-9]+\0(tree [0-9a-f]{64}\n(?:parent [0-9a-f]{64}\n)*)"
    rb"author " + _PERSON + rb"committer " + _PERSON + rb"(?:replica [0-9a-f]{32}\n)?"
    rb"clock (0|[1-9][0-9]{0,13})\.(0|[1-9][0-9]{0,8})\n"
    # The usual extra fields. A line that starts with a space continues a value.
    rb"(?>(?:git[a-z-]*|machine|request) [^\n]*+(?>\n [^\n]*+)*+\n)*+\n"
)
_MAX_CACHED = 16 * 1024
_MAX_PIECE = 2 * 1024
"""Bytes of the names in a folder, and of a piece of it. Results for larger ones are not cached."""


type Links = Mapping[Kind, Collection[bytes]]
"""The oids that an object refers to, by the kind that they must have."""


def decode_untrusted(kind: Kind, canonical: bytes) -> tuple[Links, CommitFacts | None]:
    """Validate an object; return its links, and the facts of a commit. Its header must be valid.

    Raises InvalidObject unless the object is in its canonical form, like `codec.decode_canonical`.
    """
    plain: tuple[Links, CommitFacts | None] | None = None
    if kind is Kind.TREE:
        plain = _plain_tree(canonical)
    elif kind is Kind.COMMIT:
        plain = _plain_commit(canonical)
    return plain or _decoded(canonical)


def _decoded(canonical: bytes) -> tuple[Links, CommitFacts | None]:
    """Validate any object by decoding it completely."""
    value = codec.decode_canonical(canonical)
    by_kind: dict[Kind, list[bytes]] = {}
    for oid, kind in links(value):
        by_kind.setdefault(kind, []).append(oid)
    return by_kind, value.facts if isinstance(value, Commit) else None


def _plain_commit(canonical: bytes) -> tuple[Links, CommitFacts] | None:
    """Validate a commit of the common form. Return None if it needs to be decoded in full."""
    match = _PLAIN_COMMIT.match(canonical)
    if match is None or not canonical.isascii():
        return None
    lines, milliseconds, counter = match.groups()
    hex_oids = lines.decode().split()[1::2]  # Each line has a key and an oid.
    tree, *parents = [_new(Oid, bytes.fromhex(digits)) for digits in hex_oids]
    if len(set(parents)) < len(parents):
        return None
    clock = int(milliseconds), int(counter)
    facts = CommitFacts(tuple(parents), tree, clock, is_automatic=False)
    return {Kind.COMMIT: parents, Kind.TREE: (tree,)}, facts


def _plain_tree(canonical: bytes) -> tuple[Links, None] | None:
    """Validate a tree with common names. Return None if it needs to be decoded in full."""
    pieces = tree_pieces(canonical)
    body_length = len(canonical) - canonical.index(b"\0") - 1
    has_stray_bytes = sum(map(len, pieces)) != body_length
    if not pieces or has_stray_bytes:
        return None
    # `__wrapped__` bypasses a cache, so that a sender can't fill our memory with long names.
    read = _read_piece if max(map(len, pieces)) <= _MAX_PIECE else _read_piece.__wrapped__
    names, trees, blobs = zip(*map(read, pieces), strict=True)
    joined = b"\0".join(names)
    check = _are_valid if len(joined) <= _MAX_CACHED else _are_valid.__wrapped__
    if not check(joined):
        return None
    return {Kind.TREE: list(chain(*trees)), Kind.BLOB: list(chain(*blobs))}, None


@lru_cache(MAX_PIECES)
def _read_piece(piece: bytes) -> tuple[bytes, list[bytes], list[bytes]]:
    """Return the names in a piece of a tree, joined by NUL, and its folders and files."""
    entries = entries_from(piece)
    return (
        b"\0".join([name for _, name, _ in entries]),
        [oid for letter, _, oid in entries if letter == FOLDER],
        [oid for letter, _, oid in entries if letter != FOLDER],
    )


@lru_cache(1024)
def _are_valid(names: bytes) -> bool:
    """Return whether names, joined by NUL, are valid and in order: the same for most versions."""
    split = names.split(b"\0")
    return split == sorted(split) and are_plain(split)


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
