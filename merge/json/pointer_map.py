"""Find the place in one document that corresponds to a pointer into a similar one."""

from itertools import count

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.sequence.diff import diff


class PointerMap:
    """Translates pointers into the document `before` to pointers that exist in `after`.

    An item leads to itself, or else to what stands in its place. A key that is gone leads to the
    only member that has changed, as after a rename. Failing that, the result names the list or
    object around it. Each list is compared only once.

    >>> pointers = PointerMap(before=["a", {"n": 1}, "z"], after=["a", "b", {"n": 1}])
    >>> pointers.follow("/1/n"), pointers.follow("/2")
    ('/2/n', '')
    """

    def __init__(self, *, before: Json, after: Json) -> None:
        self._before, self._after = before, after
        self._indices: dict[tuple[str, ...], dict[str, int]] = {}

    def follow(self, pointer: str) -> str:
        """Return the pointer into `after`."""
        steps = tuple(split_pointer(pointer))
        before, after = self._before, self._after
        path: Path = ()
        for depth, step in enumerate(steps):
            if isinstance(before, dict) and isinstance(after, dict):
                if step not in before or step not in after:
                    path = (*path, *_heir(before, after))
                    break
                before, after, path = before[step], after[step], (*path, step)
            elif isinstance(before, list) and isinstance(after, list):
                if steps[:depth] not in self._indices:
                    self._indices[steps[:depth]] = _new_indices(before, after)
                index = self._indices[steps[:depth]].get(step)
                if index is None:
                    break
                before, after, path = before[int(step)], after[index], (*path, index)
            else:
                break
        return join_pointer(path)


def _heir(before: dict[str, Json], after: dict[str, Json]) -> Path:
    """Return the step to the only member that is new or changed, or no step."""
    changed = [key for key in after if not equal_values(before.get(key, ABSENT), after[key])]
    return tuple(changed) if len(changed) == 1 else ()


def _new_indices(before: list[Json], after: list[Json]) -> dict[str, int]:
    """Map the step to each item to its index in `after`, or to that of its replacement."""
    keys = ValueKeys()
    indices: dict[int, int] = {}
    old = new = 0
    for hunk in diff(list(map(keys.of, before)), list(map(keys.of, after))):
        indices.update(zip(range(old, hunk.base_start), count(new)))
        new += hunk.base_start - old
        if hunk.added:
            for offset in range(len(hunk.removed)):
                indices[hunk.base_start + offset] = new + min(offset, len(hunk.added) - 1)
        old, new = hunk.base_start + len(hunk.removed), new + len(hunk.added)
    indices.update(zip(range(old, len(before)), count(new)))
    return {str(index): new_index for index, new_index in indices.items()}
