"""ValueConflicts: the conflicts that a merge of values has found.

The value itself stays plain JSON, and shows one side of each conflict. There are three kinds:

- A conflict of *values* has the whole value of each side. The document shows one of them.
- A conflict of *order* belongs to a list. Its sides are sequences of indices into that list.
- A *review* belongs to a list or an object that shows the changes of both sides, merged in a way
  that may be wrong. Its sides are the container with the changes of only one side.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple, TypeAlias

from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.result import ConflictKind


class ValueConflict(NamedTuple):
    """A conflict. `path` has the keys and indices that lead to it, all as strings.

    `sides` are the values of ours and theirs. A version without a value there has ABSENT.
    """

    path: tuple[str, ...]
    kind: ConflictKind
    base: Any
    sides: tuple[Any, Any]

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
    def items(self) -> set[int]:
        """The indices of the items whose order is in conflict."""
        return {index for side in self.sides for index in side}


ValueConflicts: TypeAlias = tuple[ValueConflict, ...]
Choice: TypeAlias = tuple[ValueConflict, Any]
"""A mark, and the side to take."""


def by_step(marks: Iterable[ValueConflict]) -> dict[str, ValueConflicts]:
    """Return the marks inside the members or items of a container, by key or index."""
    found: dict[str, list[ValueConflict]] = {}
    for mark in marks:
        if mark.path:
            found.setdefault(mark.path[0], []).append(mark._replace(path=mark.path[1:]))
    return {step: tuple(inner) for step, inner in found.items()}


def below(path: Sequence[str | int], marks: Iterable[ValueConflict]) -> ValueConflicts:
    """Return the marks of a value as those of the document that has the value at `path`."""
    steps = tuple(map(str, path))
    return tuple(mark._replace(path=steps + mark.path) for mark in marks)


def inside(path: Sequence[str | int], marks: Iterable[ValueConflict]) -> ValueConflicts:
    """Return the marks of the value at `path`, from those of the document."""
    steps, depth = tuple(map(str, path)), len(path)
    return tuple(m._replace(path=m.path[depth:]) for m in marks if m.path[:depth] == steps)


def shown_at(document: Json, mark: ValueConflict) -> SideValue:
    """Return the value that a document shows for a mark, or ABSENT."""
    return resolve_pointer(document, join_pointer(mark.path))


def value_of(side: Any, mark: ValueConflict, document: Json) -> Any:
    """Return the value of a side: for an order, its items instead of their indices."""
    shown = shown_at(document, mark) if mark.is_order else None
    return [shown[n] for n in side] if isinstance(shown, list) else side


def in_order(side: Sequence[int], shown: Sequence[int]) -> list[int]:
    """Return the order that a side means: its own items first, then the others as they are shown.

    >>> in_order([2], [0, 1, 2])
    [2, 0, 1]
    """
    own, present = set(side), set(shown)
    return [n for n in side if n in present] + [n for n in shown if n not in own]


def take(value: Json, choices: Sequence[Choice]) -> SideValue:
    """Return a value with one side of each of some conflicts.

    An answer to a conflict of order only permutes its items. Any other answer replaces the value,
    and then the answers inside that value don't count.

    >>> order = ValueConflict((), ConflictKind.ORDER, [], ([0], [2]))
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
        elif not (mark.hides_sides and equal_values(side, value)):
            taken: SideValue = side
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


def orders_differ(ours: list[int], theirs: list[int]) -> bool:
    """Return whether two sides mean different orders."""
    shown = sorted({*ours, *theirs})
    return in_order(ours, shown) != in_order(theirs, shown)
