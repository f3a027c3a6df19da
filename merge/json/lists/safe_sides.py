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
from collections.abc import Sequence

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_conflict import ValueConflicts, take


def has_safe_sides(
    merged: list[Json], conflicts: ValueConflicts, versions: Sequence[list[Json]], keys: ValueKeys
) -> bool:
    """Return whether the invariant holds. The paths of the `conflicts` start at the list."""
    counts = [Counter(map(keys.of, version)) for version in versions]
    repeated = {record for count in counts for record, times in count.items() if times > 1}
    required = set.intersection(*map(set, counts)) - repeated
    for side in (0, 1):
        taken = take(merged, [(conflict, conflict.sides[side]) for conflict in conflicts])
        assert isinstance(taken, list)
        count = Counter(map(keys.of, taken))
        doubled = {record for record, times in count.items() if times > 1} - repeated
        if doubled or not required <= count.keys():
            return False
    return True
