"""Recognize lists whose items are known by their position: vectors, tables, maps of tiles.

In `[0, 2, 0]`, the 2 is the second coordinate, not an item that may move. An equal value elsewhere
is no evidence of a move, so such lists are never matched by value.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pyvcs.merge.json.equality import ValueKeys, canonical_text, equal_values
from pyvcs.merge.json.value import Json


def is_positional(versions: Sequence[list[Json]], keys: ValueKeys) -> bool:
    """Return whether base, ours and theirs have one length, and values don't identify their items.

    That holds for numbers, for lists of them, and for scalars of which base has one twice.

    >>> is_positional([[1, 2], [2, 1], [1, 5]], ValueKeys())
    True
    >>> is_positional([["a", "b"], ["b", "a"], ["a", "c"]], ValueKeys())
    False
    """
    base, ours, theirs = versions
    if not len(base) == len(ours) == len(theirs):
        return False
    if all(map(_has_only_numbers, versions)):
        return not any(_has_moved_row(base, side, keys) for side in (ours, theirs))
    return repeats_a_scalar(base, keys)


def repeats_a_scalar(items: list[Json], keys: ValueKeys) -> bool:
    """Return whether a list has only scalars, and one of them twice."""
    are_scalars = not any(isinstance(item, (dict, list)) for item in items)
    return are_scalars and len(set(map(keys.of, items))) < len(items)


def _has_only_numbers(items: list[Json]) -> bool:
    """Whether a list has no strings and no objects, at any depth."""
    return all(
        _has_only_numbers(item) if isinstance(item, list) else not isinstance(item, (str, dict))
        for item in items
    )


def _has_moved_row(base: list[Json], side: list[Json], keys: ValueKeys) -> bool:
    """Whether all rows differ, like the points of a line, and a side has one at another index."""
    if not all(isinstance(item, list) for item in base):
        return False
    index = {keys.of(row): n for n, row in enumerate(base)}
    return len(index) == len(base) and any(
        index.get(keys.of(row), n) != n for n, row in enumerate(side)
    )


def edits_overlap(*, base: list[Json], ours: list[Json], theirs: list[Json]) -> bool:
    """Return whether both sides changed one position, and each also another one.

    Each side may have moved the value that was there. Both moves together make a value that neither
    side meant: if red becomes green and blue, the result is not cyan. In a table, the other
    position is in the same row, or has got the old value.

    >>> edits_overlap(base=[255, 0, 0], ours=[0, 255, 0], theirs=[0, 0, 255])
    True
    """
    one, other = (dict(_changes(base, side)) for side in (ours, theirs))
    common = one.keys() & other.keys()
    for changes in (one, other):
        own = changes.keys() - (one.keys() & other.keys())
        rows, values = {at[:-1] for at in own}, {changes[at][1] for at in own}
        common = {at for at in common if at[:-1] in rows or changes[at][0] in values}
    return bool(common)


def _changes(before: Json, after: Json) -> Iterator[tuple[tuple[int, ...], tuple[str, str]]]:
    """Yield the changed positions, each with the old and the new value as text."""
    if equal_values(before, after):
        return
    if isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for n, pair in enumerate(zip(before, after, strict=True)):
            yield from (((n, *inner), change) for inner, change in _changes(*pair))
    else:
        yield (), (canonical_text(before), canonical_text(after))
