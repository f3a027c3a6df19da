"""Match the items of three lists of distinct strings, such as tags, ids or file names.

Idea.        Like a row of a table, a string is the same item wherever it stands. So all deletions
             and additions apply, unless the sides disagree about what replaces a string that both
             have removed. A new string may replace an old one if it has one of its neighbours, or
             its name, as `tea==2` has that of `tea==1`.
Invariant.   Only what stands beside a string that both sides removed, or both added, is ambiguous.
Cost.        Linear in the size of the lists.
Not handled. Strings that belong to their neighbours, in a command that has no option.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Sequence
from typing import TypeGuard

from pyvcs.merge.json.lists.lookalikes import name_in
from pyvcs.merge.json.lists.name_items import ItemNames
from pyvcs.merge.json.value import Json


def are_distinct_strings(versions: Sequence[Sequence[Json]]) -> TypeGuard[Sequence[Sequence[str]]]:
    """Return whether lists have only strings, each once, which aren't the lines of a text."""
    items = (item for version in versions for item in version)
    if not all(isinstance(item, str) and not item.endswith("\n") for item in items):
        return False
    return all(len(set(version)) == len(version) for version in versions)


def name_strings(versions: Sequence[Sequence[str]]) -> ItemNames:
    """Name each string by itself, or by the string of base of which it is an edit.

    >>> name_strings(["abc", "xbc", "acy"]).names
    ['abc', ['a', 'b', 'c'], ['a', 'c', 'y']]
    >>> sorted(name_strings(["abc", "xybc", "bz"]).ambiguous)
    ['a', 'x', 'y']
    """
    base, our_strings, their_strings = versions
    ours, theirs = _Side(base, our_strings), _Side(base, their_strings)
    both_removed = ours.removed & theirs.removed
    unsettled = both_removed - {old for _, old in ours.edits.items() & theirs.edits.items()}
    names: list[Sequence[Hashable]] = [base]
    ambiguous: set[Hashable] = set()
    for side, opposite in ((ours, theirs), (theirs, ours)):
        # If the other side adds the same string, or a look-alike, the two have to meet as new ones.
        rivals = set(map(name_in, opposite.added))
        edits = {
            new: old
            for new, old in side.edits.items()
            if name_in(new) not in rivals or (old in both_removed and new not in opposite.added)
        }
        names.append([edits.get(string, string) for string in side.strings])
        for old_run, new_run in side.replacements:
            if not unsettled.isdisjoint(old_run) and not opposite.added.issuperset(new_run):
                ambiguous.update(old_run, (edits.get(new, new) for new in new_run))
        for trait, run in side.new_groups.items():
            own, other = set(run), set(opposite.new_groups.get(trait, ()))
            if own & other and own - opposite.added and other - side.added:
                # Both have copied one change, and a side may then have replaced a part of it.
                ambiguous.update(edits.get(new, new) for new in run)
    return ItemNames(names, ambiguous=frozenset(ambiguous))


class _Side:
    """What a side did to the strings of base.

    `replacements` has pairs of removed strings and the added ones that may stand for them. If these
    are as many, and follow the same neighbour, `edits` maps each new string to its old one.
    """

    def __init__(self, base: Sequence[str], strings: Sequence[str]) -> None:
        self.strings = strings
        self.removed, self.added = set(base).difference(strings), set(strings).difference(base)
        old, new = _groups(base, self.removed), _groups(strings, self.added)
        self.new_groups = new
        self.replacements = [(old[trait], new[trait]) for trait in old if trait in new]
        self.edits: dict[str, str] = {}
        for trait, run in old.items():
            if trait[0] == "after" and len(new.get(trait, ())) == len(run):
                self.edits.update(zip(new[trait], run, strict=True))


def _groups(
    strings: Sequence[str], changed: Collection[str]
) -> dict[tuple[str, str | None], list[str]]:
    """Group the `changed` strings in three ways: by name, and by each unchanged neighbour."""
    groups: dict[tuple[str, str | None], list[str]] = defaultdict(list)
    for string in changed:
        groups["named", name_in(string)].append(string)
    for relation, in_order in (("after", strings), ("before", strings[::-1])):
        neighbour = None
        for string in in_order:
            if string in changed:
                groups[relation, neighbour].append(string)
            else:
                neighbour = string
    return groups
