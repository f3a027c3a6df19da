"""Check that taking a side in the conflicts of a list neither drops nor doubles a record.

Idea.        Take ours in all conflicts, and count equal records; then do the same for theirs. If a
             count is wrong, the caller replaces these conflicts by one about the whole list. Its
             sides are the lists that people wrote, plus those edits of the other side that lie
             between untouched records. So a false alarm only makes a conflict larger.
Invariant.   A record that each version has exactly once is on each side. A record that no version
             has twice is on no side twice.
Cost.        Linear in the size of a list that has conflicts.
Not handled. Two different forms of one record, and taking different sides in different conflicts.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Sequence

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.matching import (
    Items,
    Lists,
    Matching,
    as_list,
    changed_items,
    match_records,
)
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_conflict import ValueConflicts, take
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind


def has_safe_sides(
    merged: list[Json], conflicts: ValueConflicts, versions: Sequence[list[Json]], keys: ValueKeys
) -> bool:
    """Return whether the invariant holds. The paths of the `conflicts` start at the list."""
    base, ours, theirs = (Counter(map(keys.of, version)) for version in versions)
    repeated = _repeated(base) | _repeated(ours) | _repeated(theirs)
    required = (base.keys() & ours.keys() & theirs.keys()) - repeated
    # An order drops and doubles nothing, and applying each one would cost a pass over the list.
    about_values = [conflict for conflict in conflicts if not conflict.is_order]
    for side in (0, 1):
        taken = take(merged, [(conflict, conflict.sides[side]) for conflict in about_values])
        assert isinstance(taken, list)
        counts = Counter(map(keys.of, taken))
        dropped = required - counts.keys()
        doubled = _repeated(counts) - repeated
        if dropped or doubled:
            return False
    return True


def _repeated(counts: Counter[Hashable]) -> set[Hashable]:
    return {record for record, times in counts.items() if times > 1}


def merge_only_isolated_edits(merge: ValueMerge, path: Path, lists: Lists) -> list[Json] | None:
    """Add one conflict about a whole list, in which both sides have all its isolated edits.

    Returns the side to show, or None if the list has no such edits.
    """
    if not merge.rule_at(path).has_positions:
        return None
    matching = match_records(merge, path, lists)
    edits = _isolated_edits(matching)
    if not edits:
        return None
    base, ours, theirs = (as_list(merge, matching, each | edits) for each in matching.versions)
    merge.add_conflict(ConflictKind.VALUE, path, base, ours, theirs)
    return merge.shown(ours, theirs)


def _isolated_edits(matching: Matching) -> Items:
    """Return the records that only one side edited, and whose neighbours nobody touched.

    Such an edit belongs to its record, however the rest of the list is matched.
    """
    base, ours, theirs = matching.versions
    our_changes, their_changes = changed_items(base, ours), changed_items(base, theirs)
    touched = our_changes | their_changes
    candidates = (our_changes ^ their_changes) - matching.naming.ambiguous
    in_base, in_ours, in_theirs = map(_neighbours, matching.versions)
    edits: Items = {}
    for name, neighbours in in_base.items():
        has_stayed = neighbours == in_ours.get(name) == in_theirs.get(name)
        if name in candidates and has_stayed and touched.isdisjoint(neighbours):
            edits[name] = ours[name] if name in our_changes else theirs[name]
    return edits


def _neighbours(items: Items) -> dict[Hashable, tuple[Hashable, Hashable]]:
    """Return the names before and after each item. None stands for an end of the list."""
    padded = [None, *items, None]
    return {name: (padded[index], padded[index + 2]) for index, name in enumerate(items)}
