"""Decide whether a clean merge by lines stands, where the merge by value has conflicts.

Idea.        Lines see what values don't: that a key was only renamed, or which of several similar
             records was edited. But they may also put an edit into a lookalike, or add an item
             twice. So walk the result with the three versions. What keeps its key or identity in
             all of them must have the edits of both sides itself. The rest may have been renamed or
             has no identity: it must have them together, by the count of its scalars and words.
Invariant.   The result has no key that a side removed, and no item twice that each side has once.
Cost.        Linear in the values that both sides changed, times their depth.
Source.      Our own.
Not handled. An edit that lines put into a similar record without an identity, as git does.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping, Sequence
from typing import Any

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.lists.item_ids import ID_FIELDS, item_ids
from pyvcs.merge.json.lists.positions import edits_overlap, is_positional
from pyvcs.merge.json.lists.similar_items import parts_of
from pyvcs.merge.json.number import Json
from pyvcs.merge.text.kept_edits import keeps_edits


def has_both_edits(*, base: Json, ours: Json, theirs: Json, result: Json) -> bool:
    """Return whether a value has the edits of both sides, each where it was made.

    >>> sides = {"base": {"a": [1]}, "ours": {"b": [1]}, "theirs": {"a": [2]}}
    >>> has_both_edits(**sides, result={"b": [2]}), has_both_edits(**sides, result={"b": [1]})
    (True, False)
    """
    keys = ValueKeys()
    doubled = set(_doubled(result, (), keys))
    if doubled and doubled.difference(_doubled(ours, (), keys), _doubled(theirs, (), keys)):
        return False
    return _has_edits((base, ours, theirs, result), keys)


def _doubled(value: Json, path: tuple[str, ...], keys: ValueKeys) -> Iterator[Hashable]:
    """Yield the items and identities that a list has twice, with the keys above that list."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from _doubled(member, (*path, key), keys)
    elif isinstance(value, list):
        records = [item for item in value if isinstance(item, dict)]
        names: Counter[Hashable] = Counter(map(keys.of, value))
        names.update((key, keys.of(x[key])) for x in records for key in ID_FIELDS if key in x)
        yield from ((path, name) for name, times in names.items() if times > 1)
        for item in value:
            yield from _doubled(item, path, keys)


def _has_edits(values: Sequence[Any], keys: ValueKeys) -> bool:
    base, ours, theirs, result = values
    if equal_values(base, ours) or equal_values(ours, theirs):
        return equal_values(result, theirs)
    if equal_values(base, theirs):
        return equal_values(result, ours)
    if all(isinstance(each, dict) for each in values):
        return _members_have_edits(values, keys)
    if all(isinstance(each, list) for each in values):
        return _items_have_edits(values, keys)
    # A text may be one line as a value, but several in the file.
    return all(isinstance(each, str) for each in values) and _add_up(values, keys)


def _members_have_edits(members: Sequence[Mapping[Any, Json]], keys: ValueKeys) -> bool:
    base, ours, theirs, result = (each.keys() for each in members)
    common = base & ours & theirs
    if result != common | (ours - base) | (theirs - base):
        return False
    if not all(_has_edits([each[key] for each in members], keys) for key in common):
        return False
    return _add_up([[each[key] for key in each.keys() - common] for each in members], keys)


def _items_have_edits(lists: Sequence[list[Json]], keys: ValueKeys) -> bool:
    base, ours, theirs, result = lists
    if is_positional(lists[:3], keys):
        return (
            len(result) == len(base)
            and not edits_overlap(base=base, ours=ours, theirs=theirs)
            and all(_has_edits(items, keys) for items in zip(*lists, strict=True))
        )
    ids = item_ids(lists, keys)
    named: list[dict[Hashable, Json]] = [
        dict(zip(*pair, strict=True)) for pair in zip(ids, lists, strict=True)
    ]
    return _add_up(lists, keys) and all(
        name in named[3] and _has_edits([each[name] for each in named], keys)
        for name in set(ids[0]).intersection(ids[1], ids[2]) - {None}
    )


def _add_up(values: Sequence[Json], keys: ValueKeys) -> bool:
    """Whether the result has the scalars and words that a side added, and none that one removed."""
    base, ours, theirs, result = (
        Counter(parts_of(each, (), keys) if each != [] else ()) for each in values
    )
    return keeps_edits(base=base, ours=ours, theirs=theirs, result=result)
