"""Check that taking a side in the conflicts of a list neither drops nor doubles a record.

Idea.        Take ours in all conflicts, and count equal records; then do the same for theirs. If a
             count is wrong, the caller replaces these conflicts by one about the whole list. Its
             sides are the lists that people wrote. So a false alarm only makes a conflict larger.
Invariant.   A record that each version has exactly once is on each side. A record that no version
             has twice is on no side twice. A record without an id may have been edited, so its
             strings stand for it: one that each version has exactly once is on each side.
Cost.        Linear in the size of a list that has conflicts.
Not handled. Two different forms of one record, an edited record without a string of its own, and
             taking different sides in different conflicts.
"""

from collections import Counter
from collections.abc import Hashable, Sequence

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import item_ids
from pyvcs.merge.json.value import Json, members_of
from pyvcs.merge.json.value_conflict import ValueConflicts, choices_of, take
from pyvcs.merge.json.value_rules import ItemIdentity


def has_safe_sides(
    merged: list[Json],
    conflicts: ValueConflicts,
    versions: Sequence[list[Json]],
    keys: ValueKeys,
    identity: ItemIdentity | None,
) -> bool:
    """Return whether the invariant holds. The paths of the `conflicts` start at the list."""
    base, ours, theirs = (Counter(map(keys.of, version)) for version in versions)
    repeated = _repeated(base) | _repeated(ours) | _repeated(theirs)
    required = (base.keys() & ours.keys() & theirs.keys()) - repeated
    required_strings = _identifying_strings(versions, keys, identity)
    # An order drops and doubles nothing, and applying each one would cost a pass over the list.
    about_values = [conflict for conflict in conflicts if not conflict.is_order]
    for choices in choices_of(about_values).heads:
        taken = take(merged, choices)
        assert isinstance(taken, list)
        counts = Counter(map(keys.of, taken))
        dropped = required - counts.keys()
        doubled = _repeated(counts) - repeated
        if dropped or doubled:
            return False
        if required_strings and not required_strings.issubset(_count_strings(taken)):
            return False
    return True


def _identifying_strings(
    versions: Sequence[list[Json]], keys: ValueKeys, identity: ItemIdentity | None
) -> set[Hashable]:
    """Return the strings that each version has exactly once, unless all records have ids."""
    if all(None not in ids for ids in item_ids(versions, keys, identity)):
        return set()
    base, ours, theirs = map(_count_strings, versions)
    return {string for string in base if base[string] == ours[string] == theirs[string] == 1}


def _count_strings(items: list[Json]) -> Counter[Hashable]:
    """Count the top-level strings of some records, each with its key, or its index in a list."""
    return Counter(
        (key, member)
        for item in items
        if isinstance(item, (dict, list))
        for key, member in members_of(item)
        if isinstance(member, str)
    )


def _repeated(counts: Counter[Hashable]) -> set[Hashable]:
    return {record for record, times in counts.items() if times > 1}
