"""Read and write documents in the format that their path implies."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeVar

from pyvcs.errors import InvalidDocument, NotJson, OverLimit
from pyvcs.merge.documents.document import Document, DocumentFormat, replace_value
from pyvcs.merge.documents.duplicate_keys import duplicate_keys
from pyvcs.merge.documents.json_text import JSON, JSONC, JSONL, escaped
from pyvcs.merge.documents.read_ini import INI
from pyvcs.merge.documents.read_toml import TOML
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.pointer import resolve_pointer, set_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, parse_json
from pyvcs.merge.merged_file import MergedFile
from pyvcs.merge.result import ConflictKind

T = TypeVar("T")


def formats_of(name: str, *, lenient: bool = False) -> Iterator[DocumentFormat]:
    """Yield the formats to try for a name in `file_format`, strictest first.

    With `lenient`, the last ones also accept JSON with duplicate keys, or with words such as NaN.
    """
    if name == "yaml":
        from pyvcs.merge.documents.read_yaml import YAML

        yield YAML
    elif name in ("toml", "lock"):
        yield TOML
    elif name == "ini":
        yield INI
    else:
        # Some files only have the name of JSON Lines.
        found = (JSONL, JSON, JSONC) if name == "jsonl" else (JSON, JSONC)
        yield from found
        if lenient:
            yield from (escaped(form) for form in found if form is not JSON)


def first_valid(formats: Iterable[DocumentFormat], read: Callable[[DocumentFormat], T]) -> T:
    """Return what the first format reads that can. Raises the error of the first if none can."""
    first: NotJson | None = None
    for form in formats:
        try:
            return read(form)
        except OverLimit:
            raise
        except NotJson as error:
            first = first or error
    assert first is not None
    raise first


def parse_document(path: bytes, content: bytes) -> Document:
    """Parse a document; `replace_value` edits the result.

    Raises NotJson if it is invalid, or has a duplicate key.
    """
    name = format_of(path, content) or "json"
    found = first_valid(formats_of(name), lambda form: form.read(content))
    if not found.format.is_strict and (keys := duplicate_keys(found.value)):
        raise InvalidDocument(f"it contains the key {min(keys)!r} twice")
    return found


def is_json(path: bytes) -> bool:
    """Return whether a file is JSON, if it is a document at all: not YAML, TOML or INI."""
    return format_of(path) not in ("yaml", "toml", "ini", "lock")


def read_document(path: bytes, content: bytes) -> Json:
    """Return the value of a document. JSON Lines are a list of records.

    Pointers refer to this value (docs/formats/documents.md). Raises NotJson if it is invalid.
    """
    return parse_document(path, content).value


def document_with(path: bytes, content: bytes, value: Json, like: Iterable[bytes] = ()) -> bytes:
    """Return the document with a new value. Unchanged parts keep their formatting.

    Raises NotJson if the document is invalid, or if neither it nor the other versions in `like`
    show how to write the value.
    """
    return replace_value(parse_document(path, content), value, like).content


def versions_in_conflict(path: bytes, merged: MergedFile) -> list[bytes] | None:
    """Return base, ours and theirs of a document, merged everywhere except at the conflicts.

    If these merge by lines, markers only surround the values in conflict, even if both sides
    changed neighbouring lines. Returns None if a conflict doesn't tell the sides apart, because it
    is about lines, or inside a list whose order is in conflict, too.
    """
    conflicts = merged.conflicts
    lists = tuple(f"{each.pointer}/" for each in conflicts if each.kind is ConflictKind.ORDER)
    for each in conflicts:
        if each.pointer is None or each.ours == each.theirs or each.pointer.startswith(lists):
            return None
    try:
        versions = [read_document(path, merged.content)] * 3
        for each in reversed(conflicts):  # so that removing an item moves no other place
            sides = (each.base, each.ours, each.theirs)
            values: list[SideValue] = [
                ABSENT if side is None else parse_json(side).value for side in sides
            ]
            if each.kind is ConflictKind.ORDER:
                shown = [resolve_pointer(version, each.pointer or "") for version in versions]
                values = [_with_items(*one, values) for one in zip(shown, values, strict=True)]
            versions = [
                set_pointer(document, each.pointer or "", value)
                for document, value in zip(versions, values, strict=True)
            ]
        return [document_with(path, merged.content, version) for version in versions]
    except (NotJson, KeyError):
        return None


def _with_items(items: Any, side: Any, sides: Iterable[Any]) -> list[Json]:
    """Return a list in which the items whose order is in conflict are those of one side."""
    keys = ValueKeys()
    wanted = {keys.of(item) for each in sides for item in each}
    places = {key: n for n, key in enumerate(map(keys.of, items)) if key in wanted}
    start, end = min(places.values(), default=0), max(places.values(), default=0) + 1
    if len(places) != end - start:
        raise KeyError("these items are not next to each other")
    return [*items[:start], *side, *items[end:]]
