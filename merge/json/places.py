"""Put cards into lists. Which list has a card is one value, so taking a side can't double it.

A *card* is an item that a document has once, in any of its lists. Its address starts with a step
`{"card": STEP}`, and its *place* is the address of its list (see `Addresses.place_of`).

Invariant.   A move neither adds nor removes a card. Only a list that is gone comes back, with the
             records around it, but without its other cards.
Cost.        The document and each model are indexed once, and again for each list that is gone.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Sequence
from typing import Any, NamedTuple

from pyvcs.merge.json.address import Addresses, Path, is_card
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import card_name
from pyvcs.merge.json.pointer import join_pointer, set_pointer
from pyvcs.merge.json.value import ABSENT, Json, without_items


class Move(NamedTuple):
    """A card, and its new place. `models` are other versions, which may show it at that place."""

    card: Json
    place: Any
    models: Sequence[Addresses]

    def model(self) -> Addresses | None:
        """Return a version that has the card at this place, or else one that has the list."""
        with_list = [each for each in self.models if _list_at(each, self.place) is not None]
        return next(filter(self.is_made_in, with_list), with_list[0] if with_list else None)

    def is_made_in(self, document: Addresses) -> bool:
        """Return whether a document has the card at this place."""
        path, item = document.locate([self.card])
        return item is not ABSENT and path[:-1] == _list_at(document, self.place)


def with_moves(document: Json, moves: Sequence[Move]) -> Json:
    """Return a document with some cards at new places, or unchanged if they can't all be there.

    For example, a card can't be inside itself. A card that has been deleted stays deleted.

    >>> with_moves({"todo": [7], "done": []}, [Move({"card": {"is": 7}}, ["done"], ())])
    {'todo': [], 'done': [7]}
    """
    now = Addresses(document)
    moves = unmade_moves(now, moves)
    for move in moves:
        restored = _with_list(now, move.place, move.model())
        if restored is None:
            return document
        now = restored
    arrivals: defaultdict[Path, dict[Path, Move]] = defaultdict(dict)
    for move in moves:
        source, item = now.locate([move.card])
        target = _list_at(now, move.place)
        if item is ABSENT or target is None:
            return document
        arrivals[target][source] = move
    unplaced = {source for cards in arrivals.values() for source in cards}
    leaving = frozenset(unplaced)
    changing = {path[:depth] for path in (*leaving, *arrivals) for depth in range(len(path) + 1)}

    def rebuilt(path: Path, value: Any) -> Any:
        if path not in changing:
            return value
        if isinstance(value, dict):
            return {key: rebuilt((*path, key), member) for key, member in value.items()}
        if not isinstance(value, list):
            return value
        parts = (((*path, str(index)), item) for index, item in enumerate(value))
        items = [rebuilt(at, item) for at, item in parts if at not in leaving]
        cards = arrivals.get(path, {})
        unplaced.difference_update(cards)
        new = [(rebuilt(at, now.locate([move.card]).value), move) for at, move in cards.items()]
        return _with_cards(items, new) if new else items

    result: Json = rebuilt((), now.document)
    return document if unplaced else result  # Nothing leads to cards that are inside each other.


def unmade_moves(document: Addresses, moves: Iterable[Move]) -> list[Move]:
    """Return the moves of those cards that a document has at another place."""
    present = (move for move in moves if not document.is_deleted([move.card]))
    return [move for move in present if not move.is_made_in(document)]


def with_card(document: Addresses, item: Json, card: Json, model: Addresses) -> Addresses | None:
    """Bring back a card that is gone, where a model has it. Return None if that is impossible."""
    return _with_item(document, item, model.locate([card]).path, model)


def _list_at(document: Addresses, place: Any) -> Path | None:
    if not isinstance(place, list):
        return None
    path, items = document.locate(place)
    return path if isinstance(items, list) else None


def _with_list(document: Addresses, place: Any, model: Addresses | None) -> Addresses | None:
    """Return a document that has a list. If it is gone, it comes back empty, as a model has it."""
    if _list_at(document, place) is not None:
        return document
    if model is None:
        return None
    gone = (n for n in range(len(place)) if document.locate(place[: n + 1]).value is ABSENT)
    depth = next(gone, None)
    if depth is None or not _is_gone(document, place[: depth + 1]):
        return None
    path, outer = model.locate(place[: depth + 1])
    emptied = set_pointer(outer, join_pointer(model.locate(place).path[len(path) :]), [])
    restored = without_items(emptied, document.has_record)  # These cards have moved out of it.
    if not isinstance(place[depth], str):
        return _with_item(document, restored, path, model)
    at, parent = document.locate(place[:depth])
    if not isinstance(parent, dict):
        return None
    return Addresses(set_pointer(document.document, join_pointer((*at, place[depth])), restored))


def _is_gone(document: Addresses, address: Sequence[Json]) -> bool:
    """Return whether an address leads nowhere because nothing fits, and not because several do."""
    if is_card(address[-1]):
        return document.is_deleted(address)
    path, parent = document.locate(address[:-1])
    return not isinstance(parent, list) or not document.indexed(path, parent).fitting(address[-1])


def _with_item(document: Addresses, item: Json, path: Path, model: Addresses) -> Addresses | None:
    """Insert the item that a model has at a path."""
    place = model.place_of(path)
    with_list = _with_list(document, place, model)
    if with_list is None or (at := _list_at(with_list, place)) is None:
        return None
    items: Any = with_list.locate(place).value
    old: Any = model.locate(place).value
    keys = ValueKeys()
    index = _index_after([card_name(each, keys) for each in items], old, int(path[-1]), keys)
    items = [*items[:index], item, *items[index:]]
    return Addresses(set_pointer(with_list.document, join_pointer(at), items))


def _with_cards(items: list[Json], cards: Sequence[tuple[Json, Move]]) -> list[Json]:
    """Insert each card where its model has it. Without one, it comes last."""
    keys = ValueKeys()
    names = [card_name(item, keys) for item in items]
    positioned: list[tuple[int, Any, Json]] = []
    last = []
    for card, move in cards:
        if (model := move.model()) and move.is_made_in(model):
            old_index = int(model.locate([move.card]).path[-1])
            positioned.append((old_index, model.locate(move.place).value, card))
        else:
            last.append(card)
    for old_index, old, card in sorted(positioned, key=lambda each: each[0]):
        index = _index_after(names, old, old_index, keys)
        items.insert(index, card)
        names.insert(index, card_name(card, keys))
    return items + last


def _index_after(names: list[Hashable], old: list[Json], old_index: int, keys: ValueKeys) -> int:
    """Return the index after the nearest of the items that were above a card in an `old` list."""
    present = set(names)
    above = (card_name(old[index], keys) for index in reversed(range(old_index)))
    return next((names.index(name) + 1 for name in above if name in present), 0)
