"""Lists of distinct strings, such as tags or file names: what both sides insert stays.

Idea.        diff3 matches the strings (see plain_lists.py). Where both sides only inserted some,
             free_order.py settles their order, unless two of them look like one thing.
             Replicas that merge the same insertions in different orders seem to have moved them.
             To diff3, a move is a deletion, so it would conflict with the next insertion. In that
             case, each string is known by its value instead.
Invariant.   A deletion or an edit next to another change is a conflict, as in diff3.
Cost.        Linear in the size of the lists.
Not handled. Two forms of one thing with different names, such as `-O2` and `-O3`. Declare the rule
             `ordered` or `strict` to be asked about those.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Hashable, Iterable, Sequence
from string import ascii_lowercase, ascii_uppercase
from typing import TypeAlias

from pyvcs.merge.json.value import Json

_Names: TypeAlias = Sequence[Hashable]
_Gaps: TypeAlias = dict[tuple[Hashable, Hashable], list[Hashable]]
"""The strings between each two kept ones, by these two. The ends of a list are None."""

_LOWER = str.maketrans(ascii_uppercase, ascii_lowercase)
_NAME = re.compile(r"(?!\d)[\w./@-]+?(?= ?[~!]?[=<>]|[:@][v^~]?\d)", re.ASCII)


def are_distinct_strings(versions: Sequence[list[Json]]) -> bool:
    """Return whether lists have only strings, each once, which aren't the lines of a text."""
    items = (item for version in versions for item in version)
    if not all(isinstance(item, str) and not item.endswith("\n") for item in items):
        return False
    return all(len(set(version)) == len(version) for version in versions)


def share_a_name(ours: Iterable[str], theirs: Iterable[str]) -> bool:
    """Return whether a string of each side names one thing, perhaps with another value.

    The name is the word before a value or a version, or else the whole string. Case doesn't count.

    >>> share_a_name(["--level=1"], ["--level=2"]), share_a_name(["Flask"], ["flask>=2"])
    (True, True)
    >>> share_a_name(["node:18"], ["node:20"]), share_a_name(["user:read"], ["user:write"])
    (True, False)
    """
    return not set(map(_name, ours)).isdisjoint(map(_name, theirs))


def _name(text: str) -> str:
    match = _NAME.match(text)
    return (match[0] if match else text).translate(_LOWER)


def is_option(item: Json) -> bool:
    """Return whether an item is an option of a command, so that the next one may be its value."""
    return isinstance(item, str) and item.startswith("-")


def may_match_by_value(versions: Sequence[_Names]) -> bool:
    """Return whether the sides add different strings, and delete none next to another change.

    >>> may_match_by_value(["xmab", "mbay", "xmabz"]), may_match_by_value(["mab", "mabz", "ma"])
    (True, False)
    """
    base, ours, theirs = map(set, versions)
    if not base.issuperset(ours & theirs):
        return False  # One `-v` can't serve the new values of both sides.
    kept = base & ours & theirs
    base_gaps, our_gaps, their_gaps = (_gaps(names, kept) for names in versions)
    for between in (*our_gaps.values(), *their_gaps.values()):
        if 0 < len(base.intersection(between)) < len(between):
            return False  # This side added a string next to one that the other side deleted.
    for ends, deleted in base_gaps.items():
        sides = our_gaps.get(ends), their_gaps.get(ends)  # None if a side has moved one end
        is_same_change = sides[0] is not None and sides[0] == sides[1]
        if deleted and deleted not in sides and not is_same_change:
            return False
    return True


def _gaps(names: _Names, kept: Collection[Hashable]) -> _Gaps:
    gaps: _Gaps = {}
    previous: Hashable = None
    between: list[Hashable] = []
    for name in (*names, None):
        if name is None or name in kept:
            gaps[previous, name] = between
            previous, between = name, []
        else:
            between.append(name)
    return gaps
