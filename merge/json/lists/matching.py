"""A matching of three lists, and the steps that every merge of lists takes with it.

A `Matching` says which items of base, ours and theirs are the same one, by giving them the same
*name*: an internal label, not a field. From that follows which items are kept, and in which order.

`merge_items` merges each of these items by itself, and `as_list` turns them into the result. The
functions named `report_...` add a conflict about the list. Its sides differ only in the items or
the order in question, so taking a side keeps all other changes. A *review* is a conflict that
leaves the changes of both sides in the file, for a person to confirm.
"""

from collections import Counter
from collections.abc import Collection, Container, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from types import MappingProxyType

from pyvcs.merge.assumptions import AssumptionKind
from pyvcs.merge.json.equality import ValueKeys, all_differ, canonical_text, equal_values
from pyvcs.merge.json.items.free_order import SettledOrder, is_a_sequence, settle_order
from pyvcs.merge.json.items.lookalikes import namesakes
from pyvcs.merge.json.items.match_items import identity_of
from pyvcs.merge.json.items.name_items import ItemNames, name_items
from pyvcs.merge.json.lists.declared_order import settle_appended, with_replacements_checked
from pyvcs.merge.json.lists.lost_moves import with_moves
from pyvcs.merge.json.lists.sorted_lists import sort_key
from pyvcs.merge.json.missed_migrations import missed_in_list, report_missed
from pyvcs.merge.json.shared_parts import with_separate_items
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_conflict import with_disputed
from pyvcs.merge.json.value_merge import ListOrigins, Triple, ValueMerge
from pyvcs.merge.json.value_rules import Path, ValueRule
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sequence.merge_order import MergedOrder, OrderConflict, merge_order, orders_differ

type Items = dict[Hashable, Json]
type Lists = Sequence[list[Json]]
"""Base, ours and theirs."""

_NONE_GIVEN: Mapping[Hashable, Json] = MappingProxyType({})


class Matching:
    """One way to match the items of three lists, and the order that follows from it.

    `lookalikes` are the names of new items that may be duplicates, like `flask` and `Flask>=2`.
    """

    def __init__(self, lists: Lists, naming: ItemNames, rule: ValueRule) -> None:
        self.lists = lists
        self.naming = naming
        self.versions: Sequence[Items] = [
            dict(zip(names, items, strict=True))
            for names, items in zip(naming.names, lists, strict=True)
        ]
        settled = _order(self.versions, rule, naming)
        self.order, self.lookalikes, self.assumed_orders, self.assumed_moves = settled

    def item(self, name: Hashable) -> Triple:
        """Return the versions of an item."""
        base, ours, theirs = self.versions
        return base.get(name, ABSENT), ours.get(name, ABSENT), theirs.get(name, ABSENT)

    def items(self) -> list[Triple]:
        """Return the versions of all items that are kept, in their merged order."""
        return [self.item(name) for name in self.order.items]

    def assumed_about(self, name: Hashable) -> Iterator[AssumptionKind]:
        """Yield the assumptions on which the position and the merged value of an item rely."""
        if name in self.assumed_orders:
            yield "order-of-new-items"
        if name in self.assumed_moves:
            yield "moved-items"
        if name in self.naming.replacements:
            yield "independent-replacements"
        if name in self.naming.guessed and all_differ(*self.item(name)):
            yield "same-record-by-id" if self._has_own_id(name) else "same-record-by-values"

    def _has_own_id(self, name: Hashable) -> bool:
        """Return whether all versions of a record have one id or name, which is unique in base."""
        keys, holders = self._identities
        versions = self.item(name)
        old, *new = (None if each is ABSENT else identity_of(each, keys) for each in versions)
        return old is not None and new == [old, old] and holders[old] == 1

    @cached_property
    def _identities(self) -> tuple[ValueKeys, Counter[Hashable]]:
        """How many items of base have each id or name."""
        keys = ValueKeys()
        return keys, Counter(identity_of(item, keys) for item in self.lists[0])

    def in_open_order(self) -> set[Hashable]:
        """Return the names of the kept items whose order is in conflict."""
        names = {name for run in self.order.conflicts for name in (*run.ours, *run.theirs)}
        return names.intersection(self.order.items)

    def left_to_review(
        self, names: Iterable[Hashable], in_conflict: set[Hashable]
    ) -> set[Hashable]:
        """Return the `names` that aren't in a conflict yet, unless the sides agree on them all."""
        left = set(names) - in_conflict - self.in_open_order()
        sides_agree = all(equal_values(ours, theirs) for _, ours, theirs in map(self.item, left))
        return set() if sides_agree else left

    def agrees(self, items: Sequence[Triple]) -> bool:
        """Return whether this matching is unambiguous, and gives the same list as `items`."""
        if self.naming.ambiguous or self.order.conflicts or len(items) != len(self.order.items):
            return False
        return all(map(_merge_alike, self.items(), items))

    def counted_items(self, keys: ValueKeys) -> Counter[Hashable]:
        """Return the versions of the kept items, in a form that compares without their order."""
        return Counter(versions_key(item, keys) for item in self.items())


def match_records(
    merge: ValueMerge, path: Path, lists: Lists, doubts: Collection[Hashable] = ()
) -> Matching:
    """Return the most likely matching of records. `doubts` are ids that may have been reused."""
    rule = merge.rule_at(path)
    naming = name_items(lists, rule, merge.keys, doubts=doubts)
    if not merge.may_assume(path, lists):
        naming = naming.without_guesses()
    if is_a_sequence(path):
        naming = replace(naming, has_free_order=False)
    naming = with_replacements_checked(merge, path, naming)
    return Matching(lists, with_moves(merge, path, lists, naming), rule)


def match_by_position(lists: Lists, rule: ValueRule) -> Matching:
    """Return the matching in which items at the same index are the same one."""
    names = [range(len(items)) for items in lists]
    return Matching(lists, ItemNames(names), rule)


def _order(versions: Sequence[Items], rule: ValueRule, naming: ItemNames) -> SettledOrder:
    """Return the items that are kept, in order, with the conflicts that no rule resolves."""
    base, ours, theirs = versions
    kept = ours.keys() & theirs.keys()
    kept.update(
        name
        for name in ours.keys() ^ theirs.keys()
        if name in naming.moved_and_deleted
        or _is_kept(base.get(name, ABSENT), ours.get(name, ABSENT), theirs.get(name, ABSENT))
    )
    order = merge_order(
        base=list(base),
        ours=list(ours),
        theirs=list(theirs),
        kept=kept,
        ranks=(_RunRank(base, ours, rule), _RunRank(base, theirs, rule)),
    )
    if not rule.has_positions:
        return SettledOrder(MergedOrder(order.items))
    if rule.appended:
        return settle_appended(order, rule, naming)
    settled = SettledOrder(order)
    if naming.has_free_order and order.conflicts:
        settled = settle_order(order, versions, rule, has_free_moves=naming.has_free_moves)
    if rule.identity is not None or rule.content:
        return settled
    return settled._replace(lookalikes=settled.lookalikes | namesakes(versions))


class _RunRank:
    """The sort key for a run of items that a side put where the other side put some, too.

    Runs sort by the old items around them, and then by their text. If Ann replaces the step `build`
    while Bob adds `deploy` after it, her step comes first, because it follows an earlier old item.
    If Ann adds an item where Bob moves one to, his item comes first if it came from above, and last
    if it came from below. So the two are in the same order as in Ann's list.
    """

    def __init__(self, base: Items, side: Items, rule: ValueRule) -> None:
        self._base = base
        self._side = side
        self._rule = rule

    def __call__(self, run: Sequence[Hashable]) -> tuple[tuple[int, ...], str]:
        text = canonical_text([self._side[name] for name in run])
        if self._rule.ordered:
            # A person has to choose. second_opinions.py asks about an order that only text decides.
            return (), text
        above, below = self._above[run[0]], self._below[run[-1]]
        return (above, below, self._old_indices.get(run[0], above)), text

    @cached_property
    def _old_indices(self) -> dict[Hashable, int]:
        return {name: index for index, name in enumerate(self._base)}

    @cached_property
    def _above(self) -> dict[Hashable, int]:
        return self._previous_old_indices(self._side, start=-1)

    @cached_property
    def _below(self) -> dict[Hashable, int]:
        return self._previous_old_indices(reversed(self._side), start=len(self._base))

    def _previous_old_indices(self, names: Iterable[Hashable], start: int) -> dict[Hashable, int]:
        """Map each name to the index in base of the last old name before it."""
        indices, previous = {}, start
        for name in names:
            indices[name] = previous
            previous = self._old_indices.get(name, previous)
        return indices


def _is_kept(base: SideValue, ours: SideValue, theirs: SideValue) -> bool:
    """Return whether to keep an item that one side lacks: the other side added or edited it."""
    remaining = theirs if ours is ABSENT else ours
    return remaining is not ABSENT and not equal_values(base, remaining)


def changed_items(base: Items, side: Items) -> set[Hashable]:
    """Return the names of the items that a side edited, added or deleted."""
    return {
        name
        for name in base.keys() | side.keys()
        if not equal_values(base.get(name, ABSENT), side.get(name, ABSENT))
    }


def versions_key(item: Triple, keys: ValueKeys) -> Hashable:
    """Return a key that is equal for items with equal versions."""
    return tuple(ABSENT if version is ABSENT else keys.of(version) for version in item)


def trivial_merge(base: SideValue, ours: SideValue, theirs: SideValue) -> SideValue:
    """Return the result if at most one change was made; ABSENT if the item needs a merge."""
    if equal_values(base, ours):
        return theirs
    if equal_values(base, theirs) or equal_values(ours, theirs):
        return ours
    return ABSENT


def _merge_alike(first: Triple, second: Triple) -> bool:
    """Return whether two items are sure to have the same result, without merging inside them."""
    if all(map(equal_values, first, second)):
        return True
    result = trivial_merge(*first)
    return result is not ABSENT and equal_values(result, trivial_merge(*second))


def merge_items(
    merge: ValueMerge,
    path: Path,
    matching: Matching,
    *,
    names: Sequence[Hashable] | None = None,
    given: Mapping[Hashable, Json] = _NONE_GIVEN,
) -> tuple[Items, set[Hashable]]:
    """Return the merged items in order, and the names of those whose merge added a conflict.

    `names` replace the merged order. The `given` items are taken as they are, and not merged.
    """
    base, ours, theirs = matching.versions
    for index, (name, item) in enumerate(base.items()):
        if name not in ours and name not in theirs:
            merge.changes.record_superseded((*path, index), item)
    merged: Items = {}
    in_conflict: set[Hashable] = set()
    missed = missed_in_list(base, ours, theirs)
    names = matching.order.items if names is None else names
    for name in sorted_names(merge, path, matching, names, given):
        if name in given:
            merged[name] = given[name]
            continue
        conflicts_before = len(merge.conflicts)
        item_path = (*path, len(merged))
        is_indivisible = name in matching.naming.indivisible
        versions = matching.item(name)
        if name in matching.naming.moved_and_deleted:
            value = merge.report_deletion(item_path, *versions)
        else:
            value = merge.merge_value(item_path, *versions, is_indivisible=is_indivisible)
        if value is not ABSENT:
            merged[name] = value
        if len(merge.conflicts) > conflicts_before:
            in_conflict.add(name)
        for kind in matching.assumed_about(name):
            # A conflict asks about its item, but not about the other new items next to it.
            is_about_others = kind == "order-of-new-items" and not (name in ours and name in theirs)
            if is_about_others or name not in in_conflict:
                merge.record_assumed(kind, item_path)
        if name in missed:
            report_missed(merge, item_path, merged[name], missed[name])
    return merged, in_conflict


def path_of_first(path: Path, names: Iterable[Hashable], wanted: Container[Hashable]) -> Path:
    """Return the path of the first wanted item of a list, or that of the list if it has none."""
    return next(((*path, index) for index, name in enumerate(names) if name in wanted), path)


def sorted_names(
    merge: ValueMerge,
    path: Path,
    matching: Matching,
    names: Sequence[Hashable],
    given: Mapping[Hashable, Json],
) -> Sequence[Hashable]:
    """Return the `names`. In a sorted list, their merged or `given` values decide the order."""
    rule = merge.rule_at(path)
    # If a preview sorted its lists, too, each level of nesting would double the work.
    if rule.has_positions or merge.is_preview:
        return names
    key = sort_key(matching.versions, rule)
    if key is None:
        return names
    # An item reports its conflicts under its index, so the order has to be known before its merge.
    preview = merge.preview()
    ranks = {}
    for index, name in enumerate(names):
        base, ours, theirs = matching.item(name)
        if name in given:
            item: SideValue = given[name]
        elif ours is ABSENT or theirs is ABSENT:
            item = theirs if ours is ABSENT else ours
        else:
            is_indivisible = name in matching.naming.indivisible
            item = preview.merge_value(
                (*path, index), base, ours, theirs, is_indivisible=is_indivisible
            )
        ranks[name] = key(item)
    return sorted(names, key=lambda name: ranks[name])


def as_list(merge: ValueMerge, matching: Matching, items: Items) -> list[Json]:
    """Return merged items as a list. Record where each came from, to keep its formatting."""
    merged = with_separate_items(list(items.values()))
    merge.origins[id(merged)] = ListOrigins(merged, list(items), matching.naming.names)
    return merged


def report_orders(
    merge: ValueMerge,
    path: Path,
    merged: Items,
    conflicts: Sequence[OrderConflict[Hashable]],
    left_out: Collection[Hashable] = (),
) -> None:
    """Add those conflicts whose sides order the merged items differently, except the `left_out`."""
    for base, ours, theirs in order_conflicts(merged, conflicts, left_out):
        merge.add_conflict(ConflictKind.ORDER, path, base, ours, theirs)


def order_conflicts(
    merged: Iterable[Hashable],
    conflicts: Sequence[OrderConflict[Hashable]],
    left_out: Collection[Hashable] = (),
) -> Iterator[tuple[list[int], list[int], list[int]]]:
    """Yield the `merged` indexes of base, ours and theirs for each conflict that has a choice."""
    index_of = {name: index for index, name in enumerate(merged) if name not in left_out}
    for conflict in conflicts:
        base_order, our_order, their_order = (
            [index_of[name] for name in run if name in index_of]
            for run in (conflict.base, conflict.ours, conflict.theirs)
        )
        if orders_differ(our_order, their_order):
            yield base_order, our_order, their_order


def report_review(
    merge: ValueMerge, path: Path, matching: Matching, merged: Items, disputed: Collection[Hashable]
) -> None:
    """Add a review whose sides differ only in the disputed items."""
    base, ours, theirs = sides_of_ambiguity(merge, matching, merged, disputed)
    merge.add_conflict(ConflictKind.REVIEW, path, base, ours, theirs)


def report_disputed(
    merge: ValueMerge, path: Path, matching: Matching, disputed: Collection[Hashable]
) -> list[Json]:
    """Add a conflict about only the disputed items. Return the list that goes into the file."""
    disputed = {*disputed, *matching.naming.moved_and_deleted}
    settled: Items = {}
    for name in matching.order.items:
        value = trivial_merge(*matching.item(name))
        if value is not ABSENT:
            settled[name] = value
    base, ours, theirs = sides_of_ambiguity(merge, matching, settled, disputed)
    merge.add_conflict(ConflictKind.VALUE, path, base, ours, theirs)
    return merge.shown(ours, theirs)


def sides_of_ambiguity(
    merge: ValueMerge, matching: Matching, merged: Items, ambiguous: Collection[Hashable]
) -> Lists:
    """Return base, ours and theirs for a conflict about the ambiguous items of a matching.

    They differ only in these items, so taking a side keeps all other changes of both sides.
    """
    return [
        as_list(merge, matching, with_disputed(merged, version, ambiguous))
        for version in matching.versions
    ]
