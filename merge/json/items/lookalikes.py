"""Notice that two sides may have added one thing in two forms: *look-alikes*.

Idea.        Ann adds the host `heron` with port 81, and Bob with port 82. All other hosts of the
             list differ, so they probably mean the same machine. Two new records look alike if they
             share a name, or a value in a field in which nearly all records differ. If the list is
             too short to show such a field, they do if one has all strings and numbers of the
             other. Two new strings look alike if they have the same name before a value or a
             version, as `--level=1` and `--level=2` do. The case of ASCII letters doesn't count.
Invariant.   It doesn't matter which side is ours.
Cost.        Linear in the size of the new items, or of the whole list if they share a value.
Not handled. Two forms of one thing that share no such value, like `-O2` and `-O3`. At different
             positions, only `namesakes` are found. While a conflict about look-alikes is open,
             further ones in that list may be missed, or join it. The list still has all items.
"""

import re
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from itertools import combinations, product
from string import ascii_lowercase, ascii_uppercase
from typing import NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import ID_FIELDS, can_be_id, identity_of
from pyvcs.merge.json.value import Json, Number, SideValue

type Field = tuple[str, ...]
"""The keys that lead to a value in a record. For an item that is a string, there are none."""

MIN_RECORDS = 3
"""In fewer records, the values of any field may differ, or be sorted, by chance."""

MIN_DISTINCT = 0.95
"""The fraction of its values that differ, if a field identifies records. Real lists have slips."""

_ALWAYS_IDENTIFYING: frozenset[Field] = frozenset({(), *((name,) for name in ID_FIELDS)})
_LOWER = str.maketrans(ascii_uppercase, ascii_lowercase)
_NAME = re.compile(r"(?!\d)[\w./@-]+?(?= ?[~!]?[=<>]|[:@][v^~]?\d)", re.ASCII)


class _Trait(NamedTuple):
    """What two items can have in common: the value of a field, or the name in a string."""

    field: Field
    lowercase_text: str


class Lookalikes:
    """Finds look-alikes among the additions to a list. Takes all items of ours and of theirs."""

    def __init__(self, *, ours: Mapping[Hashable, Json], theirs: Mapping[Hashable, Json]) -> None:
        self._ours, self._theirs = ours, theirs
        self._is_identifying = dict.fromkeys(_ALWAYS_IDENTIFYING, True)

    def among(self, *, ours: Sequence[Hashable], theirs: Sequence[Hashable]) -> set[Hashable]:
        """Return the names of the new items that look like a new item of the other side.

        >>> lookalikes = Lookalikes(ours={1: "tea", 2: "Flask"}, theirs={3: "flask>=2"})
        >>> lookalikes.among(ours=[1, 2], theirs=[3])
        {2, 3}
        """
        our_traits = {name: _traits(self._ours[name]).keys() for name in ours}
        their_traits = {name: _traits(self._theirs[name]).keys() for name in theirs}
        shared = set().union(*our_traits.values()) & set().union(*their_traits.values())
        telling = {trait for trait in shared if self._identifies(trait.field)}
        names = {name for name, traits in (our_traits | their_traits).items() if traits & telling}
        if min(len(self._ours), len(self._theirs)) < MIN_RECORDS:
            for one, other in product(ours, theirs):
                fewer, more = sorted((our_traits[one], their_traits[other]), key=len)
                if fewer and fewer <= more:
                    names |= {one, other}
        return names

    def has_identifying_value(self, item: Json) -> bool:
        """Return whether an item has a value that no other item of the list is expected to have."""
        return any(self._identifies(field) for field, _ in field_texts(item))

    def _identifies(self, field: Field) -> bool:
        if field not in self._is_identifying:
            sides = self._ours.values(), self._theirs.values()
            self._is_identifying[field] = all(_is_distinct(field, items) for items in sides)
        return self._is_identifying[field]


def namesakes(versions: Sequence[Mapping[Hashable, Json]]) -> set[Hashable]:
    """Return the records that both sides added under one new name, at any positions.

    `versions` are the items of base, ours and theirs. If all names in a list differ, the name is
    the identity of a record, and these are one item anyway. A few repeated names must not turn that
    off. But if names repeat all the time, like the customers of orders, they say nothing.
    """
    base, ours, theirs = versions
    added = ours.keys() - base.keys() - theirs.keys(), theirs.keys() - base.keys() - ours.keys()
    if not all(added):
        return set()
    keys = ValueKeys()
    by_us, by_them = (
        {name: identity_of(side[name], keys) for name in names}
        for side, names in zip((ours, theirs), added, strict=True)
    )
    shared = set(by_us.values()).intersection(by_them.values()) - {None}
    if not shared:
        return set()
    old = [each for item in base.values() if (each := identity_of(item, keys))]
    if 2 * len(set(old)) <= len(old) and len(old) > MIN_RECORDS:
        return set()
    return {name for name, each in (by_us | by_them).items() if each in shared and each not in old}


def _is_distinct(field: Field, items: Iterable[Json]) -> bool:
    """Return whether a list has enough values in a field, and nearly no repeated one."""
    values = list(items)
    for key in field:
        values = [value[key] for value in values if isinstance(value, dict) and key in value]
    texts = [
        text
        for value in values
        if not isinstance(value, dict)
        for text in {text.translate(_LOWER) for _, text in field_texts(value) if text}
    ]
    return len(texts) >= MIN_RECORDS and len(set(texts)) >= MIN_DISTINCT * len(texts)


def _traits(item: Json) -> dict[_Trait, str]:
    """Return the traits of a record or a string, each with its text as the item spells it."""
    texts: Iterable[tuple[Field, str]]
    if isinstance(item, str):
        name = _NAME.match(item)
        texts = [((), name[0] if name else item)]
    else:
        texts = field_texts(item)
    return {_Trait(field, text.translate(_LOWER)): text for field, text in texts if text}


def name_in(string: str) -> str:
    """Return what a string shares with its look-alikes.

    >>> name_in("Flask>=2"), name_in("tea")
    ('flask', 'tea')
    """
    name = _NAME.match(string)
    return (name[0] if name else string).translate(_LOWER)


def field_texts(value: Json, field: Field = ()) -> Iterator[tuple[Field, str]]:
    """Yield the strings and numbers of an item as text, except those of nested records.

    >>> list(field_texts({"seat": {"row": 7}, "tags": ["aisle"], "paid": True}))
    [(('seat', 'row'), '7'), (('tags',), 'aisle')]
    """
    if isinstance(value, dict):
        for key, member in value.items():
            yield from field_texts(member, (*field, key))
        return
    scalars = value if isinstance(value, list) else [value]
    for scalar in filter(can_be_id, scalars):
        yield field, scalar.spelling if isinstance(scalar, Number) else str(scalar)


def shared_value(base: SideValue, sides: Sequence[SideValue]) -> str:
    """Describe what the look-alikes in a review of a list have in common. Return "" without any.

    This is computed from the base and the sides, because conflict files don't store a reason.

    >>> shared_value([], [[{"host": "heron", "port": 81}], [{"host": "heron", "port": 82}]])
    'the host "heron"'
    >>> shared_value(["a"], [["a", "--level=1"], ["a", "--level=2"]])
    'the name "--level"'
    """
    lists = [side for side in sides if isinstance(side, list)]
    if not isinstance(base, list) or len(lists) < len(sides):
        return ""
    shared: dict[_Trait, str] = {}
    for one, other in combinations(lists, 2):
        shared |= _traits_of_additions(base, one, other)
    if not shared:
        return ""
    # Two new hosts may share a port, too. What the fewest old items have tells the most.
    holders = Counter(trait for item in base for trait in _traits(item))
    trait = min(
        shared, key=lambda trait: (holders[trait], trait.field not in _ALWAYS_IDENTIFYING, trait)
    )
    return f'the {"/".join(trait.field) or "name"} "{shared[trait]}"'


def _traits_of_additions(base: list[Json], one: list[Json], other: list[Json]) -> dict[_Trait, str]:
    """Return the traits that the sides' own items share, if they have only added to the base."""
    keys = ValueKeys()
    old = set(map(keys.of, base))
    first, second = ({keys.of(item): item for item in side} for side in (one, other))
    if not old <= first.keys() & second.keys():
        return {}

    def own_traits(side: dict[Hashable, Json], opposite: dict[Hashable, Json]) -> dict[_Trait, str]:
        own = (item for key, item in side.items() if key not in opposite)
        return {trait: text for item in own for trait, text in _traits(item).items()}

    in_first, in_second = own_traits(first, second), own_traits(second, first)
    return {trait: min(in_first[trait], in_second[trait]) for trait in in_first.keys() & in_second}
