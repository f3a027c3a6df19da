"""Warn of declared rules that can't apply to the versions of a file, or to the files of a tree."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain

from pyvcs.merge.display.rule_warnings import RuledValue, rule_warnings
from pyvcs.merge.documents.merge_document import with_toml_keys
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.driver import merge_format
from pyvcs.merge.file_format import BY_VALUE
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import Rules, rules_for_path
from pyvcs.objects.tree import display


def file_warnings(path: bytes, rules: FileRules, versions: Iterable[bytes | None]) -> list[str]:
    """Return a sentence for each declared rule that can't apply to the versions of a file."""
    if not rules.has_declared_rules:
        return []
    return _warnings(rules, [_read(path, rules, content) for content in versions])


def tree_warnings(
    rules: Rules, paths: Sequence[bytes], content_of: Callable[[bytes], bytes | None]
) -> Iterator[str]:
    """Yield a sentence for each `[[file]]` without a file, and each rule that can't apply."""
    for table in rules.paths:
        matched = list(filter(table.matches, paths))
        if not matched:
            yield f"the path {table.name!r} matches no file"
        elif table.rules.has_declared_rules:
            values = (_read(at, rules_for_path(rules, at), content_of(at)) for at in matched)
            yield from (f"{table.name}: {text}" for text in _warnings(table.rules, values))


def _warnings(rules: FileRules, values: Iterable[RuledValue | None]) -> list[str]:
    documents = (value for value in values if value is not None)
    first = next(documents, None)
    if first is None:
        return ["the rules for values can't apply, because the file doesn't merge by value"]
    return list(rule_warnings(rules, chain([first], documents)))


def _read(path: bytes, rules: FileRules, content: bytes | None) -> RuledValue | None:
    """Parse a file. Return None if it doesn't merge by value."""
    name = merge_format(path, rules, content)
    document = parse_if_valid(path, content, name) if name and name in BY_VALUE else None
    if document is None:
        return None
    return RuledValue(document.value, with_toml_keys(rules, [document]), display(path))
