"""Limit how much a Python value grows because it has the same object in many places.

PyYAML loads an alias as another reference to one object. Nine lists, each with nine aliases of the
one before, take 400 bytes, but a merge or a save would visit 400 million values.
"""

from itertools import chain

from pyvcs.merge.json.value import MAX_DEPTH

MAX_REPEATED_VALUES = 2_000_000
"""How many values the second and later references to objects may add, all together."""

CHARACTERS_PER_VALUE = 32
"""A string counts once more for so many characters. Python shares short ones by itself."""


def has_too_many_repeats(value: object) -> bool:
    """Return whether a value exceeds MAX_REPEATED_VALUES. Each object is visited only once.

    >>> has_too_many_repeats([[0] * 1_000] * 1_000), has_too_many_repeats([[0] * 1_000] * 3_000)
    (False, True)
    """
    sizes: dict[int, int] = {}
    repeated = 0

    def values_within(item: object, depth: int) -> int:
        nonlocal repeated
        if id(item) in sizes:
            repeated += sizes[id(item)]
            return sizes[id(item)]
        size = 0
        if isinstance(item, str):
            size = len(item) // CHARACTERS_PER_VALUE
        elif isinstance(item, (dict, list, tuple)) and depth <= MAX_DEPTH:
            sizes[id(item)] = 0  # It may contain itself.
            members = chain(item, item.values()) if isinstance(item, dict) else item
            size = len(item) + sum(values_within(member, depth + 1) for member in members)
        if size:
            sizes[id(item)] = size
        return size

    values_within(value, 0)
    return repeated > MAX_REPEATED_VALUES
