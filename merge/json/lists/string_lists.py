"""Tell when a list of distinct strings, such as tags or file names, may merge like records.

Idea.        diff3 matches the strings (see plain_lists.py). Where both sides only inserted some,
             free_order.py settles their order.
             Replicas that merge the same insertions in different orders seem to have moved them.
             To diff3, a move is a deletion, so it would conflict with the next insertion. In that
             case, each string is known by its value instead.
Invariant.   A deletion or an edit next to another change is a conflict, as in diff3.
Cost.        Linear in the size of the lists.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence
from typing import NamedTuple

from pyvcs.merge.json.lists.plain_lists import Values
from pyvcs.merge.json.value import Json


class _Gap(NamedTuple):
    """The room between two strings that all versions have. The ends of a list are None."""

    above: Hashable
    below: Hashable


def are_distinct_strings(versions: Sequence[list[Json]]) -> bool:
    """Return whether lists have only strings, each once, which aren't the lines of a text."""
    items = (item for version in versions for item in version)
    if not all(isinstance(item, str) and not item.endswith("\n") for item in items):
        return False
    return all(len(set(version)) == len(version) for version in versions)


def may_match_by_value(versions: Sequence[Values]) -> bool:
    """Return whether the sides add different strings, and delete none next to another change.

    >>> may_match_by_value(["xmab", "mbay", "xmabz"]), may_match_by_value(["mab", "mabz", "ma"])
    (True, False)
    """
    base, ours, theirs = map(set, versions)
    if not base.issuperset(ours & theirs):
        return False  # One `-v` can't serve the new values of both sides.
    kept = base & ours & theirs
    in_base, in_ours, in_theirs = (_strings_by_gap(values, kept) for values in versions)
    for strings in (*in_ours.values(), *in_theirs.values()):
        adds = not base.issuperset(strings)
        keeps_a_deleted_one = not base.isdisjoint(strings)
        if adds and keeps_a_deleted_one:
            return False
    for gap, deleted in in_base.items():
        # A side lacks the gap if it has moved one of its ends.
        our_strings, their_strings = in_ours.get(gap), in_theirs.get(gap)
        is_one_change = deleted in (our_strings, their_strings)
        is_same_change = our_strings is not None and our_strings == their_strings
        if deleted and not (is_one_change or is_same_change):
            return False
    return True


def _strings_by_gap(values: Values, kept: Collection[Hashable]) -> dict[_Gap, list[Hashable]]:
    """Return what a version has between each two neighbours among the `kept` strings."""
    gaps: dict[_Gap, list[Hashable]] = {}
    above: Hashable = None
    between: list[Hashable] = []
    for value in values:
        if value in kept:
            gaps[_Gap(above, value)] = between
            above, between = value, []
        else:
            between.append(value)
    gaps[_Gap(above, None)] = between
    return gaps
