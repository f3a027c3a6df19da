"""Decide in which list a merge shows each moved card, and about which of them it asks.

Idea.        The list of a card is one value. If only one side has changed it, that side wins. If
             both have, it is a conflict. In an outline, two moves can also contradict each other:
             Ann drags A into B, and Bob drags B into A. Then both cards are in conflict.
Invariant.   The merge shows such cards as one head has them, so none is inside itself.
Cost.        Linear in the number of moves, times their depth.
"""

from collections.abc import Collection, Hashable, Mapping, Sequence
from graphlib import TopologicalSorter
from typing import Any, NamedTuple, cast

from pyvcs.merge.json.address import IN_LIST, Addresses, IndexedList
from pyvcs.merge.json.equality import ValueKeys, canonical_text, equal_values
from pyvcs.merge.json.lists.cards_once import count_cards
from pyvcs.merge.json.lists.moved_items import ItemMove, MovableItem
from pyvcs.merge.json.places import with_card
from pyvcs.merge.json.rule_fit import counts_in
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_conflict import (
    ValueConflict,
    ValueConflicts,
    choices_of,
    take,
    with_disputed,
)
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.versions import Versions


class PlannedMove(NamedTuple):
    """A move, and the version whose list is `shown`: 1 for ours, or 2 for theirs.

    `keepers` are the versions in which the card takes part in the merge of the lists.
    """

    move: ItemMove
    shown: int
    is_asked: bool
    keepers: Sequence[int]

    @property
    def has_one_of_two_lists(self) -> bool:
        """Whether the sides have the card in different lists, and the merge shows only one."""
        return self.move.is_in_two_lists and self.keepers != [1, 2]


def plan_moves(
    moves: Sequence[ItemMove],
    doubtful: Collection[Hashable],
    avoided: Mapping[Hashable, set[int]] | None,
    head: int,
) -> list[PlannedMove]:
    """Plan moves, so that each comes after those that the result has inside its card.

    We also ask about the `doubtful` ones. `avoided` has the versions in which earlier attempts have
    found a card inside another conflict. If that is so in both heads, the card stays at both
    positions, and these conflicts decide about it. Otherwise, conflicts show the version `head`.
    Raises CycleError if a card would be inside itself all the same.
    """
    is_first_attempt, avoided = avoided is None, avoided or {}
    parents = _parents(moves)
    twice = {name for name, versions in avoided.items() if len(versions) == 2}
    rivals = {move.identity for move in moves if move.is_in_two_lists} - twice
    both_moved = {move.identity for move in moves if len(move.movers) == 2}
    asked = rivals & {*both_moved, *doubtful, *avoided}
    while True:
        possible = {
            move.identity: {
                parents[version].get(move.identity)
                for version in ((1, 2) if move.identity in asked else move.movers)
            }
            for move in moves
        }
        entangled = {name for name in rivals if _is_above_itself(name, possible)}
        if entangled <= asked:
            break
        asked |= entangled

    plans = {}
    for move in moves:
        name, shown = move.identity, move.movers[0]
        if name in avoided:
            shown = 2 if 1 in avoided[name] else 1
        elif name in entangled or name in both_moved:
            shown = head
        is_nested = any(name in each for each in parents)
        if name in twice:
            keepers = [1, 2]
        elif name in asked or not all(move.heads):
            keepers = [shown]
        elif is_nested or not is_first_attempt:
            keepers = move.movers  # Otherwise, a conflict about its old list would have it, too.
        else:
            keepers = [0, 1, 2]
        plans[name] = PlannedMove(move, shown, name in asked, keepers)
    order: TopologicalSorter[Hashable] = TopologicalSorter(dict.fromkeys(plans, ()))
    for name, plan in plans.items():
        for version in plan.keepers:
            if name in parents[version]:
                order.add(parents[version][name], name)
    return [plans[name] for name in order.static_order()]


def _parents(moves: Sequence[ItemMove]) -> list[dict[Hashable, Hashable]]:
    """For each version, map the moved cards to the nearest moved card around them, if any."""
    parents: list[dict[Hashable, Hashable]] = [{}, {}, {}]
    for version, found in enumerate(parents):
        by_path = {copy.path: copy.identity for move in moves if (copy := move.copies[version])}
        for path, name in by_path.items():
            around = [path[:depth] for depth in range(len(path)) if path[:depth] in by_path]
            if around:
                found[name] = by_path[around[-1]]
    return parents


def _is_above_itself(card: Hashable, parents: Mapping[Hashable, set[Hashable]]) -> bool:
    above: set[Hashable] = set()
    waiting = list(parents[card])
    while waiting:
        name = waiting.pop()
        if name not in above:
            above.add(name)
            waiting += parents.get(name, ())
    return card in above


def base_with_cards(versions: Versions[Json], cards: Sequence[Json]) -> Json:
    """Return the base with those `cards` that it lacks, but that the heads have in two lists.

    Ann deletes a card, which Bob and Cy have moved. If each keeps it, her deletion is the base of
    their merge. The card would count as two new ones, so give the base what they have in common.
    """
    base, *heads = versions.map(Addresses)
    for card in cards:
        ours, theirs = (head.locate([card]).value for head in heads)
        if ours is ABSENT or theirs is ABSENT or not base.is_deleted([card]):
            continue
        places = [
            canonical_text(cast("Json", head.locate([card, IN_LIST]).value)) for head in heads
        ]
        if places[0] != places[1]:
            model = heads[places.index(min(places))]
            base = with_card(base, _in_common(ours, theirs), card, model) or base
    return cast("Json", base.document)


def _in_common(ours: Json, theirs: Json) -> Json:
    """Return the equal members of two records. Lists are empty, as their cards may be elsewhere."""
    if not isinstance(ours, dict) or not isinstance(theirs, dict):
        return ours
    common: dict[str, Json] = {}
    for key in sorted(ours.keys() & theirs.keys()):
        if isinstance(ours[key], list) and isinstance(theirs[key], list):
            common[key] = []
        elif equal_values(ours[key], theirs[key]):
            common[key] = ours[key]
    return common


def card_step(merge: ValueMerge, item: MovableItem, base: Addresses) -> Json:
    """Return the step that finds a card of the base in whichever list it is."""
    identity = merge.rule_at(item.path[:-1]).identity
    step: dict[str, Json] = {"card": IndexedList([item.value], identity).step_to(0)}
    if len(base.cards_fitting(step)) > 1 and len(item.path) > 1:
        step["under"] = str(item.path[-2])
    return step


def has_addresses(merge: ValueMerge, move: ItemMove, documents: Versions[Addresses]) -> bool:
    """Return whether a conflict could find a card and its lists again after they have changed.

    It can't if another list has an item with the same id, or if a list is only known by its items.
    """
    step = card_step(merge, move.base, documents.base)
    for document, copy in zip(documents, move.copies, strict=True):
        if copy is None:
            continue
        place = document.place_of(tuple(map(str, copy.path)))
        is_by_content = any(
            isinstance(each, dict) and each.keys() & {"is", "twin"} for each in place
        )
        if is_by_content or len(document.cards_fitting(step)) != 1:
            return False
    return True


def review_of_card(
    rules: FileRules, move: ItemMove, values: list[Json], merged: Json, conflicts: ValueConflicts
) -> list[ValueConflict]:
    """Return a review if a side has edited a card as it made a move that is now in conflict.

    An edit such as `"role": "root"` may only be right in the new list, so each side of the review
    is that person's own record. But no answer may lose the cards inside it, or what was added to a
    counter, so these stay merged. A revert has no record of its own, and keeps all later edits.
    `values` are the three versions of the card, and `conflicts` those of their merge.
    """
    records = [value for value in values if isinstance(value, dict)]
    if rules.is_revert or len(records) < 3 or not isinstance(merged, dict):
        return []
    keys = ValueKeys()
    stay_merged = {
        key
        for record, copy in zip(records, move.copies, strict=True)
        for key, member in record.items()
        if count_cards(member, keys)
        or counts_in(rules, (*move.base.path, key), member)
        or member != cast("Any", copy).value[key]
    }
    own = [with_disputed(merged, each, (merged | each).keys() - stay_merged) for each in records]
    is_edited = any(not equal_values(own[0], own[version]) for version in move.movers)
    taken = (take(merged, choices) for choices in choices_of(conflicts).heads)
    is_decided = all(map(equal_values, own[1:], taken))
    if not is_edited or is_decided or equal_values(own[1], own[2]):
        return []
    return [ValueConflict((), ConflictKind.REVIEW, own[0], (own[1], own[2]))]
