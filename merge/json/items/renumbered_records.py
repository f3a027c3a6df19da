"""Detect that a side may have renumbered its records, so that matching them by id would be wrong.

This checks identities that the merge has guessed, such as a field `id`. Objects under numbered
keys, such as `stage1` and `stage2`, count as records, too.

Idea.        If a generator inserts a record and numbers them all again, id 2 now belongs to the
             record that had id 1. To notice that, we take the members (a field with its value) that
             only one record of the base has, and look up which id has them on each side. An id is
             *doubtful* if more of them moved to one other id, or came from one other id, than
             stayed with it.
Invariant.   A doubtful id only leads to a conflict. It never changes how items are matched.
Cost.        Linear in the size of the lists.
Result.      Serial ids, such as 7 or `q7`, shift together. So one doubtful serial id affects all
             changed records that may have shifted with it. Any other id is taken for a name, and
             affects only its own record. So does the id of a record that was copied to a new id,
             unless that id is the next in line: a renumbering would have given it the same one.
Not handled. We can't follow a record that has no unique member. Two records with short ids that
             swap most of their members look renumbered. Ids such as `first` and `second` are taken
             for names, although they are serial.
"""

import re
from collections import Counter
from collections.abc import Hashable, Iterable, Mapping, Sequence
from itertools import combinations
from typing import Any

from pyvcs.merge.json.equality import ValueKeys, all_differ, equal_values
from pyvcs.merge.json.items.match_items import ID_FIELDS, identity_of, item_ids, qualified_name
from pyvcs.merge.json.value import ABSENT, Json, Number, SideValue
from pyvcs.merge.sequence.sort_order import natural_key

_MIN_LONG_ID = 20
"""An id with so many characters and no space is taken for a random one, which nobody renumbers."""

_ENDS_WITH_COUNT = re.compile(r"[^0-9A-Za-z][0-9]{1,4}$")
"""What shows that a long id isn't random after all, as in `sales-dashboard-panel-7`."""

_SERIAL = re.compile(r"[0-9]|(?<![A-Za-z])[A-Za-z]$")
"""What makes an id look serial: a digit, or a single letter at its end."""

_NUMBER_IN_KEY = re.compile(r"(?<![0-9])[0-9]{1,4}(?![0-9])")
"""A number that may count the members of an object. A longer one is taken for an id."""

type _Records = Mapping[Hashable, dict[str, Json]]
"""The records of one version, by their ids."""


def doubtful_ids(lists: Sequence[list[Json]], keys: ValueKeys) -> set[Hashable]:
    """Return the ids that both sides have touched, and that one may have given to another record.

    `lists` are base, ours and theirs.
    """
    if not all_differ(*lists):
        return set()
    base, ours, theirs = map(_by_id, lists, item_ids(lists, keys))
    records = {**theirs, **ours, **base}
    touched = {
        record_id
        for record_id in _touched_by_both(base=base, ours=ours, theirs=theirs)
        if not _has_long_id(records[record_id], record_id, keys)
    }
    if not touched:
        return set()
    return touched & (_ids_in_doubt(base, ours, keys) | _ids_in_doubt(base, theirs, keys))


def shifted_ids(
    lists: Sequence[list[Json]], doubts: Iterable[Hashable], keys: ValueKeys
) -> set[Hashable]:
    """Return the ids that a renumbering may have given to other records. `doubts` show one.

    That is none if the doubtful ids are names, or if the sides have surely only copied records.
    """
    if not _has_serial_id(doubts):
        return set()
    base, ours, theirs = map(_by_id, lists, item_ids(lists, keys))
    if _are_copies(base, ours, keys, other=theirs) and _are_copies(base, theirs, keys, other=ours):
        return _inserted_before_last(base, ours, keys) | _inserted_before_last(base, theirs, keys)
    return _shifted_by(base, ours, keys) | _shifted_by(base, theirs, keys)


def _has_serial_id(ids: Iterable[Hashable]) -> bool:
    """Return whether one of the ids seems to count its record, instead of naming it.

    >>> [_has_serial_id([each]) for each in (7, "q7", "part B", "WORKERS")]
    [True, True, True, False]
    """
    return any(not isinstance(each, str) or _SERIAL.search(each) for each in ids)


def _are_copies(base: _Records, side: _Records, keys: ValueKeys, *, other: _Records) -> bool:
    """Return whether each doubt is about an old record whose content is now under a new id.

    Ann duplicates a panel, and reworks the original. A tool that renumbers passes records on from
    one old id to another. If the `other` side has the new id, too, separate answers about the two
    ids could lose the record.
    """
    moves = _doubtful_moves(base, side, keys)
    return all(old in side and new not in base and new not in other for old, new in moves)


def _inserted_before_last(base: _Records, side: _Records, keys: ValueKeys) -> set[Hashable]:
    """Return the ids from a record's old one to its new one, if no old id lies between them.

    That looks like a copy, but it is also what an insertion before the last record gives.
    """
    moves = _doubtful_moves(base, side, keys)
    found: set[Hashable] = set()
    run: list[Hashable] = []  # An old id, and the new ones that count on from it.
    for each in sorted({*base, *side}, key=_as_counted):
        if each in base:
            run.clear()
        run.append(each)
        if (run[0], each) in moves:
            found.update(run)
    return found


def _as_counted(record_id: Hashable) -> Any:
    """Return a key that sorts `q9` before `q10`, and that differs between `1` and `"1"`."""
    return natural_key(str(record_id).encode(errors="replace")), repr(record_id)


def _shifted_by(base: _Records, side: _Records, keys: ValueKeys) -> set[Hashable]:
    """Return the ids whose change may be a part of a renumbering by this side.

    Records that have no member of their own shift without a trace. So once a side has added,
    deleted or moved an id, only a member of its own shows that a changed record has not shifted.
    """
    in_doubt = _ids_in_doubt(base, side, keys)
    if not in_doubt and list(side) == list(base):
        return set()
    in_base, in_side = _holders(base, keys), _holders(side, keys)
    own_members: Counter[Hashable] = Counter()
    passed_on: set[Hashable] = set()
    for member in in_base.keys() | in_side.keys():
        old_ids, new_ids = in_base.get(member, []), in_side.get(member, [])
        holders = {*old_ids, *new_ids}
        if len(holders) == 1:
            [holder] = holders
            is_edit = holder in base and holder in side and old_ids != new_ids
            if not is_edit:
                own_members[holder] += 1
        elif len(old_ids) == 1 and old_ids[0] not in new_ids:
            passed_on |= holders
    changed = {
        record_id
        for record_id in base.keys() | side.keys()
        if not equal_values(base.get(record_id, ABSENT), side.get(record_id, ABSENT))
    }
    recognized = {each for each, count in own_members.items() if count > 1}  # One is the id.
    return changed - (recognized - in_doubt - passed_on)


def renumbered_keys(objects: Sequence[dict[str, Json]], keys: ValueKeys) -> list[tuple[str, ...]]:
    """Return each series of numbered keys in which an edit may land in the wrong member.

    `objects` are base, ours and theirs. Ann inserts a stage, and Bob edits the one that it shifts:

    >>> base = {"stage1": {"run": "ship"}}
    >>> ours = {"stage1": {"run": "lint"}, "stage2": {"run": "ship"}}
    >>> theirs = {"stage1": {"run": "ship", "minutes": 45}}
    >>> renumbered_keys([base, ours, theirs], ValueKeys())
    [('stage1', 'stage2')]
    """
    base, ours, theirs = map(_keys_of_objects, objects)
    added_or_removed = (base ^ ours) | (base ^ theirs)
    if not added_or_removed:
        return []  # No side is suspected, so we needn't sort and group the keys.
    return [
        series
        for series in _numbered_series(base | ours | theirs)
        if not added_or_removed.isdisjoint(series) and _may_have_shifted(series, objects, keys)
    ]


def passed_on_keys(objects: Sequence[dict[str, Json]], keys: ValueKeys) -> list[tuple[str, ...]]:
    """Return the keys among which a side has moved objects, if the other side has edited one.

    `objects` are base, ours and theirs. Ann swaps two labels, and Bob edits the old `live`:

    >>> base = {"live": {"host": "ash", "rack": 1}, "idle": {"host": "elm", "rack": 2}}
    >>> ours = {"live": base["idle"], "idle": base["live"]}
    >>> theirs = base | {"live": {"host": "ash", "rack": 1, "drain": True}}
    >>> passed_on_keys([base, ours, theirs], ValueKeys())
    [('idle', 'live')]

    One whole object must have left the key, and another arrived: a copy or a promotion is no sign.
    Nor are two objects that differ in only one member, such as switches.
    """
    base, *sides = ({k: v for k, v in each.items() if isinstance(v, dict)} for each in objects)
    ours, theirs = sides
    touched = [
        key
        for key, old in base.items()
        if old != ours.get(key, old) and old != theirs.get(key, old) and ours[key] != theirs[key]
    ]
    groups = set()
    for side in sides if touched else ():
        changed = sorted(key for key in base | side if base.get(key) != side.get(key))
        outlines = {key: _outline(side[key]) for key in changed if key in side}
        counts = Counter(outlines.values())
        old_outlines = ((key, _outline(base[key])) for key in touched)
        if not any(counts[old] > (1 if outlines[key] == old else 0) for key, old in old_outlines):
            continue
        old_key, new_key = (
            {keys.of(each[key]): key for key in changed if key in each} for each in (base, side)
        )
        for key in touched:
            old, new = base[key], side[key]
            edits = [field for field in old if not equal_values(old[field], new.get(field, ABSENT))]
            if len(edits) > 1 and keys.of(old) in new_key and keys.of(new) in old_key:
                groups.add(tuple(sorted({key, new_key[keys.of(old)], old_key[keys.of(new)]})))
    return sorted(groups)


def _outline(members: dict[str, Json]) -> Hashable:
    """Return a key that equal objects share. It is quick, because it reads no nested value."""
    return frozenset(
        (key, len(value) if isinstance(value, (dict, list)) else isinstance(value, str) and value)
        for key, value in members.items()
    )


def have_passed_on_keys(base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict is about `passed_on_keys`. Conflicts don't store their reason."""
    objects = [side for side in sides if isinstance(side, dict)]
    return isinstance(base, dict) and any(
        passed_on_keys([base, *pair], ValueKeys()) for pair in combinations(objects, 2)
    )


def are_renumbered(versions: Sequence[SideValue]) -> bool:
    """Return whether base, ours and theirs are lists of records that a side may have renumbered."""
    lists = [version for version in versions if isinstance(version, list)]
    if not len(lists) == len(versions) == 3:
        return False
    keys = ValueKeys()
    return bool(shifted_ids(lists, doubtful_ids(lists, keys), keys))


def _keys_of_objects(members: dict[str, Json]) -> set[str]:
    return {key for key, value in members.items() if isinstance(value, dict)}


def _numbered_series(names: Iterable[str]) -> list[tuple[str, ...]]:
    """Return the groups of keys that differ only in their numbers."""
    by_pattern: dict[str, list[str]] = {}
    for key in sorted(filter(_NUMBER_IN_KEY.search, names)):
        by_pattern.setdefault(_NUMBER_IN_KEY.sub("0", key), []).append(key)
    return [tuple(series) for series in by_pattern.values() if len(series) > 1]


def _may_have_shifted(
    series: Sequence[str], objects: Sequence[dict[str, Json]], keys: ValueKeys
) -> bool:
    """Return whether a side may have renumbered a key of a series that both sides have touched."""
    base, ours, theirs = (_by_key(members, series) for members in objects)
    touched = _touched_by_both(base=base, ours=ours, theirs=theirs)
    sides_agree = all(equal_values(ours.get(key), theirs.get(key)) for key in series)
    if not touched or sides_agree:
        return False
    # The numbers may well be ids, as in `order17`, so suspect only a side that has other keys.
    suspected = [side for side in (ours, theirs) if side.keys() != base.keys()]
    return any(touched & _ids_in_doubt(base, side, keys) for side in suspected)


def _by_key(members: dict[str, Json], series: Sequence[str]) -> _Records:
    """Return the objects of a series as records. Each gets its key as a member, like an id."""
    return {
        key: {**value, "": key} for key in series if isinstance(value := members.get(key), dict)
    }


def _touched_by_both(*, base: _Records, ours: _Records, theirs: _Records) -> set[Hashable]:
    """Return the ids that both sides changed or deleted, or that they gave to different records."""
    changed = {
        record_id
        for record_id, record in base.items()
        if not equal_values(record, ours.get(record_id, ABSENT))
        and not equal_values(record, theirs.get(record_id, ABSENT))
    }
    # Ann appends a record, and Bob inserts one. His last record now has the number of her new one.
    added = {
        record_id
        for record_id in (ours.keys() & theirs.keys()) - base.keys()
        if not equal_values(ours[record_id], theirs[record_id])
    }
    return changed | added


def _has_long_id(record: dict[str, Json], record_id: Hashable, keys: ValueKeys) -> bool:
    """Return whether an id is too long for a serial number, like a UUID, an ObjectId or a ULID."""
    candidates = [*(record.get(field) for field in ID_FIELDS), qualified_name(record)]
    value = next(each for each in candidates if keys.of(each) == record_id)
    while isinstance(value, dict):  # as in {"$oid": "5f1d"}
        [value] = value.values()
    text = value.spelling if isinstance(value, Number) else str(value)
    return len(text) >= _MIN_LONG_ID and " " not in text and not _ENDS_WITH_COUNT.search(text)


def _by_id(items: list[Json], ids: Sequence[Hashable]) -> _Records:
    return {
        record_id: item
        for record_id, item in zip(ids, items, strict=True)
        if record_id is not None and isinstance(item, dict)
    }


def _ids_in_doubt(base: _Records, side: _Records, keys: ValueKeys) -> set[Hashable]:
    """Return the ids that may not mean the same record in base and in a side."""
    return {each for ids in _doubtful_moves(base, side, keys).values() for each in ids}


def _doubtful_moves(
    base: _Records, side: _Records, keys: ValueKeys
) -> dict[tuple[Hashable, Hashable], list[Hashable]]:
    """Return pairs of an old and a new id that may be one record, and their doubtful ids."""
    kept: Counter[Hashable] = Counter()
    moved: Counter[tuple[Hashable, Hashable]] = Counter()
    holders_in_side = _holders(side, keys)
    for member, (old_id, *other_holders) in _holders(base, keys).items():
        if other_holders:
            continue
        new_ids = holders_in_side.get(member, [])
        if old_id in new_ids:
            kept[old_id] += 1
        else:
            moved.update((old_id, new_id) for new_id in new_ids)
    in_doubt = {}
    for ids, count in moved.items():
        if _is_coincidence(base, side, *ids):
            continue
        # The id itself is among the kept members, so it loses a tie. If only one version has an
        # id, it matches nothing, and can't be wrong by itself.
        if any(0 < kept[record_id] <= count for record_id in ids):
            in_doubt[ids] = [record_id for record_id in ids if kept[record_id] <= count]
    return in_doubt


def _is_coincidence(base: _Records, side: _Records, old_id: Hashable, new_id: Hashable) -> bool:
    """Return whether two records stayed more like themselves than one became like the other.

    One order had a count of 2, and now another one has. That is no sign of a renumbering if each
    kept more of its members, including those that other orders have, too.
    """

    def shared_members(id_in_base: Hashable, id_in_side: Hashable) -> int:
        before, after = base.get(id_in_base, {}), side.get(id_in_side, {})
        return len([key for key in before if equal_values(before[key], after.get(key, ABSENT))])

    stayed = min(shared_members(old_id, old_id), shared_members(new_id, new_id))
    return shared_members(old_id, new_id) < stayed


def _holders(records: _Records, keys: ValueKeys) -> dict[Hashable, list[Hashable]]:
    """Map each member, which is a field with its value, to the ids of the records that have it."""
    holders: dict[Hashable, list[Hashable]] = {}
    for record_id, record in records.items():
        for field, value in record.items():
            if not _holds_records(value, keys):
                holders.setdefault((field, keys.of(value)), []).append(record_id)
    return holders


def _holds_records(value: Json, keys: ValueKeys) -> bool:
    """Return whether a value lists records with ids, which may move to another parent."""
    return isinstance(value, list) and all(identity_of(item, keys) for item in value)
