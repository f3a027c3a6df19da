"""Settle the order of records, or of distinct strings. As in a table, it alone is no conflict.

Idea.        `merge_order` keeps all items, and reports where their order is open: where both sides
             inserted items, or moved one. Replicas that merge the same insertions in different
             orders also seem to have moved them. We accept that order, and sort the new items like
             those around them. We only ask about rivals (see rivals.py), and about an item that
             both sides moved, unless earlier merges may be to blame for that.
Invariant.   Only the order changes, and it doesn't depend on which side is ours.
Cost.        Linear in the size of the list, if it has an open order.
Not handled. Lists in which the first match wins: they need the rule `ordered`.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.rivals import MIN_RECORDS, Field, Items, Rivalry, field_values, have_ids
from pyvcs.merge.json.lists.string_lists import is_option
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.sequence.merge_order import MergedOrder
from pyvcs.merge.sequence.sort_order import CONTEXT, Row, find_order


def has_free_order(
    versions: Sequence[list[Json]], rule: ValueRule, keys: ValueKeys, *, is_strict: bool
) -> bool:
    """Return whether lists have only records, whose order no person has to confirm."""
    if rule.ordered or rule.content:  # The cells of a notebook have `content`.
        return False
    # Among other values, as in `["error", {"max": 3}]`, an object may be an argument.
    if not is_strict and all(isinstance(item, dict) for items in versions for item in items):
        return True
    return all(have_ids(items, rule, keys) for items in versions)


def settle_order(
    order: MergedOrder[Hashable],
    versions: Sequence[Items],
    rule: ValueRule,
    *,
    has_free_moves: bool,
) -> MergedOrder[Hashable]:
    """Return a free order with only those conflicts that are about rivals, or about two moves.

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, d, e = ({"city": city} for city in "abcde")
    >>> merge_json(base=[a, e], ours=[a, b, d, e], theirs=[a, c, e]).value == [a, b, c, d, e]
    True
    """
    index_of = {name: index for index, name in enumerate(order.items)}
    rivalry = Rivalry(versions, index_of, rule)
    names, conflicts = list(order.items), []
    for run in order.conflicts:
        is_moved_twice = not has_free_moves and has_three_orders((run.base, run.ours, run.theirs))
        if is_moved_twice or rivalry.is_in(run):
            conflicts.append(run)
        elif not run.base:  # A record that moved, or replaced another one, keeps its place.
            indices = sorted(index_of[name] for name in {*run.ours, *run.theirs})
            _sort_like_neighbours(names, indices, versions)
    return MergedOrder(tuple(names), tuple(conflicts))


def has_three_orders(versions: Sequence[Sequence[Hashable]]) -> bool:
    """Return whether both sides changed the order of the old items, and each in its own way.

    >>> has_three_orders(["abc", "bac", "bca"]), has_three_orders(["abc", "bac", "xabc"])
    (True, False)
    """
    kept = set(versions[0]).intersection(*versions[1:])
    return len({tuple(name for name in names if name in kept) for names in versions}) == 3


def _sort_like_neighbours(
    names: list[Hashable], indices: Sequence[int], versions: Sequence[Items]
) -> None:
    """Sort the names at some indices in place, if the items there are sorted in all versions.

    Ann appends `cd docs` and `make`, and Bob `cd web` and `npm ci`. Both runs are sorted, but only
    by chance. So we never tear a run apart unless each side has enough values to show an order,
    and never among the options of a command.
    """
    near = names[max(0, indices[0] - CONTEXT) : indices[-1] + 1 + CONTEXT]
    if any(is_option(each.get(name)) for each in versions for name in near):
        return
    records = [{n: dict(field_values(each[n])) for n in near if n in each} for each in versions]
    fields = sorted(set.intersection(*(set(r) for each in records for r in each.values())))
    if not fields:
        return

    def row(record: dict[Field, str]) -> Row:
        return tuple(record[field].encode(errors="surrogatepass") for field in fields)

    base, *sides = ({name: row(each[name]) for name in each} for each in records)
    order = find_order([*base.values()], [[*side.values()] for side in sides])
    key_counts = (len({tuple(order.key(row)) for row in side.values()}) for side in sides)
    if len(indices) > 2 and min(key_counts) < MIN_RECORDS:
        return
    run = [names[index] for index in indices]
    ranks = {name: order.key(max(side.get(name, ()) for side in sides)) for name in run}
    if all(ranks.values()):
        for index, name in zip(indices, sorted(run, key=ranks.__getitem__), strict=True):
            names[index] = name
