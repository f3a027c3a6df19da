"""Carry the open orders of a list through a merge or an edit.

The sides of an order are sequences of items, not a stretch of the list. So the items may move, go,
or get new neighbours, and the conflict stays open as long as its sides mean different orders.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping, Sequence

from pyvcs.merge.json.marks.mark import Mark, MarkTriple, Side, in_order
from pyvcs.merge.sides import join_labels


def renumbered(mark: Mark, indices: Mapping[int, int]) -> Mark:
    """Return an order with the new indices of its items. Those without one drop out."""
    base, *sides = (
        Side([indices[n] for n in side.value if n in indices], side.label)
        for side in (mark.base, *mark.sides)
    )
    return mark._replace(base=base, sides=_distinct(sides))


def _distinct(sides: Iterable[Side]) -> tuple[Side, ...]:
    labels: dict[tuple[int, ...], list[str]] = {}
    for side in sides:
        labels.setdefault(tuple(side.value), []).append(side.label)
    return tuple(Side(list(items), join_labels(names)) for items, names in labels.items())


def is_open(mark: Mark) -> bool:
    """Return whether the sides of an order mean different orders."""
    shown = sorted(mark.items)
    return len({tuple(in_order(side, shown)) for side in mark.sides}) > 1


def merge_orders(
    marks: MarkTriple, indices: Sequence[Mapping[int, int]], labels: Sequence[str]
) -> list[Mark]:
    """Return the orders of a list that stay open in a merge.

    `indices` has, for base, ours and theirs, the index in the result of each item, in the order of
    that version. An order stays open unless a side has answered it. If both have, and differently,
    it opens again.
    """
    base, ours, theirs = map(_orders, marks, indices)
    kept = [
        _joined([each[key] for each in (ours, theirs) if key in each])
        for key in {**ours, **theirs}
        if key not in base or (key in ours and key in theirs)
    ]
    kept = [*filter(is_open, kept)]
    undecided = {index for mark in kept for index in mark.items}
    for key, mark in base.items():
        if key not in ours and key not in theirs and undecided.isdisjoint(mark.items):
            both = mark.items.intersection(*(each.values() for each in indices[1:]))
            orders = ([n for n in each.values() if n in both] for each in indices[1:])
            kept.append(mark._replace(sides=tuple(map(Side, orders, labels[1:]))))
    return sorted(filter(is_open, kept), key=lambda mark: sorted(mark.items))


def _orders(marks: Iterable[Mark], indices: Mapping[int, int]) -> dict[Hashable, Mark]:
    found = (renumbered(mark, indices) for mark in marks if mark.is_order and not mark.path)
    return {mark.key: mark for mark in found}


def _joined(same: Sequence[Mark]) -> Mark:
    """Return one of several equal orders, with the labels of all."""
    first = min(same, key=lambda mark: (mark.base, mark.sides))
    return first._replace(sides=_distinct([*first.sides, *(s for m in same for s in m.sides)]))


def absorb(new: Mark, earlier: Sequence[Mark]) -> tuple[Mark, list[Mark]]:
    """Join a new order with the open ones inside its sides. Return it, and the other open ones.

    If three people add an item at one place, a side of the new order is the items of the first two.
    It is replaced by their two sides.
    """
    sides: list[Side] = []
    left = list(earlier)
    for side in new.sides:
        inner = next((mark for mark in earlier if mark.items <= set(side.value)), None)
        if inner is None:
            sides.append(side)
        else:
            sides += [_inside(side, inner.items, each) for each in inner.sides]
            left = [mark for mark in left if mark is not inner]
    return (new._replace(sides=_distinct(sides)) if len(left) < len(earlier) else new), left


def _inside(outer: Side, marked: set[int], side: Side) -> Side:
    """Return the items of an outer side, with those of `side` in place of the marked ones."""
    rest = iter(side.value)
    items = (next(rest, None) if index in marked else index for index in outer.value)
    return Side([index for index in items if index is not None], side.label)
