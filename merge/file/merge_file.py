"""Merge one file: choose its format by name and rules, then merge in this format."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from pyvcs.errors import CannotWrite, InvalidDocument, MarkersTooLong
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.documents.read_document import stays_valid
from pyvcs.merge.file.cards_in_lines import with_cards_once
from pyvcs.merge.file.disputed_lines import disputed_lines
from pyvcs.merge.file.merge_document import merge_by_value, with_conflict_if_invalid
from pyvcs.merge.file.merged_file import FileConflict, MergedFile, trivial_merge
from pyvcs.merge.file.obstacles import (
    anchor_obstacle,
    encoding_obstacle,
    obstacle_to_cells,
    why_unreadable,
)
from pyvcs.merge.file_format import BY_VALUE, NOTE_DRIVERS, is_binary
from pyvcs.merge.json.value_rules import Driver, FileRules
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.rules.rules import BUILTIN, declared_key, merge_format, rules_for_path
from pyvcs.merge.table.encodings import in_utf8
from pyvcs.merge.table.merge_table import match_by_key, merge_table, merge_without_key
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.text.conflict_markers import Labels, Style, Text, as_text, write_blocks
from pyvcs.merge.text.join_insertions import join_patterns
from pyvcs.merge.text.lines import is_utf8, mixes_encodings
from pyvcs.merge.text.lock_entries import merge_lock_entries
from pyvcs.merge.text.merge_sentences import (
    check_and_narrow,
    must_merge_by_lines,
    resolve_by_sentences,
)
from pyvcs.merge.text.merge_text import Check, merge_blocks, split_conflicts
from pyvcs.merge.text.merge_words import resolve_by_words
from pyvcs.merge.text.outline import keep_lines_under_parents
from pyvcs.merge.versions import Versions


def merge_versions(
    path: bytes,
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    rules: FileRules | None = None,
    labels: Labels | None = None,
    style: Style = "diff3",
    shown_head: SideName | None = None,
) -> MergedFile:
    """Merge three versions of a file, by default with the built-in rules.

    A text merges by lines, and gets conflict markers. A document, such as JSON, merges by value and
    stays valid: at each conflict it has the value of the side `shown_head`, or else of the side
    that `choose_head` picks. If that fails, it merges as text, and the result's `note` says why.
    """
    if rules is None:
        rules = rules_for_path(BUILTIN, path)
    contents = base, ours, theirs
    if (trivial := trivial_merge(*contents, rules)) is not None:
        return MergedFile(trivial, (), "same")
    if base in (ours, theirs):  # Only a rule such as `max` needs this merge.
        rules = replace(rules, are_incomplete=False)
    file_format = merge_format(path, rules, *contents)
    needs_person = False
    note = ""
    if file_format in BY_VALUE:
        try:
            merged = merge_by_value(
                file_format, base=base, ours=ours, theirs=theirs, rules=rules, shown_head=shown_head
            )
            return _checked(merged, rules, ours, theirs)
        except InvalidDocument as error:
            has_declared_format = merge_format(path, rules) is not None
            if has_declared_format:  # other files only look like JSON
                note = f"merged as text: {why_unreadable(error, [*filter(None, contents)])}"
                if _needs_declared_rules(rules, base=base, ours=ours, theirs=theirs):
                    rules = replace(rules, driver="always-review")  # Lines know no rules.
            # If the merged value can't be written, even a clean merge by lines may be wrong.
            needs_person = isinstance(error, CannotWrite)
            if needs_person and (obstacle := anchor_obstacle(path, base or b"", [ours, theirs])):
                note += f"; {obstacle}"
    versions = Versions(base or b"", ours, theirs)
    if file_format == "binary" or any(map(is_binary, versions)):
        note = encoding_obstacle([*filter(None, versions)]) if any(map(is_binary, versions)) else ""
        return _whole_file_conflict(ConflictKind.BINARY, ours, theirs, note)
    assumed: list[Assumption] = []
    again = partial(merge_versions, path, rules=rules, labels=labels, style=style)
    if file_format == "table":
        key = declared_key(path, rules)
        apart = take_apart(versions, key)
        tables, chunks = apart.tables, None
        if key:
            try:
                chunks = merge_table(match_by_key(tables, key, rules), tables, rules, assumed)
            except InvalidDocument as error:
                note = f"merged without its identity: {error}"
                rules = replace(rules, driver="always-review")
        chunks = chunks or merge_without_key(tables, rules, style, assumed)
        text = as_text(apart.with_preamble(chunks), labels or Labels())
        assumed = apart.renumbered(assumed)
        if not (note or key) and any(chunk.is_conflict for chunk in chunks):
            note = obstacle_to_cells(tables.heads)
    elif (
        needs_person
        and base
        and file_format
        and (lines := disputed_lines(file_format, versions, rules))
    ):
        text = as_text(split_conflicts(lines, style), labels or Labels())
    else:
        text = _merge_whole_text(file_format, versions, labels or Labels(), style)
    if file_format in BY_VALUE:
        text = with_cards_once(text, versions, labels or Labels(), moved=False)
    try:
        content = write_blocks(text, style=style)
    except MarkersTooLong as error:
        return _whole_file_conflict(ConflictKind.UNMERGED, ours, theirs, str(error))
    if file_format == "table" and mixes_encodings(content, ours, theirs):
        utf8 = in_utf8(versions)
        if all(map(is_utf8, utf8)):
            return again(base=base and utf8.base, ours=utf8.ours, theirs=utf8.theirs)
    file = MergedFile(content, (), "text", note, assumed=tuple(assumed), text=text)
    has_conflict_blocks = not all(isinstance(part, bytes) for part in text)
    if has_conflict_blocks:
        kind = ConflictKind.ADD_ADD if base is None else ConflictKind.CONTENTS
        conflict = FileConflict(kind, has_rival_increments=is_document_with_counters(path, rules))
        file = replace(file, conflicts=(conflict,))
    elif file_format in (*BY_VALUE, "lock"):
        file = with_conflict_if_invalid(file_format, file, contents)
    if needs_person and file.is_clean:
        file = replace(file, conflicts=(FileConflict(ConflictKind.KEY),))
    return _checked(file, rules, ours, theirs)


def _checked(merged: MergedFile, rules: FileRules, ours: bytes, theirs: bytes) -> MergedFile:
    """Put a file in conflict if no program could read all of it, or if the rules want a review."""
    if mixes_encodings(merged.content, ours, theirs):
        note = encoding_obstacle([ours, theirs])
        return _whole_file_conflict(ConflictKind.UNMERGED, ours, theirs, note)
    return _with_required_review(merged, rules)


def _needs_declared_rules(
    rules: FileRules, *, base: bytes | None, ours: bytes, theirs: bytes
) -> bool:
    """Return whether a declared rule may have to combine the changes of both sides."""
    if base in (ours, theirs):
        return False
    return rules.has_counters if ours == theirs else rules.has_declared_rules


def is_document_with_counters(path: bytes, rules: FileRules) -> bool:
    """Return whether a file may have counters. If it has to merge by lines, any line may be one."""
    return rules.has_counters and merge_format(path, rules) in BY_VALUE


def is_valid_result(
    path: bytes, rules: FileRules, result: bytes, *, ours: bytes, theirs: bytes
) -> bool:
    """Return False if ours and theirs are valid documents, and a text made from them is not."""
    name = merge_format(path, rules, ours, theirs)
    if name is None or name not in (*BY_VALUE, "lock"):
        return True
    return stays_valid(name, ours=ours, theirs=theirs, merged=result)


def _whole_file_conflict(
    kind: ConflictKind, ours: bytes, theirs: bytes, note: str = ""
) -> MergedFile:
    """Return a conflict that shows the greater side, so that it doesn't matter which is ours."""
    return MergedFile(max(ours, theirs), (FileConflict(kind),), "binary", note)


def _merge_whole_text(
    file_format: Driver | None, texts: Versions[bytes], labels: Labels, style: Style
) -> Text:
    """Merge as `merge_lines_as` does, with the checks that need all of a note."""
    base, ours, theirs = texts
    text = merge_lines_as(file_format, texts, labels, style)
    if file_format == "sentences" and must_merge_by_lines(
        text, base=base, ours=ours, theirs=theirs
    ):
        return merge_lines_as("text", texts, labels, style)
    return text


def merge_lines_as(
    file_format: Driver | None, texts: Sequence[bytes], labels: Labels, style: Style
) -> Text:
    """Merge base, ours and theirs by lines, in the way of their format."""
    base, ours, theirs = texts
    merge = partial(merge_blocks, base=base, ours=ours, theirs=theirs, labels=labels, style=style)
    if file_format == "lock":
        return merge(diff3=merge_lock_entries)
    if file_format == "union":
        return merge(resolve=join_patterns)
    merge = partial(merge, doubts_moves=True)
    if file_format == "words":
        return merge(resolve=resolve_by_words, check=check_of(file_format))
    if file_format == "sentences":
        return merge(resolve=resolve_by_sentences, check=check_and_narrow)
    return merge()


def check_of(driver: Driver) -> Check | None:
    """Return the check that a merge by lines has to pass with this driver, if there is one."""
    if driver not in NOTE_DRIVERS:
        return None
    # In a live note, people start a sub-item while someone else still types its item.
    return partial(keep_lines_under_parents, edited_parent_is_same=driver == "words")


def _with_required_review(merged: MergedFile, rules: FileRules) -> MergedFile:
    """Add a conflict to a clean merge if the rules require a person to review it."""
    if not rules.needs_review or merged.conflicts:
        return merged
    review = FileConflict(ConflictKind.REVIEW)
    return replace(merged, conflicts=(review,))
