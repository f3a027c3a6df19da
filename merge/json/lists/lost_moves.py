"""Find the moves within a list that a merge would lose, so that they become conflicts.

Idea.        A move is an edit. If the other side has deleted the item, it stays at its new position
             and is in conflict there, as if it had been edited. If the merged order contradicts a
             move, as when both sides have moved one item, the order is in conflict.
Invariant.   Each answer to these conflicts keeps all other items, edits and deletions.
Not handled. A side that has sorted a list, or swapped two neighbours, has picked out no item, so a
             deletion merges with that. Under the rule `moves`, a move to another list wins over one
             within the list.
"""

from collections.abc import Hashable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.items.free_order import as_tables
from pyvcs.merge.json.items.name_items import ItemNames
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_merge import ListOrigins, ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.sequence.merge_order import (
    OrderConflict,
    deleted_after_a_move,
    order_conflict,
    undoes_a_move,
)
from pyvcs.merge.sequence.sort_order import newly_sorted

type _Lists = Sequence[Sequence[Json]]


def with_moves(merge: ValueMerge, path: Path, lists: _Lists, naming: ItemNames) -> ItemNames:
    """Return a naming that knows which items one side has moved, and the other has deleted."""
    if merge.rules.has_virtual_base:
        naming = replace(naming, has_free_moves=True)
    if not naming.may_have_ties:  # No side has moved anything.
        return naming
    versions = _by_name(naming.names, lists)
    versions = merge.rules.with_lost_moves(merge.rule_at(path), versions, deleted_after_a_move)
    if not versions:
        return naming
    base, *sides = versions
    in_other_lists = set(map(merge.keys.of, merge.moved_values))
    names = frozenset(
        name
        for name in deleted_after_a_move(versions) - newly_sorted(*as_tables(versions))
        if merge.keys.of(base[name]) not in in_other_lists
        # An edited item conflicts with its deletion anyway.
        and all(equal_values(base[name], side[name]) for side in sides if name in side)
    )
    return replace(naming, moved_and_deleted=names)


def disputed_order(
    merge: ValueMerge, path: Path, lists: _Lists, merged: ListOrigins
) -> OrderConflict[Hashable] | None:
    """Return the stretch of a merged list in which an item is not where a side has moved it."""
    versions, loses_a_move = _by_name(merged.versions, lists), partial(undoes_a_move, merged.names)
    if not merge.rules.with_lost_moves(merge.rule_at(path), versions, loses_a_move):
        return None
    base, ours, theirs = versions
    return order_conflict(merged.names, base=base, ours=ours, theirs=theirs)


def _by_name(
    names: Sequence[Sequence[Hashable]], lists: _Lists
) -> Sequence[Mapping[Hashable, Json]]:
    return [dict(zip(*pair, strict=True)) for pair in zip(names, lists, strict=True)]
