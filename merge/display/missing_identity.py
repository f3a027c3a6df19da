"""Find the `identity` rule that a list with many conflicts lacks. This never changes a merge.

Idea.        Without an identity, records conflict as a whole. Look for the field that is unique in
             each version, and whose values have changed least. Only a person knows whether it
             really identifies a record, so the merge doesn't use it by itself.
Not handled. Lists inside of lists, rows without field names, and keys of several fields.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Any

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.match_items import field_ids, item_ids
from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import ConflictKind

MIN_RECORDS = 5
"""Fewer records in conflict are quicker to resolve than to write a rule for."""

MAX_FIELDS = 100
"""The most fields to try, since each costs a pass over the list."""


def missing_identities(
    conflicts: Iterable[FileConflict], versions: Iterable[Json], rules: FileRules
) -> dict[str, str]:
    """Return the fields that could identify records in conflict, as in `{"/towns": "code"}`.

    `versions` yields base, ours and theirs. It is only read if many records are in conflict.
    """
    pointers = _lists_with_many_conflicts(conflicts)
    documents = list(versions) if pointers else []
    fields = {}
    for pointer in pointers:
        path = tuple(split_pointer(pointer))
        lists: Sequence[Any] = documents
        for step in path:
            lists = [value.get(step) if isinstance(value, dict) else None for value in lists]
        rule = rules.rule_for(path)
        has_rule = rule.merge_key or rule.content or rule.fixed or rule.atomic or rule.merger
        are_lists = len(lists) == 3 and all(isinstance(items, list) and items for items in lists)
        if are_lists and not has_rule and (field := _best_field(lists)):
            fields[pointer] = field
    return fields


def missing_identities_in(merged: MergedFile, rules: FileRules) -> dict[str, str]:
    """Return the `missing_identities` of a file that has just been merged."""
    return missing_identities(merged.conflicts, (each.value for each in merged.parsed), rules)


def _lists_with_many_conflicts(conflicts: Iterable[FileConflict]) -> list[str]:
    """Return the pointers of lists whose items conflict, either one by one or all together."""
    counts: Counter[str] = Counter()
    for conflict in conflicts:
        if conflict.pointer is None or conflict.kind is ConflictKind.ORDER:
            continue
        parent, _, step = conflict.pointer.rpartition("/")
        if isinstance(conflict.base, list):
            counts[conflict.pointer] += len(conflict.base)
        elif re.fullmatch("[0-9]+", step) and conflict.kind is not ConflictKind.VALUE_DELETE:
            counts[parent] += 1
    return [pointer for pointer, count in counts.items() if count >= MIN_RECORDS]


def _best_field(lists: Sequence[list[Json]]) -> str | None:
    """Return the unique field that traces the most records, if that is over half of them."""
    keys = ValueKeys()
    if all(None not in ids for ids in item_ids(lists, keys)):
        return None  # The merge has found ids by itself.
    best, most_traced = None, min(map(len, lists)) // 2
    for field in islice(_string_fields(lists[0][0]), MAX_FIELDS):
        columns = [field_ids(items, field, keys) for items in lists]
        is_unique = all(len(set(ids) - {None}) == len(ids) for ids in columns)
        traced = len(set(columns[0]).intersection(*columns))
        if is_unique and traced > most_traced:
            best, most_traced = field, traced
    return best


def _string_fields(record: Json) -> Iterator[str]:
    """Yield the string fields of two levels, as a rule names them. Numbers may be positions."""
    members = record if isinstance(record, dict) else {}
    for key, value in members.items():
        if isinstance(value, str):
            yield join_pointer([key]) if key.startswith("/") else key
    for key, value in members.items():
        if isinstance(value, dict):
            yield from (join_pointer([key, name]) for name in value if isinstance(value[name], str))
