"""Find the items in two versions of a list that are so similar that one is an edit of the other.

Idea.        An item is a set of parts: its numbers and the words of its strings, each with the keys
             above it. A part that many items have says little, so it has a lower weight. Two items
             match if they have more than half in common, by weight, and neither has this with any
             other item. They match surely if neither has even a quarter in common with another
             one. Only then may they merge inside: an edit might otherwise change the wrong item.
             The most common parts of an item weigh too little to make a match or a rival. So an
             item is only compared with those that have one of its rarer parts.
Invariant.   No item matches two others. Comparing all pairs would give the same matches.
Cost.        Linear: at most MAX_LOOKUPS for each part. If that is too few, nothing matches.
Source.      Weights by Spärck Jones, A Statistical Interpretation of Term Specificity, 1972; the
             prefix filter of Chaudhuri et al., A Primitive Operator for Similarity Joins in Data
             Cleaning, 2006; the rest is git's similarity index.
Not handled. Items of which more than half was changed.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, KeysView, Mapping, Sequence
from functools import cached_property
from itertools import chain, count, islice, repeat
from typing import NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json

MAX_LOOKUPS = 50
"""How often each part may be looked up, on average. That is enough for all pairs of 100 items."""

MAX_PARTS = 1_000
"""The most parts of one item. Further ones are ignored."""

MAX_LENGTH = 10_000
"""The most characters of one string. Further ones are ignored."""

MAX_COUNTED = 5_000
"""The most parts of a list that are counted for the weights, besides those being compared."""

_UNIT = 1_000_000
"""The weight of a part that only one item has. Weights are integers, to avoid rounding errors."""

_WORD = re.compile(r"[^\x00-/:-@\[-^`{-\xbf\u2000-\u206f\u3000-\u303f\uff00-\uff0f]+|\S", re.ASCII)
"""A word or a sign. Uses blocks of Unicode, because the meaning of `\\w` depends on the version of
Python."""

type _Parts = KeysView[int]
"""The parts of an item. Each distinct part has a number, which is faster to look up."""


class _Comparison(NamedTuple):
    """The indices of two items, the weight of their common parts, and the sum of their weights."""

    old: int
    new: int
    common_weight: int
    total_weight: int

    def shares_more_than(self, percent: int) -> bool:
        """Return whether the common parts, which both items have, exceed a share of the total."""
        return _exceeds(percent, self.common_weight, self.total_weight)


def _exceeds(percent: int, common_weight: int, total_weight: int) -> bool:
    return 100 * 2 * common_weight > percent * total_weight


class SimilarItems:
    """Compares the items of two versions of a list."""

    def __init__(self, before: Sequence[Json], after: Sequence[Json], keys: ValueKeys) -> None:
        self._versions = before, after
        self._keys = keys
        self._part_numbers: defaultdict[Hashable, int] = defaultdict(count().__next__)
        self._parts_by_id: dict[int, _Parts] = {}

    def match(
        self, old: Sequence[int], new: Sequence[int], *, percent: int = 50, rival_percent: int = 50
    ) -> dict[int, int]:
        """Map indices among `new` of `after` to those of similar items among `old` of `before`.

        They share more than `percent`, and neither shares more than `rival_percent` with another.

        >>> before, after = ["red apple pie", "tea"], ["milk", "red apple tart"]
        >>> SimilarItems(before, after, ValueKeys()).match([0, 1], [0, 1])
        {1: 0}
        """
        if not old or not new:
            return {}
        rivals = self._similar_pairs(old, new, rival_percent) or []
        old_counts = Counter(pair.old for pair in rivals)
        new_counts = Counter(pair.new for pair in rivals)
        unrivaled = [pair for pair in rivals if old_counts[pair.old] == new_counts[pair.new] == 1]
        return {pair.new: pair.old for pair in unrivaled if pair.shares_more_than(percent)}

    def are_alike(self, old: Sequence[int], new: Sequence[int]) -> bool:
        """Return whether the new items may be rewrites of the old ones, even if none matches.

        At least two pairs must share over a quarter, and cover most old or most new items. If
        comparing them is too much work, the answer is True.
        """
        pairs = self._similar_pairs(old, new, percent=25)
        if pairs is None:
            return True
        has_most_old = 2 * len({pair.old for pair in pairs}) > len(old)
        has_most_new = 2 * len({pair.new for pair in pairs}) > len(new)
        return len(pairs) > 1 and (has_most_old or has_most_new)

    def _similar_pairs(
        self, old: Sequence[int], new: Sequence[int], percent: int
    ) -> list[_Comparison] | None:
        """Return the pairs that share more than `percent`; None if that is too much work."""
        before, after = self._versions
        old_parts = {index: self._parts(before[index]) for index in old}
        new_parts = {index: self._parts(after[index]) for index in new}
        in_old = Counter(chain.from_iterable(old_parts.values()))
        in_new = Counter(chain.from_iterable(new_parts.values()))
        if in_old.keys().isdisjoint(in_new):
            return []  # This saves computing the weights, which takes a while.
        weights = {
            part: _UNIT // max(times, self._part_counts.get(part, 0))
            for part, times in (in_old | in_new).items()
        }
        old_items = _Index(old_parts, weights)
        pairs = []
        lookups_left = MAX_LOOKUPS * (in_old.total() + in_new.total())
        for new_index, parts in new_parts.items():
            weight = old_items.weigh(parts)
            for old_index in old_items.candidates(parts, weight, percent):
                lookups_left -= min(len(parts), len(old_parts[old_index]))
                common = old_items.weigh(parts & old_parts[old_index])
                total = weight + old_items.item_weights[old_index]
                if _exceeds(percent, common, total):
                    pairs.append(_Comparison(old_index, new_index, common, total))
            if lookups_left < 0:
                return None
        return pairs

    @cached_property
    def _part_counts(self) -> Counter[int]:
        """How many items of a version have a part: the higher count of the two versions."""
        before, after = (
            Counter(islice(chain.from_iterable(map(self._parts, items)), MAX_COUNTED))
            for items in self._versions
        )
        return before | after

    def _parts(self, item: Json) -> _Parts:
        """Return the parts of an item in order, without duplicates."""
        if id(item) not in self._parts_by_id:
            parts = islice(parts_of(item, (), self._keys), MAX_PARTS)
            numbers = map(self._part_numbers.__getitem__, parts)
            self._parts_by_id[id(item)] = dict.fromkeys(numbers).keys()
        return self._parts_by_id[id(item)]


class _Index:
    """Some items by their parts. `weights` has the weight of every part that is looked up."""

    def __init__(self, items: Mapping[int, _Parts], weights: Mapping[int, int]) -> None:
        self._weight_of = weights.__getitem__
        self.item_weights = {index: self.weigh(parts) for index, parts in items.items()}
        self._lowest_weight = min(self.item_weights.values())
        self._items_with: dict[int, list[int]] = {}
        for index, parts in items.items():
            for part in parts:
                self._items_with.setdefault(part, []).append(index)

    def weigh(self, parts: Iterable[int]) -> int:
        """Return the sum of the weights of some parts."""
        return sum(map(self._weight_of, parts))

    def candidates(self, parts: _Parts, weight: int, percent: int) -> set[int]:
        """Return the items that may share more than `percent` with one of this `weight`.

        It goes from the most common part to the rarest. An item that has only the parts so far
        shares at most their weight. Until that is enough, having one of them makes no candidate.
        """
        candidates: set[int] = set()
        so_far = 0
        for part in sorted(filter(self._items_with.__contains__, parts), key=self._weight_of):
            so_far += self._weight_of(part)
            if _exceeds(percent, so_far, weight + max(so_far, self._lowest_weight)):
                candidates.update(self._items_with[part])
        return candidates


def parts_of(value: Json, path: tuple[str, ...], keys: ValueKeys) -> Iterator[Hashable]:
    """Yield the words and other scalars in a value, with the keys above them.

    The keys are sorted, so that their order in a file doesn't decide which parts exceed a limit.
    """
    if value and isinstance(value, dict):
        for key in sorted(value):
            yield from parts_of(value[key], (*path, key), keys)
    elif value and isinstance(value, list):
        for item in value:
            yield from parts_of(item, path, keys)
    elif isinstance(value, str):
        yield from zip(repeat(path), _WORD.findall(value[:MAX_LENGTH]))
    else:
        yield path, keys.of(value)
