"""Recognize a record without an id by the strings that no other record in its list has.

Idea.        A product's code and title tell it from the others, while its category doesn't. People
             who edit a record keep most of these *unique strings*. Prices and positions are often
             unique, too, but don't say which record it is. So a number only counts in a field whose
             name says that it is an id.
Invariant.   The order of keys doesn't matter.
Cost.        Linear in the size of the list.
Not handled. A date or a city can be unique by chance, so a replacement may keep a few of them.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import cached_property
from typing import TypeAlias

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json, Number

FieldString: TypeAlias = tuple[tuple[str, ...], Hashable]
"""The keys that lead to a string in a record, and that string."""

_NOT_IDS = (dict, list, bool, type(None))

_NOT_STRINGS = (*_NOT_IDS, int, float, Number, Decimal)
"""All other values count as strings, because a file would quote them, like a UUID."""

_NAME_OF_AN_ID = re.compile("pk|.*(_id|Id|ID)")


def match_by_strings(
    before: Sequence[Json],
    old: Iterable[int],
    new: Mapping[int, Json],
    keys: ValueKeys,
    *,
    in_place: Mapping[int, int] | None,
) -> dict[int, int]:
    """Match edited records by their unique strings. Return the old index for each new index.

    `before` is the whole old list, and `old` has the indices of its unmatched records. `new` has
    the unmatched records of the new list, by their indices.

    A new record needs at least half of the old one's unique strings. A single one may be a status
    that has passed to another record, so it only confirms a pair that is `in_place`, unless that is
    None. A record that was copied, split or joined is left out.

    >>> tea, pie = {"sku": "T1", "title": "Tea"}, {"sku": "P7", "title": "Pie"}
    >>> match_by_strings([tea, pie], [0, 1], {0: pie | {"price": 4}}, ValueKeys(), in_place={})
    {0: 1}
    """
    in_list = UniqueStrings(before, keys)
    unique = {index: in_list.of(index) for index in old}
    owners = {string: index for index, strings in unique.items() for string in strings}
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
        if 2 * count >= len(unique[old_index])
        if count > 1 or in_place is None or in_place.get(new_index) == old_index
    }


class UniqueStrings:
    """Finds the strings that tell an item of a list from the others.

    >>> UniqueStrings([{"sku": sku, "shelf": "B", "price": 3} for sku in "xy"], ValueKeys()).of(0)
    {(('sku',), 'x')}
    """

    def __init__(self, items: Sequence[Json], keys: ValueKeys) -> None:
        self._items, self._keys = items, keys

    def of(self, index: int) -> set[FieldString]:
        """Return the unique strings of one item. In a lone record, all strings are unique."""
        return strings_of(self._items[index], self._keys) & self._all

    def has_passed(self, changed: set[FieldString], *, later: UniqueStrings) -> bool:
        """Return whether a string that an item has gained or lost belongs to another item now.

        It is unique here and in the `later` version of the list, as when two people swap seats.
        """
        return any(string in self._all and string in later._all for string in changed)

    @cached_property
    def _all(self) -> set[FieldString]:
        records = [item for item in self._items if isinstance(item, dict)]
        return set(_unique_strings(records, (), self._keys))


def _unique_strings(
    objects: Sequence[dict[str, Json]], above: tuple[str, ...], keys: ValueKeys
) -> Iterator[FieldString]:
    """Yield the strings that only one object has in some field.

    Going field by field builds each path once for the list, instead of once for each object.
    """
    columns = defaultdict(list)
    for members in objects:
        for key, member in members.items():
            columns[key].append(member)
    for key, column in columns.items():
        path = (*above, key)
        strings: list[Hashable] = []
        nested = []
        for member in column:
            if type(member) is str:  # A string is its own key.
                strings.append(member)
            elif isinstance(member, dict):
                nested.append(member)
            else:
                strings += _strings_in(key, member, keys)
        yield from ((path, string) for string, times in Counter(strings).items() if times == 1)
        yield from _unique_strings(nested, path, keys)


def strings_of(item: Json, keys: ValueKeys) -> set[FieldString]:
    """Return the strings of an object with the keys above them, except those of nested records."""
    strings: set[FieldString] = set()

    def collect(members: dict[str, Json], above: tuple[str, ...]) -> None:
        for key, member in members.items():
            path = (*above, key)
            if member == "":
                continue  # It says nothing, even if all other records fill that field.
            if type(member) is str:
                strings.add((path, member))
            elif isinstance(member, dict):
                collect(member, path)
            else:
                strings.update((path, string) for string in _strings_in(key, member, keys))

    if isinstance(item, dict):
        collect(item, ())
    return strings


def _strings_in(field: str, member: Json, keys: ValueKeys) -> set[Hashable]:
    """Return the keys of the strings in a field that holds a scalar or a list."""
    values = member if isinstance(member, list) else [member]
    left_out = _NOT_IDS if _NAME_OF_AN_ID.fullmatch(field) else _NOT_STRINGS
    return {keys.of(value) for value in values if not isinstance(value, left_out)}
