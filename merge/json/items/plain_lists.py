"""Match the items of three lists of plain values with diff3.

Idea.        diff3 cuts the lists into chunks. A chunk that both sides changed is in conflict,
             because neighbours may belong together, like an option and its value. If the items are
             known to be independent, it is settled if the sides edited different items in it, or
             if one side made all edits of the other one. If a value repeats, it is unclear which
             item was edited, unless the positions confirm it.
Invariant.   Strings and numbers match by the same rules. Whichever side is taken, a value that all
             versions have once is there once.
Cost.        diff3, and two diffs of each chunk whose length has changed.
Result.      Names for the items, as `name_items` gives them for records.
Source.      Khanna, Kunal, Pierce, A Formal Investigation of Diff3, FSTTCS 2007.
Not handled. A move is a deletion and an insertion. If the other side has changed the item, or one
             of its two positions is in conflict, the whole list is in conflict.
"""

from collections import Counter
from collections.abc import Hashable, Sequence
from typing import NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.name_items import ItemNames
from pyvcs.merge.json.value import Json
from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.diff import diff
from pyvcs.merge.sequence.diff3 import diff3

type Values = Sequence[Hashable]
"""The items of one version of a list, in a form that can be compared and hashed."""

type Edits = dict[Hashable, Values]
"""The names of the items that a side changed, deleted or added.

Where the side replaced something, the name maps to the whole replacement, and else to nothing.
"""


class _NewItem(NamedTuple):
    """The name of an added item. If both sides add a value at one position, it gets one name."""

    base_index: int
    value: Hashable
    occurrence: int


class _ChunkSide(NamedTuple):
    """The names of the items that one side has in a chunk, and its edits there."""

    names: list[Hashable]
    edits: Edits


def is_plain(lists: Sequence[list[Json]]) -> bool:
    """Return whether no version has an object or a list as an item."""
    return not any(isinstance(item, (dict, list)) for items in lists for item in items)


def comparable(lists: Sequence[list[Json]], keys: ValueKeys) -> list[Values]:
    """Return the lists with items that compare as in JSON, where `true` is not 1."""
    return [[keys.of(item) for item in items] for items in lists]


def has_repeats(versions: Sequence[Values]) -> bool:
    """Return whether one of the versions has a value twice."""
    return any(len(set(values)) < len(values) for values in versions)


def have_one_length(versions: Sequence[Sequence[object]]) -> bool:
    """Return whether all versions have the same number of items."""
    return len({len(items) for items in versions}) == 1


def may_be_vectors(versions: Sequence[Values]) -> bool:
    """Return whether it is plausible to merge base, ours and theirs by position, like [x, y, z].

    They need one length. If an index conflicts and no value repeats, the items have just shifted.

    >>> may_be_vectors(["abc", "bcd", "axc"]), may_be_vectors(["abb", "bbd", "axb"])
    (False, True)
    """
    if not have_one_length(versions):
        return False
    positions_conflict = any(len(set(values)) == 3 for values in zip(*versions, strict=True))
    return has_repeats(versions) or not positions_conflict


def name_values(versions: Sequence[Values], *, item_by_item: bool) -> ItemNames | None:
    """Return names for the items of base, ours and theirs, or None if the whole lists conflict.

    The `ambiguous` names are those of the chunks that stay in conflict. With `item_by_item`, the
    sides may edit different items of one chunk.

    >>> name_values(["abc", "xb", "ybc"], item_by_item=True).ambiguous
    frozenset({0})
    """
    base, ours, theirs = versions
    has_lookalikes = has_repeats(versions) and not may_be_vectors(versions)
    our_names: list[Hashable] = []
    their_names: list[Hashable] = []
    in_conflict: set[Hashable] = set()
    start = 0
    for chunk in diff3(base=base, ours=ours, theirs=theirs).chunks:
        our_side = _read_side(chunk, chunk.ours, start)
        their_side = _read_side(chunk, chunk.theirs, start)
        our_names += our_side.names
        their_names += their_side.names
        end = start + len(chunk.base)
        both_changed_it = chunk.is_conflict and len(chunk.base) > 0
        is_unclear = both_changed_it and (has_lookalikes or not item_by_item)
        if is_unclear or not _can_combine(our_side.edits, their_side.edits):
            in_conflict.update(range(start, end), our_side.names, their_side.names)
        start = end
    names = [range(len(base)), our_names, their_names]
    naming = ItemNames(names, ambiguous=frozenset(in_conflict))
    return None if _splits_a_move(versions, naming) else naming


def _read_side(chunk: Chunk[Hashable], side: Values, start: int) -> _ChunkSide:
    """Find out what one side did in a chunk that begins at the index `start` of base.

    Items that replace as many items are edits of these, and keep their names.
    """
    names: list[Hashable] = list(range(start, start + len(chunk.base)))
    edits: Edits = {}
    if side == chunk.base:
        return _ChunkSide(names, edits)
    if not have_one_length([chunk.base, chunk.ours, chunk.theirs]):
        for hunk in reversed(diff(chunk.base, side)):  # backwards, so that indices stay valid
            if len(hunk.removed) == len(hunk.added):
                continue
            removed = slice(hunk.base_start, hunk.base_start + len(hunk.removed))
            added = _new_names(hunk.added, start + hunk.base_start)
            replacement = hunk.added if hunk.removed else ()
            edits.update(dict.fromkeys(names[removed] + added, replacement))
            names[removed] = added
    for name, value in zip(names, side, strict=True):
        if isinstance(name, int) and chunk.base[name - start] != value:
            edits[name] = (value,)
    return _ChunkSide(names, edits)


def _new_names(values: Values, base_index: int) -> list[Hashable]:
    """Return names for the values that a side inserted before an index of base."""
    seen: Counter[Hashable] = Counter()
    names: list[Hashable] = []
    for value in values:
        names.append(_NewItem(base_index, value, seen[value]))
        seen[value] += 1
    return names


def _can_combine(ours: Edits, theirs: Edits) -> bool:
    """Return whether the sides edited different items, or one made all edits of the other.

    Edits that are only partly the same must conflict. Otherwise, the new options `-v /data` and
    `-v /logs` would share one `-v`.
    """
    if ours.keys().isdisjoint(theirs):
        return True
    return ours.items() <= theirs.items() or theirs.items() <= ours.items()


def _splits_a_move(versions: Sequence[Values], naming: ItemNames) -> bool:
    """Return whether a side moved a value that the other changed, or into or out of a conflict.

    A resolution could then keep only one half of the move, and so lose or double the value.
    """
    repeated: set[Hashable] = set()
    names_by_value = []
    for values, names in zip(versions, naming.names, strict=True):
        repeated.update(value for value, times in Counter(values).items() if times > 1)
        names_by_value.append(dict(zip(values, names, strict=True)))
    base, ours, theirs = names_by_value
    for side, opposite in ((ours, theirs), (theirs, ours)):
        for value, old_name in base.items():
            new_name = side.get(value, old_name)
            if new_name == old_name or value in repeated:
                continue
            is_contradicted = opposite.get(value) not in (old_name, new_name)
            if is_contradicted or not naming.ambiguous.isdisjoint((old_name, new_name)):
                return True
    return False
