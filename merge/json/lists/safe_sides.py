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
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_conflict import ValueConflicts, take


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
