"""The open conflicts of one document, with sides that its editor can show and take."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace

from pyvcs.conflicts.describe import ConflictDetails, SideDetails, describe_conflicts
from pyvcs.ext.live.document_version import DocumentVersion
from pyvcs.ext.live.text_excerpts import side_excerpt, suggestion_excerpt, without_signs
from pyvcs.merge.conflicts.conflict import Conflict, Form
from pyvcs.merge.conflicts.conflict_file import ConflictFile, load_conflict_file
from pyvcs.merge.conflicts.find_files import folder_entries
from pyvcs.merge.conflicts.list_conflicts import list_conflicts
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.conflicts.take_sides import choice_at
from pyvcs.merge.conflicts.value_places import decode_value
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.marks import take
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import ConflictKind, Suggestion
from pyvcs.merge.tree.directory_cache import folder_of
from pyvcs.objects.commit import Identity
from pyvcs.operations.commit_answer import conflict_id
from pyvcs.replica import Replica

_ABOUT_FILE = (Form.PATHS, Form.COPY, Form.UNREADABLE)


@dataclass(frozen=True, slots=True)
class DocumentConflict:
    """A conflict of a document. `message` says in a sentence what happened.

    `base`, `ours` and `theirs` are the values that take that side at `pointer`. ABSENT removes the
    value. There is no pointer if the value is gone, or if the sides are lines of a text. With
    `is_about_file`, there is none either: the sides are paths, and ABSENT deletes the file.

    `ours_by` and `theirs_by` are the authors, if known. If three or more sides disagree, `others`
    has the value and the author of each further one. `numbers` are the positions of all these sides
    in the conflict file, from 1. The value of `suggestion` is how pyvcs would guess.
    """

    id: str
    kind: str
    message: str
    is_about_file: bool
    pointer: str | None
    base: SideValue
    ours: SideValue
    theirs: SideValue
    ours_by: Identity | None
    theirs_by: Identity | None
    numbers: tuple[int, ...]
    suggestion: Suggestion | None = None
    others: tuple[tuple[SideValue, Identity | None], ...] = ()


def document_conflicts(replica: Replica, version: DocumentVersion) -> list[DocumentConflict]:
    """Return the conflicts of a document: those about the file first, and then by pointer."""
    files = _conflict_files(replica, version)
    conflicts = list_conflicts(files, lambda _: version.content)
    addresses = Addresses(version.value)
    found = [
        _with_values(replica, version, addresses, files[details.conflict.file], details)
        for details in describe_conflicts(replica, conflicts, version.commit)
    ]
    return sorted(found, key=lambda conflict: (not conflict.is_about_file, conflict.pointer or ""))


def without_conflicts(
    replica: Replica, version: DocumentVersion, ids: Collection[str]
) -> dict[bytes, bytes | None]:
    """Return the changes of conflict files that close some conflicts. Unknown ids are skipped."""
    if not ids:
        return {}
    files = _conflict_files(replica, version)
    changes = {}
    for conflict in list_conflicts(files, lambda _: None):
        if conflict_id(conflict) in ids:
            rest = files[conflict.file].without([conflict.place.id])
            files[conflict.file] = rest
            changes[conflict.file] = rest.encode() if rest.places else None
    return changes


def content_of_side(shown: DocumentConflict, stored: Conflict, value: object) -> bytes | None:
    """Return the content of the side or the base that was shown as `value`, or else None."""
    values = [shown.ours, shown.theirs, *(further for further, _ in shown.others)]
    for number, side in zip(shown.numbers, values, strict=False):
        if side == value:
            return stored.place.contents[number - 1]
    return stored.place.base if shown.base == value else None


def side_numbers(details: ConflictDetails) -> tuple[int, ...]:
    """Return the numbers of the sides that can be taken, from 1. Ours comes first."""
    if details.conflict.form is Form.UNREADABLE:
        return ()
    return tuple(index + 1 for index in _ours_first(details))


def _ours_first(details: ConflictDetails) -> list[int]:
    return sorted(range(len(details.sides)), key=lambda index: index != details.ours)


def _conflict_files(replica: Replica, version: DocumentVersion) -> dict[bytes, ConflictFile]:
    """Return the conflict files of a document by path. They are in its folder."""
    store = replica.store
    files = {}
    for path, entry in folder_entries(
        store, store.commit(version.commit).tree, folder_of(version.path)
    ):
        is_beside = path != version.path and subject_of(path) == version.path
        if (
            is_beside
            and entry.mode.is_file
            and (file := load_conflict_file(store, path, entry.oid))
        ):
            files[path] = file
    return files


def _with_values(
    replica: Replica,
    version: DocumentVersion,
    addresses: Addresses,
    file: ConflictFile,
    details: ConflictDetails,
) -> DocumentConflict:
    conflict = details.conflict
    pointer = None if version.is_text else conflict.pointer

    def value(stored: bytes, readable: bytes) -> SideValue:
        if pointer is not None:
            return _value_after(version.value, addresses, conflict, stored)
        if conflict.form is Form.VALUES:
            decoded: SideValue = decode_value(readable)
            return decoded
        if conflict.form in _ABOUT_FILE:
            return stored.decode(errors="replace") or ABSENT
        return without_signs(side_excerpt(file, conflict.place, stored))

    sides = []
    for index in _ours_first(details):
        side = details.sides[index]
        sides.append((value(conflict.place.contents[index], side.content), _author(replica, side)))
    (ours, ours_by), (theirs, theirs_by), *others = sides
    suggestion = details.suggestion
    if suggestion and conflict.form is Form.LINES:
        suggestion = replace(suggestion, value=without_signs(suggestion_excerpt(file, suggestion)))
    return DocumentConflict(
        id=conflict_id(conflict),
        kind=conflict.kind.value,
        message=details.sentence,
        is_about_file=conflict.form in _ABOUT_FILE,
        pointer=pointer,
        base=value(conflict.place.base, details.base),
        ours=ours,
        theirs=theirs,
        ours_by=ours_by,
        theirs_by=theirs_by,
        numbers=side_numbers(details),
        suggestion=suggestion,
        others=tuple(others),
    )


def _value_after(
    document: Json, addresses: Addresses, conflict: Conflict, side: bytes
) -> SideValue:
    """Return the value at the pointer after taking a side, with later edits if these merge.

    For an order, that is the whole list.
    """
    choice = choice_at(addresses, conflict.place, side)
    if conflict.kind is ConflictKind.ORDER:
        reordered = document if choice is None else take(document, [choice])
        assert reordered is not ABSENT
        return resolve_pointer(reordered, conflict.pointer or "")
    value: SideValue = decode_value(side) if choice is None else choice[1]
    return value


def _author(replica: Replica, side: SideDetails) -> Identity | None:
    return None if side.commit is None else replica.store.commit(side.commit).author
