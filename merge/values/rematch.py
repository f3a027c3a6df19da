"""Match the records of two versions without an id, although some of their fields are damaged.

Idea.        A field that you want back is no evidence. Match by the others: records that agree in
             all of them, and then those that agree in most, and share a place or a unique value.
Result.      A record without a match is removed or new, unless it resembles one that would give it
             other values. Then it is a *doubt*, and nothing may be written.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Mapping
from itertools import pairwise, product
from typing import NamedTuple

_MAX_PAIRS = 100_000


class Record(NamedTuple):
    """The values in the fields that are `selected`, and in the `others`."""

    selected: tuple[Hashable, ...]
    others: tuple[Hashable, ...]


def rematch(
    old: Mapping[int, Record], new: Mapping[int, Record]
) -> tuple[dict[int, int], set[tuple[int | None, int | None]]]:
    """Return the old position for each new one, and the old or new positions that are in doubt."""
    groups: defaultdict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    for side, records in enumerate((old, new)):
        for position, record in records.items():
            groups[record.others][side].append(position)
    even = (
        zip(news, olds, strict=True) for olds, news in groups.values() if len(olds) == len(news)
    )
    matches = dict(pair for pairs in even for pair in pairs)
    is_in_order = all(a < b for (_, a), (_, b) in pairwise(sorted(matches.items())))
    if not is_in_order:  # After a sort, the order says nothing about twins.
        matches = {n: o for n, o in matches.items() if len(groups[new[n].others][0]) == 1}
    taken = set(matches.values())

    def shared(before: int, after: int) -> int:
        return 2 * sum(a == b for a, b in zip(old[before].others, new[after].others, strict=True))

    def match_by(name_of_old, name_of_new) -> None:
        waiting = defaultdict(list)
        for position in (each for each in old if each not in taken):
            waiting[name_of_old(position)].append(position)
        for after in (each for each in new if each not in matches):
            olds = waiting.get(name := name_of_new(after))
            if name is not None and olds and shared(olds[0], after) > len(new[after].others):
                taken.add(matches.setdefault(after, olds.pop(0)))

    match_by(old.get, new.get)
    if is_in_order:
        match_by(_places(old, {o: o for o in taken}).get, _places(new, matches).get)
    if len(matches) < min(len(old), len(new)):
        for column in range(len(next(iter(old.values())).others)):
            match_by(_unique_values(old, column).get, _unique_values(new, column).get)
    gone, added = [o for o in old if o not in taken], [n for n in new if n not in matches]
    pairs = [(gone[0], added[0])] if len(gone) * len(added) > _MAX_PAIRS else [
        (o, n)
        for o, n in product(gone, added)
        if shared(o, n) >= len(new[n].others) and old[o].selected != new[n].selected
    ]  # fmt: skip
    return matches, {doubt for o, n in pairs for doubt in ((o, None), (None, n))}


def _places(records: Mapping[int, Record], anchors: Mapping[int, int]) -> dict[int, Hashable]:
    """Name each unmatched record by the match above it, its distance, and the size of its gap."""
    gaps: defaultdict[int | None, list[int]] = defaultdict(list)
    above = None
    for position in records:
        if position in anchors:
            above = anchors[position]
        else:
            gaps[above].append(position)
    return {each: (top, n, len(gap)) for top, gap in gaps.items() for n, each in enumerate(gap)}


def _unique_values(records: Mapping[int, Record], column: int) -> dict[int, Hashable]:
    """Name records by their values in a field, if nearly all differ. Others are alike by chance."""
    counts = Counter(record.others[column] for record in records.values())
    if 10 * len(counts) < 9 * len(records):
        return {}
    return {n: (r.others[column],) for n, r in records.items() if counts[r.others[column]] == 1}
