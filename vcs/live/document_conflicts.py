"""The open conflicts in one version of a document, with the values to resolve them."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial

from pyvcs.conflicts.edited_files import shown_paths
from pyvcs.conflicts.open_conflict import OpenConflict, SideName, conflicts_of
from pyvcs.conflicts.origins import changing_commits, origin
from pyvcs.conflicts.side_values import text_with_side, value_with_side
from pyvcs.live.document_version import DocumentVersion
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.json.json_patch import Operation
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, BaseValue, Json, NotJson, SideValue
from pyvcs.merge.result import TEXT_KINDS, ConflictKind, Suggestion
from pyvcs.objects.commit import Identity
from pyvcs.objects.conflict import Conflict, ConflictSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.quick_stdlib.dataclasses import dataclass, replace
from pyvcs.replica import Replica
from pyvcs.worktree.files import is_below

_WHOLE_FILE = (ConflictKind.MODIFY_DELETE, ConflictKind.REVIEW, ConflictKind.BINARY)
"""Conflicts about the whole file: its content, or whether it exists."""


@dataclass(frozen=True, slots=True)
class DocumentConflict:
    """A conflict at a pointer of a document. The pointer is "" for a text or the whole file.

    `base`, `ours` and `theirs` are the values that take that side. ABSENT removes the value, or the
    file. With `is_about_file`, they describe the file on each side: its path, mode or type.
    `ours_by` and `theirs_by` are the authors, if known. The value of `suggestion` resolves the
    conflict as pyvcs would guess.
    """

    oid: Oid
    kind: str
    is_about_file: bool
    pointer: str
    base: SideValue
    ours: SideValue
    theirs: SideValue
    ours_by: Identity | None
    theirs_by: Identity | None
    suggestion: Suggestion | None = None


def document_conflicts(replica: Replica, version: DocumentVersion) -> list[DocumentConflict]:
    """Return the conflicts of a document, sorted by position: about its path first."""
    found = []
    document = cache(partial(read_document, version.path, version.content))
    items = [
        item
        for item in conflicts_of(replica, version.commit)
        if any(is_below(version.path, path) for path in shown_paths(item.conflict))
    ]
    suggestions = _suggestions(replica, version, items)
    for item in items:
        # A file that was edited since may no longer fit the sides.
        with suppress(KeyError, NotJson, UnicodeDecodeError):
            conflict = _with_values(replica, version, document, item)
            suggestion = suggestions.get(item.oid)
            if suggestion and isinstance(suggestion.value, bytes):
                text = suggestion.value.decode()
                suggestion = replace(suggestion, value=text) if version.is_text else None
            found.append(replace(conflict, suggestion=suggestion))
    return sorted(found, key=lambda conflict: (not conflict.is_about_file, conflict.pointer))


def _suggestions(
    replica: Replica, version: DocumentVersion, items: list[OpenConflict]
) -> dict[Oid, Suggestion]:
    if not items:
        return {}
    from pyvcs.conflicts.suggested import suggestions_for  # most documents have no conflicts

    return suggestions_for(replica.store, items, {version.path: version.content}.get)


def _with_values(
    replica: Replica, version: DocumentVersion, document: Callable[[], Json], item: OpenConflict
) -> DocumentConflict:
    pointer, kind = item.conflict.pointer, item.conflict.kind
    is_about_file = pointer is None and kind not in (*TEXT_KINDS, *_WHOLE_FILE)
    shown: BaseValue = ABSENT
    if pointer is not None:
        shown = resolve_pointer(document(), pointer)

    def value(side: SideName) -> SideValue:
        if is_about_file:
            return _described(item.conflict, item.side(side))
        if kind in _WHOLE_FILE:
            return _file_of(replica, version, item.side(side))
        if pointer is None:
            return text_with_side(version.content, item, side).decode()
        return value_with_side(replica, item, side, shown)

    return DocumentConflict(
        item.oid,
        str(item.conflict.kind),
        is_about_file,
        pointer or "",
        value("base"),
        value("ours"),
        value("theirs"),
        _author(replica, item, item.ours),
        _author(replica, item, item.theirs),
    )


def _described(conflict: Conflict, side: ConflictSide) -> SideValue:
    """Return the path, mode or type of a file on one side; ABSENT if it doesn't exist there."""
    if side.oid is None or side.mode is None:
        return ABSENT
    if conflict.kind in (ConflictKind.MODE, ConflictKind.TYPE, ConflictKind.FILE_DIRECTORY):
        return side.mode.word
    path = conflict.path_of(side)
    if conflict.kind == ConflictKind.NAME:  # its sides have different names in one folder
        path = path.rpartition(b"/")[0] + b"/" * (b"/" in path) + side.label.encode()
    return path.decode("utf-8", "replace")


def _file_of(replica: Replica, version: DocumentVersion, side: ConflictSide) -> SideValue:
    """Return the whole document on one side; ABSENT if that side deleted the file."""
    if side.oid is None:
        return ABSENT
    content = replica.store.blob(side.oid)
    return content.decode() if version.is_text else read_document(version.path, content)


def _author(replica: Replica, item: OpenConflict, side: ConflictSide) -> Identity | None:
    """Return who set a side. If one person made all edits there, no version has to be parsed."""
    authors = {replica.store.commit(oid).author for oid in changing_commits(replica, item, side)}
    if len(authors) > 1 and (commit := origin(replica, item, side)):
        return replica.store.commit(commit).author
    return next(iter(authors), None)


def put_value(document: Json, pointer: str, value: SideValue) -> list[Operation]:
    """Return the operations that set the value at a pointer. ABSENT removes it."""
    is_there = resolve_pointer(document, pointer) is not ABSENT
    if value is ABSENT:
        return [Operation("remove", pointer)] if is_there else []
    return [Operation("replace" if is_there else "add", pointer, value)]
