"""Give each side of a conflict in live prose the words that nobody disputes.

A conflict in JSON covers a whole string. If Ann and Bob dispute an amount while Cleo types at the
end, only one side has her words. Taking another one must not drop them.
"""

import re
from collections.abc import Sequence
from itertools import combinations

from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value, encode_value
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value import SideValue
from pyvcs.merge.json.value_rules import FileRules, ValueRule
from pyvcs.merge.result import Chunk, ConflictKind
from pyvcs.merge.sequence.diff3 import diff3
from pyvcs.merge.text.merge_words import MAX_WORDS
from pyvcs.merge.versions import Versions

_WORD = re.compile(r"(?:\d\s+(?=\d)|\S)+\s*|\s+")
"""A word with its blanks. `5 000` is one, so that no side gets a part of another's number."""


class OwnValue(bytes):
    """A resolution that somebody has spelled out. It gets no words, even if it equals a side."""


def contents_with_words(conflict: OpenConflict, rules: FileRules) -> tuple[bytes, ...]:
    """Return what each side of a conflict writes. Outside live prose, that is what it stores."""
    hunk = conflict.hunk
    is_value = conflict.form is ConflictForm.VALUES and conflict.kind is ConflictKind.VALUE
    if not (rules.is_live and is_value) or conflict.pointer is None:
        return hunk.contents
    values = [decode_value(content) for content in (hunk.base, *hunk.contents)]
    if not all(isinstance(value, str) for value in values):
        return hunk.contents
    base, *sides = map(str, values)
    # If no words are disputed, the question is whether the edits fit together at all.
    pairs = (Versions(base, *pair) for pair in combinations(sides, 2))
    if not is_prose(base, conflict.pointer, rules) or not any(map(is_disputed, pairs)):
        return hunk.contents
    for undisputed in [_without_disputed_words(base, side, sides) for side in sides]:
        sides = [with_undisputed_words(Versions(base, side, undisputed)) for side in sides]
    return tuple(map(encode_value, sides))


def is_prose(value: SideValue, pointer: str, rules: FileRules) -> bool:
    """Return whether the value at a pointer is a string that merges by words, or has several.

    One word may be a name, an id or a state.
    """
    steps = tuple(split_pointer(pointer))
    outer = [rule for depth in range(len(steps)) for rule in _rules_at(rules, steps[:depth])]
    inner = _rules_at(rules, steps)
    is_guarded = any(map(_is_guard, outer + inner)) or any(rule.merger for rule in outer)
    if is_guarded or rules.driver != "auto":
        return False
    if mergers := {rule.name for rule in inner if rule.merger}:
        return mergers == {"words"}
    return isinstance(value, str) and len(value.split()) > 1


def guards_whole_file(rules: FileRules) -> bool:
    """Return whether a rule forbids to mix the edits of a file."""
    return any(map(_is_guard, _rules_at(rules, ())))


def is_disputed(texts: Versions[str]) -> bool:
    """Return whether both sides have changed the same word, or two words next to each other."""
    return any(chunk.is_conflict for chunk in _merged_words(texts))


def with_undisputed_words(texts: Versions[str]) -> str:
    """Return our text with those of their edits that touch none of ours.

    >>> with_undisputed_words(Versions("pay 5 by May", "pay 6 by May", "pay 7 by June"))
    'pay 6 by June'
    """
    parts = (chunk.ours if chunk.is_conflict else chunk.result for chunk in _merged_words(texts))
    return "".join(map("".join, parts))


def _without_disputed_words(base: str, side: str, sides: Sequence[str]) -> str:
    """Undo those edits of a side that any of the `sides` contradicts."""
    for other in sides:
        chunks = _merged_words(Versions(base, side, other))
        side = "".join("".join(chunk.base if chunk.is_conflict else chunk.ours) for chunk in chunks)
    return side


def _merged_words(texts: Versions[str]) -> Sequence[Chunk[str]]:
    words = texts.map(_WORD.findall)
    if max(map(len, words)) > MAX_WORDS:
        words = texts.map(lambda text: [text])
    return diff3(base=words.base, ours=words.ours, theirs=words.theirs).chunks


def _rules_at(rules: FileRules, steps: tuple[str, ...]) -> list[ValueRule]:
    return [rule for pattern, rule in rules.value_rules if pattern.matches(steps)]


def _is_guard(rule: ValueRule) -> bool:
    return bool(rule.whole or rule.together or rule.strict)
