"""Find the cards whose position is disputed in several conflicts, so that the answers must agree.

Idea.        Ann moves a card that Bob edits or moves elsewhere. Each position is a conflict, in
             which one of them has the card. Two deletions lose it, and two cards double it,
             although each of them had it once. Whoever takes sides asks here, and refuses that.
Invariant.   The sides of one writer are never refused. This module never affects a merge.
Cost.        Linear in the size of the conflicts, and quadratic in the number that one card is in.
"""

import json
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import NamedTuple, cast

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import card_name, id_members, identity_of, permanent_ids
from pyvcs.merge.json.lists.doubled_items import is_copy
from pyvcs.merge.json.value import ABSENT, Json, SideValue, all_values

_MAX_QUOTED = 60
"""How many characters of a card a message shows."""


class Position(NamedTuple):
    """The base and the sides of one conflict."""

    base: SideValue
    sides: Sequence[SideValue]


class DisputedCard[K](NamedTuple):
    """A card that each writer has in exactly one of these `conflicts`.

    Without an id, each edit gives it another of its `names`. See `cards_in`.
    """

    names: set[Hashable]
    value: Json
    conflicts: Sequence[K]

    def problem(self, copies: int) -> str:
        """Say why a result that doesn't have the card once is refused."""
        text = json.dumps(id_members(self.value) or self.value, ensure_ascii=False, default=str)
        name = text if len(text) <= _MAX_QUOTED else text[:_MAX_QUOTED] + "..."
        harm = "duplicate" if copies else "lose"
        return f"{name} has moved, and different sides in its conflicts would {harm} it"


type SameWriter[K] = Callable[[K, int, K], Iterable[int]]
"""Given a conflict and the index of a side, returns that writer's sides in another conflict.

There are none if the writer is unknown, as for a side that has left a value as it was.
"""


def disputed_cards[K](
    conflicts: Mapping[K, Position], same_writer: SameWriter[K], keys: ValueKeys
) -> Iterator[DisputedCard[K]]:
    """Yield the cards that the writers have in different conflicts.

    >>> todo, done = Position(7, [7, ABSENT]), Position(ABSENT, [ABSENT, 7])
    >>> [card] = disputed_cards({1: todo, 2: done}, lambda _, side, __: [side], ValueKeys())
    >>> card.value, card.conflicts
    (7, [1, 2])
    """
    by_name: defaultdict[Hashable, dict[K, Position]] = defaultdict(dict)
    old: set[Hashable] = set()
    whole: set[Hashable] = set()
    for conflict, position in conflicts.items():
        base, *sides = (cards_in(each, keys) for each in (position.base, *position.sides))
        if _is_card_without_id(position, keys):
            # An edit has changed its name, but the conflict still tells which card it was.
            name = keys.of(cast("Json", position.base))
            by_name[name][conflict] = position
            whole.add(name)
        for name in {name: None for side in sides for name in side}:
            if not all(name in side for side in sides):
                copies = [side.get(name, ABSENT) for side in sides]
                by_name[name][conflict] = Position(base.get(name, ABSENT), copies)
        old.update(base)
        if any(side is ABSENT for side in position.sides):
            whole.update(card_name(side, keys) for side in position.sides if side is not ABSENT)
    for name, card in by_name.items():
        positions = list(card.values())
        value = _copies(positions[0])[0]
        # Without an id, two new values may be equal by chance, and so may the tags of two records.
        is_card = len(card) > 1 and (permanent_ids(value, keys) or (name in old and name in whole))
        if is_card and _is_one_card(positions, keys) and _all_have_it_once(card, same_writer):
            names = {card_name(copy, keys) for each in positions for copy in _copies(each)}
            yield DisputedCard(names, value, list(card))


def _is_card_without_id(position: Position, keys: ValueKeys) -> bool:
    """Return whether a conflict is about keeping a record that only its content identifies."""
    is_deleted = any(side is ABSENT for side in position.sides)
    return is_deleted and isinstance(position.base, dict) and not identity_of(position.base, keys)


def _all_have_it_once[K](card: Mapping[K, Position], same_writer: SameWriter[K]) -> bool:
    """Return whether a writer is known to have moved a card, and none to have copied or deleted it.

    The positions have only the card itself.
    """
    has_moved = False
    for first, position in card.items():
        for side in range(len(position.sides)):
            sides = {key: list(same_writer(first, side, key)) for key in card} | {first: [side]}
            known = [card[key].sides[indices[0]] for key, indices in sides.items() if indices]
            copies = sum(value is not ABSENT for value in known)
            if copies > 1 or (copies == 0 and len(known) == len(card)):
                return False
            has_moved |= copies == 1 and len(known) > 1
    return has_moved


def _is_one_card(positions: Sequence[Position], keys: ValueKeys) -> bool:
    """Return whether values with one name are one card. Each list may count its own records."""
    if sum(position.base is not ABSENT for position in positions) > 1:
        return False
    first, *others = map(_copies, positions)
    return all(
        any(is_copy(a, b, keys) or is_copy(b, a, keys) for a, b in product(first, other))
        for other in others
    )


def _copies(position: Position) -> list[Json]:
    return [value for value in (position.base, *position.sides) if value is not ABSENT]


def cards_in(value: SideValue, keys: ValueKeys) -> dict[Hashable, Json]:
    """Return a value and the items of all lists in it, by names that survive most edits."""
    if value is ABSENT:
        return {}
    items = (item for part in all_values(value) if isinstance(part, list) for item in part)
    return {card_name(card, keys): card for card in (*items, value) if card and card is not True}
