"""Merge a document in which cards have moved to another list, by a rule or by a guess."""

from collections.abc import Collection, Hashable, Mapping, Sequence
from dataclasses import replace
from graphlib import CycleError
from typing import Any

from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.lists.cards_once import unsafe_cards
from pyvcs.merge.json.lists.guessed_moves import (
    doubtful_moves,
    is_at_risk,
    is_card,
    rules_with_moves,
)
from pyvcs.merge.json.lists.moved_items import (
    ItemMove,
    MovableItem,
    is_inside_any,
    movable_items,
    moved_items,
    with_values,
)
from pyvcs.merge.json.lists.plan_moves import (
    PlannedMove,
    card_step,
    has_addresses,
    plan_moves,
    review_of_card,
)
from pyvcs.merge.json.places import unmade_moves, with_moves
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_conflict import (
    ValueConflict,
    ValueConflicts,
    below,
    choices_of,
    inside,
    moves_in,
)
from pyvcs.merge.json.value_rules import FileRules, Path
from pyvcs.merge.json.walk import JsonMerge, MergedValue
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.versions import Versions


def merge_declared_moves(
    rules: FileRules, head: SideName | None, versions: Versions[Json]
) -> MergedValue | None:
    """Merge so that edits follow the cards that may move. Return None if no such move applies."""
    base, ours, theirs = versions
    moves = moved_items(JsonMerge(rules, head), base=base, ours=ours, theirs=theirs)
    return _MoveMerge(rules, head, versions, is_guess=False).run(moves)


def merge_guessed_moves(
    rules: FileRules, head: SideName | None, versions: Versions[Json], *, plain: MergedValue
) -> MergedValue | None:
    """Merge again as if cards could move, if the `plain` merge has a conflict about such a card."""
    guess = None if plain.is_clean else rules_with_moves(rules, versions, plain.conflicts)
    if guess is None:
        return None
    merge, move_merge = JsonMerge(guess, head), _MoveMerge(guess, head, versions, is_guess=True)
    moves = moved_items(merge, base=versions.base, ours=versions.ours, theirs=versions.theirs)
    moves = [move for move in moves if is_card(move, move_merge.documents, merge)]
    # A name that one side has moved and the other deleted is mostly a tag, and no card.
    moves = [move for move in moves if all(move.heads) or isinstance(move.base.value, dict)]
    again = move_merge.run(moves, doubtful_moves(moves, plain.conflicts, merge.keys))
    # The guessed rules also settle and add other conflicts, so only use them for a card's sake.
    is_needed = again is not None and (
        any(each.kind is ConflictKind.MOVE for each in again.conflicts)
        or is_at_risk(merge, moves, plain.value, plain.conflicts)
        or unsafe_cards(plain.value, plain.conflicts, versions, merge.keys)
    )
    return again if is_needed else None


class _MoveMerge:
    """Merges documents in which cards have moved to another list.

    Each such card is merged by itself, and its list is merged like one more of its members. Only
    the side whose list is shown keeps the card, so the lists have nothing to dispute about it.
    """

    def __init__(
        self, rules: FileRules, head: SideName | None, versions: Versions[Json], *, is_guess: bool
    ) -> None:
        self.documents = versions.map(Addresses)
        self._rules, self._head, self._versions, self._is_guess = rules, head, versions, is_guess
        self._reader = JsonMerge(rules, head)

    def run(
        self, moves: Sequence[ItemMove], doubtful: Collection[Hashable] = ()
    ) -> MergedValue | None:
        """Return the merge, or None if these moves don't explain where the cards are.

        The `doubtful` cards are in conflict even if only one side has moved them.
        """
        avoided: dict[Hashable, set[int]] | None = None
        ours, theirs = self._versions.heads
        head = 1 if moves and self._reader.shown(ours, theirs) is ours else 2
        while moves:
            try:
                plans = plan_moves(moves, doubtful, avoided, head)
            except CycleError:
                return None
            asked = (plan.move for plan in plans if plan.is_asked)
            if lost := {
                m.identity for m in asked if not has_addresses(self._reader, m, self.documents)
            }:
                moves = [move for move in moves if move.identity not in lost]
                continue
            merged, found = self._merge(plans)
            unsafe = _inside_conflicts(plans, found, merged.conflicts)
            if not unsafe:
                is_complete = all(move.identity in found for move in moves)
                return merged if is_complete and _can_make_moves(merged) else None
            if avoided is None:  # Leaving them out of their old lists may be enough.
                avoided = {}
                continue
            for plan in unsafe:
                avoided.setdefault(plan.move.identity, set()).add(plan.shown)
                if self._is_guess and len(avoided[plan.move.identity]) == 2:
                    return None
        return None

    def _new_merge(self, moved_values: list[Json]) -> JsonMerge:
        merge = JsonMerge(self._rules, self._head)
        merge.moved_values = moved_values
        return merge

    def _merge(
        self, plans: Sequence[PlannedMove]
    ) -> tuple[MergedValue, Mapping[Hashable, Sequence[MovableItem]]]:
        """Return the merged document, and where it has the cards."""
        changes: list[dict[Path, SideValue]] = [
            {copy.path: ABSENT for plan in plans if (copy := plan.move.copies[version])}
            for version in range(3)
        ]
        moved_values: list[Json] = []
        cards: list[tuple[ItemMove, MergedValue]] = []
        for plan in plans:
            values = [
                with_values(copy.value, own, copy.path) if copy else ABSENT
                for copy, own in zip(plan.move.copies, changes, strict=True)
            ]
            card = self._merge_card(self._new_merge(moved_values), plan, values)
            for version, copy in enumerate(plan.move.copies):
                if copy and version in plan.keepers:
                    changes[version][copy.path] = card.value
            moved_values.append(card.value)
            cards.append((plan.move, card))
        base, ours, theirs = map(with_values, self._versions, changes)
        merged = self._new_merge(moved_values).run(base=base, ours=ours, theirs=theirs)
        found = movable_items(self._reader, merged.value)
        for move, card in cards:
            for copy in found.get(move.identity, ()):
                merged = _with_reports_of(merged, card, old_path=move.base.path, new_path=copy.path)
        models = (*self.documents.heads, self.documents.base, Addresses(merged.value))
        conflicts = tuple(each._replace(models=models) for each in merged.conflicts)
        return replace(merged, conflicts=conflicts), found

    def _merge_card(self, merge: JsonMerge, plan: PlannedMove, values: list[Any]) -> MergedValue:
        """Merge the three `values` of a card, and add the conflict about its list, if any."""
        move, path = plan.move, plan.move.base.path
        base, ours, theirs = values
        if not all(move.heads):  # Only an address in its list tells who moved it, so set no `card`.
            deletion = ValueConflict((), ConflictKind.VALUE_DELETE, base, (ours, theirs))
            conflicts = below(path, [deletion])
            return MergedValue(values[plan.shown], conflicts, (), {}, has_rival_moves=True)
        card = merge.run(path, base=base, ours=ours, theirs=theirs)
        if plan.is_asked:
            places = [
                document.place_of(tuple(map(str, copy.path)))
                for document, copy in zip(self.documents, move.copies, strict=True)
                if copy
            ]
            conflict = ValueConflict((), ConflictKind.MOVE, places[0], (places[1], places[2]))
            inner = inside(path, card.conflicts)
            review = review_of_card(merge.rules, move, values, card.value, inner)
            conflicts = card.conflicts + below(path, [*review, conflict])
            card = replace(card, conflicts=conflicts, has_rival_moves=True)
        if not card.conflicts:
            return card
        step = card_step(merge, move.base, self.documents.base)
        return replace(card, conflicts=tuple(each._replace(card=step) for each in card.conflicts))


def _can_make_moves(merged: MergedValue) -> bool:
    """Return whether each side can be taken in all conflicts about the lists of cards.

    Ann drags B into A, and Bob drags A into B. If A isn't recognized, B would end up inside itself.
    """
    for moves in map(moves_in, choices_of(merged.conflicts).heads):
        if moves and unmade_moves(Addresses(with_moves(merged.value, moves)), moves):
            return False
    return True


def _inside_conflicts(
    plans: Sequence[PlannedMove],
    found: Mapping[Hashable, Sequence[MovableItem]],
    conflicts: ValueConflicts,
) -> list[PlannedMove]:
    """Return the moves whose card should stand once and by itself, but doesn't.

    If Ann moves a card into a list that Bob deletes, the answer about that list would decide about
    the card, too. So the next attempt shows the card where Bob has it.
    """
    hiding = {
        each.path for each in conflicts if each.hides_sides and each.kind is not ConflictKind.MOVE
    }

    def is_safe(plan: PlannedMove) -> bool:
        copies = found.get(plan.move.identity, ())
        return len(copies) == 1 and not is_inside_any(tuple(map(str, copies[0].path)), hiding)

    return [plan for plan in plans if plan.has_one_of_two_lists and not is_safe(plan)]


def _with_reports_of(
    document: MergedValue, item: MergedValue, *, old_path: Path, new_path: Path
) -> MergedValue:
    """Add the conflicts and settled values of a moved item to a document, under its new path."""
    old_pointer = join_pointer(old_path)
    new_pointer = join_pointer(new_path)
    settled = tuple(
        replace(report, pointer=new_pointer + report.pointer.removeprefix(old_pointer))
        for report in item.settled
    )
    assumed = tuple(
        replace(each, pointer=new_pointer + (each.pointer or "").removeprefix(old_pointer))
        for each in item.assumed
    )
    return replace(
        document,
        conflicts=document.conflicts + below(new_path, inside(old_path, item.conflicts)),
        settled=document.settled + settled,
        assumed=document.assumed + assumed,
        origins=document.origins | item.origins,
        has_rival_moves=document.has_rival_moves or item.has_rival_moves,
    )
