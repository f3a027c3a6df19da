"""Find the keys that one side renamed, while the other edited, deleted or renamed them, too.

Idea.        Key by key, two renames are one deletion and two additions, so both new keys would
             stay. We take a new key for a renamed one if it has the value of a key that both sides
             removed, and no other key has that value. Likewise, a rename and an edit would be an
             addition, and an edit of a deleted key, so the edit could only stay under the old name.
Cost.        Linear in the members of an object from which a side removed a key.
Not handled. A key whose value changed, too, or is not unique in its object.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.value import Json, SideValue
from pyvcs.merge.result import ConflictKind

_COMMON_VALUES = (None, "", "true", "false")
"""Values that say nothing about their key. In `DEBUG=true`, a boolean is a string."""


def disputed_renames[Key: Hashable](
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


def renamed_and_edited(
    *, base: dict[str, Json], renamer: dict[str, Json], editor: dict[str, Json]
) -> dict[str, str]:
    """Return the old key for each key that one side only renamed, while the other edited its value.

    >>> renamed_and_edited(base={"pay": "Pay"}, renamer={"buy": "Pay"}, editor={"pay": "Pay now"})
    {'buy': 'pay'}
    """
    removed = (base.keys() - renamer.keys()) & editor.keys()
    edited = {key for key in removed if not equal_values(base[key], editor[key])}
    if not edited:
        return {}
    keys = ValueKeys()
    kept = base.keys() & renamer.keys()
    old_keys, new_keys = (_by_signs(members, kept, keys) for members in (base, renamer))
    renames = {}
    for sign, (old, *other_old_keys) in old_keys.items():
        candidates = new_keys.get(sign, [])
        if old in edited and not other_old_keys and len(candidates) == 1:
            renames[candidates[0]] = old
    return {new: old for new, old in renames.items() if new not in editor}


def is_edit_of_renamed_key(kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict is about such an edit: only then has a side left a value as it was.

    In a list, a side may equal the base because the other side has made all undisputed changes.
    """
    has_records = isinstance(base, list) and any(isinstance(item, dict) for item in base)
    is_about_a_value = kind is ConflictKind.VALUE and not has_records
    return is_about_a_value and any(equal_values(base, side) for side in sides)


def _by_signs(
    members: dict[str, Json], kept: Collection[str], keys: ValueKeys
) -> dict[Hashable, list[str]]:
    """Return the keys that aren't `kept` by the signs that would show them to be renamed.

    One sign is a value together with its position. Another is the value alone, unless it is common.
    A container that a kept key has, too, may be a template for new ones, so it is no sign.
    """
    templates = {keys.of(members[key]) for key in kept if isinstance(members[key], (dict, list))}
    by_sign: dict[Hashable, list[str]] = defaultdict(list)
    above, distance = None, 0
    for key, value in members.items():
        if key in kept:
            above, distance = key, 0
            continue
        distance += 1
        if keys.of(value) in templates:
            continue
        by_sign[keys.of(value), above, distance].append(key)
        if value not in _COMMON_VALUES and not isinstance(value, bool):
            by_sign[keys.of(value), None, 0].append(key)
    return by_sign


def _by_unique_value[Key: Hashable](
    members: Mapping[Key, Json], keys: ValueKeys
) -> dict[Hashable, Key]:
    """Return the keys by their values. Containers are left to lists/doubled_items.py."""
    values = {
        key: keys.of(value)
        for key, value in members.items()
        if value not in _COMMON_VALUES and not isinstance(value, (bool, dict, list))
    }
    counts = Counter(values.values())
    return {value: key for key, value in values.items() if counts[value] == 1}
