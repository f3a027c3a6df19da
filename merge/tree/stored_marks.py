"""Convert between stored conflicts and the marks of a document."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from contextlib import suppress
from typing import TypeVar

from pyvcs.merge.json.marks import Mark, Side, fits
from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, MAX_BYTES, Json, dump_json, parse_value
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.conflict import Conflict, ConflictSide
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.draft import ObjectWriter
from pyvcs.objects.store.object_store import ObjectReader

Name = TypeVar("Name", bound=Hashable)


def load_marks(
    objects: ObjectReader, conflicts: Mapping[Name, Conflict], document: Json
) -> dict[Name, Mark]:
    """Return the marks of those conflicts that fit a document.

    Others come from an older version of pyvcs, or from a peer that made them up. They stay as they
    are until a person resolves them without a side.
    """
    marks: dict[Name, Mark] = {}
    for name, conflict in conflicts.items():
        with suppress(ValueError):  # an unknown kind, or a side that is not JSON
            if conflict.pointer is not None:
                base, *sides = (_load(objects, side) for side in (conflict.base, *conflict.sides))
                path = tuple(split_pointer(conflict.pointer))
                marks[name] = Mark(path, ConflictKind(conflict.kind), base, tuple(sides))
    return {name: mark for name, mark in marks.items() if fits(document, mark)}


def _load(objects: ObjectReader, side: ConflictSide) -> Side:
    if side.oid is None:
        return Side(ABSENT, side.label)
    content = objects.blob_up_to(side.oid, MAX_BYTES) if side.mode is Mode.FILE else None
    return Side(parse_value(content or b""), side.label)


def store_mark(objects: ObjectWriter, path: bytes, mark: Mark) -> Conflict:
    """Return the conflict for a mark of the file at `path`. Stores its sides as blobs."""
    base, *sides = (
        ConflictSide(label)
        if value is ABSENT
        else ConflictSide(label, Mode.FILE, objects.put(dump_json(value)))
        for value, label in (mark.base, *mark.sides)
    )
    pointer = join_pointer(mark.path)
    return Conflict(kind=mark.kind.value, path=path, pointer=pointer, base=base, sides=tuple(sides))
