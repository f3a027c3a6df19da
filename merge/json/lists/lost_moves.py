"""Find the moves within a list that a merge would lose, so that they become conflicts.

Idea.        A move is an edit. If the other side has deleted the item, it stays at its new position
             and is in conflict there, as if it had been edited. If the merged order contradicts a
             move, as when both sides have moved one item, the order is in conflict.
Invariant.   Each answer to these conflicts keeps all other items, edits and deletions.
Not handled. A side that has sorted a list, or swapped two neighbours, has picked out no item, so a
             deletion merges with that. On a board, which includes each live document, an item that
             seems deleted may be in another list, so moves within a list only get a note.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import TypeAlias

from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.lists.free_order import as_tables
from pyvcs.merge.json.lists.name_items import ItemNames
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

_Lists: TypeAlias = Sequence[list[Json]]
_Versions: TypeAlias = Sequence[Mapping[Hashable, Json]]
"""The items of base, ours and theirs, by their names."""


def with_moves(merge: ValueMerge, path: Path, lists: _Lists, naming: ItemNames) -> ItemNames:
    """Return a naming that knows which items one side has moved, and the other has deleted."""
    versions = _with_real_moves(merge, path, lists, naming.names, deleted_after_a_move)
    names = deleted_after_a_move(versions) - newly_sorted(*as_tables(versions)) if versions else ()
    unedited = frozenset(name for name in names if _is_unedited(name, versions))
    return replace(naming, moved_and_deleted=unedited, has_free_moves=merge.rules.has_virtual_base)


def disputed_order(
    merge: ValueMerge, path: Path, lists: _Lists, merged: ListOrigins
) -> OrderConflict[Hashable] | None:
    """Return the stretch of a merged list in which an item is not where a side has moved it."""
    loses_a_move = partial(undoes_a_move, merged.names)
    if not _with_real_moves(merge, path, lists, merged.versions, loses_a_move):
        return None
    base, ours, theirs = merged.versions
    return order_conflict(merged.names, base=base, ours=ours, theirs=theirs)


def _with_real_moves(
    merge: ValueMerge,
    path: Path,
    lists: _Lists,
    names: Sequence[Sequence[Hashable]],
    loses_a_move: Callable[[Sequence[Sequence[Hashable]]], object],
) -> _Versions:
    """Return the versions if they lose a move that somebody has made, or else nothing.

    After a criss-cross, they have only the items of all merge bases: see tree/merge_bases.py.
    """
    rule, rules = merge.rule_at(path), merge.rules
    if not rule.has_positions or rule.moves or rules.ignores_moves(rule) or not loses_a_move(names):
        return ()
    versions = [dict(zip(*pair, strict=True)) for pair in zip(names, lists, strict=True)]
    if not rules.has_virtual_base:
        return versions
    bases = rules.merge_bases
    old = {name for name, item in versions[0].items() if bases and bases.all_have(item)}
    versions = [{name: item for name, item in each.items() if name in old} for each in versions]
    return versions if loses_a_move([list(each) for each in versions]) else ()


def _is_unedited(name: Hashable, versions: _Versions) -> bool:
    """Return whether an item has kept its value. An edit conflicts with a deletion anyway."""
    base, *sides = versions
    return all(equal_values(base[name], side[name]) for side in sides if name in side)
