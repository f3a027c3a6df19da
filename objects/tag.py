"""Annotated tags."""

from __future__ import annotations

from dataclasses import dataclass

from pyvcs.objects.commit import Identity, Timestamp
from pyvcs.objects.errors import InvalidObject
from pyvcs.objects.fields import check_extra, check_text
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid

_OWN_FIELDS = frozenset(("object", "kind", "tag", "tagger", "signature"))


@dataclass(frozen=True, slots=True, kw_only=True)
class Tag:
    """An annotated tag. `target_kind` is the kind of the object that it refers to.

    `extra` and `signature` are like those of a commit. The name can't contain line breaks or NUL.
    """

    target: Oid
    target_kind: Kind
    name: str
    tagger: Identity
    tagged: Timestamp
    message: str
    extra: tuple[tuple[str, bytes], ...] = ()
    signature: bytes = b""

    def __post_init__(self) -> None:
        if not self.name or "\n" in self.name or "\0" in self.name:
            raise InvalidObject(f"{self.name!r} is not a valid name for a tag")
        check_text(self.name, "the name of a tag")
        check_text(self.message, "the message of a tag")
        check_extra(self.extra, _OWN_FIELDS)
