"""Find the `identity` rule that a list in conflict lacks. This never changes a merge.

Idea.        Without an identity, records conflict as a whole. Look for the field that is unique in
             each version, and whose values have changed least. Only a person knows whether it
             really identifies a record, so the merge doesn't use it by itself.
Not handled. Rows without field names, and keys of several fields.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Any

from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import field_ids, item_ids
from pyvcs.merge.json.items.renumbered_records import are_renumbered
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import SAME_RECORDS, FileRules
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.table.guess_key import is_named_like_a_key

MAX_FIELDS = 100
"""The most fields to try, since each costs a pass over the list."""


def missing_identities(
    conflicts: Iterable[FileConflict], versions: Iterable[Json], rules: FileRules
) -> dict[str, str]:
    """Return the fields that could identify records in conflict, as in `{"/towns": "code"}`.

    `versions` yields base, ours and theirs. It is only read if records are in conflict.
    """
    pointers = _by_list(conflicts)
    documents = list(versions) if pointers else []
    fields = {}
    for pointer, own in pointers.items():
        lists = [_value_at(document, pointer) for document in documents]
        are_lists = len(lists) == 3 and all(isinstance(items, list) and items for items in lists)
        field = best_field(lists) if are_lists and not _has_rule(rules, pointer) else None
        if field and any(_may_resolve(field, conflict) for conflict in own):
            fields[pattern_for(documents[0], pointer)] = field
    return fields


def missing_identities_in(merged: MergedFile, rules: FileRules) -> dict[str, str]:
    """Return the `missing_identities` of a file that has just been merged."""
    return missing_identities(merged.conflicts, (each.value for each in merged.parsed), rules)


def is_about_renumbering(conflict: FileConflict, rules: FileRules) -> bool:
    """Return whether a conflict covers a list of records because a side may have renumbered it."""
    if conflict.pointer is None or conflict.kind is ConflictKind.ORDER:
        return False
    lists = [conflict.base, conflict.ours, conflict.theirs]
    return are_renumbered(lists) and not _has_rule(rules, conflict.pointer)


def _has_rule(rules: FileRules, pointer: str) -> bool:
    """Return whether a rule already says how the items of a list match."""
    rule = rules.rule_for(tuple(split_pointer(pointer)))
    return bool(rule.identity or rule.content or rule.fixed or rule.whole or rule.merger)


def pattern_for(document: Any, pointer: str) -> str:
    """Return the pointer of an existing value, with `*` for each position in a list.

    >>> pattern_for({"2024": [{"items": []}]}, "/2024/0/items")
    '/2024/*/items'
    """
    steps = []
    for step in split_pointer(pointer):
        is_list = isinstance(document, list)
        steps.append("*" if is_list else step)
        document = document[int(step) if is_list else step]
    return join_pointer(steps)


def _value_at(document: Json, pointer: str) -> Any:
    try:
        return resolve_pointer(document, pointer)
    except KeyError:
        return None


def _by_list(conflicts: Iterable[FileConflict]) -> dict[str, list[FileConflict]]:
    """Group the conflicts about one record, or about all of them, by the pointer of their list."""
    groups: dict[str, list[FileConflict]] = {}
    for conflict in conflicts:
        if conflict.pointer is None or conflict.kind is ConflictKind.ORDER:
            continue
        if conflict.shared_by_lookalikes:
            continue  # As one record, they would still differ.
        parent, _, step = conflict.pointer.rpartition("/")
        if isinstance(conflict.base, list) and any(isinstance(x, dict) for x in conflict.base):
            groups.setdefault(conflict.pointer, []).append(conflict)
        elif isinstance(conflict.base, dict) and re.fullmatch("[0-9]+", step):
            groups.setdefault(parent, []).append(conflict)
    return groups


def _may_resolve(field: str, conflict: FileConflict) -> bool:
    """Return whether a conflict is about a whole list, or about a record that `field` merges."""
    if isinstance(conflict.base, list):
        return True
    base, ours, theirs = sides = conflict.base, conflict.ours, conflict.theirs
    if len(set(field_ids(sides, field, ValueKeys()))) > 1:
        return False
    return not merge_values(base=base, ours=ours, theirs=theirs, rules=SAME_RECORDS).conflicts


def best_field(lists: Sequence[list[Json]]) -> str | None:
    """Return the unique field that traces the most records, if that is over half of them."""
    keys = ValueKeys()
    found = item_ids(lists, keys)
    if all(None not in ids for ids in found) and not are_renumbered(lists):
        return None  # The merge has found ids by itself.
    best, most_traced = None, min(map(len, lists)) // 2
    for field in islice(_candidates(lists[0][0]), MAX_FIELDS):
        columns = [field_ids(items, field, keys) for items in lists]
        is_unique = all(len(set(ids) - {None}) == len(ids) for ids in columns)
        traced = len(set(columns[0]).intersection(*columns))
        if is_unique and traced > most_traced and columns != found:
            best, most_traced = field, traced
    return best


def _candidates(record: Json) -> Iterator[str]:
    """Yield the fields that are named like keys, and then the strings of two levels.

    Other numbers may be positions or prices.
    """
    members = record if isinstance(record, dict) else {}
    yield from filter(is_named_like_a_key, members)
    for key, value in members.items():
        if isinstance(value, str):
            yield join_pointer([key]) if key.startswith("/") else key
    for key, value in members.items():
        if isinstance(value, dict):
            yield from (join_pointer([key, name]) for name in value if isinstance(value[name], str))
