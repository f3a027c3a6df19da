"""Find the cards that moved to another list, although no rule says that they may.

Idea.        Ann moves a card into a list that Bob deletes. List by list, that is a conflict whose
             one side has the card nowhere. So if a merge has conflicts, we look for items that each
             version has once, but in different lists, and check that each side keeps them once.
Invariant.   A clean merge stays as it is, and no edit follows a guessed move unasked: an order
             that was shipped is not the invoice with its number.
Cost.        Linear in the parts of a document that a side has changed. Only if an item in a
             conflict may have moved, linear in all of it.
Not handled. A card whose fields have mostly changed, because each list may count its own records.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import cast

from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.free_order import is_a_sequence
from pyvcs.merge.json.items.match_items import identity_of
from pyvcs.merge.json.lists.doubled_items import is_copy
from pyvcs.merge.json.lists.moved_items import ItemMove, MovableItem, movable_items
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, all_values, members_of
from pyvcs.merge.json.value_conflict import ValueConflicts, choices_of, take
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import ITEM_ITSELF, FileRules, Path, PointerPattern, ValueRule
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.versions import Versions

_ALL_MAY_MOVE = PointerPattern.parse("/**"), ValueRule(moves=True)
_PLAIN_IDS = ValueRule(identity=ITEM_ITSELF)


def rules_with_moves(
    rules: FileRules, versions: Versions[Json], conflicts: ValueConflicts
) -> FileRules | None:
    """Return rules under which items may move, or None if none in a conflict seems to have."""
    keys = ValueKeys()
    moved: set[Hashable] = set()
    id_lists: set[Path] = set()
    is_resized = False
    for side in versions.heads:
        lists = list(_changed_lists((), versions.base, side, keys))
        left = _places(((path, old) for path, old, _ in lists), keys)
        arrived = _places(((path, new) for path, _, new in lists), keys)
        has_new_length = {path: len(old) != len(new) for path, old, new in lists}
        for name in (name for name in left if left[name] != arrived.get(name, left[name])):
            if isinstance(name, tuple):
                moved.add(name)
            elif len(left[name]) == len(arrived[name]) == 1:
                [source], [target] = left[name], arrived[name]
                if _are_columns(source, target):
                    id_lists |= {source, target}
                    is_resized |= has_new_length[source] or has_new_length[target]
                    moved.add(name)
    if not moved or moved.isdisjoint(_disputed_names(conflicts, keys)):
        return None
    # Lists that all keep their lengths may be coordinates, which share numbers by chance.
    patterns = sorted({_pattern(path) for path in id_lists}) if is_resized else []
    guesses = [_ALL_MAY_MOVE, *((PointerPattern(steps), _PLAIN_IDS) for steps in patterns)]
    return replace(rules, value_rules=(*guesses, *rules.value_rules))


def _disputed_names(conflicts: ValueConflicts, keys: ValueKeys) -> set[Hashable]:
    """Return the names of the possible cards that only some versions of a conflict have."""

    def names_in(value: SideValue) -> Counter[Hashable]:
        return Counter(
            identity_of(part, keys) if isinstance(part, dict | list) else part
            for part in all_values(value)
            if type(part) in (dict, int, str)
        )

    names: set[Hashable] = set()
    for conflict in conflicts:
        if not conflict.is_order:
            base, ours, theirs = map(names_in, (conflict.base, *conflict.sides))
            names.update((base | ours | theirs) - (base & ours & theirs))
    return names - {None}


def _changed_lists(
    path: Path, old: Json, new: Json, keys: ValueKeys
) -> Iterator[tuple[Path, list[Json], list[Json]]]:
    """Yield the lists that differ between two values. One that a value lacks counts as empty."""
    if {type(old), type(new)} <= {list, type(None)}:
        yield path, old if isinstance(old, list) else [], new if isinstance(new, list) else []
    before, after = _containers_in(old), _containers_in(new)
    if isinstance(old, dict) and isinstance(new, dict):
        # A list that replaces a plain value, such as an alias, has received no cards.
        after = {key: each for key, each in after.items() if key in before or not old.get(str(key))}
    if after and isinstance(old, list) and isinstance(new, list):
        indices = list(_old_indices(old, new, keys))
        after = {indices[int(index)]: item for index, item in after.items()}
    for step in before | after:
        one, other = before.get(step), after.get(step)
        if one != other:
            yield from _changed_lists((*path, step), one, other, keys)


def _containers_in(value: Json) -> dict[str | int, Json]:
    members = members_of(value) if isinstance(value, (dict, list)) else ()
    return {step: member for step, member in members if type(member) in (dict, list)}


def _old_indices(old: list[Json], new: list[Json], keys: ValueKeys) -> Iterator[int]:
    """Yield a distinct index for each new item: the one that it seems to have had, if any.

    Otherwise, all items after an insertion would seem to have changed. A wrong guess costs time.
    """
    by_name = {identity_of(item, keys): index for index, item in enumerate(old)}
    unused = set(range(len(old)))
    shift = len(old) - len(new)
    for index, item in enumerate(new):
        if name := identity_of(item, keys):
            was = by_name.get(name, -1)
        else:
            is_at_the_end = 0 <= index + shift < len(old) and old[index + shift] == item
            was = index + shift if is_at_the_end else index
        yield was if was in unused else len(old) + index
        unused.discard(was)


def _places(lists: Iterable[tuple[Path, list[Json]]], keys: ValueKeys) -> dict[Hashable, set[Path]]:
    """Return the lists that have each record, by its identity, and each plain id."""
    places: defaultdict[Hashable, set[Path]] = defaultdict(set)
    for path, items in lists:
        types = set(map(type, items))
        names: Sequence[Hashable] = ()
        if dict in types:
            names = [name for item in items if (name := identity_of(item, keys))]
        elif types in ({int}, {str}) and not is_a_sequence(path):
            ids = set(cast("list[int | str]", items))
            names = list(ids) if len(ids) == len(items) else ()
        for name in names:
            places[name].add(path)
    return places


def _are_columns(one: Path, other: Path) -> bool:
    """Return whether two lists are side by side, as `/todo/cards` and `/done/cards` are."""
    return len(one) == len(other) and sum(a != b for a, b in zip(one, other, strict=True)) == 1


def _pattern(path: Path) -> tuple[str, ...]:
    return tuple("*" if isinstance(step, int) else step for step in path)


def is_card(move: ItemMove, versions: Versions[Addresses], merge: ValueMerge) -> bool:
    """Return whether an item has moved by itself, and more than an id shows that.

    Each list may count its own records. And if a side renames a section, the items of its lists
    only come along: a conflict about each of them would let a side empty the new section.
    A card that is in conflict already may have the edits of several people, so its id will do.
    """
    known = (versions.base.locate([card]).path for card in merge.rules.cards)
    is_known = tuple(map(str, move.base.path)) in known

    def has_list(version: Addresses, item: MovableItem, source: Addresses) -> bool:
        path = tuple(map(str, item.path))
        by_pointer = resolve_pointer(cast("Json", version.document), join_pointer(path[:-1]))
        # The tags of a record that got another id are at their old pointer, but haven't moved.
        is_in_a_record = any(isinstance(step, tuple) for step in item.list_name)
        may_be_a_tag = is_in_a_record and not isinstance(item.value, dict)
        return (isinstance(by_pointer, list) and not may_be_a_tag) or isinstance(
            version.locate(source.place_of(path)).value, list
        )

    return all(
        (is_known or is_copy(move.base.value, new.value, merge.keys))
        and (has_list(side, move.base, versions.base) or has_list(versions.base, new, side))
        for side, new in zip(versions.heads, move.heads, strict=True)
        if new and new.list_name != move.base.list_name
    )


def doubtful_moves(
    moves: Sequence[ItemMove], conflicts: ValueConflicts, keys: ValueKeys
) -> set[Hashable]:
    """Return the cards that the other side has edited, or moved within their old list.

    The `conflicts` of a merge without moves show the latter, as a dispute about a deletion.
    """
    deletions = (each for each in conflicts if each.kind is ConflictKind.VALUE_DELETE)
    disputed = {keys.of(each.base) for each in deletions if each.base is not ABSENT}
    return {
        move.identity
        for move in moves
        for new in move.heads
        if new and new.list_name == move.base.list_name
        if keys.of(move.base.value) in disputed or not equal_values(move.base.value, new.value)
    }


def is_at_risk(
    merge: ValueMerge, moves: Sequence[ItemMove], value: Json, conflicts: ValueConflicts
) -> bool:
    """Return whether the base or a side of all conflicts loses or doubles a card of both sides."""
    for choices in choices_of([each for each in conflicts if not each.is_order]):
        copies = movable_items(merge, take(value, choices))
        if any(all(move.heads) and len(copies.get(move.identity, ())) != 1 for move in moves):
            return True
    return False
