"""Put a card into a list. Which list has a card is one value, so taking a side can't double it.

A *card* is an item that a document has once, in any of its lists. Its address starts with a step
`{"card": STEP}`, and its *place* is the address of its list (see address.py).
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from pyvcs.merge.json.address import IN_LIST, Addresses, IndexedList, Path, locate
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.value import ABSENT, Json, SideValue


def moved_to(
    document: Json, card: Json, place: Json, models: Sequence[SideValue], *, if_gone: SideValue
) -> Json:
    """Return a document with a card in another list. Raises ValueError if that is impossible.

    `models` are other versions. One that has the card there shows its position, and its list.
    """
    addresses = Addresses(document)
    path, item = addresses.locate([card])
    if equal_values(addresses.locate([card, IN_LIST]).value, place):
        return document
    if item is not ABSENT:
        document = _replaced(document, path, ABSENT)
    elif (item := if_gone) is ABSENT:  # Another answer may have deleted the list around it.
        return document
    there = (each for each in models if equal_values(locate(each, [card, IN_LIST]).value, place))
    return with_item(document, place, item, card, next(there, ABSENT))


def with_item(document: Json, place: Any, item: Json, card: Json, model: SideValue) -> Json:
    """Insert a card where a model has it. If its list is gone, that comes back with only the card."""
    addresses, in_model = Addresses(document), Addresses(model)
    depth = len(place)
    while addresses.locate(place[:depth]).value is ABSENT:
        depth -= 1
    path, parent = addresses.locate(place[:depth])
    old_path = in_model.locate([card]).path
    if depth < len(place):
        outer = in_model.locate(place[: depth + 1])
        if outer.value is ABSENT:
            raise ValueError("the list is gone")
        item = _replaced(outer.value, old_path[depth + 1 : -1], [item])
        if isinstance(parent, dict):
            return _replaced(document, path, parent | {place[depth]: item})
    if not isinstance(parent, list):
        raise ValueError("this is no list")
    old: Any = in_model.locate(place[:depth]).value
    index = _index_like(parent, old[: int(old_path[depth])]) if old_path else len(parent)
    return _replaced(document, path, [*parent[:index], item, *parent[index:]])


def _index_like(items: list[Json], above: list[Json]) -> int:
    """Return the index after the nearest of the items that were above a card."""
    now, before = IndexedList(items), IndexedList(above)
    found = (now.index_of(before.step_to(index)) for index in reversed(range(len(above))))
    return next((index for index in found if index is not None), -1) + 1


def _replaced(value: Any, path: Path, new: SideValue) -> Any:
    if not path:
        return new
    if isinstance(value, dict):
        return value | {path[0]: _replaced(value[path[0]], path[1:], new)}
    index = int(path[0])
    item = _replaced(value[index], path[1:], new)
    return [*value[:index], *(() if item is ABSENT else [item]), *value[index + 1 :]]
