"""Warn of declared rules that can't apply to some values. This never changes a merge."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.rule_fit import misfit, required_rule, wrong_type
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules, PointerPattern, ValueRule


class RuledValue(NamedTuple):
    """The value of a document with all its rules, and the name of its file if that is needed."""

    value: Json
    rules: FileRules
    file: str = ""


def rule_warnings(rules: FileRules, documents: Sequence[RuledValue]) -> Iterator[str]:
    """Yield a sentence for each declared rule that matches in no document, or doesn't fit one."""
    for pattern, rule in rules.value_rules:
        if rule.is_declared and (problem := _problem(pattern, rule, documents)):
            yield f"the rule for {join_pointer(pattern.steps)!r} {problem}"


def _problem(pattern: PointerPattern, rule: ValueRule, documents: Sequence[RuledValue]) -> str:
    has_match = False
    unseen_members = {field for group in rule.together for field in group}
    for document in documents:
        toml_keys = document.rules.toml_keys
        matches = list(pattern.find(toml_keys.nested(document.value))) if toml_keys else []
        for path, value in matches or pattern.find(document.value):
            if pattern.is_open_ended and wrong_type(rule, [value]):
                continue
            has_match = True
            if isinstance(value, dict):
                unseen_members.difference_update(value)
            reason = misfit(rule, [value])
            # Another rule may override or complete this one.
            if reason and misfit(required_rule(document.rules, path, value), [value]):
                in_file = f" in {document.file}" if document.file else ""
                return f"can't apply to {join_pointer(path) or 'the document'}{in_file}: {reason}"
    if not has_match:
        return "matches no value that it can apply to; check its pointer"
    if unseen_members:
        return f"names the member {min(unseen_members)!r}, which no object there has"
    return ""
