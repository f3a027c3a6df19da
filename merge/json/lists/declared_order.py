"""Report what a merge still has to assume in a list that is `appended`, `free` or `sorted`.

With such an `order` rule, the new items of both sides all stay. But if both sides also removed the
same item, their new items may be two replacements for it, of which only one is wanted. The merge
keeps both and reports an `Assumption`; under `strict`, that is a conflict. An `appended` list is
more careful: two edits of one string or number conflict, and two moves of one item need an
assumption, too.

>>> from pyvcs.merge import merge_json
>>> lists = dict(base=["a", "b"], ours=["a", "x"], theirs=["a", "y"])
>>> merged = merge_json(**lists, rules={"": {"order": "free"}})
>>> merged.value, merged.assumed[0].kind
(['a', 'x', 'y'], 'independent-replacements')
>>> merge_json(**lists, rules={"": {"order": "appended"}}).is_clean
False
"""

from collections.abc import Hashable
from dataclasses import replace

from pyvcs.merge.json.items.free_order import SettledOrder, first_of_one_side
from pyvcs.merge.json.items.name_items import ItemNames
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path, ValueRule
from pyvcs.merge.sequence.merge_order import (
    MergedOrder,
    has_three_orders,
    orders_differ,
    rival_replacements,
)


def settle_appended(
    order: MergedOrder[Hashable], rule: ValueRule, naming: ItemNames
) -> SettledOrder:
    """Accept the merged order of an `appended` list, with the assumptions that it needs."""
    index_of = {name: index for index, name in enumerate(order.items)} if order.conflicts else {}
    conflicts = []
    added: set[Hashable] = set()
    moved: set[Hashable] = set()
    for run in order.conflicts:
        is_moved = not naming.has_free_moves and has_three_orders((run.base, run.ours, run.theirs))
        if not (is_moved or rule.is_order_assumed):
            continue
        ours = [index_of[name] for name in run.ours if name in index_of]
        theirs = [index_of[name] for name in run.theirs if name in index_of]
        if not naming.may_guess:
            conflicts.append(run)
        elif orders_differ(ours, theirs):
            names = [order.items[index] for index in sorted({*ours, *theirs})]
            if is_moved:
                moved.add(names[0])
            else:
                added.add(first_of_one_side(names, run))
    return SettledOrder(MergedOrder(order.items, tuple(conflicts)), assumed=added, moved=moved)


def with_replacements_checked(merge: ValueMerge, path: Path, naming: ItemNames) -> ItemNames:
    """Note an assumption, or under `strict` a conflict, if both sides may have replaced an item."""
    rule = merge.rule_at(path)
    if rule.has_positions and not rule.appended:
        return naming
    base, ours, theirs = naming.names
    removed = set(base).difference(ours, theirs)
    if not removed:
        return naming
    doubts = rivals = rival_replacements(naming.names)
    if not removed.isdisjoint(naming.ambiguous):  # A side may have edited what the other deleted.
        doubts = rivals | naming.ambiguous
    # A side has as many records as before, and all look new. It may have translated them.
    is_rewritten = any(len(s) == len(base) > 1 and set(base).isdisjoint(s) for s in (ours, theirs))
    if doubts and (not naming.may_guess or (is_rewritten and not rivals)):
        return naming.with_untraced(doubts | removed)
    # A list without positions gets no review of its ambiguous items.
    in_conflict = naming.ambiguous if rule.has_positions else naming.untraced
    if doubts.issubset(in_conflict):
        return naming
    if rivals:
        first = (next(name for name in side if name in rivals) for side in (ours, theirs))
        return replace(naming, replacements=frozenset(first))
    merge.record_assumed("independent-replacements", path)
    return naming
