"""Build versions of base, ours and theirs that differ only where the merge has conflicts.

Each starts from the merged value, and takes its own side at every conflict. So all three contain
the changes that merged cleanly, and markers only have to surround the real conflicts.

Invariant.   A side only lacks what it removed itself, and the items that the other side added at
             the position of a conflict. Items that were only moved are in all three.
Cost.        Each list that contains a conflict, at any depth, is matched against its base.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import identity_of
from pyvcs.merge.json.items.name_items import name_items
from pyvcs.merge.json.value import ABSENT, Json, SideValue, members_of
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts, by_step, choices_of, take
from pyvcs.merge.json.value_rules import NO_RULE
from pyvcs.merge.result import ConflictKind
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


def narrow(merged: Json, conflicts: ValueConflicts, base: SideValue) -> Narrowed:
    """Return the sides of a merged value. `base` is its real base.

    >>> from pyvcs.merge.json.value_conflict import ConflictKind
    >>> order = ValueConflict((), ConflictKind.ORDER, [], ([1], [2]))
    >>> narrow(["a", "b", "c"], (order,), ["a"]).values
    [['a'], ['a', 'b'], ['a', 'c']]
    """
    at_top = [conflict for conflict in conflicts if not conflict.path]
    if any(conflict.kind is ConflictKind.MOVE for conflict in conflicts):  # It changes two lists.
        values = [take(merged, choices) for choices in choices_of(conflicts)]
        return Narrowed(values, _inner_differences(values))
    if not all(conflict.is_order for conflict in at_top):
        values = [take(merged, choices) for choices in choices_of(conflicts)]
        is_review = all(conflict.is_review for conflict in at_top)
        return Narrowed(values, _differences(values) if is_review else None)
    if not conflicts or not isinstance(merged, (dict, list)):
        return Narrowed([merged] * 3, ())
    inner = by_step(conflicts)
    base_members = _in_base(merged, base)
    members = [
        narrow(value, inner.get(str(key), ()), old)
        for (key, value), old in zip(members_of(merged), base_members, strict=True)
    ]
    orders = [_order(choices, base_members) for choices in choices_of(at_top)]
    reordered: set[int] = set()
    for conflict in at_top:
        reordered.update(range(min(conflict.items), max(conflict.items) + 1))
    return _joined(merged, members, orders, reordered)


def _in_base(merged: dict[str, Json] | list[Json], base: SideValue) -> list[SideValue]:
    """Return what each member of a container was in base; ABSENT if it is new."""
    if isinstance(merged, dict):
        return [base.get(key, ABSENT) if isinstance(base, dict) else ABSENT for key in merged]
    old = base if isinstance(base, list) else []
    named = name_items([old, merged, old], NO_RULE, ValueKeys())
    by_name = dict(zip(named.names[0], old, strict=True))
    return [by_name.get(name, ABSENT) for name in named.names[1]]


def _order(
    choices: Sequence[tuple[ValueConflict, Any]], base_members: Sequence[SideValue]
) -> list[int | None]:
    """Return the indices of the members in one side's order; None for those it doesn't have."""
    not_in_side = {index for conflict, side in choices for index in conflict.items - set(side)}
    added_elsewhere = {index for index in not_in_side if base_members[index] is ABSENT}
    order: Any = take(list(range(len(base_members))), choices)
    return [None if index in added_elsewhere else index for index in order]


def _joined(
    merged: dict[str, Json] | list[Json],
    members: Sequence[Narrowed],
    orders: Sequence[Sequence[int | None]],
    reordered: set[int],
) -> Narrowed:
    """Build base, ours and theirs of a container from its narrowed members.

    For each of the three, `orders` says which member belongs at each position; see `_order`.
    Neighbouring positions in `reordered` become one conflict. Other members pass on their own.
    """
    keys = [key for key, _ in members_of(merged)]
    sides: list[dict[Any, Json]] = [{}, {}, {}]
    conflicts: list[Sequence[Span]] = []
    for positions in _runs(len(keys), reordered):
        spans = []
        for version, side in enumerate(sides):
            start = len(side)
            for position in positions:
                index = orders[version][position]
                if index is None:
                    continue
                value = members[index].values[version]
                if value is not ABSENT:
                    side[keys[index]] = value
            spans.append(Span((), start, len(side)))
        inner_conflicts = members[positions[0]].conflicts
        if positions[0] in reordered or inner_conflicts is None:
            conflicts.append(spans)
        else:
            conflicts += [list(map(_inside, spans, inner)) for inner in inner_conflicts]
    if isinstance(merged, dict):
        return Narrowed(sides, conflicts)
    return Narrowed([list(side.values()) for side in sides], conflicts)


def _runs(length: int, reordered: set[int]) -> list[list[int]]:
    """Group the positions of a container: reordered neighbours together, and the others alone."""
    runs: list[list[int]] = []
    for position in range(length):
        if position in reordered and position - 1 in reordered:
            runs[-1].append(position)
        else:
            runs.append([position])
    return runs


def _inside(member: Span, inner: Span) -> Span:
    """Return a span inside a member with its path from the member's container."""
    return inner._replace(path=(member.start, *inner.path))


def _differences(values: Sequence[Any]) -> list[list[Span]] | None:
    """Return where ours and theirs of a container differ; None if they aren't of one type."""
    types = {type(value) for value in values}
    if types not in ({dict}, {list}):
        return None
    differences = list(differing_spans(values))
    if _has_moved_member(values, differences):
        # With a block at each of its positions, a choice of sides could lose or double it.
        ends = zip(differences[0], differences[-1], strict=True)
        return [[first._replace(stop=last.stop) for first, last in ends]]
    return differences


def _inner_differences(values: Sequence[Any]) -> list[list[Span]] | None:
    """Do `_differences`, but look inside the members that all three versions have."""
    differences = _differences(values)
    if differences is None:
        return None
    keys, members = ValueKeys(), [list(members_of(value)) for value in values]
    is_object = isinstance(values[0], dict)
    found: list[list[Span]] = []
    for spans in differences:
        runs = [own[span.start : span.stop] for own, span in zip(members, spans, strict=True)]
        names = [[k if is_object else identity_of(v, keys) for k, v in run] for run in runs]
        if not names[0] == names[1] == names[2] or None in names[0]:
            found.append(spans)
            continue
        for offset, versions in enumerate(zip(*runs, strict=True)):
            parts = [part for _, part in versions]
            if keys.of(parts[1]) != keys.of(parts[2]):
                own = [Span((), span.start + offset, span.start + offset + 1) for span in spans]
                inner = _inner_differences(parts)
                found += [list(map(_inside, own, each)) for each in inner] if inner else [own]
    return found


def _has_moved_member(containers: Sequence[Any], differences: Sequence[Sequence[Span]]) -> bool:
    """Return whether ours and theirs have the same member where they differ."""
    _, ours, theirs = (
        {member for span in spans for member in members[span.start : span.stop]}
        for members, *spans in zip(_comparable(containers), *differences, strict=True)
    )
    return not ours.isdisjoint(theirs)


def _comparable(containers: Sequence[Any]) -> Iterator[list[tuple[str | None, object]]]:
    """Yield the members of each container in a form that can be hashed."""
    keys = ValueKeys()
    for container in containers:
        if isinstance(container, dict):
            yield [(key, keys.of(value)) for key, value in container.items()]
        else:
            yield [(None, keys.of(value)) for value in container]


def differing_spans(containers: Sequence[Any]) -> Iterator[list[Span]]:
    """Yield the spans in base, ours and theirs of the members in which ours and theirs differ."""
    base, ours, theirs = _comparable(containers)
    spans = [Span((), 0, 0)] * 3
    for chunk in diff3(base=base, ours=ours, theirs=theirs).chunks:
        runs = zip(spans, (chunk.base, chunk.ours, chunk.theirs), strict=True)
        spans = [Span((), last.stop, last.stop + len(run)) for last, run in runs]
        if chunk.ours != chunk.theirs:
            yield spans
