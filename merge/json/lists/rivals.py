"""Notice if the items that two sides insert at one position may not be meant to stand side by side.

Idea.        They are *rivals* if they may be two forms of one thing, or two replacements for one
             record. Two records may be one thing if they share a name, or a value in a field in
             which nearly all records differ. For strings, see `share_a_name`.
Cost.        Linear in the size of the list, if the new records share a value.
Not handled. Two forms of one thing that share no such value, or that are at different positions.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from functools import cached_property
from itertools import pairwise
from string import ascii_lowercase, ascii_uppercase
from typing import TypeAlias

from pyvcs.merge.json.equality import ValueKeys, canonical_text
from pyvcs.merge.json.lists.match_items import (
    ID_FIELDS,
    PERMANENT_IDS,
    can_be_id,
    field_ids,
    qualified_name,
)
from pyvcs.merge.json.lists.string_lists import share_a_name
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.sequence.merge_order import OrderConflict

Items: TypeAlias = dict[Hashable, Json]
"""The items of one version of a list, by their names."""

Field: TypeAlias = tuple[str, ...]
"""The keys that lead to a value in a record."""

_LOWER = str.maketrans(ascii_uppercase, ascii_lowercase)

MIN_RECORDS = 3
"""In fewer records, the values of any field may differ, or be sorted, by chance."""

MIN_DISTINCT = 0.95
"""The fraction of its values that differ, if a field identifies records. Real lists have slips."""


class Rivalry:
    """Tells whether the new items of two sides may not be meant to stand side by side."""

    def __init__(
        self, versions: Sequence[Items], kept: Collection[Hashable], rule: ValueRule
    ) -> None:
        self._base, self._ours, self._theirs = versions
        self._kept, self._rule = kept, rule
        self._has_strings = all(isinstance(item, str) for item in self._ours.values())

    def is_in(self, run: OrderConflict[Hashable]) -> bool:
        """Return whether a person has to look at the items of a run."""
        if not {*run.ours, *run.theirs}.issuperset(run.base):
            return True  # Both sides deleted a record, so both new ones may replace it.
        if _adds_among_deleted(run.ours, self._kept) or _adds_among_deleted(run.theirs, self._kept):
            return True
        new = set(run.ours).symmetric_difference(run.theirs).difference(self._base)
        ours = [self._ours[name] for name in run.ours if name in new]
        theirs = [self._theirs[name] for name in run.theirs if name in new]
        if self._has_strings:
            return share_a_name(map(str, ours), map(str, theirs))
        if not all(map(self._is_identified, self._added_by_both(run))):
            return True  # Two equal purchases, or the cleanups of two steps, may both be meant.
        if have_ids([*ours, *theirs], self._rule, ValueKeys()):
            return False
        if callable(self._rule.merge_key):
            return True  # A function that knows the format gives no id where the order matters.
        shared = _lowercase_values(ours).keys() & _lowercase_values(theirs).keys()
        return any(field in self._identifying_fields for field, _ in shared)

    def _added_by_both(self, run: OrderConflict[Hashable]) -> list[Json]:
        new = (name for name in run.ours if name not in self._base)
        return [self._ours[name] for name in new if name in self._ours and name in self._theirs]

    def _is_identified(self, record: Json) -> bool:
        """Return whether a record has a value that no other record may have."""
        if have_ids([record], self._rule, ValueKeys()):
            return True
        return any(field in self._identifying_fields for field, _ in field_values(record))

    @cached_property
    def _identifying_fields(self) -> set[Field]:
        """The fields that are names, or in which nearly each record has another value."""
        fields = _distinct_fields(self._ours) & _distinct_fields(self._theirs)
        return fields.union((name,) for name in ID_FIELDS)


def _distinct_fields(version: Items) -> set[Field]:
    """Return the fields in which a list has enough values, and nearly no repeated one."""
    columns = defaultdict(list)
    for (field, _), times in _lowercase_values(version.values()).items():
        columns[field].append(times)
    return {
        field
        for field, counts in columns.items()
        if sum(counts) >= MIN_RECORDS and len(counts) >= MIN_DISTINCT * sum(counts)
    }


def _adds_among_deleted(side: Sequence[Hashable], kept: Collection[Hashable]) -> bool:
    """Return whether a side put a record between two that the other side deleted or replaced.

    Ann renames the steps `build` and `deploy`, and Bob adds a check between them. Her new steps
    stay together, so his check would run too early or too late.
    """
    deleted = [index for index, name in enumerate(side) if name not in kept]
    return any(later - earlier > 1 for earlier, later in pairwise(deleted))


def have_ids(records: Sequence[Json], rule: ValueRule, keys: ValueKeys) -> bool:
    """Return whether each record has its own id: a rule's, a permanent or a Kubernetes one."""
    if callable(rule.merge_key):
        columns = rule.merge_key([records])
    elif rule.merge_key:
        columns = [field_ids(records, rule.merge_key, keys)]
    else:
        columns = [field_ids(records, field, keys) for field in PERMANENT_IDS]
        columns.append(list(map(qualified_name, records)))
    return any(None not in ids and len(set(ids)) == len(ids) for ids in columns)


def _lowercase_values(records: Iterable[Json]) -> Counter[tuple[Field, str]]:
    """Count the records that have each value in each field, ignoring the case of ASCII letters."""
    return Counter(
        pair
        for record in records
        for pair in {
            (field, text.translate(_LOWER)) for field, text in field_values(record) if text
        }
    )


def field_values(value: Json, field: Field = ()) -> Iterator[tuple[Field, str]]:
    """Yield the strings and numbers of a record as text, except those of nested records."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from field_values(member, (*field, key))
        return
    for scalar in filter(can_be_id, value if isinstance(value, list) else [value]):
        yield field, scalar if isinstance(scalar, str) else canonical_text(scalar)
