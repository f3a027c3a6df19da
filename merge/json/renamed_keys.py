"""Find the keys that one side renamed, while the other deleted them or chose another name.

Idea.        Key by key, two renames are one deletion and two additions, so both new keys would
             stay. We take a new key for a renamed one if it has the value of a key that both sides
             removed, and no other key has that value.
Cost.        Linear in the members of an object from which both sides removed a key.
Not handled. A key whose value changed, too, or is not unique in its object.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Mapping
from typing import TypeVar

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json

Key = TypeVar("Key", bound=Hashable)

_COMMON_VALUES = (None, "", "true", "false")
"""Values that say nothing about their key. In `DEBUG=true`, a boolean is a string."""


def disputed_renames(
    *, base: Mapping[Key, Json], ours: Mapping[Key, Json], theirs: Mapping[Key, Json]
) -> dict[Key, Key]:
    """Return the old key for each new key of a string or number that only one side chose.

    >>> disputed_renames(base={"stop": 1}, ours={"cancel": 1}, theirs={"abort": 1, "go": 2})
    {'cancel': 'stop', 'abort': 'stop'}
    """
    removed = base.keys() - ours.keys() - theirs.keys()
    if not removed:
        return {}
    keys = ValueKeys()
    old_keys = _by_unique_value(base, keys)
    added_by_one = (ours.keys() ^ theirs.keys()) - base.keys()
    return {
        key: old_keys[value]
        for side in (ours, theirs)
        for value, key in _by_unique_value(side, keys).items()
        if key in added_by_one and value in old_keys and old_keys[value] in removed
    }


def _by_unique_value(members: Mapping[Key, Json], keys: ValueKeys) -> dict[Hashable, Key]:
    """Return the keys by their values. Containers are left to lists/doubled_items.py."""
    values = {
        key: keys.of(value)
        for key, value in members.items()
        if value not in _COMMON_VALUES and not isinstance(value, (bool, dict, list))
    }
    counts = Counter(values.values())
    return {value: key for key, value in values.items() if counts[value] == 1}
