"""Narrow base, ours and theirs to their conflicts: three values that are merged everywhere else.

Invariant.   A side only lacks what it removed itself, and the items that the other side added at
             the place of a conflict. Items that were only moved are in all three.
Cost.        That of matching the lists on the way to a conflict.
Source.      Our own.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Any, NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.name_items import name_items
from pyvcs.merge.json.value import ABSENT, Json, SideValue, members_of
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts, by_step, take
from pyvcs.merge.json.value_rules import NO_RULE
from pyvcs.merge.sequence.diff3 import diff3


class Span(NamedTuple):
    """The members from `start` to `stop` of a container. `path` leads there, by positions."""

    path: tuple[int, ...]
    start: int
    stop: int


class Narrowed(NamedTuple):
    """Base, ours and theirs, and for each conflict its span in each of them, in order.

    `conflicts` is None if the values are in conflict as a whole.
    """

    values: Sequence[Any]
    conflicts: Sequence[Sequence[Span]] | None


def narrow(merged: Json, marks: ValueConflicts, base: SideValue) -> Narrowed:
    """Return the sides of a merged value. `base` is its real base.

    >>> from pyvcs.merge.json.value_conflict import ConflictKind
    >>> order = ValueConflict((), ConflictKind.ORDER, [], ([1], [2]))
    >>> narrow(["a", "b", "c"], (order,), ["a"]).values
    [['a'], ['a', 'b'], ['a', 'c']]
    """
    own = [mark for mark in marks if not mark.path]
    if not all(mark.is_order for mark in own):
        values = [take(merged, choices) for choices in _choices(marks)]
        is_review = all(mark.is_review for mark in own)
        return Narrowed(values, _differences(values) if is_review else None)
    if not marks or not isinstance(merged, (dict, list)):
        return Narrowed([merged] * 3, ())
    inner, olds = by_step(marks), _in_base(merged, base)
    members = [
        narrow(value, inner.get(str(key), ()), old)
        for (key, value), old in zip(members_of(merged), olds, strict=True)
    ]
    orders = [_order(choices, olds) for choices in _choices(own)]
    reordered = {n for mark in own for n in range(min(mark.items), max(mark.items) + 1)}
    return _joined(merged, members, orders, reordered)


def _choices(marks: Sequence[ValueConflict]) -> list[list[tuple[ValueConflict, Any]]]:
    """Return the answers that take base, those that take ours, and those that take theirs."""
    return [[(mark, (mark.base, *mark.sides)[n]) for mark in marks] for n in range(3)]


def _in_base(merged: dict[str, Json] | list[Json], base: SideValue) -> list[SideValue]:
    """Return what each member of a container was in base; ABSENT if it is new."""
    if isinstance(merged, dict):
        return [base.get(key, ABSENT) if isinstance(base, dict) else ABSENT for key in merged]
    old = base if isinstance(base, list) else []
    found = name_items([old, merged, old], NO_RULE, ValueKeys())
    by_name = dict(zip(found.names[0], old, strict=True))
    return [by_name.get(name, ABSENT) for name in found.names[1]]


def _order(
    choices: Sequence[tuple[ValueConflict, Any]], olds: Sequence[SideValue]
) -> list[int | None]:
    """Return the indices of the members in one side's order; None for those it doesn't have."""
    others = {n for mark, side in choices for n in mark.items - set(side)}
    order: Any = take([*range(len(olds))], choices)
    return [None if n in others and olds[n] is ABSENT else n for n in order]


def _joined(
    merged: dict[str, Json] | list[Json],
    members: Sequence[Narrowed],
    orders: Sequence[Sequence[int | None]],
    reordered: set[int],
) -> Narrowed:
    """Return a container from its members. A run of reordered ones is one conflict."""
    keys = [key for key, _ in members_of(merged)]
    sides: list[dict[Any, Json]] = [{}, {}, {}]
    conflicts: list[Sequence[Span]] = []
    for single, run in groupby(range(len(keys)), lambda n: None if n in reordered else n):
        starts, positions = [*map(len, sides)], [*run]
        for number, (side, order) in enumerate(zip(sides, orders, strict=True)):
            present = (n for at in positions if (n := order[at]) is not None)
            values = ((keys[n], members[n].values[number]) for n in present)
            side.update((key, value) for key, value in values if value is not ABSENT)
        inner = None if single is None else members[single].conflicts
        if inner is None:
            conflicts.append([Span((), n, len(x)) for n, x in zip(starts, sides, strict=True)])
        conflicts += (
            [span._replace(path=(n, *span.path)) for n, span in zip(starts, spans, strict=True)]
            for spans in inner or ()
        )
    return Narrowed(
        sides if isinstance(merged, dict) else [[*x.values()] for x in sides], conflicts
    )


def _differences(values: Sequence[Any]) -> list[list[Span]] | None:
    """Return where ours and theirs of a container differ; None if they aren't of one type."""
    if {*map(type, values)} not in ({dict}, {list}):
        return None
    return [*differing_spans(values)]


def differing_spans(containers: Sequence[Any]) -> Iterator[list[Span]]:
    """Yield the spans in base, ours and theirs of the members in which ours and theirs differ."""
    keys = ValueKeys()
    base, ours, theirs = (
        [(isinstance(key, str) and key, keys.of(value)) for key, value in members_of(each)]
        for each in containers
    )
    spans = [Span((), 0, 0)] * 3
    for chunk in diff3(base=base, ours=ours, theirs=theirs).chunks:
        runs = zip(spans, (chunk.base, chunk.ours, chunk.theirs), strict=True)
        spans = [Span((), last.stop, last.stop + len(run)) for last, run in runs]
        if chunk.ours != chunk.theirs:
            yield spans
