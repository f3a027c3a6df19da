"""Merge a file's conflicts again for `resolve --identity`, by the key of its rows or records.

Idea.        Putting the base or a side at each conflict gives three versions of the file. They need
             no history, so this also works in a rebase. We merge them by the new rule, and then
             merge the result with whatever was edited since the first merge.
Invariant.   Each change of a side ends up in the file, or in a new conflict with its author.
             Later edits stay. Nothing is written here, so `pyvcs conflicts` can try out a key.
Not handled. A conflict with more than two sides stays as it is.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from pyvcs.conflicts.choose_sides import choose_sides
from pyvcs.conflicts.plan_resolutions import by_conflict_file, conflict_file_of, versions_with
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.errors import InvalidDocument, InvalidRules
from pyvcs.merge.conflicts.conflict import (
    ConflictForm,
    ConflictHunk,
    ConflictSide,
    OpenConflict,
    TableCause,
)
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.layout_hunks import layout_question
from pyvcs.merge.conflicts.names import short_id
from pyvcs.merge.conflicts.take_sides import take_sides
from pyvcs.merge.conflicts.value_hunks import decode_value, document_value, locate_value, value_hunk
from pyvcs.merge.display.missing_identity import missing_identities
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.rules.rules_file import rules_from
from pyvcs.merge.suggestions.better_key import stable_key
from pyvcs.merge.suggestions.new_identity import (
    IdentityRule,
    Key,
    identity_rule,
    list_with_key,
    settles_cells,
)
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.tree.new_hunks import hunks_without_authors
from pyvcs.merge.versions import Versions

_ENTANGLED = "another conflict in it has to be resolved first"
_EDITED = "it has been edited since the merge, and that edit conflicts with the result"


@dataclass(frozen=True, slots=True)
class MergedAgain:
    """A file's new `content`. The conflicts in the `opened` files replace the `closed` ones."""

    rule: IdentityRule
    content: bytes
    closed: tuple[OpenConflict, ...]
    opened: tuple[ConflictFile, ...]


class FileInConflict:
    """A file's `content` without markers, and all its `conflicts`.

    Those in `by_hand` are not merged again, because the user has decided them in an editor.
    """

    def __init__(
        self,
        files: PlannedFiles,
        content: bytes,
        conflicts: Sequence[OpenConflict],
        by_hand: Collection[OpenConflict] = (),
    ) -> None:
        self._files, self._content, self._conflicts = files, content, conflicts
        self._path = conflicts[0].path
        self._format = max(conflict.hunk.format for conflict in conflicts)
        self._rules_file = files.read(RULES_PATH)
        self._rules = rules_from(self._rules_file, self._path)
        self._is_table = merge_format(self._path, self._rules) == "table"
        self._open = [conflict for conflict in conflicts if conflict not in by_hand]
        self._mergeable = list(filter(self._is_mergeable, self._open))

    def helpful_keys(self) -> Iterator[Key]:
        """Yield the guessed keys with which `merge_by` resolves or narrows a conflict."""
        with suppress(InvalidDocument):
            for key in dict.fromkeys(filter(None, self._guessed_keys())):
                with suppress(InvalidDocument, InvalidRules):
                    if self._is_progress(self.merge_by(key)):
                        yield key

    def _is_progress(self, again: MergedAgain) -> bool:
        """Return whether a conflict is gone, or has become smaller."""
        before = [conflict.hunk.contents for conflict in again.closed]
        after = [hunk.contents for file in again.opened for hunk in file.hunks]
        if self._is_table:
            return settles_cells(self._content, before=before, after=after)
        return not set(map(frozenset, before)) <= set(map(frozenset, after))

    def merge_by(self, key: Key) -> MergedAgain:
        """Merge the conflicts by a key. Raises InvalidDocument with the reason if it can't."""
        pointers = (conflict.pointer for conflict in self._conflicts)
        rule = identity_rule(self._path, key, self._rules, self._document, pointers)
        rules = rules_from(rule.added_to(self._rules_file), self._path)
        closed = [
            conflict
            for conflict in self._mergeable
            if self._is_table or list_with_key(self._document, conflict.pointer, key) is not None
        ]
        content = self._content
        rule.check(content, rules)
        opened: list[ConflictFile] = []
        for group in self._groups(closed):
            sides = self._sides(group)
            versions = self._versions(sides)
            merged = rule.merge(versions, rules)
            if self._is_table:
                file = _conflicts_of_rows(merged, _rows_of(sides, versions, key), key)
                result = file.text_with({})
            else:
                file = _conflicts_of_values(merged, sides, rules)
                result = merged.content
            shown = self._text_with({conflict: conflict.hunk.shown for conflict in group})
            content = _with_later_edits(rule, rules, Versions(shown, content, result))
            if file.hunks:
                opened.append(file)
        again = MergedAgain(rule, content, tuple(closed), tuple(opened))
        self._check_remaining(again)
        return again

    @cached_property
    def _document(self) -> SideValue:
        return ABSENT if self._is_table else document_value(self._path, self._content, self._format)

    def _groups(self, conflicts: Sequence[OpenConflict]) -> Iterator[list[OpenConflict]]:
        """Yield groups of conflicts that don't overlap. To each, the others are later edits."""
        pointers = {conflict.pointer for conflict in conflicts}
        for in_one_file in by_conflict_file(self._files.replica, conflicts):
            by_depth: dict[int, list[OpenConflict]] = {}
            for conflict in in_one_file:
                enclosing = pointers.intersection(_pointers_above(conflict.pointer or ""))
                by_depth.setdefault(len(enclosing), []).append(conflict)
            yield from by_depth.values()

    @cached_property
    def _around_conflicts(self) -> set[str]:
        """The pointers of all values that have a conflict somewhere inside."""
        return {outer for each in self._conflicts for outer in _pointers_above(each.pointer or "")}

    def _is_mergeable(self, conflict: OpenConflict) -> bool:
        if len(conflict.hunk.sides) != 2:
            return False
        if self._is_table:
            return conflict.form is ConflictForm.LINES and not self._is_about_layout(conflict)
        if conflict.pointer is None:
            return False
        is_record = isinstance(decode_value(conflict.hunk.base), dict)
        if is_record and conflict.pointer in self._around_conflicts:
            return False  # A third writer's conflict finds this record by its present fields.
        is_edit = conflict.kind in (ConflictKind.VALUE, ConflictKind.REVIEW)
        return is_edit and all((conflict.hunk.base, *conflict.hunk.contents))

    def _is_about_layout(self, conflict: OpenConflict) -> bool:
        """Return whether no key can help. The versions wouldn't even show that a row has moved."""
        problem = conflict.table_problem
        if problem and problem.cause is TableCause.MOVED_ROW:
            return True
        return conflict.file in self._layout_files

    @cached_property
    def _layout_files(self) -> set[bytes]:
        one_each = {conflict.file: conflict for conflict in self._conflicts}
        return {
            name
            for name, each in one_each.items()
            if layout_question(conflict_file_of(self._files, each))
        }

    def _guessed_keys(self) -> Iterator[Key]:
        for group in self._groups(self._mergeable):
            if not self._is_table:
                conflicts = map(_with_values, group)
                fields = missing_identities(conflicts, self._values(group), self._rules)
                yield from ((field,) for field in fields.values())
            elif not all(map(_is_unfit_row, group)):  # It may be older than a declared key.
                yield stable_key(self._path, self._versions(self._sides(group)), self._rules)

    def _values(self, group: Sequence[OpenConflict]) -> Iterator[Json]:
        for text in self._versions(self._sides(group)):
            if (value := document_value(self._path, text, self._format)) is not ABSENT:
                yield value

    def _sides(self, group: Sequence[OpenConflict]) -> list[_Sides]:
        """Decide for each conflict which side goes into ours, and which into theirs.

        Usually, all shown sides come from one head. But a merge never shows a deletion, so where a
        side is empty, as for a moved row, we go by its author.
        """
        full = [conflict for conflict in group if all(conflict.hunk.contents)]
        partial = [conflict for conflict in group if not all(conflict.hunk.contents)]
        first, _ = choose_sides(self._files.replica, full[:1] + partial, 1, self._files.commit)
        sides = []
        for conflict in group:
            ours, theirs = conflict.hunk.sides
            if first.get(conflict) == theirs.content:
                ours, theirs = theirs, ours
            sides.append(_Sides(conflict, ours, theirs))
        return sides

    def _versions(self, sides: Sequence[_Sides]) -> Versions[bytes]:
        return Versions(
            base={each.conflict: each.conflict.hunk.base for each in sides},
            ours={each.conflict: each.ours.content for each in sides},
            theirs={each.conflict: each.theirs.content for each in sides},
        ).map(self._text_with)

    def _text_with(self, chosen: Mapping[OpenConflict, bytes]) -> bytes:
        file = conflict_file_of(self._files, next(iter(chosen)))
        by_id = {conflict.hunk.id: content for conflict, content in chosen.items()}
        if self._is_table:
            return file.text_with(by_id)
        like = versions_with(self._files, self._path, chosen)
        text = take_sides(file, self._path, self._content, by_id, overwrite=True, like=like)
        if text is None:
            raise InvalidDocument(_EDITED)
        return text

    def _check_remaining(self, again: MergedAgain) -> None:
        """Raise InvalidDocument if you could no longer take a side of a conflict that remains."""
        kept = set(self._open).difference(again.closed)
        ids = [conflict.hunk.id for conflict in kept]
        ids += [hunk.id for file in again.opened for hunk in file.hunks]
        if len(set(ids)) < len(ids):
            raise InvalidDocument(_ENTANGLED)
        hunks = [conflict.hunk for conflict in kept if conflict.pointer is not None]
        hunks += [hunk for file in again.opened for hunk in file.hunks if hunk.address]
        if hunks:
            addresses = Addresses(document_value(self._path, again.content, self._format))
            if any(locate_value(addresses, hunk).value is ABSENT for hunk in hunks):
                raise InvalidDocument(_ENTANGLED)


class _Sides(NamedTuple):
    """An old conflict, with its sides by their roles in the new merge."""

    conflict: OpenConflict
    ours: ConflictSide
    theirs: ConflictSide

    def narrowed(self, *, ours: bytes, theirs: bytes) -> list[ConflictSide]:
        """Return the sides with new contents, and no `writer` whose next edit would replace one."""
        return [
            replace(self.ours, content=ours, writer=""),
            replace(self.theirs, content=theirs, writer=""),
        ]


def _with_later_edits(rule: IdentityRule, rules: FileRules, texts: Versions[bytes]) -> bytes:
    """Merge the present file (ours) and the new merge (theirs). The base is the first merge."""
    base, ours, theirs = texts
    if base == ours:
        return theirs
    merged = merge_versions(rule.path, base=base, ours=ours, theirs=theirs, rules=rules)
    if not merged.is_clean:
        raise InvalidDocument(_EDITED)
    return merged.content


def _rows_of(sides: Sequence[_Sides], versions: Versions[bytes], key: Key) -> dict[Cells, _Sides]:
    """Return the old conflict for the key of each row that is in one."""
    tables = [KeyedTable(text, key) for text in versions.heads]
    return {
        table.key_of(row): old
        for old in sides
        for table, side in zip(tables, (old.ours, old.theirs), strict=True)
        for row in table.dialect.rows(side.content)
    }


def _conflicts_of_rows(
    merged: MergedFile, old_rows: Mapping[Cells, _Sides], key: Key
) -> ConflictFile:
    """Return the conflict file for a merge of a table."""
    if merged.is_clean:
        return ConflictFile(ConflictForm.LINES, (merged.content,))
    table = KeyedTable(merged.content, key)
    parts: list[bytes | ConflictHunk] = []
    for part in merged.text:
        if isinstance(part, bytes):
            parts.append(part)
            continue
        base, ours, theirs = part.texts
        old = old_rows.get(table.key_of(ours or theirs))
        if old is None:
            raise InvalidDocument("rows that have merged would be in conflict")
        sides = old.narrowed(ours=ours, theirs=theirs)
        if not ours:  # A merge never shows a deletion.
            sides.reverse()
        hunk_id = short_id(b"1", *(side.content for side in sides))
        hunk = ConflictHunk(hunk_id, old.conflict.kind, base, tuple(sides), sides[0].content)
        parts.append(hunk)
    return ConflictFile(ConflictForm.LINES, tuple(parts))


def _conflicts_of_values(
    merged: MergedFile, sides: Sequence[_Sides], rules: FileRules
) -> ConflictFile:
    """Return the conflict file for a merge of a document."""
    by_pointer = {old.conflict.pointer: old for old in sides}
    addresses = Addresses(merged.value)
    hunks = []
    for new in hunks_without_authors(merged.value, merged.value_conflicts, rules):
        pointer = join_pointer(addresses.locate(decode_value(new.address)).path)
        around = (pointer, *_pointers_above(pointer))
        # A record whose key was changed is now two, which shifts the records below it.
        old = next(filter(None, map(by_pointer.get, around)), sides[0])
        hunk = value_hunk(
            new.kind,
            address=new.address,
            base=new.base,
            shown=new.shown,
            sides=old.narrowed(ours=new.ours, theirs=new.theirs),
            file_format=old.conflict.hunk.format,
        )
        hunks.append(hunk)
    return ConflictFile(ConflictForm.VALUES, tuple(hunks))


def _is_unfit_row(conflict: OpenConflict) -> bool:
    """Return whether a row may not fit a column. A key would accept it unseen."""
    problem = conflict.table_problem
    return problem is not None and problem.cause is TableCause.UNFIT_ROW


def _pointers_above(pointer: str) -> Iterator[str]:
    while pointer:
        pointer, _, _ = pointer.rpartition("/")
        yield pointer


def _with_values(conflict: OpenConflict) -> FileConflict:
    base, ours, theirs = map(decode_value, (conflict.hunk.base, *conflict.hunk.contents))
    return FileConflict(conflict.kind, conflict.pointer, base, ours, theirs)
