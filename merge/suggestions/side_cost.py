"""Decide whether you may take a side. The commands, the library and the pages all ask here.

Idea.        Some conflicts are wider than the dispute: a data file has fallen back to lines or to
             one conflict for the whole file, a side has renumbered its records, or a conflict
             covers several sentences or items of a note. A side of such a conflict can lack edits
             that nobody disputes. Then it is refused, unless you insist.
Not handled. A conflict about one value or one row is narrow already, and you can see all that it
             covers. Neither other texts nor a file that both sides added have undisputed parts in
             conflicts, a lock file is generated again, and `always-review` disputes every edit.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.dropped_cards import dropped_cards
from pyvcs.merge.display.dropped_edits import (
    dropped_from_document,
    dropped_from_table,
    dropped_lines,
    dropped_records,
    in_one_encoding,
)
from pyvcs.merge.display.missing_identity import pattern_for
from pyvcs.merge.file.merged_file import FileConflict, MergedFile, SideCost
from pyvcs.merge.file_format import BY_VALUE, is_binary, is_lock_file
from pyvcs.merge.json.value import ABSENT, SideValue
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import SideName
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.suggestions.better_key import is_better_key, stable_key
from pyvcs.merge.suggestions.new_identity import Key
from pyvcs.merge.table.assumed import is_cautious
from pyvcs.merge.table.dialect import dialect_of
from pyvcs.merge.text.lines import differ_in_encoding
from pyvcs.merge.text.merge_sentences import sentences_in_conflict
from pyvcs.merge.versions import Versions, joined_texts

type Parts = Sequence[bytes | Versions[bytes]]
"""The merged lines of a file, and its conflicts between them."""


class Choice(NamedTuple):
    """The conflicts of a file in which you take a side. In each, that side is called ours.

    A file has either `parts`, or conflicts between `values` of its merged `document`. If you
    choose in only some conflicts, `everywhere` has the parts with that side in all of them.
    A typo among the merged lines makes every side invalid. Then the `originals`, the whole versions
    that were merged, tell a data file from a template. They are read only in that case.
    """

    path: bytes
    rules: FileRules
    parts: Parts = ()
    everywhere: Parts = ()
    values: Sequence[FileConflict] = ()
    document: SideValue = ABSENT
    originals: Iterable[bytes] = ()


def side_cost(choice: Choice) -> SideCost | None:
    r"""Return why a side must be refused, or None if it may be taken.

    >>> texts = Versions(b'{"a": 1, "b": 1}', b'{"a": 2, "b": 1}', b'{"a": 3, "b": 4}')
    >>> side_cost(Choice(b"n.json", FileRules(), [texts])).dropped
    ['the change of /b']
    """
    cost = _cost_of_lines(choice) if choice.parts else _cost_of_values(choice)
    return cost if cost.dropped else None


def choice_in(
    path: bytes, rules: FileRules, merged: MergedFile, texts: Versions[bytes], side: SideName
) -> Choice:
    """Return the choice of one side throughout a file that has just been `merged` from `texts`."""
    if merged.value_conflicts:
        return choice_of_values(merged.conflicts, merged.value, rules, side)
    if merged.is_clean or merged.fails_a_check or not texts.base:
        return Choice(path, rules)

    def oriented(base: bytes, ours: bytes, theirs: bytes) -> Versions[bytes]:
        return Versions(base, ours, theirs) if side == "ours" else Versions(base, theirs, ours)

    if all(isinstance(part, bytes) for part in merged.text):
        return Choice(path, rules, [oriented(*texts)])
    parts = [part if isinstance(part, bytes) else oriented(*part.texts) for part in merged.text]
    return Choice(path, rules, parts, originals=texts)


def choice_of_values(
    conflicts: Iterable[FileConflict], document: SideValue, rules: FileRules, side: SideName
) -> Choice:
    """Return the choice of one side in all conflicts of a merged document."""
    if side == "theirs":
        conflicts = (replace(each, ours=each.theirs, theirs=each.ours) for each in conflicts)
    return Choice(b"", rules, values=list(conflicts), document=document)


def _cost_of_values(choice: Choice) -> SideCost:
    dropped: list[str] = []
    keys: dict[str, Key] = {}
    for conflict in choice.values:
        cost = dropped_records(conflict, choice.rules)
        values = Versions(conflict.base, conflict.ours, conflict.theirs)
        dropped += cost.dropped or dropped_cards(conflict.kind, conflict.pointer or "", values)
        keys |= {pattern_for(choice.document, pointer): key for pointer, key in cost.keys.items()}
    return SideCost(dropped, keys)


def _cost_of_lines(choice: Choice) -> SideCost:
    path, rules = choice.path, choice.rules
    texts = joined_texts(choice.parts)
    readable = in_one_encoding(texts)
    file_format = merge_format(path, rules)
    is_exempt = rules.driver in ("always-review", "binary") or is_lock_file(path)
    if is_exempt or any(map(is_binary, readable)):
        return SideCost([], {})
    if file_format == "table":
        return _cost_of_rows(choice)
    if file_format in BY_VALUE:
        conflicts = joined_texts(part for part in choice.parts if isinstance(part, Versions))
        dropped = dropped_from_document(file_format, readable, rules, choice.originals, conflicts)
        return SideCost(dropped, {})
    is_whole_file = len(choice.parts) == 1
    has_two_encodings = differ_in_encoding(texts) or any(map(is_binary, texts))
    if is_whole_file and has_two_encodings:
        return SideCost(dropped_lines(readable), {})
    return _cost_of_sentences(choice.parts) if rules.driver == "sentences" else SideCost([], {})


def _cost_of_sentences(parts: Parts) -> SideCost:
    wide = (sentences_in_conflict(part) for part in parts if isinstance(part, Versions))
    return SideCost([name for texts in wide if texts for name in dropped_lines(texts)], {})


def _cost_of_rows(choice: Choice) -> SideCost:
    """Look at all conflicts if a key would do better, since a renumbering can cause many."""
    parts = list(map(_unless_about_a_move, choice.parts))
    everywhere = list(map(_unless_about_a_move, choice.everywhere)) or parts
    conflicts = [part for part in everywhere if isinstance(part, Versions)]
    if not conflicts or _is_narrow(joined_texts(conflicts), choice.rules):
        return SideCost([], {})
    texts = joined_texts(everywhere)
    key: Key = ()
    with suppress(InvalidDocument):
        key = stable_key(choice.path, texts, choice.rules)
    if is_better_key(choice.path, key, texts, choice.rules, conflicts):
        return SideCost(_dropped_by_answer(choice, parts, everywhere, key), {"": key})
    wide = [
        part.ours if isinstance(part, Versions) and _is_narrow(part, choice.rules) else part
        for part in parts
    ]
    return SideCost(dropped_from_table(in_one_encoding(joined_texts(wide)), key), {})


def _unless_about_a_move(part: bytes | Versions[bytes]) -> bytes | Versions[bytes]:
    """Replace a conflict by its chosen rows, if one side has moved them and one has deleted them.

    Its base stands at the new position, so the deletion would look undisputed.
    """
    is_move = isinstance(part, Versions) and set(part.heads) == {part.base, b""}
    return part.ours if isinstance(part, Versions) and is_move else part


def _dropped_by_answer(choice: Choice, parts: Parts, everywhere: Parts, key: Key) -> list[str]:
    """Name the edits that our side drops, and that no answer to another conflict brings back.

    The rest of a renumbering may look like an ordinary conflict, in which no side is refused. So
    the last answer that can see the renumbering is refused for all that its side drops.
    """
    dropped = dropped_from_table(in_one_encoding(joined_texts(everywhere)), key)
    if parts == everywhere:
        return dropped
    theirs_elsewhere: list[bytes | Versions[bytes]] = []
    remaining: list[bytes | Versions[bytes]] = []
    for chosen, part in zip(parts, everywhere, strict=True):
        if isinstance(part, Versions) and isinstance(chosen, bytes):
            theirs_elsewhere.append(Versions(part.base, part.theirs, part.theirs))
            remaining.append(part)
        else:
            theirs_elsewhere.append(part)
            remaining.append(part if isinstance(part, bytes) else part.ours)
    lost_anyway = set(dropped_from_table(in_one_encoding(joined_texts(theirs_elsewhere)), key))
    if names := [name for name in dropped if name in lost_anyway]:
        return names
    is_refused_later = _cost_of_rows(choice._replace(parts=remaining, everywhere=())).dropped
    return [] if is_refused_later else dropped


def _is_narrow(rows: Versions[bytes], rules: FileRules) -> bool:
    """Return whether a conflict is about one old row, or asks which new rows to keep.

    The new rows of two sides only dispute each other if the rules say so, as `strict` does.
    """
    if not rows.base:
        return not all(rows.heads) or is_cautious(rules)
    if any(b"\r" in text.rstrip(b"\r\n") and b"\n" not in text for text in rows):
        return False  # Lines that end with a carriage return alone only pass for one row.
    dialect = dialect_of(rows)
    return all(len(dialect.rows(text)) <= 1 for text in rows)
