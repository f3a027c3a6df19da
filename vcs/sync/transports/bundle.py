"""A bundle on a disk: a header, and blocks of objects. Format: docs/formats/bundle.md."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import BinaryIO

from pyvcs.errors import (
    DECODE_ERRORS,
    Corrupt,
    InvalidObject,
    NotFound,
    PathUnknown,
    UnsupportedFormat,
    WouldOverwrite,
)
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_codec import decode_branches_and_tags, encode_branches_and_tags
from pyvcs.state.atomic_write import replacing_file
from pyvcs.sync.transports.bucket_pieces import blocks_in
from pyvcs.sync.transports.heads_file import MAX_BYTES, checked_document, document_with_check

FORMAT = 1
MAGIC = b"pyvcs bundle, format 1\n"
_ANY_FORMAT = b"pyvcs bundle, format "
_MAX_DIGITS = 10


@dataclass(frozen=True, slots=True)
class BundleHeader:
    """Branches and tags, and the `prerequisites`, sorted.

    A prerequisite is a commit that the bundle builds on but does not contain. A replica with this
    commit has everything that it reaches.
    """

    refs: Refs
    prerequisites: tuple[Oid, ...] = ()


class Bundle:
    """A bundle that can be read. Whoever takes objects from it must check them."""

    def __init__(self, path: str, header: BundleHeader, start: int) -> None:
        self.path = path
        self.header = header
        self._start = start

    @classmethod
    def is_at(cls, path: str | bytes) -> bool:
        """Return whether there is a file that begins like a bundle, of any format version."""
        with suppress(OSError), open(path, "rb") as file:
            return file.read(len(_ANY_FORMAT)) == _ANY_FORMAT
        return False

    @classmethod
    def open(cls, path: str | bytes) -> Bundle:
        """Read the header of a bundle. Raises NotFound, Corrupt, or UnsupportedFormat."""
        name = os.fsdecode(path)
        try:
            with open(name, "rb") as file:
                return cls(name, _read_header(file, name), file.tell())
        except (FileNotFoundError, IsADirectoryError):
            raise NotFound(f"there is no bundle at {name}") from None

    def blocks(self) -> Iterator[bytes]:
        """Yield the blocks of objects, as a sync sends them."""
        with open(self.path, "rb") as file:
            file.seek(self._start)
            yield from blocks_in(file)


def write_bundle(path: str | bytes, header: BundleHeader, blocks: Iterable[bytes]) -> int:
    """Write a bundle, which appears when it is complete. Returns its size.

    Raises WouldOverwrite if there is a file that is not a bundle.
    """
    target = os.path.abspath(os.fsdecode(path))
    _check_replaceable(target)
    document = encode_header(header)
    with replacing_file(target) as file:
        start = file.write(MAGIC + b"%d\n" % len(document) + document)
        return start + sum(map(file.write, blocks))


def encode_header(header: BundleHeader) -> bytes:
    """Return a header as canonical JSON."""
    return document_with_check(
        {
            "format": FORMAT,
            **encode_branches_and_tags(header.refs),
            "prerequisites": [str(oid) for oid in header.prerequisites],
        }
    )


def decode_header(content: bytes, name: str) -> BundleHeader:
    """Decode a header; `name` is its file in errors. Raises the errors of `checked_document`."""
    document = checked_document(content, name, FORMAT)
    try:
        return BundleHeader(
            decode_branches_and_tags(document),
            tuple(sorted({Oid.from_hex(oid) for oid in document["prerequisites"]})),
        )
    except DECODE_ERRORS as error:
        raise InvalidObject(f"{name} is not a bundle header: {error}") from None


def _read_header(file: BinaryIO, name: str) -> BundleHeader:
    first = file.readline(len(MAGIC) + 20)
    if first != MAGIC:
        if first.startswith(_ANY_FORMAT):
            words = first.decode("utf-8", "replace").strip()
            raise UnsupportedFormat(
                f"{name} has format {words!r}, but this pyvcs supports {MAGIC.decode().strip()!r}",
                hint="use a newer pyvcs",
            )
        raise Corrupt(f"{name} is not a pyvcs bundle", hint="is the path right?")
    digits = file.readline(_MAX_DIGITS + 1).removesuffix(b"\n")
    if not digits.isdigit() or int(digits) > MAX_BYTES:
        raise Corrupt(f"{name} has no complete header", hint="get a new copy")
    return decode_header(file.read(int(digits)), f"the header of {name}")


def _check_replaceable(target: str) -> None:
    """Raise WouldOverwrite for a file that is not a bundle, PathUnknown if there is no folder."""
    folder = os.path.dirname(target)
    if not os.path.isdir(folder):
        raise PathUnknown(f"there is no folder {folder}", hint="create it first")
    if os.path.isdir(target):
        raise WouldOverwrite(f"{target} is a folder", hint="name a file in it")
    if os.path.isfile(target) and os.path.getsize(target) and not Bundle.is_at(target):
        raise WouldOverwrite(
            f"{target} is not a bundle, and would be overwritten",
            hint="move the file away, or choose another name",
        )
