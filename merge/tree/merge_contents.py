"""Merge the contents of a file together with the open conflicts inside it.

Idea.        Read the conflicts of each version into its content, merge once, and read the conflicts
             off the result. Documents merge by value, with marks; text merges by lines, with
             blocks. If neither is possible, or the merge fails, the sides are whole files.
Invariant.   Each of these steps down keeps every side. The result only depends on the versions,
             unless this replica can't read one: it is absent, or its parser is missing. Then it
             counts as missed. Other errors that may differ between replicas are raised.
Source.      Our own.
"""

from __future__ import annotations

import warnings
from collections.abc import Hashable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple, TypeVar

from pyvcs.errors import MarkersTooLong, MergeFailed, NotJson
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.driver import as_text, merge_versions
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json import marks
from pyvcs.merge.json.marks import Mark, Side, fits
from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, MAX_BYTES, Json, dump_json, parse_value
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merged_file import FileVersion, MergedVersion
from pyvcs.merge.result import TEXT_KINDS, WHOLE_FILE_KINDS, ConflictKind
from pyvcs.merge.sides import join_labels, marker_label, merge_sides
from pyvcs.merge.text.blocks import base_lines, read_blocks, spelled_out, with_edited_bases
from pyvcs.merge.text.conflict_markers import Labels, Text, commits_in, has_markers, write_blocks
from pyvcs.merge.tree.side import LOCAL_ERRORS, MAX_MERGE_BYTES, Objects, marker_commits
from pyvcs.objects.conflict import Conflict, ConflictSide
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.store.draft import ObjectWriter
from pyvcs.objects.store.object_store import ObjectReader

Name = TypeVar("Name", bound=Hashable)


class StoredFile(NamedTuple):
    """One version of a file, with the conflicts inside it. Only base may have no `oid`."""

    oid: Oid | None
    label: str
    conflicts: Sequence[Conflict] = ()


class MergedContents(NamedTuple):
    """The merged content, its conflicts, and the kinds of those between just ours and theirs."""

    oid: Oid
    conflicts: Sequence[Conflict]
    kinds: Sequence[ConflictKind] = ()


def merge_contents(
    objects: Objects, path: bytes, files: Sequence[StoredFile], rules: FileRules, mode: Mode
) -> MergedContents:
    """Merge base, ours and theirs of a file. `mode` is that of the result."""
    merge = _Merge(objects, path, files, mode)
    if _lacks_parser(path, files, rules):
        objects.missed.update(file.oid for file in files if file.oid)
    kinds = {each.kind for file in files for each in file.conflicts}.intersection(WHOLE_FILE_KINDS)
    is_missed = not objects.missed.isdisjoint(file.oid for file in files)
    if kinds or merge.is_unread or is_missed:
        is_unmerged = kinds == {ConflictKind.UNMERGED} or (is_missed and not kinds)
        return merge.whole_files(ConflictKind.UNMERGED if is_unmerged else ConflictKind.BINARY)
    base, ours, theirs = merge.versions
    assert ours is not None
    assert theirs is not None
    labels = [file.label for file in files]
    markers = Labels(*(_with_authors(objects, label) for label in labels))
    try:
        merged = merge_versions(
            path, base=base, ours=ours, theirs=theirs, rules=rules, labels=labels, markers=markers
        )
    except LOCAL_ERRORS:
        raise
    except Exception as error:  # noqa: BLE001 - one file must not stop a sync
        if not isinstance(error, NotJson):  # that means that a side can't be written as lines
            name = path.decode("utf-8", "replace")
            problem = f"pyvcs failed to merge {name!r}, so it is in conflict: {error!r}"
            warnings.warn(problem, MergeFailed, stacklevel=1)
        return merge.whole_files(ConflictKind.UNMERGED)
    if merged.file.format == "binary":
        return merge.whole_files(merged.file.conflicts[0].kind)
    return merge.stored(merged)


def _lacks_parser(path: bytes, files: Sequence[StoredFile], rules: FileRules) -> bool:
    """Return whether a merge reads a file as YAML, but not with the parser of other replicas."""
    by_name = rules.driver in ("auto", "always-review") or any(each.conflicts for each in files)
    if rules.driver != "yaml" and not (by_name and format_of(path) == "yaml"):
        return False
    from pyvcs.merge.documents.read_yaml import has_libyaml

    return not has_libyaml()


def _with_authors(objects: Objects, label: str) -> str:
    """Return the label for the markers of a side: each of its commits, with the author."""
    parts = []
    for part in label.split("+"):
        author = None
        with suppress(ValueError):
            if len(part) == 2 * OID_BYTES and objects.has(oid := Oid.from_hex(part)):
                author = objects.commit(oid).author
        name = "" if author is None else author.name.translate(_NO_SEPARATORS)
        parts.append(f"{marker_label(part).decode()} {name}".rstrip(" "))
    return " + ".join(parts)


_NO_SEPARATORS = str.maketrans("+\r\n", "   ")


class _Merge:
    """The three versions of a file, read from the store."""

    def __init__(
        self, objects: Objects, path: bytes, files: Sequence[StoredFile], mode: Mode
    ) -> None:
        self._objects, self._path, self._files, self._mode = objects, path, files, mode
        self._unplaced: list[list[Conflict]] = []
        """The conflicts of each version that have no place in it. They merge as a set."""
        self.versions = [*map(self._read, files)]
        self.is_unread = sum(file.oid is None for file in files) < self.versions.count(None)

    def _read(self, file: StoredFile) -> FileVersion | None:
        """Return a version with its conflicts; None if there is none, or it can't be read."""
        unplaced = [each for each in file.conflicts if each.kind not in WHOLE_FILE_KINDS]
        self._unplaced.append(unplaced)
        if file.oid is None:
            return None
        content = self._objects.blob_up_to(file.oid, MAX_MERGE_BYTES)
        if content is None or not unplaced:
            return None if content is None else FileVersion(content)
        commits = marker_commits(unplaced)
        text = read_blocks(content, commits)
        plain = [part for part in text if isinstance(part, bytes)]
        if len(plain) < len(text) and (edited := self._with_edited_bases(file, text)) != text:
            with suppress(MarkersTooLong):  # then the sides become whole files
                content = write_blocks(edited)
        if plain != [content] and not any(has_markers(part, commits) for part in plain):
            unplaced[:] = [each for each in unplaced if each.pointer is not None]
        if all(each.pointer is None for each in unplaced):
            return FileVersion(content, commits=commits)
        anchors = (each.anchor for each in unplaced if each.anchor)
        anchor = next((self._objects.blob_up_to(oid, MAX_MERGE_BYTES) for oid in anchors), None)
        marks = {}
        with suppress(NotJson):
            document = read_document(self._path, content if anchor is None else anchor)
            marks = load_marks(self._objects, dict(enumerate(unplaced)), document)
        unplaced[:] = [each for n, each in enumerate(unplaced) if n not in marks]
        return FileVersion(content, tuple(marks.values()), commits, anchor if marks else None)

    def _with_edited_bases(self, file: StoredFile, text: Text) -> Text:
        """Return the text of a version, with a side for each edit of the base of a block."""
        oids = (each.base.oid for each in file.conflicts if each.kind in TEXT_KINDS)
        bases = [self._objects.blob_up_to(oid, MAX_MERGE_BYTES) for oid in oids if oid]
        if None in bases:
            return text
        label = _with_authors(self._objects, file.label).encode("utf-8", "surrogateescape")
        return with_edited_bases(text, base=b"\n".join(filter(None, bases)), label=label)

    def _kept(self) -> list[Conflict]:
        base, ours, theirs = self._unplaced
        return [c for c in (*ours, *theirs) if c not in base or (c in ours and c in theirs)]

    @property
    def _is_new(self) -> bool:
        """Whether no version has a conflict, so that a new one is between ours and theirs."""
        return not any(file.conflicts for file in self._files)

    def stored(self, merged: MergedVersion) -> MergedContents:
        """Store a merged version, and return it with its conflicts."""
        conflicts = self._kept()
        if merged.marks:
            conflicts += [store_mark(self._objects, self._path, mark) for mark in merged.marks]
        kinds = [each.kind for each in merged.file.conflicts if each.pointer is None]
        if kinds and kinds[0] in TEXT_KINDS and not self._is_new:
            conflicts.append(self._of_blocks(kinds.pop(0), merged.text))
        if kinds == [ConflictKind.REVIEW] and not self._is_new:
            conflicts.append(self._review())
            kinds.clear()
        return MergedContents(self._objects.put(merged.file.content), conflicts, kinds)

    def _review(self) -> Conflict:
        """Return the review of a whole file. Its sides are versions without markers or marks."""
        base, *sides = (
            [ConflictSide(label, self._mode, oid) for oid, label in self._as_files(*each).items()]
            for each in zip(self._files, self.versions, strict=True)
        )
        first = base[0] if base else ConflictSide(self._files[0].label)
        return Conflict(
            kind=ConflictKind.REVIEW,
            path=self._path,
            pointer=None,
            base=first,
            sides=(*sides[0], *sides[1]),
        )

    def _of_blocks(self, kind: ConflictKind, text: Text) -> Conflict:
        """Return the one conflict of a text: a side for each label of its blocks."""
        sides = [self._side(b"".join(lines), label) for lines, label in self._spelled_out(text, "")]
        sides *= 2 if len(sides) == 1 else 1  # a person has edited all sides into the same lines
        base = self._side(b"".join(base_lines(text)), self._files[0].label)
        return Conflict(kind=kind, path=self._path, pointer=None, base=base, sides=tuple(sides))

    def _spelled_out(self, text: Text, label: str) -> Iterator[tuple[Sequence[bytes], str]]:
        """Yield the plain versions of a text, with the full oids in their labels."""
        sides = (side for file in self._files for each in file.conflicts for side in each.sides)
        parts = join_labels([*(x.label for x in self._files), *(x.label for x in sides)]).split("+")
        full = {commit: part for part in parts for commit in commits_in(marker_label(part))}
        for lines, short in spelled_out(text, marker_label(label)).items():
            names = (full.get(each) or each.decode(errors="replace") for each in commits_in(short))
            yield lines, join_labels(names)

    def _side(self, content: bytes, label: str) -> ConflictSide:
        return ConflictSide(label, self._mode, self._objects.put(content))

    def whole_files(self, kind: ConflictKind) -> MergedContents:
        """Merge the versions as whole files: each side is a file, and one of them is shown."""
        base, ours, theirs = map(self._as_files, self._files, self.versions)
        merged = merge_sides(base=base, ours=ours, theirs=theirs)
        contents = {
            file.oid: b"" if version is None else version.content
            for file, version in zip(self._files[1:], self.versions[1:], strict=True)
        }
        here = [oid for oid in merged if not self._objects.is_stub(oid)] or merged
        shown = max(here, key=lambda oid: (oid in contents, contents.get(oid, b""), oid))
        if len(merged) == 1 or self._is_new:
            return MergedContents(shown, self._kept(), [kind] * (len(merged) > 1))
        sides = [ConflictSide(join_labels(names), self._mode, oid) for oid, names in merged.items()]
        earlier = (c.base for file in self._files for c in file.conflicts if c.kind == kind)
        old, label, _ = self._files[0]
        first = next(earlier, ConflictSide(label, None if old is None else self._mode, old))
        conflict = Conflict(
            kind=kind, path=self._path, pointer=None, base=first, sides=tuple(sides)
        )
        return MergedContents(shown, [*self._kept(), conflict])

    def _as_files(self, file: StoredFile, version: FileVersion | None) -> dict[Oid, str]:
        """Return all that a version may be, as files with their labels."""
        if file.oid is None:
            return {}
        wholes = (each for each in file.conflicts if each.kind in WHOLE_FILE_KINDS)
        hidden = {side.oid: side.label for each in wholes for side in each.sides if side.oid}
        if version is None or not (version.marks or version.commits):
            return {file.oid: file.label} | hidden
        try:
            found = [*self._spelled_out(as_text(self._path, version), file.label)]
        except LOCAL_ERRORS:
            raise
        except Exception:  # noqa: BLE001 - then keep at least the values
            found = [([version.content], file.label), *self._as_json(version)]
        return {self._objects.put(b"".join(lines)): label for lines, label in found} | hidden

    def _as_json(self, version: FileVersion) -> Iterator[tuple[Sequence[bytes], str]]:
        """Yield the sides of a document as JSON, if its own format can't be written."""
        value = read_document(self._path, version.anchor or version.content)
        for side in marks.spelled_out(marks.Side(value, ""), version.marks):
            if side.value != value:
                yield [dump_json(side.value)], side.label


def load_marks(
    objects: ObjectReader, conflicts: Mapping[Name, Conflict], document: Json
) -> dict[Name, Mark]:
    """Return the marks of those conflicts that fit a document.

    Others come from another version of pyvcs, or from a peer that made them up. They stay as they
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
