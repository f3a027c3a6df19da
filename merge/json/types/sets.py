"""Lists that are sets: their items are unique, and the order has no meaning.

A set merges the additions and removals of both sides. A grow-only set (G-set) ignores removals. A
two-phase set (2P-set) is an object of two lists that only grow, `added` and `removed`: a removed
item never comes back.
Source: Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of CRDTs" (INRIA, 2011).
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable

from pyvcs.merge.json.equality import ValueKeys, canonical_text
from pyvcs.merge.json.value import ABSENT, Json, SideValue


def merge_set(base: SideValue, ours: Json, theirs: Json) -> SideValue:
    """Return the items of base that neither side removed, then the new ones, sorted.

    >>> merge_set(["a", "b"], ["a", "b", "d"], ["b", "c"])
    ['b', 'c', 'd']
    """
    if not isinstance(ours, list) or not isinstance(theirs, list):
        return ABSENT
    keys = ValueKeys()
    old = _by_key(base if isinstance(base, list) else [], keys)
    one, other = _by_key(ours, keys), _by_key(theirs, keys)
    kept = [item for key, item in old.items() if key in one and key in other]
    new = {key: item for key, item in (*one.items(), *other.items()) if key not in old}
    return [*kept, *sorted(new.values(), key=canonical_text)]


def merge_grow_only_set(base: SideValue, ours: Json, theirs: Json) -> SideValue:
    """Return the items of all versions: those of base, then the new ones, sorted."""
    if not isinstance(ours, list) or not isinstance(theirs, list):
        return ABSENT
    keys = ValueKeys()
    old = _by_key(base if isinstance(base, list) else [], keys)
    new = {key: item for key, item in _by_key([*ours, *theirs], keys).items() if key not in old}
    return [*old.values(), *sorted(new.values(), key=canonical_text)]


def merge_two_phase_set(base: SideValue, ours: Json, theirs: Json) -> SideValue:
    """Merge `added` and `removed`; an item is in one of them."""
    sides = ours, theirs
    if not all(isinstance(side, dict) and set(side) <= {"added", "removed"} for side in sides):
        return ABSENT
    versions = [version for version in (base, *sides) if isinstance(version, dict)]
    lists = [version.get(part, []) for version in versions for part in ("added", "removed")]
    if not all(isinstance(items, list) for items in lists):
        return ABSENT
    keys = ValueKeys()
    removed = _by_key(_items(versions, "removed"), keys)
    added = _by_key(_items(versions, "added"), keys)
    return {
        "added": _sorted(item for key, item in added.items() if key not in removed),
        "removed": _sorted(removed.values()),
    }


def _items(versions: Iterable[dict[str, Json]], part: str) -> list[Json]:
    found: list[Json] = []
    for version in versions:
        items = version.get(part)
        found += items if isinstance(items, list) else []
    return found


def _by_key(items: Iterable[Json], keys: ValueKeys) -> dict[Hashable, Json]:
    """Return the items by value; the choice between equal ones doesn't depend on the sides."""
    found: dict[Hashable, Json] = {}
    for item in sorted(items, key=repr):
        found.setdefault(keys.of(item), item)
    return {keys.of(item): found[keys.of(item)] for item in items}


def _sorted(items: Iterable[Json]) -> list[Json]:
    return sorted(items, key=canonical_text)
