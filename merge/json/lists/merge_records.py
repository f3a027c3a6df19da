"""Merge lists of records, and lists that are declared to be sets.

Idea.        Match the records by identity and similarity (see name_items.py). Usually, each record
             then merges by itself, and second_opinions.py checks the matching. In two cases,
             several records share one conflict instead: if a tool may have renumbered their ids,
             and if they are *untraced*: too changed to match, as when all fields were renamed.
Not handled. Taking a side may still drop or double a record. `merge_lists` checks that afterwards,
             with safe_sides.py.
"""

from collections.abc import Hashable, Sequence

from pyvcs.merge.json.equality import ValueKeys, all_differ
from pyvcs.merge.json.items.match_items import item_ids
from pyvcs.merge.json.items.renumbered_records import doubtful_ids, shifted_ids
from pyvcs.merge.json.lists.matching import (
    Items,
    Lists,
    Matching,
    as_list,
    changed_items,
    match_records,
    merge_items,
    order_conflicts,
    report_orders,
    sides_of_ambiguity,
    sorted_names,
)
from pyvcs.merge.json.lists.second_opinions import all_doubts, report_uncertainty, shifted_in_doubt
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_conflict import with_disputed
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path, ValueRule
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sequence.merge_order import moved_and_deleted, undoes_a_move


def merge_records(merge: ValueMerge, path: Path, lists: Lists) -> list[Json] | None:
    """Merge a list of records or a set, in the way that the doubts about its matching allow."""
    rule = merge.rule_at(path)
    is_identity_guessed = rule.identity is None and not rule.content
    doubts = set()
    if is_identity_guessed:
        doubts = doubtful_ids(_without_moving_items(merge, path, lists), merge.keys)
    matching = match_records(merge, path, lists, doubts)
    if renumbered := shifted_ids(lists, doubts, merge.keys):
        disputed = _renumbered_records(matching, renumbered, merge.keys)
        return _merge_beside_disputed(merge, path, matching, disputed)
    if _loses_a_move(merge, matching, rule):
        if not merge.may_assume(path, lists):
            return None
        merge.record_assumed("moved-items", path)
    if shifted := shifted_in_doubt(matching, rule, merge.keys):
        matching = Matching(lists, matching.naming.with_untraced(shifted), rule)
    if shifted or _needs_one_conflict(matching, rule):
        untraced = all_doubts(matching, rule, merge.keys)
        return None if untraced is None else _merge_beside_disputed(merge, path, matching, untraced)
    return _merge_traced(merge, path, matching)


def _loses_a_move(merge: ValueMerge, matching: Matching, rule: ValueRule) -> bool:
    """Return whether the move of a record loses against its deletion, or against other moves."""
    may_have_moves = rule.has_positions and matching.naming.may_have_ties
    if not may_have_moves or merge.rules.ignores_moves(rule):
        return False
    order = matching.order
    if not moved_and_deleted(matching.versions).issubset(order.items):
        return True
    is_told = matching.assumed_moves or any(order_conflicts(order.items, order.conflicts))
    return not is_told and undoes_a_move(order.items, matching.versions)


def merge_new_records(
    merge: ValueMerge, path: Path, *, ours: list[Json], theirs: list[Json]
) -> list[Json]:
    """Unite two new lists. Ask for a review of the differences that no other conflict covers."""
    matching = match_records(merge, path, ([], ours, theirs))
    items, in_conflict = merge_items(merge, path, matching)
    report_orders(merge, path, items, matching.order.conflicts)
    if disputed := matching.left_to_review(items, in_conflict):
        _, our_side, their_side = sides_of_ambiguity(merge, matching, items, disputed)
        merge.add_conflict(ConflictKind.REVIEW, path, ABSENT, our_side, their_side)
    return as_list(merge, matching, items)


def _merge_traced(merge: ValueMerge, path: Path, matching: Matching) -> list[Json]:
    """Merge records, or the items of a set. Ask for a review if their matching is uncertain."""
    items, in_conflict = merge_items(merge, path, matching)
    if merge.rule_at(path).has_positions:
        report_orders(merge, path, items, matching.order.conflicts)
        report_uncertainty(merge, path, matching, items, in_conflict)
    return as_list(merge, matching, items)


def _renumbered_records(matching: Matching, ids: set[Hashable], keys: ValueKeys) -> set[Hashable]:
    """Return the names of the records that are in conflict if a side may have shifted these ids.

    If a tool inserts a record and renumbers the rest, id 2 names what was id 1. The other side's
    edit of id 2 would go to the wrong record, and half of the shift would double a record. So the
    shifted records form one conflict. Changed records without an id may belong to them.
    """
    base, ours, theirs = matching.versions
    changed = changed_items(base, ours) | changed_items(base, theirs)
    return {
        name
        for version, ids_of_version in zip(
            matching.versions, item_ids(matching.lists, keys), strict=True
        )
        for name, record_id in zip(version, ids_of_version, strict=True)
        if record_id in ids or (record_id is None and name in changed)
    }


def _needs_one_conflict(matching: Matching, rule: ValueRule) -> bool:
    """Return whether the untraced records need a conflict of values, as a review would miss some.

    A review skips records that have a conflict of their own, and all of a set or a sorted list.
    """
    untraced = matching.naming.untraced
    if not untraced:
        return False
    if not rule.has_positions or not untraced.isdisjoint(matching.in_open_order()):
        return True
    return any(all_differ(*matching.item(name)) for name in untraced)


def _merge_beside_disputed(
    merge: ValueMerge, path: Path, matching: Matching, disputed: set[Hashable]
) -> list[Json]:
    """Add one conflict for the `disputed` records and those in conflict. Merge the rest as usual.

    Returns the side to show.

    Ann renames the field of all records and adds one, while Bob edits b. A conflict about b alone
    would offer his old b beside her new one:

    >>> from pyvcs.merge import merge_json
    >>> a, b = {"isbn": "a"}, {"isbn": "b"}
    >>> renamed = [{"ISBN": isbn} for isbn in "abc"]
    >>> merge_json(base=[a, b], ours=renamed, theirs=[a, b | {"read": True}]).take("theirs")
    [{'isbn': 'a'}, {'isbn': 'b', 'read': True}]
    """
    if not merge.is_preview:  # A preview in a preview would double the work at each level.
        disputed = disputed | _records_with_two_sides(merge.preview(), path, matching)

    # The other records report their conflicts by index, so the side to show is chosen first.
    _, our_list, their_list = matching.lists
    shows_ours = merge.shown(our_list, their_list) is our_list
    _, ours, theirs = matching.versions
    shown = ours if shows_ours else theirs
    given = {name: item for name, item in shown.items() if name in disputed}
    layout = _layout(matching, shown, disputed)
    merged, _ = merge_items(merge, path, matching, names=layout, given=given)
    report_orders(merge, path, merged, matching.order.conflicts, left_out=disputed)

    sides = []
    for version in matching.versions:
        items = merged | {name: version[name] for name in disputed if name in version}
        present = [name for name in _layout(matching, version, disputed) if name in items]
        names = sorted_names(merge, path, matching, present, given=items)
        sides.append(as_list(merge, matching, {name: items[name] for name in names}))
    base_side, our_side, their_side = sides
    merge.add_conflict(ConflictKind.VALUE, path, base_side, our_side, their_side)
    return our_side if shows_ours else their_side


def _layout(matching: Matching, version: Items, disputed: set[Hashable]) -> list[Hashable]:
    """Return the names in their merged order, with the disputed ones as `version` has them."""
    kept: Items = dict.fromkeys(matching.order.items)
    return list(with_disputed(kept, version, disputed))


def _records_with_two_sides(preview: ValueMerge, path: Path, matching: Matching) -> set[Hashable]:
    """Return the records with a conflict of values inside, since markers can't be nested."""
    merged, _ = merge_items(preview, path, matching)
    names = list(merged)
    hiding = [conflict for conflict in preview.conflicts if conflict.hides_sides]
    return {names[int(conflict.path[len(path)])] for conflict in hiding}


def _without_moving_items(merge: ValueMerge, path: Path, lists: Lists) -> Sequence[list[Json]]:
    """Leave out the lists between which cards move, lest their columns look renumbered."""
    if not merge.rules.has_moves:
        return lists

    def rest(index: int, record: Json) -> Json:
        if not isinstance(record, dict):
            return record
        return {
            key: member
            for key, member in record.items()
            if not (isinstance(member, list) and merge.rule_at((*path, index, key)).moves)
        }

    return [list(map(rest, range(len(items)), items)) for items in lists]
