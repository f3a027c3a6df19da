"""Match the items of three lists of distinct strings, such as tags, ids or file names.

Idea.        Like a row of a table, a string is the same item wherever it stands. So all deletions
             and additions apply, unless the sides disagree about what replaces a string that both
             have removed. A new string may replace an old one if it has one of its neighbours, or
             its name, as `tea==2` has that of `tea==1`.
Invariant.   Only strings near one that both sides removed, or both added, are ambiguous.
Cost.        Linear in the size of the lists.
Not handled. Strings that belong to their neighbours, in a command that has no option.
"""

from collections import defaultdict
from collections.abc import Collection, Hashable, Sequence
from typing import Literal, NamedTuple, TypeGuard

from pyvcs.merge.json.items.lookalikes import name_in
from pyvcs.merge.json.items.name_items import ItemNames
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
    names: list[Sequence[Hashable]] = [base]
    ambiguous: set[Hashable] = set()
    for side, opposite in ((ours, theirs), (theirs, ours)):
        name_of = _names(side, opposite)
        names.append([name_of.get(string, string) for string in side.strings])
        disputed = _rival_replacements(side, opposite) | _partly_equal_additions(side, opposite)
        ambiguous.update(name_of.get(string, string) for string in disputed)
    return ItemNames(names, ambiguous=frozenset(ambiguous))


class _Trait(NamedTuple):
    """What changed strings can have in common: a name, or an unchanged neighbour.

    The `string` is None for the start or the end of the list.
    """

    relation: Literal["named", "after", "before"]
    string: str | None


class _Side:
    """What a side did to the strings of base.

    Added strings may replace the removed ones that have the same trait. If they follow the same
    neighbour, and are equally many, `edits` maps each new string to its old one.
    """

    def __init__(self, base: Sequence[str], strings: Sequence[str]) -> None:
        self.strings = strings
        self.removed = set(base).difference(strings)
        self.added = set(strings).difference(base)
        self.removed_by_trait = _by_trait(base, self.removed)
        self.added_by_trait = _by_trait(strings, self.added)
        self.edits: dict[str, str] = {}
        for trait, old in self.removed_by_trait.items():
            new = self.added_by_trait.get(trait, [])
            if trait.relation == "after" and len(new) == len(old):
                self.edits.update(zip(new, old, strict=True))


def _by_trait(strings: Sequence[str], changed: Collection[str]) -> dict[_Trait, list[str]]:
    """Group the `changed` strings in three ways: by name, and by each unchanged neighbour."""
    groups: dict[_Trait, list[str]] = defaultdict(list)
    for string in changed:
        groups[_Trait("named", name_in(string))].append(string)
    for start, in_order in (
        (_Trait("after", None), strings),
        (_Trait("before", None), strings[::-1]),
    ):
        trait = start
        for string in in_order:
            if string in changed:
                groups[trait].append(string)
            else:
                trait = _Trait(start.relation, string)
    return dict(groups)


def _names(side: _Side, opposite: _Side) -> dict[str, str]:
    """Map those new strings of a side that count as edits to their strings of base.

    If the opposite side adds the same string, or a look-alike, the two have to meet as new items.
    The exception is `tea==2` against `tea==3`, if both sides removed `tea==1`: that is one item.
    """
    added_names = set(map(name_in, opposite.added))
    return {
        new: old
        for new, old in side.edits.items()
        if name_in(new) not in added_names
        or (old in opposite.removed and new not in opposite.added)
    }


def _rival_replacements(side: _Side, opposite: _Side) -> set[str]:
    """Return old strings that both sides removed, with what only this side may have put there."""
    equal_edits = side.edits.items() & opposite.edits.items()
    unsettled = (side.removed & opposite.removed) - {old for _, old in equal_edits}
    disputed: set[str] = set()
    for trait, new in side.added_by_trait.items():
        old = side.removed_by_trait.get(trait, [])
        if not unsettled.isdisjoint(old) and not opposite.added.issuperset(new):
            disputed.update(old, new)
    return disputed


def _partly_equal_additions(side: _Side, opposite: _Side) -> set[str]:
    """Return the additions at a place where the sides add a shared string, and each one its own.

    Both may have copied one change, of which a side has then replaced a part.
    """
    disputed: set[str] = set()
    for trait, new in side.added_by_trait.items():
        own, other = set(new), set(opposite.added_by_trait.get(trait, []))
        if own & other and own - opposite.added and other - side.added:
            disputed |= own
    return disputed
