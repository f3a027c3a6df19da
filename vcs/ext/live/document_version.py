"""One version of a document: its JSON value or its text, and its open conflicts."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, replace

from pyvcs.conflicts.answers import text_with_side, value_with_side
from pyvcs.conflicts.open_conflict import OpenConflict, conflicts_of
from pyvcs.conflicts.origins import changing_commits, origin
from pyvcs.conflicts.suggested import suggestions_for
from pyvcs.errors import InvalidObject, NotJson
from pyvcs.merge.documents.document import Document, replace_value
from pyvcs.merge.documents.read_document import is_json, parse_document, read_document
from pyvcs.merge.json.json_patch import Operation
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import TEXT_KINDS, WHOLE_FILE_KINDS, ConflictKind, Suggestion
from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.objects.commit import Identity
from pyvcs.objects.conflict import Conflict, ConflictSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.tree import display
from pyvcs.queries.commit_files import file_in, readable_file_in
from pyvcs.replica import Replica
from pyvcs.worktree.files import is_below

MAX_CACHED = 16 * 1024 * 1024
"""Bytes of documents that a `DocumentReader` caches. The last one always stays."""

_WHOLE_FILE = (ConflictKind.MODIFY_DELETE, ConflictKind.REVIEW, *WHOLE_FILE_KINDS)
"""Conflicts about the whole file: its content, or whether it exists."""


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
    others: tuple[tuple[SideValue, Identity | None], ...] = ()


def document_conflicts(replica: Replica, version: DocumentVersion) -> list[DocumentConflict]:
    """Return the conflicts of a document, sorted by position: about its path first."""
    found = []
    items = [
        item
        for item in conflicts_of(replica, version.commit)
        if any(is_below(version.path, path) for path in shown_paths(item.conflict))
    ]
    suggestions = _suggestions(replica, version, items)
    for item in items:
        # A file that was edited since may no longer fit the sides.
        with suppress(KeyError, NotJson, UnicodeDecodeError):
            conflict = _with_values(replica, version, item)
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
    return suggestions_for(replica.store, items, {version.path: version.content}.get)


def _with_values(
    replica: Replica, version: DocumentVersion, item: OpenConflict
) -> DocumentConflict:
    conflict = item.conflict
    pointer, kind = conflict.pointer, conflict.kind
    is_about_file = is_about_path(conflict)

    def value(side: ConflictSide) -> SideValue:
        if is_about_file:
            return described_side(conflict, side)
        if pointer is not None:
            return value_with_side(replica, item, side)
        if kind in _WHOLE_FILE:
            return _file_of(replica, version, side)
        number = next((n for n, each in enumerate(conflict.sides, 1) if each is side), None)
        text = text_with_side(replica, version.content, item, number or "base")
        return text_with_side(replica, text, item, "ours").decode()  # blocks without this side

    return DocumentConflict(
        item.oid,
        str(kind),
        is_about_file,
        pointer or "",
        value(conflict.base),
        value(item.ours),
        value(item.theirs),
        author_of_side(replica, item, item.ours),
        author_of_side(replica, item, item.theirs),
        others=tuple((value(side), author_of_side(replica, item, side)) for side in item.others),
    )


def is_about_path(conflict: Conflict) -> bool:
    """Return whether a conflict is about the path, mode or type of a file, not its content."""
    return conflict.pointer is None and conflict.kind not in (*TEXT_KINDS, *_WHOLE_FILE)


def described_side(conflict: Conflict, side: ConflictSide) -> SideValue:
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
    """Return the whole document on one side; ABSENT if that side deleted the file, or is erased."""
    if side.oid is None or replica.store.is_stub(side.oid):
        return ABSENT
    content = replica.store.blob(side.oid)
    return content.decode() if version.is_text else read_document(version.path, content)


def author_of_side(replica: Replica, item: OpenConflict, side: ConflictSide) -> Identity | None:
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
