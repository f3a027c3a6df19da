"""Tell prose, in which two people's keys may be united, from values, which must not be mixed."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress

from pyvcs.ext.live.document_version import DocumentVersion
from pyvcs.merge.json.json_diff import JsonChange, compare_json
from pyvcs.merge.json.json_patch import PatchOperation
from pyvcs.merge.json.pointer import resolve_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules, ValueRule
from pyvcs.merge.result import Chunk
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.sequence.diff3 import diff3
from pyvcs.merge.text.merge_words import MAX_WORDS
from pyvcs.merge.versions import Versions

_WORD = re.compile(r"(?:\d\s+(?=\d)|\S)+\s*|\s+")
"""A word with its blanks. `5 000` is one, so that no side gets a part of another's number."""


def is_prose_file(version: DocumentVersion, rules: FileRules) -> bool:
    """Return whether a whole file is prose. A table or YAML has values, also as a text."""
    has_no_format = merge_format(version.path, rules, version.content) is None
    is_prose = rules.driver == "words" or (rules.driver == "auto" and has_no_format)
    return is_prose and not any(map(_is_guard, _rules_at(rules, ())))


def is_prose_string(old: Json, new: Json, pointer: str, rules: FileRules) -> bool:
    """Return whether a pointer leads to the same string of prose in two versions of a document.

    A string counts if it merges by words, or has several. One word may be a name, an id or a state.
    """
    steps = tuple(split_pointer(pointer))
    outer = [rule for depth in range(len(steps)) for rule in _rules_at(rules, steps[:depth])]
    inner = _rules_at(rules, steps)
    is_guarded = any(map(_is_guard, outer + inner)) or any(rule.merger for rule in outer)
    if is_guarded or rules.driver != "auto" or not _is_in_same_record(old, new, pointer):
        return False
    if mergers := {rule.name for rule in inner if rule.merger}:
        return mergers == {"words"}
    text = resolve_pointer(old, pointer)
    return isinstance(text, str) and len(text.split()) > 1


def edited_string(old: DocumentVersion, new: DocumentVersion) -> str | None:
    """Return the pointer of a string, if that is all that differs between two versions of JSON."""
    if old.is_text or new.is_text:
        return None
    match compare_json(old.value, new.value):
        case [JsonChange(PatchOperation("replace", pointer, str()), str())]:
            return pointer
    return None


def prose_versions(values: Versions[Json], pointer: str, rules: FileRules) -> Versions[str] | None:
    """Return the versions of a string, if a pointer leads to the same prose in three documents."""
    with suppress(KeyError):
        if all(is_prose_string(values.base, side, pointer, rules) for side in values.heads):
            match [resolve_pointer(value, pointer) for value in values]:
                case [str(base), str(ours), str(theirs)]:
                    return Versions(base=base, ours=ours, theirs=theirs)
    return None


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


def _merged_words(texts: Versions[str]) -> Sequence[Chunk[str]]:
    words = texts.map(_WORD.findall)
    if max(map(len, words)) > MAX_WORDS:
        words = texts.map(lambda text: [text])
    return diff3(base=words.base, ours=words.ours, theirs=words.theirs).chunks


def _rules_at(rules: FileRules, steps: tuple[str, ...]) -> list[ValueRule]:
    return [rule for pattern, rule in rules.value_rules if pattern.matches(steps)]


def _is_guard(rule: ValueRule) -> bool:
    return bool(rule.whole or rule.together or rule.strict)


def _is_in_same_record(old: Json, new: Json, pointer: str) -> bool:
    """Return whether a pointer leads through the same items of lists in two versions.

    An item without an id is known only by the items around it.
    """
    for step in split_pointer(pointer):
        if isinstance(old, dict) and isinstance(new, dict) and step in new:
            old, new = old[step], new[step]
        elif isinstance(old, list) and isinstance(new, list) and int(step) < len(new):
            index = int(step)
            has_same_others = old[:index] == new[:index] and old[index + 1 :] == new[index + 1 :]
            old, new = old[index], new[index]
            if _id_of(old) != _id_of(new) or (_id_of(old) is None and not has_same_others):
                return False
        else:
            return False
    return True


def _id_of(item: Json) -> Json:
    return item.get("id") if isinstance(item, dict) else None
