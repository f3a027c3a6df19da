"""Name the new cards and the edits that a side drops, if its conflict only disputes some moves.

The conflict of cards_once.py may cover a whole board, although people only disagree about where a
few cards belong. And in an outline, a conflict about one card also covers the cards inside it.
As in dropped_edits.py, ours is the side that you take, and theirs the one you reject.
"""

from collections.abc import Iterator
from functools import partial
from typing import Any

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.match_items import id_members
from pyvcs.merge.json.lists.cards_once import Card, cards_of, is_outline, name_of_card
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, SideValue, without_items
from pyvcs.merge.json.write_json import dump_json
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.versions import Versions


def dropped_cards(
    kind: ConflictKind | None, pointer: str, values: Versions[SideValue]
) -> list[str]:
    """Name what ours lacks in a conflict between some values.

    >>> k1, k2 = {"id": 1}, {"id": 2}
    >>> boards = Versions({"a": [k1]}, {"b": [k1]}, {"c": [k1, k2]})
    >>> dropped_cards(ConflictKind.VALUE, "", boards)
    ['the new card {"id":2}']
    """
    # A deletion without a base only rejects one position of a moved card.
    is_deletion = kind is ConflictKind.VALUE_DELETE and values.base is not ABSENT
    if kind is not ConflictKind.VALUE and not is_deletion:
        return []
    keys = ValueKeys()
    base, ours, theirs = ({card.name: card for card in cards_of(each, keys)} for each in values)
    old = [
        Versions(base[name], ours[name], card)
        for name, card in theirs.items()
        if name in base and name in ours
    ]
    has_moves = any(cards.ours.list_name != cards.theirs.list_name for cards in old)
    if not has_moves and not is_outline(values.theirs, keys):
        return []
    new = (card for name, card in theirs.items() if name not in base and name not in ours)
    names = [f"the new card {_label(card)}" for card in new]
    if has_moves:
        names += (f"the change of {pointer}{at}" for at in _edits(values, keys))
        for cards in old:
            edits = _edits(cards.map(lambda card: card.value), keys)
            names += (f"the change of {at} in the card {_label(cards.theirs)}" for at in edits)
    return names


def _edits(values: Versions[Any], keys: ValueKeys) -> Iterator[str]:
    """Yield pointers to what only theirs has changed, apart from the cards in it."""
    if all(isinstance(value, dict) for value in values):
        for key in values.base | values.theirs:
            members = Versions(*(value.get(key, ABSENT) for value in values))
            yield from (join_pointer([key]) + inner for inner in _edits(members, keys))
        return
    if any(value is ABSENT for value in values) and any(
        any(cards_of(each, keys)) for each in values
    ):
        return  # To add, rename or delete a list of cards is a part of the moves.
    base, ours, theirs = (without_items(v, partial(name_of_card, keys=keys)) for v in values)
    if equal_values(base, ours) and not equal_values(base, theirs):
        yield ""


def _label(card: Card) -> str:
    return dump_json(id_members(card.value)).decode()
