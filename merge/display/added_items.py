"""Show a conflict of order between new items as git would: each side with only what it added.

If one writer appends `a` and the other `b`, the conflict file has the orders `a, b` and `b, a`.
With these between the markers, a person who keeps both sides would have each item twice.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import groupby

from pyvcs.merge.json.address import IndexedList
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_conflict import ValueConflict


def split_order(order: ValueConflict, *, of_one_writer: Collection[int]) -> list[ValueConflict]:
    """Return a conflict for each run of neighbours, without the items that the other side added.

    The sides of `order` have the indices of all its items. `of_one_writer` are those that the
    version of one writer has. The order stays whole unless the sides only added different items.

    >>> from pyvcs.merge.result import ConflictKind
    >>> order = ValueConflict((), ConflictKind.ORDER, [], ([0, 1, 3, 4], [1, 0, 4, 3]))
    >>> [run.sides for run in split_order(order, of_one_writer={1, 4})]
    [([0], [1]), ([3], [4])]
    """
    runs = []
    for run in _runs(order.items):
        ours, theirs = ([index for index in side if index in run] for side in order.sides)
        if order.base or (ours[0] in of_one_writer) == (theirs[0] in of_one_writer):
            return [order]
        own = ours[: ours.index(theirs[0])], theirs[: theirs.index(ours[0])]
        if own[0] + own[1] != ours or own[1] + own[0] != theirs:
            return [order]
        runs.append(order._replace(sides=own))
    return runs


def _runs(indices: Iterable[int]) -> Iterator[set[int]]:
    for _, run in groupby(enumerate(sorted(indices)), key=lambda pair: pair[1] - pair[0]):
        yield {index for _, index in run}


def with_added_items(items: list[Json], *, other: list[Json], steps: list[Json]) -> list[Json]:
    """Undo `split_order` in the list of one side: put the items of the `other` after its own.

    `steps` are the addresses of the items in conflict.
    """
    own_runs, other_runs = _runs_by_gap(items, steps), _runs_by_gap(other, steps)
    united = list(items)
    for gap, own in sorted(own_runs.items(), reverse=True):
        added = other_runs.get(gap, {})
        if own.keys().isdisjoint(added):
            end = max(own.values()) + 1
            united[end:end] = [other[index] for index in sorted(added.values())]
    return united


def _runs_by_gap(items: list[Json], steps: list[Json]) -> dict[int, dict[int, int]]:
    """Return {number of other items before a run: {number of a step: index of its item}}."""
    indexed = IndexedList(items)
    numbers = {indexed.index_of(step): number for number, step in enumerate(steps)}
    runs: defaultdict[int, dict[int, int]] = defaultdict(dict)
    for rank, index in enumerate(sorted(index for index in numbers if index is not None)):
        runs[index - rank][numbers[index]] = index
    return runs


def found_in(items: list[Json], steps: list[Json]) -> list[bool]:
    """Return for each address of an item whether a list has that item."""
    indexed = IndexedList(items)
    return [indexed.index_of(step) is not None for step in steps]
