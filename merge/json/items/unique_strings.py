"""Recognize a record without an id by the strings that no other record in its list has.

Idea.        A product's code and title tell it from the others, while its category doesn't. People
             who edit a record keep most of these *unique strings*. Prices and positions are often
             unique, too, but don't say which record it is. So a number only counts in a field whose
             name says that it is an id.
Invariant.   The order of keys doesn't matter.
Cost.        Linear in the size of the list.
Not handled. A date or a city can be unique by chance, so a replacement may keep a few of them.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Mapping, Sequence
from decimal import Decimal

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json, Number

type _Field = tuple[str, ...]
"""The keys that lead to a value in a record."""

type FieldString = tuple[_Field, Hashable]

_NOT_IDS = (dict, list, bool, type(None))

_NOT_STRINGS = (*_NOT_IDS, int, float, Number, Decimal)
"""Any other Python value, such as a UUID or a date, counts as a string, as it would in JSON."""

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
    that has passed to another record, so it is only enough if `in_place` pairs the same indices, or
    is None. A record that was copied, split or joined is left out.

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
        # Most questions are about a few fields, so each is only read when it is asked for.
        self._columns: dict[_Field, Mapping[str, Sequence[Json]]] = {}
        self._counts: dict[_Field, Counter[Hashable]] = {}

    def of(self, index: int) -> set[FieldString]:
        """Return the unique strings of one item. In a lone record, all strings are unique."""
        return set(filter(self._is_unique, strings_of(self._items[index], self._keys)))

    def has_passed(self, changed: set[FieldString], *, later: UniqueStrings) -> bool:
        """Return whether a string that an item has gained or lost belongs to another item now.

        It is unique here and in the `later` version of the list, as when two people swap seats.
        """
        return any(self._is_unique(string) and later._is_unique(string) for string in changed)

    def _is_unique(self, field_string: FieldString) -> bool:
        field, string = field_string
        if field not in self._counts:
            strings: list[Hashable] = []
            for member in self._column(field):
                if type(member) is str:  # A string is its own key.
                    strings.append(member)
                elif not isinstance(member, dict):
                    strings += _strings_in(field[-1], member, self._keys)
            self._counts[field] = Counter(strings)
        return self._counts[field].get(string) == 1

    def _column(self, field: _Field) -> Sequence[Json]:
        """Return what the items have in a field. One pass finds all fields of their objects."""
        if not field:
            return self._items
        above = field[:-1]
        if above not in self._columns:
            columns = defaultdict(list)
            for members in self._column(above):
                for key, member in members.items() if isinstance(members, dict) else ():
                    columns[key].append(member)
            self._columns[above] = columns
        return self._columns[above].get(field[-1], ())


def strings_of(item: Json, keys: ValueKeys) -> set[FieldString]:
    """Return the strings of an object with the keys above them, except those of nested records."""
    strings: set[FieldString] = set()
    objects: list[tuple[_Field, dict[str, Json]]] = [((), item)] if isinstance(item, dict) else []
    while objects:
        above, members = objects.pop()
        for key, member in members.items():
            field = (*above, key)
            if member == "":
                continue  # It says nothing, even if all other records fill that field.
            if type(member) is str:
                strings.add((field, member))
            elif isinstance(member, dict):
                objects.append((field, member))
            else:
                strings.update((field, string) for string in _strings_in(key, member, keys))
    return strings


def _strings_in(field: str, member: Json, keys: ValueKeys) -> set[Hashable]:
    """Return the keys of the strings in a field that holds a scalar or a list."""
    values = member if isinstance(member, list) else [member]
    left_out = _NOT_IDS if _NAME_OF_AN_ID.fullmatch(field) else _NOT_STRINGS
    return {keys.of(value) for value in values if not isinstance(value, left_out)}
