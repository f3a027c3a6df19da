"""Check that a merge keeps each card that both sides have once, and ask if it doesn't.

Idea.        A *card* is a list item with an id. If ours and theirs each have it once, so must the
             result, whichever sides are taken. If not, one conflict replaces all those in the
             smallest value around the card. This doesn't depend on why the merge went wrong.
Cost.        Linear in the document, times the number of conflicts that are about cards.
Not handled. Among more than four such conflicts, two that are answered unlike the rest.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from itertools import product
from typing import Any

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.match_items import permanent_ids
from pyvcs.merge.json.lists.moved_items import with_values
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, all_values, members_of
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts, below, take
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind

_MAX_COMBINED = 4


def keeping_cards(
    merge: ValueMerge, value: Json, conflicts: ValueConflicts, versions: Sequence[SideValue]
) -> tuple[Json, ValueConflicts] | None:
    """Return a value and conflicts that keep each card once; None if the given ones do."""
    keys = merge.keys
    old, ours, theirs = (_count(version, keys) for version in versions)
    # Two new records may get one id by chance, because each list may count its own.
    cards = {name for name in old if ours[name] == theirs[name] == 1}
    if not cards or not (broken := _broken(cards, value, conflicts, keys)):
        return None
    around = list(_around(broken, value, conflicts, versions, keys))
    for path, (_, base, *written) in reversed(around):
        steps = tuple(map(str, path))
        others = tuple(each for each in conflicts if each.path[: len(steps)] != steps)
        inner = [each for each in conflicts if each.path[: len(steps)] == steps]
        sides = []
        for n, own in enumerate(written):
            # A side keeps the undisputed changes of the other one, if that keeps its cards.
            whole = take(value, [(each, each.sides[n]) for each in inner])
            side = resolve_pointer(whole, join_pointer(path))
            before, after = _count(own, keys), _count(side, keys)
            sides.append(side if all(before[name] == after[name] for name in cards) else own)
        shown = with_values(value, {path: merge.shown(*sides)})
        asked = others + below(path, [ValueConflict((), ConflictKind.VALUE, base, tuple(sides))])
        if not path or not _broken(cards, shown, asked, keys):
            return shown, asked
    raise AssertionError("the whole document is around every card")


def _broken(
    cards: set[Hashable], value: Json, conflicts: ValueConflicts, keys: ValueKeys
) -> set[Hashable]:
    """Return the cards that some answers would lose or double."""
    about_cards = [each for each in conflicts if _is_about_cards(each, cards, keys)]
    broken = set()
    for answers in _answers(len(about_cards)):
        choices = [(each, each.sides[n]) for each, n in zip(about_cards, answers, strict=True)]
        counts = _count(take(value, choices), keys)
        broken |= {name for name in cards if counts[name] != 1}
    return broken


def _is_about_cards(conflict: ValueConflict, cards: set[Hashable], keys: ValueKeys) -> bool:
    if conflict.is_order:
        return False
    ours, theirs = (_count([side], keys) for side in conflict.sides)
    differ = not cards.isdisjoint((ours - theirs) + (theirs - ours))
    return differ or conflict.kind == "move" or (conflict.is_review and bool(ours))


def _answers(count: int) -> Sequence[Sequence[int]]:
    if count <= _MAX_COMBINED:
        return list(product((0, 1), repeat=count))
    return [[n ^ (i == odd) for i in range(count)] for n in (0, 1) for odd in range(-1, count)]


def _around(
    cards: set[Hashable],
    value: Json,
    conflicts: ValueConflicts,
    versions: Sequence[SideValue],
    keys: ValueKeys,
) -> Iterator[tuple[Path, Sequence[Any]]]:
    """Yield the values that hold all copies of some cards, outermost first, with their versions."""
    asked = {each.path for each in conflicts if not each.is_order}
    path: Path = ()
    values: list[Any] = [value, *versions]
    while True:
        yield path, values
        if tuple(map(str, path)) in asked:
            return
        parts = [_parts(each, keys) for each in values]
        for name, (step, _) in parts[0].items():
            inner = [each.get(name, (None, ABSENT))[1] for each in parts]
            if ABSENT not in inner[2:] and all(
                _copies(old, cards, keys) == _copies(new, cards, keys)
                for old, new in zip(values[2:], inner[2:], strict=True)
            ):
                path, values = (*path, step), inner
                break
        else:
            return


def _parts(value: SideValue, keys: ValueKeys) -> dict[Hashable, tuple[str | int, Json]]:
    """Return the members of an object, or the cards of a list, by name."""
    if isinstance(value, dict):
        return {key: (key, member) for key, member in members_of(value)}
    items = enumerate(value) if isinstance(value, list) else ()
    return {name: (index, item) for index, item in items if (name := _name(item, keys))}


def _copies(value: SideValue, cards: set[Hashable], keys: ValueKeys) -> int:
    return sum(copies for name, copies in _count(value, keys).items() if name in cards)


def _count(value: SideValue, keys: ValueKeys) -> Counter[Hashable]:
    items = (item for part in all_values(value) if isinstance(part, list) for item in part)
    return Counter(name for item in items if (name := _name(item, keys)))


def _name(item: Json, keys: ValueKeys) -> Hashable:
    return next(iter(permanent_ids(item, keys).items()), None)
