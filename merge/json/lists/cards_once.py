"""Check that a merge keeps each old card once, and ask a larger question if it doesn't.

Idea.        A *card* is a list item with an id. If base, ours and theirs each have it once, so must
             the result, whichever sides are taken. That is so if the result shows it once, and no
             side of a conflict adds or removes it. Otherwise, one conflict replaces all those in
             the smallest value around the card. This doesn't depend on why the merge went wrong.
Invariant.   Both sides of that conflict have the card once, so the answers of different replicas
             can't add up to a loss. A side may lack edits of the other one; `side_cost` refuses it.
Cost.        Linear in the document and its conflicts. If a card is at risk, times its depth.
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping
from typing import Any, NamedTuple

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import PERMANENT_IDS, can_be_id, is_counted, permanent_ids
from pyvcs.merge.json.lists.doubled_items import is_copy
from pyvcs.merge.json.lists.moved_items import with_values
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_conflict import (
    ValueConflict,
    ValueConflicts,
    below,
    choices_of,
    shown_at,
    take,
)
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.versions import Versions


class Card(NamedTuple):
    """A record with an id. `list_name` has the keys and the names of the cards above its list."""

    name: Hashable
    value: dict[str, Json]
    list_name: tuple[Hashable, ...]


def cards_of(value: SideValue, keys: ValueKeys) -> Iterator[Card]:
    """Yield the cards in all lists of a value.

    >>> [card.list_name for card in cards_of({"a": [{"id": "k", "b": [{"id": "m"}]}]}, ValueKeys())]
    [('a',), (('id', 'k'), 'b')]
    """
    waiting: list[tuple[tuple[Hashable, ...], Any]] = [((), value)]
    for above, part in waiting:
        if isinstance(part, dict):
            for key, member in part.items():
                if isinstance(member, (dict, list)):
                    waiting.append(((*above, key), member))
        elif isinstance(part, list):
            for item in part:
                if not isinstance(item, (dict, list)):
                    continue
                name = name_of_card(item, keys)
                if name and isinstance(item, dict):
                    yield Card(name, item, above)
                waiting.append(((name,) if name else above, item))


def name_of_card(item: SideValue, keys: ValueKeys) -> Hashable:
    """Return the highest-ranking id of a record, with its field; None if it has none."""
    if isinstance(item, dict):
        for field in PERMANENT_IDS:
            if field in item and can_be_id(item[field]):
                return field, keys.of(item[field])
    return None


def count_cards(value: SideValue, keys: ValueKeys) -> Counter[Hashable]:
    """Count the cards in all lists of a value, by name."""
    return Counter(card.name for card in cards_of(value, keys))


def is_outline(value: SideValue, keys: ValueKeys) -> bool:
    """Return whether a value has a card with a list like the one that it is in, as `children`."""
    return any(
        isinstance(card.value.get(key), list)
        for card in cards_of(value, keys)
        for key in card.list_name[-1:]
        if isinstance(key, str)
    )


def doubles_a_card(before: SideValue, after: SideValue, keys: ValueKeys) -> bool:
    """Return whether a change repeats a card of an outline, as an outdated side of its parent can.

    In other documents, several lists may well refer to one id.
    """
    if not is_outline(after, keys):
        return False
    old = count_cards(before, keys)
    return any(old[name] == 1 < copies for name, copies in count_cards(after, keys).items())


def unsafe_cards(
    value: Json, conflicts: ValueConflicts, versions: Versions[Json], keys: ValueKeys
) -> set[Hashable]:
    """Return the old cards that a merged value or some answers to its conflicts lose or double."""
    shown = count_cards(value, keys)
    unsafe = {name for name, copies in shown.items() if copies > 1}
    if not unsafe and not conflicts:
        return set()  # A clean merge only drops what a side has deleted, or what a rule overrules.
    for conflict in conflicts:
        if conflict.kind not in (ConflictKind.ORDER, ConflictKind.MOVE):
            parent = resolve_pointer(value, join_pointer(conflict.path[:-1]))
            is_item = bool(conflict.path) and isinstance(parent, list)
            parts: list[Any] = [shown_at(value, conflict), *conflict.sides]
            now, ours, theirs = (count_cards([part] if is_item else part, keys) for part in parts)
            unsafe.update((now | ours | theirs) - (now & ours & theirs))
    old = _single_cards(versions.base, keys)
    unsafe = (unsafe & old.keys()) | (old.keys() - shown.keys())
    for side in versions.heads if unsafe else ():
        new = _single_cards(side, keys)
        unsafe = {name for name in unsafe if name in new and _is_same(old[name], new[name], keys)}
    return unsafe


def _single_cards(value: Json, keys: ValueKeys) -> Mapping[Hashable, Card]:
    cards = list(cards_of(value, keys))
    counts = Counter(card.name for card in cards)
    return {card.name: card for card in cards if counts[card.name] == 1}


def _is_same(old: Card, new: Card, keys: ValueKeys) -> bool:
    return old.list_name == new.list_name or is_same_card(old.value, new.value, keys)


def is_same_card(old: dict[str, Json], new: Any, keys: ValueKeys) -> bool:
    """Return whether a record in another list is the `old` one, whose id or name it has.

    Each list may count its own records, so a new post 2 is not the old user 2.
    """
    has_number = any(is_counted(old[field]) for field in permanent_ids(old, keys))
    return not has_number or is_copy(old, new, keys)


def keeping_cards(
    merge: ValueMerge, value: Json, conflicts: ValueConflicts, versions: Versions[Json]
) -> tuple[Json, ValueConflicts] | None:
    """Return a value and conflicts that keep each old card once; None if the given ones do."""
    keys = merge.keys
    unsafe = unsafe_cards(value, conflicts, versions, keys)
    if not unsafe:
        return None
    for path, own in reversed(list(_around(unsafe, value, conflicts, versions, keys))):
        steps = tuple(map(str, path))
        inner = [each for each in conflicts if each.path[: len(steps)] == steps]
        others = tuple(each for each in conflicts if each.path[: len(steps)] != steps)
        sides = []
        for choices, written in zip(choices_of(inner).heads, own.heads, strict=True):
            taken: Any = take(value, choices)
            merged = resolve_pointer(taken, join_pointer(path))
            sides.append(_side(merged, written, own, keys))
        conflict = ValueConflict((), ConflictKind.VALUE, own.base, (sides[0], sides[1]))
        result = with_values(value, {path: merge.shown(*sides)}), others + below(path, [conflict])
        if not path or not unsafe_cards(*result, versions, keys):
            return result
    raise AssertionError("the whole document is around every card")


def _side(merged: Any, written: Any, versions: Versions[Any], keys: ValueKeys) -> Any:
    """Return a side with the undisputed changes of the other one, as far as that keeps its cards.

    `merged` has all these changes. `written` is the version of this side.
    """
    base, ours, theirs = (count_cards(version, keys).keys() for version in versions)
    old = base & ours & theirs

    def old_cards(value: SideValue) -> Counter[Hashable]:
        return Counter(card.name for card in cards_of(value, keys) if card.name in old)

    if old_cards(merged) == old_cards(written) and merged is not ABSENT:
        return merged
    if not isinstance(merged, dict) or not isinstance(written, dict):
        return written
    members = {}
    for key in written | merged:
        has_cards = any(count_cards(each.get(key, ABSENT), keys) for each in (written, merged))
        members[key] = (written if has_cards else merged).get(key, ABSENT)
    return {key: member for key, member in members.items() if member is not ABSENT}


def _around(
    cards: set[Hashable],
    value: Json,
    conflicts: ValueConflicts,
    versions: Versions[Any],
    keys: ValueKeys,
) -> Iterator[tuple[Path, Versions[Any]]]:
    """Yield the paths that lead to some cards in both heads, outermost first, with the versions."""
    asked = {each.path for each in conflicts if not each.is_order}
    path: Path = ()
    while True:
        yield path, versions
        if tuple(map(str, path)) in asked:
            return
        base, ours, theirs = (_parts(version, keys) for version in versions)
        for name, (step, part) in _parts(value, keys).items():
            inner = Versions(*(each.get(name, (step, ABSENT))[1] for each in (base, ours, theirs)))
            if all(cards <= count_cards(head, keys).keys() for head in inner.heads):
                path, value, versions = (*path, step), part, inner
                break
        else:
            return


def _parts(value: SideValue, keys: ValueKeys) -> dict[Hashable, tuple[str | int, Json]]:
    """Return the members of an object, or the cards of a list, by name."""
    if isinstance(value, dict):
        return {key: (key, member) for key, member in value.items()}
    items = enumerate(value) if isinstance(value, list) else ()
    return {name: (index, item) for index, item in items if (name := name_of_card(item, keys))}
