"""One version of a document: its JSON value or its text, and its open conflicts."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace

from pyvcs.conflicts.our_side import commits_of_side, our_sides
from pyvcs.errors import InvalidObject, NotJson
from pyvcs.merge.conflicts.conflict import Conflict, ConflictSide, Form
from pyvcs.merge.conflicts.conflict_file import ConflictFile, load_conflict_file
from pyvcs.merge.conflicts.find_files import folder_entries
from pyvcs.merge.conflicts.list_conflicts import list_conflicts
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.conflicts.take_sides import choice_at, take_sides
from pyvcs.merge.conflicts.value_places import decode_value
from pyvcs.merge.documents.document import Document, replace_value
from pyvcs.merge.documents.read_document import is_json, parse_document
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.json_patch import Operation
from pyvcs.merge.json.marks import take
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import Suggestion
from pyvcs.objects.commit import Identity
from pyvcs.objects.oid import Oid
from pyvcs.objects.tree import display
from pyvcs.queries.commit_files import file_in, readable_file_in
from pyvcs.replica import Replica

MAX_CACHED = 16 * 1024 * 1024
"""Bytes of documents that a `DocumentReader` caches. The last one always stays."""


@dataclass(frozen=True, slots=True)
class DocumentVersion:
    """A document in one commit.

    `value` is its JSON value, and `document` has the text for it. Without `document`, it is the
    text of the file, either because that is not JSON or because the caller wants to edit the text.
    """

    commit: Oid
    path: bytes
    content: bytes
    value: Json
    document: Document | None = None

    @property
    def is_text(self) -> bool:
        """Whether the value is the text of the file."""
        return self.document is None

    def with_value(self, value: Json) -> DocumentVersion:
        """Return the document with another value. Unchanged parts keep their bytes."""
        if self.document is not None:
            document = replace_value(self.document, value)
            return replace(self, content=document.content, value=value, document=document)
        if not isinstance(value, str):
            raise InvalidObject(f"{display(self.path)} is text: replace it with a string")
        return replace(self, content=value.encode("utf-8", "surrogateescape"), value=value)


class DocumentReader:
    """Reads versions of documents, and parses equal ones only once. Don't change their values."""

    def __init__(self, replica: Replica) -> None:
        self.replica = replica
        self._cache: dict[tuple[Oid, bytes, bool], DocumentVersion] = {}

    def read(self, commit: Oid, path: bytes, *, as_text: bool = False) -> DocumentVersion:
        """Return a document in a commit; see `read_version`."""
        key = readable_file_in(self.replica, commit, path), path, as_text
        found = self._cache.pop(key, None)
        if found is None:
            found = _parsed(commit, path, self.replica.store.blob(key[0]), as_text=as_text)
        self._add_to_cache(key, found)
        return replace(found, commit=commit)

    def add(self, version: DocumentVersion) -> None:
        """Keep a version that was just committed, so that it need not be parsed."""
        oid = file_in(self.replica, version.commit, version.path)
        self._add_to_cache((oid, version.path, version.is_text), version)

    def _add_to_cache(self, key: tuple[Oid, bytes, bool], version: DocumentVersion) -> None:
        self._cache[key] = version
        size = sum(len(each.content) for each in self._cache.values())
        for oldest in list(self._cache)[:-1]:
            if size <= MAX_CACHED:
                break
            size -= len(self._cache.pop(oldest).content)


def read_version(
    replica: Replica, commit: Oid, path: bytes, *, as_text: bool = False
) -> DocumentVersion:
    """Return a document in a commit. Raises PathUnknown, or InvalidObject if it is not text."""
    return DocumentReader(replica).read(commit, path, as_text=as_text)


def _parsed(commit: Oid, path: bytes, content: bytes, *, as_text: bool) -> DocumentVersion:
    if is_json(path) and not as_text:
        try:
            document = parse_document(path, content)
            return DocumentVersion(commit, path, content, document.value, document)
        except NotJson:
            pass
    try:
        return DocumentVersion(commit, path, content, content.decode())
    except UnicodeDecodeError:
        raise InvalidObject(
            f"{display(path)} is neither JSON nor text in UTF-8",
            hint="`pyvcs cat` prints any file",
        ) from None


@dataclass(frozen=True, slots=True)
class DocumentConflict:
    """A conflict at a pointer of a document. The pointer is "" for a text or the whole file.

    `base`, `ours` and `theirs` are the values that take that side. ABSENT removes the value, or the
    file. With `is_about_file`, they describe the file on each side: its path, mode or type.
    `ours_by` and `theirs_by` are the authors, if known. The value of `suggestion` resolves the
    conflict as pyvcs would guess. If three or more sides disagree, `others` has the value and the
    author of each further one.
    """

    id: str
    kind: str
    is_about_file: bool
    pointer: str | None
    base: SideValue
    ours: SideValue
    theirs: SideValue
    ours_by: Identity | None
    theirs_by: Identity | None
    suggestion: Suggestion | None = None
    others: tuple[tuple[SideValue, Identity | None], ...] = ()


def _conflict_files(
    replica: Replica, version: DocumentVersion
) -> Iterator[tuple[bytes, ConflictFile]]:
    """Yield the conflict files of a document. They are in its folder."""
    store = replica.store
    folder = version.path.rpartition(b"/")[0]
    for path, entry in folder_entries(store, store.commit(version.commit).tree, folder):
        is_beside = subject_of(path) == version.path and entry.mode.is_file
        if is_beside and (file := load_conflict_file(store, path, entry.oid)):
            yield path, file


def document_conflicts(replica: Replica, version: DocumentVersion) -> list[DocumentConflict]:
    """Return the conflicts of a document. A value whose address leads nowhere has no pointer."""
    files = dict(_conflict_files(replica, version))
    found = list_conflicts(files, lambda _: version.content)
    both = zip(found, our_sides(replica, found), strict=True)
    return [_with_values(replica, version, files[x.file], x, ours or 0) for x, ours in both]


def _with_values(
    replica: Replica, version: DocumentVersion, file: ConflictFile, conflict: Conflict, ours: int
) -> DocumentConflict:
    place, is_value = conflict.place, file.form is Form.VALUES and not version.is_text

    def value(side: bytes) -> SideValue:
        if is_value:
            choice = choice_at(Addresses(version.value), place, side)
            if choice is None and place.kind == "order":
                return resolve_pointer(version.value, conflict.pointer or "")
            if choice is None or choice[1].value is ABSENT:
                stored: SideValue = decode_value(side)
                return stored
            taken = take(version.value, [choice])
            return ABSENT if taken is ABSENT else resolve_pointer(taken, conflict.pointer or "")
        text = take_sides(file, version.path, version.content, {place.id: side})
        return (side if text is None or file.form is Form.PATHS else text).decode(errors="replace")

    def author(side: ConflictSide) -> Identity | None:
        return next((replica.store.commit(x).author for x in commits_of_side(replica, side)), None)

    sides = [(value(side.content), author(side)) for side in place.sides]
    (own, own_by), (other, other_by), *others = sides.pop(ours), *sides
    is_about_file = not (
        is_value or (version.is_text and file.form in (Form.LINES, Form.FILES, Form.VALUES))
    )
    pointer = conflict.pointer if is_value else ""
    values = value(place.base), own, other, own_by, other_by
    return DocumentConflict(
        place.id, place.kind, is_about_file, pointer, *values, others=(*others,)
    )


def without_places(
    replica: Replica, version: DocumentVersion, ids: Collection[str]
) -> dict[bytes, bytes | None]:
    """Return the changes of conflict files that close some places."""
    return {
        path: rest.encode() if (rest := file.without(ids)).places else None
        for path, file in (_conflict_files(replica, version) if ids else ())
        if any(place.id in ids for place in file.places)
    }


def put_value(document: Json, pointer: str, value: SideValue) -> list[Operation]:
    """Return the operations that set the value at a pointer. ABSENT removes it."""
    is_there = resolve_pointer(document, pointer) is not ABSENT
    if value is ABSENT:
        return [Operation("remove", pointer)] if is_there else []
    return [Operation("replace" if is_there else "add", pointer, value)]
