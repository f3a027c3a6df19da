"""Warn of declared rules that can't apply to some values. This never changes a merge."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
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


def rule_warnings(rules: FileRules, documents: Iterable[RuledValue]) -> Iterator[str]:
    """Yield a sentence for each declared rule that matches in no document, or doesn't fit one.

    It reads the documents one by one, so they need not fit into memory together.
    """
    checks = [_RuleCheck(pattern, rule) for pattern, rule in rules.value_rules if rule.is_declared]
    for document in documents:
        for check in checks:
            check.read(document)
    for check in checks:
        if problem := check.problem():
            yield f"the rule for {join_pointer(check.pattern.steps)!r} {problem}"


class _RuleCheck:
    """What the documents so far have shown about one rule."""

    def __init__(self, pattern: PointerPattern, rule: ValueRule) -> None:
        self.pattern = pattern
        self._rule = rule
        self._has_match = False
        self._unseen_members = {field for group in rule.together for field in group}
        self._first_misfit = ""

    def read(self, document: RuledValue) -> None:
        """Try the rule on one more document."""
        if self._first_misfit:
            return
        toml_keys = document.rules.toml_keys
        matches = list(self.pattern.find(toml_keys.nested(document.value))) if toml_keys else []
        for path, value in matches or self.pattern.find(document.value):
            if self.pattern.is_open_ended and wrong_type(self._rule, [value]):
                continue
            self._has_match = True
            if isinstance(value, dict):
                self._unseen_members.difference_update(value)
            reason = misfit(self._rule, [value])
            # Another rule may override or complete this one.
            if reason and misfit(required_rule(document.rules, path, value), [value]):
                in_file = f" in {document.file}" if document.file else ""
                self._first_misfit = f"{join_pointer(path) or 'the document'}{in_file}: {reason}"
                return

    def problem(self) -> str:
        """Return what is wrong with the rule, or "" if nothing is."""
        if self._first_misfit:
            return f"can't apply to {self._first_misfit}"
        if not self._has_match:
            return "matches no value that it can apply to; check its pointer"
        if self._unseen_members:
            return f"names the member {min(self._unseen_members)!r}, which no object there has"
        return ""
