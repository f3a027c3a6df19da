"""Recognize a record without an id by the strings that no other record in its list has.

Idea.        A product's code and title tell it from the others, while its category doesn't. People
             who edit a record keep most of these *unique strings*. Numbers don't count: prices and
             positions are often unique, but don't say which record it is.
Invariant.   The order of keys doesn't matter.
Cost.        Linear in the size of the list.
Not handled. A date or a city can be unique by chance, so a replacement may keep a few of them.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping, Sequence
from decimal import Decimal
from itertools import chain
from typing import TypeAlias

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json, Number

FieldString: TypeAlias = tuple[tuple[str, ...], Hashable]
"""The keys that lead to a string in a record, and that string."""

_NOT_STRINGS = (dict, list, int, float, Number, Decimal, type(None))
"""All other values count as strings, because a file would quote them, like a UUID."""


def match_by_strings(
    before: Sequence[Json], old: Iterable[int], new: Mapping[int, Json], keys: ValueKeys
) -> dict[int, int]:
    """Match edited records by their unique strings. Return the old index for each new index.

    `before` is the whole old list, and `old` has the indices of its unmatched records. `new` has
    the unmatched records of the new list, by their indices.

    A new record needs most of the old one's unique strings, and at least two: a single one may be a
    status that has passed to another record. A record that was copied, split or joined is left out.

    >>> tea, pie = {"sku": "T1", "title": "Tea"}, {"sku": "P7", "title": "Pie"}
    >>> match_by_strings([tea, pie], [0, 1], {0: pie | {"price": 4}}, ValueKeys())
    {0: 1}
    """
    unique = unique_strings(before, keys)
    owners = {string: index for index in old for string in unique[index]}
    kept = Counter(
        (index, owners[string])
        for index, item in new.items()
        for string in strings_of(item, keys)
        if string in owners
    )
    sources = Counter(new_index for new_index, _ in kept)
    heirs = Counter(old_index for _, old_index in kept)
    return {
        new_index: old_index
        for (new_index, old_index), count in kept.items()
        if sources[new_index] == heirs[old_index] == 1
        if count > 1 and 2 * count > len(unique[old_index])
    }


def unique_strings(items: Sequence[Json], keys: ValueKeys) -> list[set[FieldString]]:
    """Return the strings that tell each item from the others. A lone record has none.

    >>> unique_strings([{"sku": sku, "shelf": "B", "price": 3} for sku in "xy"], ValueKeys())
    [{(('sku',), 'x')}, {(('sku',), 'y')}]
    """
    if sum(isinstance(item, dict) for item in items) < 2:
        return [set() for _ in items]
    strings = [strings_of(item, keys) for item in items]
    holders = Counter(chain.from_iterable(strings))
    shared = {string for string, times in holders.items() if times > 1}
    return [of_item - shared for of_item in strings]


def strings_of(item: Json, keys: ValueKeys) -> set[FieldString]:
    """Return the strings of an object with the keys above them, except those of nested records."""
    strings: set[FieldString] = set()

    def collect(members: dict[str, Json], above: tuple[str, ...]) -> None:
        for key, member in members.items():
            path = (*above, key)
            if isinstance(member, dict):
                collect(member, path)
                continue
            for value in member if isinstance(member, list) else [member]:
                if not isinstance(value, _NOT_STRINGS):
                    strings.add((path, keys.of(value)))

    if isinstance(item, dict):
        collect(item, ())
    return strings
