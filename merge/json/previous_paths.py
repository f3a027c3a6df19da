"""Find the pointers that unchanged values had in an earlier version, for `blame`.

Idea.        Follow a pointer down both versions. A new key matches a deleted one with an
             equal value; an item of a list matches as in `json_diff`. The values at the end must be
             equal.
Cost.        Matches each pair of lists and objects on the way once, for all pointers.
Source.      Our own.
Not handled. A key that was renamed and its value edited; moves from one container into another.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.json_diff import matching_items, renamed_members
from pyvcs.merge.json.pointer import escape_token, split_pointer
from pyvcs.merge.json.value import Json


def find_previous_paths(
    before: Json, after: Json, pointers: Collection[str], *, changed_too: bool = False
) -> dict[str, str]:
    """Return the earlier pointers of values that are equal in `before`, by pointers into `after`.

    With `changed_too`, also return those of values that were edited at the same place.

    >>> find_previous_paths({"a": 1, "l": [1, 2]}, {"b": 1, "l": [0, 1, 3]}, ["/b", "/l/1", "/l/2"])
    {'/b': '/a', '/l/1': '/l/0'}
    """
    previous = PreviousPaths(before, after)
    found = ((pointer, previous.find(pointer, changed_too=changed_too)) for pointer in pointers)
    return {pointer: place for pointer, place in found if place is not None}


class PreviousPaths:
    """Finds the earlier pointers of values one by one. Remembers how the containers match."""

    def __init__(self, before: Json, after: Json) -> None:
        self._roots = before, after
        self._steps: dict[tuple[int, int], dict[str, str]] = {}  # by id of values

    def find(self, pointer: str, *, changed_too: bool = False) -> str | None:
        """Return the earlier pointer of a value, as `find_previous_paths` does, or None."""
        before, after = self._roots
        at = ""
        for step in split_pointer(pointer):
            old = self._step(before, after, step)
            if old is None:
                return None
            before, after = _member(before, old), _member(after, step)
            at += f"/{escape_token(old)}"
        return at if changed_too or equal_values(before, after) else None

    def _step(self, before: Json, after: Json, step: str) -> str | None:
        """Return the key or index in `before` that matches one in `after`."""
        if isinstance(before, dict) and isinstance(after, dict) and step in before:
            return step
        steps = self._steps.get((id(before), id(after)))
        if steps is None:
            steps = self._steps[id(before), id(after)] = dict(_matches(before, after))
        return steps.get(step)


def _matches(before: Json, after: Json) -> Iterator[tuple[str, str]]:
    """Yield pairs of a later and an earlier index, or of an added and a deleted key."""
    if isinstance(before, list) and isinstance(after, list):
        yield from ((str(new), str(old)) for new, old in matching_items(before, after).items())
    elif isinstance(before, dict) and isinstance(after, dict):
        yield from renamed_members(before, after, ValueKeys()).items()


def _member(container: Json, step: str) -> Json:
    if isinstance(container, list):
        return container[int(step)]
    assert isinstance(container, dict)
    return container[step]


def leaf_pointers(value: Json, pointer: str) -> Iterator[str]:
    """Yield the pointers of all scalars and empty containers in the value at a pointer.

    >>> list(leaf_pointers({"a": [1, {}], "b/c": None}, "/x"))
    ['/x/a/0', '/x/a/1', '/x/b~1c']
    """
    if isinstance(value, dict) and value:
        for key, member in value.items():
            yield from leaf_pointers(member, f"{pointer}/{escape_token(key)}")
    elif isinstance(value, list) and value:
        for n, item in enumerate(value):
            yield from leaf_pointers(item, f"{pointer}/{n}")
    else:
        yield pointer
