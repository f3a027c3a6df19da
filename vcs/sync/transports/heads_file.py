"""Heads file: the branches and tags of one replica, in a folder or in the header of a bundle.
Format: docs/formats/folder.md."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from pyvcs.errors import DECODE_ERRORS, Corrupt, InvalidObject, UnsupportedFormat
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_codec import decode_branches_and_tags, decode_count, encode_branches_and_tags

FORMAT = 1
_PART = re.compile(r"([0-9a-f]{32})-[0-9a-f]{16}", re.ASCII)
MAX_BYTES = 16 * 1024 * 1024
"""Larger files are not read, so that a bad file can't fill the memory."""


@dataclass(frozen=True, slots=True)
class Part:
    """A file with a part of the history: its name, its length in bytes, and its tops.

    It has everything that the tops reach, except what other parts have that were there before.
    """

    name: str
    size: int
    tops: tuple[Oid, ...]


@dataclass(frozen=True, slots=True)
class HeadsFile:
    """Branches and tags of one replica, and the parts that it wrote, in order."""

    replica: ReplicaId
    refs: Refs
    parts: tuple[Part, ...] = ()


def encode_heads(heads: HeadsFile) -> bytes:
    """Return a heads file as canonical JSON."""
    parts = [
        {"name": part.name, "size": part.size, "tops": [*map(str, part.tops)]}
        for part in heads.parts
    ]
    return document_with_check(
        {
            "format": FORMAT,
            "replica": str(heads.replica),
            **encode_branches_and_tags(heads.refs),
            "parts": parts,
        }
    )


def decode_heads(content: bytes, name: str) -> HeadsFile:
    """Decode a heads file. Errors call it `name`.

    Raises Corrupt if it is truncated or damaged, InvalidObject if its content is impossible,
    UnsupportedFormat if it is newer.
    """
    document = checked_document(content, name, FORMAT)
    try:
        replica = ReplicaId(document["replica"])
        parts = tuple(_decode_part(part, replica) for part in document["parts"])
        return HeadsFile(replica, decode_branches_and_tags(document), parts)
    except DECODE_ERRORS as error:
        raise InvalidObject(f"{name} is not a heads file: {error}") from None


def _decode_part(document: Mapping[str, Any], replica: ReplicaId) -> Part:
    """Decode a part. Its name becomes a path, and must be one of this replica."""
    name = document["name"]
    match = _PART.fullmatch(name)
    if match is None or match[1] != replica:
        raise InvalidObject(f"{name!r} is not the name of a part that {replica} wrote")
    return Part(name, decode_count(document["size"]), tuple(map(Oid.from_hex, document["tops"])))


def document_with_check(document: Mapping[str, Any]) -> bytes:
    """Encode a document with a checksum, which shows whether the whole file has arrived.

    `check` is the oid that the document without `check` would have as a blob.
    """
    return _spelled({**document, "check": _check_of(document)})


def checked_document(content: bytes, name: str, known: int) -> dict[str, Any]:
    """Decode a document with a checksum. Raises Corrupt or UnsupportedFormat."""
    try:
        document: dict[str, Any] = json.loads(content)
        if document.get("format", known) != known:
            raise UnsupportedFormat(
                f"{name} has format {document['format']!r}, but this pyvcs supports only {known}",
                hint="use a newer pyvcs",
            )
        check = document.pop("check")
        if check != _check_of(document):
            raise ValueError("its checksum is wrong")
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
        raise Corrupt(f"{name} is truncated or damaged: {error}", hint="get a new copy") from None
    return document


def _check_of(document: Mapping[str, Any]) -> str:
    return str(oid_of(encode(_spelled(document))))


def _spelled(document: Mapping[str, Any]) -> bytes:
    return json.dumps(document, sort_keys=True, indent=1).encode() + b"\n"
