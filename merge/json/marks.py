"""Marks: the open conflicts of a value, and how they follow its items through a merge or an edit.

The value itself stays plain JSON, and shows one side of each conflict. There are three kinds:

- A conflict of *values* has the whole value of each side. The document shows one of them.
- A conflict of *order* belongs to a list. Its sides are sequences of indices into that list.
- A *review* belongs to a list or an object that shows the changes of both sides, merged in a way
  that may be wrong. Its sides are the container with the changes of only one side.

The sides of an order are sequences of items, not a stretch of the list. So the items may move, go,
or get new neighbours, and the conflict stays open as long as its sides mean different orders.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, TypeAlias

from pyvcs.merge.json.equality import canonical_text, equal_values
from pyvcs.merge.json.pointer import is_index, join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sides import join_labels


class Side(NamedTuple):
    """One side of a conflict, and the label of the commits that it comes from."""

    value: Any
    label: str


class Mark(NamedTuple):
    """An open conflict. `path` has the keys and indices that lead to it, all as strings."""

    path: tuple[str, ...]
    kind: ConflictKind
    base: Side
    sides: tuple[Side, ...]

    @property
    def is_order(self) -> bool:
        """Whether the sides are orders of items."""
        return self.kind is ConflictKind.ORDER

    @property
    def is_review(self) -> bool:
        """Whether the document shows a merge of the sides."""
        return self.kind is ConflictKind.REVIEW

    @property
    def hides_sides(self) -> bool:
        """Whether the document shows only one of the sides."""
        return not (self.is_order or self.is_review)

    @property
    def key(self) -> Hashable:
        """What equal conflicts have in common: neither labels nor the base count."""
        sides = frozenset(content_of(side.value) for side in self.sides)
        return self.path, self.is_order, self.is_review, sides

    @property
    def items(self) -> set[int]:
        """The indices of the items whose order is in conflict."""
        return {index for side in self.sides for index in side.value}


Marks: TypeAlias = tuple[Mark, ...]
MarkTriple: TypeAlias = Sequence[Marks]
"""The marks of base, ours and theirs."""
Choice: TypeAlias = tuple[Mark, Side]
"""A mark, and the side to take."""

NO_MARKS: MarkTriple = ((), (), ())


def content_of(value: SideValue) -> str:
    """Return a text that is the same for equal values, and empty for ABSENT."""
    return "" if value is ABSENT else canonical_text(value)


def keys_of(marks: Iterable[Mark]) -> frozenset[Hashable]:
    """Return what equal sets of marks have in common."""
    return frozenset(mark.key for mark in marks)


def by_step(marks: Iterable[Mark]) -> dict[str, Marks]:
    """Return the marks inside the members or items of a container, by key or index."""
    found: dict[str, list[Mark]] = {}
    for mark in marks:
        if mark.path:
            found.setdefault(mark.path[0], []).append(mark._replace(path=mark.path[1:]))
    return {step: tuple(inner) for step, inner in found.items()}


def below(path: Sequence[str | int], marks: Iterable[Mark]) -> Marks:
    """Return the marks of a value as those of the document that has the value at `path`."""
    steps = tuple(map(str, path))
    return tuple(mark._replace(path=steps + mark.path) for mark in marks)


def inside(path: Sequence[str | int], marks: Iterable[Mark]) -> Marks:
    """Return the marks of the value at `path`, from those of the document."""
    steps, depth = tuple(map(str, path)), len(path)
    return tuple(m._replace(path=m.path[depth:]) for m in marks if m.path[:depth] == steps)


def shown_at(document: Json, mark: Mark) -> SideValue:
    """Return the value that a document shows for a mark, or ABSENT."""
    return resolve_pointer(document, join_pointer(mark.path))


def value_of(side: Side, mark: Mark, document: Json) -> Any:
    """Return the value of a side: for an order, its items instead of their indices."""
    shown = shown_at(document, mark) if mark.is_order else None
    return [shown[n] for n in side.value] if isinstance(shown, list) else side.value


def fits(document: Json, mark: Mark) -> bool:
    """Return whether a mark has its place in a document, and a side that the document shows.

    >>> mark = Mark(("a",), ConflictKind.VALUE, Side(0, ""), (Side(1, "Ada"), Side(2, "Bob")))
    >>> fits({"a": 2}, mark), fits({"a": 3}, mark), fits({}, mark)
    (True, False, False)
    """
    shown = shown_at(document, mark)
    if mark.is_order:
        return isinstance(shown, list) and all(
            isinstance(side.value, list)
            and all(type(n) is int and is_index(str(n), len(shown)) for n in side.value)
            and len(set(side.value)) == len(side.value)
            for side in (mark.base, *mark.sides)
        )
    if mark.is_review:
        return isinstance(shown, (dict, list))
    return shown is not ABSENT and any(equal_values(shown, side.value) for side in mark.sides)


def in_order(side: Side, shown: Sequence[int]) -> list[int]:
    """Return the order that a side means: its own items first, then the others as they are shown.

    >>> in_order(Side([2], "Bob"), [0, 1, 2])
    [2, 0, 1]
    """
    own, present = set(side.value), set(shown)
    return [n for n in side.value if n in present] + [n for n in shown if n not in own]


def take(value: Json, choices: Sequence[Choice]) -> SideValue:
    """Return a value with one side of each of some conflicts.

    An answer to a conflict of order only permutes its items. Any other answer replaces the value,
    and then the answers inside that value don't count.

    >>> order = Mark((), ConflictKind.ORDER, Side([], ""), (Side([0], "Ada"), Side([2], "Bob")))
    >>> take(["a", "x", "b"], [(order, order.sides[1])])
    ['b', 'x', 'a']
    """
    inner: dict[str, list[Choice]] = {}
    orders: list[Choice] = []
    for mark, side in sorted(choices, key=lambda choice: choice[0].is_review):
        if mark.path:
            inner.setdefault(mark.path[0], []).append((mark._replace(path=mark.path[1:]), side))
        elif mark.is_order:
            orders.append((mark, side))
        elif not (mark.hides_sides and equal_values(side.value, value)):
            taken: SideValue = side.value
            return taken

    def member(step: str, shown: Json) -> SideValue:
        return take(shown, inner[step]) if step in inner else shown

    if isinstance(value, dict):
        members = {key: member(key, shown) for key, shown in value.items()}
        return {key: each for key, each in members.items() if each is not ABSENT}
    if isinstance(value, list):
        items = (member(str(n), value[n]) for n in _permuted(len(value), orders))
        return [each for each in items if each is not ABSENT]
    return value


def _permuted(length: int, choices: Iterable[Choice]) -> list[int]:
    """Return all indices of a list, with the marked ones permuted among their positions."""
    order = list(range(length))
    for mark, side in choices:
        marked = mark.items
        slots = [at for at, index in enumerate(order) if index in marked]
        for at, index in zip(slots, in_order(side, [order[at] for at in slots]), strict=True):
            order[at] = index
    return order


def spelled_out(shown: Side, marks: Iterable[Mark]) -> Iterator[Side]:
    """Yield plain values, one for each label, that together have every side of every mark.

    This keeps the sides where marks can't be kept. Orders and reviews hide nothing, so they are
    left out.

    >>> mark = Mark(("a",), ConflictKind.VALUE, Side(0, ""), (Side(1, "Ada"), Side(2, "Bob")))
    >>> [tuple(side) for side in spelled_out(Side({"a": 2}, "tip"), [mark])]
    [({'a': 1}, 'Ada'), ({'a': 2}, 'Bob')]
    """
    levels: dict[int, dict[tuple[str, int], list[Choice]]] = {}  # an outer side hides inner ones
    for mark in marks:
        times: dict[str, int] = {}  # a label may have several sides
        for side in mark.sides if mark.hides_sides else ():
            times[side.label] = times.get(side.label, 0) + 1
            level = levels.setdefault(len(mark.path), {})
            level.setdefault((side.label, times[side.label]), []).append((mark, side))
    if not levels:
        yield shown
    for _, level in sorted(levels.items()):
        for label, number in sorted(level):
            yield Side(take(shown.value, level[label, number]), label)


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
