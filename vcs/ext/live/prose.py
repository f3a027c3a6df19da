"""Tell prose, in which two people's keys may be united, from values, which must not be mixed."""

from __future__ import annotations

from pyvcs.ext.live.document_version import DocumentVersion
from pyvcs.merge.json.json_diff import JsonChange, compare_json
from pyvcs.merge.json.json_patch import PatchOperation
from pyvcs.merge.json.pointer import resolve_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules, ValueRule
from pyvcs.merge.rules.rules import merge_format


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
