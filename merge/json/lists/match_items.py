"""Match the items of two versions of a list: which item in `after` was which item in `before`?

Idea.        Items with an identity, such as an `id`, match by it, wherever they moved. Others match
             if they are equal: first in order, like lines in a diff, then those that have moved.
             The remaining items were edited, so match similar ones: first those that follow the
             same match, and have no rival or kept their position; then all others. An item at the
             place of another one has replaced it.
Invariant.   No item matches two others. Items with different identities are never the `same`.
Cost.        A diff, and SimilarItems between two matches.
Result.      Matches: the `same` items merge inside, `replaced` ones only as a whole.
Source.      Our own. Matching in order is Myers' diff.
Not handled. Items that got another identity, and were also moved or edited.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import filterfalse
from typing import TypeAlias

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.item_ids import Ids, item_ids
from pyvcs.merge.json.lists.similar_items import SimilarItems
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import MergeKey
from pyvcs.merge.sequence.matching import interned, matched_runs

Gap: TypeAlias = "tuple[list[int], list[int]]"
"""Indices of items without a match, into `before` and into `after`."""


@dataclass(frozen=True, slots=True)
class Version:
    """The items of one version, with their identities, and the texts that identify them, if any."""

    items: Sequence[Json]
    ids: Ids
    texts: Sequence[str] | None = None

    @property
    def values(self) -> Sequence[Json]:
        """The text of each item, or the whole items, for comparisons."""
        return self.items if self.texts is None else self.texts

    def without_id(self, indices: Sequence[int]) -> list[int]:
        """Return the items that are not identified by an identity."""
        return [n for n in indices if self.texts is not None or self.ids[n] is None]


@dataclass(frozen=True, slots=True)
class Matches:
    """Indices into `before`, by indices into `after`."""

    same: dict[int, int]
    replaced: dict[int, int]


def match_lists(
    before: Sequence[Json],
    after: Sequence[Json],
    keys: ValueKeys,
    merge_key: MergeKey | None = None,
) -> dict[int, int]:
    """Return the indices of items in `before`, by indices of the items in `after` that match."""
    ids = item_ids([before, after], keys, merge_key)
    found = match_items(Version(before, ids[0]), Version(after, ids[1]), keys)
    return found.same | found.replaced


def match_items(
    before: Version, after: Version, keys: ValueKeys, *, in_place: bool = True
) -> Matches:
    """Return which items match. Without `in_place`, the position of an item doesn't matter."""
    at = {name: n for n, name in enumerate(before.ids) if name is not None}
    same = {m: at[name] for m, name in enumerate(after.ids) if name in at}
    sizes = len(before.items), len(after.items)
    if len(same) < min(sizes):
        _match_equal(before, after, keys, same)
    if len(same) == min(sizes):
        return Matches(same, {})
    similar = SimilarItems(before.values, after.values, keys)
    old, new = _unmatched(same, *map(range, sizes))
    edited: dict[int, int] = {}
    for was, now in _gaps(same, old, new):
        was, now = before.without_id(was), after.without_id(now)
        edited |= similar.match(was, now, surely=True)
        if len(was) == len(now):  # similarity and position agree
            edited |= similar.match(was, now).items() & zip(now, was, strict=True)
    same |= edited
    old, new = _unmatched(edited, old, new)
    replaced = similar.match(before.without_id(old), after.without_id(new))
    if in_place:
        for was, now in _gaps(same | replaced, *_unmatched(replaced, old, new)):
            replaced |= _in_place(before, after, keys, was, now)
    return Matches(same, replaced)


def _match_equal(before: Version, after: Version, keys: ValueKeys, same: dict[int, int]) -> None:
    """Add the equal items: those in order, then those that moved."""
    old, new = _unmatched(same, range(len(before.items)), range(len(after.items)))
    old_values, new_values = before.values, after.values
    was, now = interned(
        [keys.of(old_values[n]) for n in old], [keys.of(new_values[m]) for m in new]
    )
    found = {j + k: i + k for i, j, length in matched_runs(was, now) for k in range(length)}
    left, others = _unmatched(found, range(len(was)), range(len(now)))
    moved: dict[int, list[int]] = {}  # by value, the first one last
    for i in reversed(left):
        moved.setdefault(was[i], []).append(i)
    for j in others:
        if moved.get(now[j]):
            found[j] = moved[now[j]].pop()
    same.update((new[j], old[i]) for j, i in found.items())


def _unique_pairs(was: Sequence[Hashable], now: Sequence[Hashable]) -> dict[int, int]:
    """Return the indices in `was` of values that occur once on either side, by those in `now`."""
    times, others = Counter(was), Counter(now)
    at = {value: i for i, value in enumerate(was) if times[value] == 1}
    return {j: at[value] for j, value in enumerate(now) if value in at and others[value] == 1}


def _unmatched(found: dict[int, int], old: Sequence[int], new: Sequence[int]) -> Gap:
    """Return those of some items of before and after that have no match."""
    taken = set(found.values())
    return (
        list(filterfalse(taken.__contains__, old)),
        list(filterfalse(found.__contains__, new)),
    )


def _gaps(found: dict[int, int], old: Sequence[int], new: Sequence[int]) -> Iterator[Gap]:
    """Yield the unmatched items of both sides that follow the same match."""
    before, after = _runs(old), _runs(new)
    for start, run in after.items():
        place = found.get(start - 1, -1) + 1
        if place in before:
            yield before[place], run


def _runs(indices: Sequence[int]) -> dict[int, list[int]]:
    """Return the runs of consecutive indices, by their first index."""
    runs: dict[int, list[int]] = {}
    run: list[int] = []
    for n in indices:
        if not run or n != run[-1] + 1:
            run = runs[n] = []
        run.append(n)
    return runs


def _in_place(
    before: Version, after: Version, keys: ValueKeys, old: list[int], new: list[int]
) -> dict[int, int]:
    """Match items with those at the same place.

    This needs an equal number of items without an identity, or an item that is equal except for its
    identity: it was renamed, or got one.
    """
    if all(before.ids[n] is None for n in old) and all(after.ids[m] is None for m in new):
        return dict(zip(new, old, strict=True)) if len(old) == len(new) else {}
    was = [_other_members(before.items[n], before.ids[n], keys) for n in old]
    now = [_other_members(after.items[m], after.ids[m], keys) for m in new]
    return {new[j]: old[i] for j, i in _unique_pairs(was, now).items() if was[i] is not None}


def _other_members(item: Json, name: Hashable, keys: ValueKeys) -> Hashable:
    """Return the members of an item without its identity; None if there are no others."""
    if not isinstance(item, dict):
        return None
    field = next((key for key in item if name is not None and keys.of(item[key]) == name), None)
    rest = {key: value for key, value in item.items() if key != field}
    return keys.of(rest) if rest else None
