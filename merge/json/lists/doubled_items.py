"""Report values that a merge would duplicate or bring back, although each path merges cleanly.

Idea.        If Ann moves a card to one list and Bob moves it to another, the merge sees one
             deletion and two additions, and keeps the card twice. Similar things happen if one side
             moves a value that the other deletes, or if both give the next free id to a new item.
             So after the merge, we compare the values that it took from only one side with each
             other, and with those that both sides removed. We recognize a value by its *name*: its
             identity if it has one, and otherwise its content. A name that occurs twice in one
             version is ignored, unless it is a number that other lists use for other records.
             If Ann moves a card that Bob edits, its old position is in conflict already. We report
             the new one, too, because Bob's side would otherwise have the card in both lists.
Result.      A conflict at each path where a side has put such a value. A value that only came along
             inside another one gets no conflict of its own. Examples are the contents of a moved
             value, and the tags of a new item. Nor does an item without an id from a record that
             both sides deleted, unless it is a record that each has put into an old list.
             A row can't do without a cell, so a doubled one gets a review.
Not handled. A moved value that has no identity and was also edited. We don't match by similarity,
             because similar values are too often unrelated, such as the outputs of two notebook
             cells.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, TypeGuard

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import (
    ID_FIELDS,
    can_be_id,
    identity_of,
    match_lists,
    permanent_ids,
)
from pyvcs.merge.json.lists.moved_items import is_inside_any
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, all_values, members_of
from pyvcs.merge.json.value_merge import ValueAt, ValueMerge, is_list_item
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind

type _ByName = dict[Hashable, ValueAt]

type _NumericId = tuple[str, int]
"""The name of an item whose id is an integer, such as ("id", 7)."""


class _Destination(NamedTuple):
    """A path at which one side has put a value. The other side is ABSENT."""

    path: Path
    ours: SideValue = ABSENT
    theirs: SideValue = ABSENT


def report_doubled(merge: ValueMerge, root: Path, *, base: Json, ours: Json, theirs: Json) -> bool:
    """Add conflicts for those clean changes of a finished merge that contradict each other.

    The versions are the values at `root`. Returns whether there are any such changes.
    """
    versions = (base, ours, theirs)
    by_ours = _by_name(merge, merge.changes.changed_by_ours)
    by_theirs = _by_name(merge, merge.changes.changed_by_theirs)
    in_both = by_ours.keys() & by_theirs.keys()
    changed = by_ours | by_theirs
    for name in in_both:  # Which of its positions counts must not depend on the order of the sides.
        changed[name] = min(by_ours[name], by_theirs[name], key=lambda at: join_pointer(at.path))
    edited = _moved_and_edited(merge, changed)
    removed = _by_name(merge, merge.changes.superseded_in_base) | edited

    arrived = {name: part for name, part in changed.items() if name in removed}
    arrived = _without_deleted_items(merge, arrived, versions) | {
        name: arrived[name]
        for name in in_both & arrived.keys()
        if all(_is_record_in_old_list(each[name], root, base) for each in (by_ours, by_theirs))
    }
    # Rows share values by chance, so a cell only counts as moved if the result has it twice.
    cells = _cells(arrived, removed, versions)
    by_chance = cells - in_both
    moved = [name for name in removed if name in arrived and name not in by_chance]
    added_by_both = in_both - removed.keys()
    clashing_ids = _next_free_ids(added_by_both, versions, merge.keys)
    if not moved and not clashing_ids:
        return False

    moved_values = [removed[name].value for name in moved]
    counts = [_count_names(version, moved_values, merge.keys) for version in versions]
    # Say /ketch and /yawl are equal. Both sides delete /ketch, and one adds an equal /sloop. That
    # may be a copy of /yawl, so it doesn't count as a move.
    contested = [name for name in moved if all(count[name] < 2 for count in counts)]
    # Each list may count its own records. User 1 is not card 1, and mustn't hide its move.
    if shared := {n: removed[n].value for n in set(moved) - set(contested) if _is_numeric_id(n)}:
        changes = merge.changes.changed_by_ours, merge.changes.changed_by_theirs
        everywhere = [_copies(shared, [ValueAt((), each)], merge.keys) for each in versions]
        contested += sorted(n for n in shared if all(len(each[n]) < 2 for each in everywhere))
        for side, own in zip((by_ours, by_theirs), changes, strict=True):
            for name, copies in _copies(shared, own, merge.keys).items():
                side.pop(name, None)
                side.update((name, copy) for copy in copies)
    contested += clashing_ids
    by_ours = _outermost(by_ours, contested, names_in_base=counts[0])
    by_theirs = _outermost(by_theirs, contested, names_in_base=counts[0])

    doubled_cells = cells & by_ours.keys() & by_theirs.keys()
    if doubled_cells:
        parts = [each[name] for each in (removed, by_ours, by_theirs) for name in doubled_cells]
        _review_around(merge, root, [part.path[len(root) :] for part in parts], versions)

    reported = {join_pointer(conflict.path) for conflict in merge.conflicts if conflict.hides_sides}
    for name in contested:
        if name in cells:
            continue
        # The base of an edited record is in the conflict at its old position.
        has_base = name in removed and name not in edited
        base_value: SideValue = removed[name].value if has_base else ABSENT
        for path, our_value, their_value in _destinations(by_ours.get(name), by_theirs.get(name)):
            if join_pointer(path) not in reported:
                merge.add_conflict(
                    ConflictKind.VALUE_DELETE, path, base_value, our_value, their_value
                )
            base_value = ABSENT  # Base had the value once, so only the first conflict offers it.
    return any(name in by_ours or name in by_theirs for name in contested)


def _copies(
    records: Mapping[Any, Json], roots: Iterable[ValueAt], keys: ValueKeys
) -> dict[Hashable, list[ValueAt]]:
    """Return the copies of each of some named records in the `roots`."""
    copies: dict[Hashable, list[ValueAt]] = {name: [] for name in records}
    for path, value in _items_and_containers(roots):
        name = is_list_item(path) and identity_of(value, keys)
        if name in records and is_copy(records[name], value, keys):
            copies[name].append(ValueAt(path, value))
    return copies


def _without_deleted_items(
    merge: ValueMerge, arrived: _ByName, versions: Sequence[Json]
) -> _ByName:
    """Leave out the values that only look like an item of a record that both sides deleted.

    Both sides delete a service, and one gives another service the option `--port`, which the old
    one had, too. If that counted as a move, taking the other side would cut it out of the command.
    In a list with the rule `moves`, it is a move.
    """
    if not arrived:
        return arrived
    base, ours, theirs = versions
    deleted = _items_of_deleted(base, ours, merge.keys) & _items_of_deleted(
        base, theirs, merge.keys
    )
    return {
        name: part
        for name, part in arrived.items()
        if name not in deleted or merge.rule_at(part.path[:-1]).moves
    }


def _is_record_in_old_list(part: ValueAt, root: Path, base: Json) -> bool:
    old = resolve_pointer(base, join_pointer(part.path[len(root) : -1]))
    return isinstance(part.value, dict) and isinstance(old, list)


def _items_of_deleted(base: Json, side: SideValue, keys: ValueKeys) -> set[Hashable]:
    """Return the names of the list items without an id in the objects that a side deleted."""
    if base == side or not isinstance(base, (dict, list)):
        return set()
    if isinstance(base, dict) and not isinstance(side, dict):
        return {
            _name_of(path, value, keys)
            for path, value in _items_and_containers([ValueAt((), base)])
            if is_list_item(path) and not permanent_ids(value, keys)
        }
    kept: Mapping[Any, Json] = side if isinstance(side, dict) else {}
    if isinstance(base, list) and isinstance(side, list):
        kept = {old: side[new] for new, old in match_lists(base, side, keys).items()}
    inner = (_items_of_deleted(old, kept.get(step, ABSENT), keys) for step, old in members_of(base))
    return set().union(*inner)


def _review_around(
    merge: ValueMerge, path: Path, inner_paths: Sequence[Path], versions: Sequence[Any]
) -> None:
    """Add a review of the innermost value that contains all `inner_paths`, which start at `path`.

    It never descends into a list, because an item can have another index in each version.
    """
    for step, *others in zip(*inner_paths, strict=False):
        if isinstance(step, int) or set(others) != {step}:
            break
        path, versions = (*path, step), [version[step] for version in versions]
    merge.add_conflict(ConflictKind.REVIEW, path, *versions)


def _moved_and_edited(merge: ValueMerge, changed: _ByName) -> _ByName:
    """Return the items of base that one side edited or moved, and the other put in another list."""
    moved: _ByName = {}
    for old in merge.changes.deleted_in_conflict:
        name = _name_of(old.path, old.value, merge.keys)
        new = changed.get(name)
        if new and new.path[:-1] != old.path[:-1] and is_copy(old.value, new.value, merge.keys):
            moved[name] = old
    return moved


def is_copy(old: Json, new: Json, keys: ValueKeys) -> bool:
    """Return whether two records with one name have enough in common to be the same record.

    Without an id, they have to be equal, because many containers have a variable named HOST. Even
    an id is no proof, as each list may count its own records: a new post 2 is not the old user 2.
    So most other values must have stayed. Half will do if they include a string, as when a card
    keeps its title and gets a new status.
    """
    if keys.of(old) == keys.of(new):
        return True
    if not isinstance(old, dict) or not isinstance(new, dict):
        return False
    ids = permanent_ids(old, keys)
    if not ids:
        return False
    fields = [field for field in old if field not in ids and can_be_id(old[field])]
    kept = [old[field] for field in fields if keys.of(old[field]) == keys.of(new.get(field))]
    if 2 * len(kept) == len(fields):
        return any(isinstance(value, str) for value in kept)
    return 2 * len(kept) > len(fields)


def _destinations(ours: ValueAt | None, theirs: ValueAt | None) -> list[_Destination]:
    """Return where the sides have put a value, sorted by pointer."""
    destinations = []
    if ours is not None:
        destinations.append(_Destination(ours.path, ours=ours.value))
    if theirs is not None:
        destinations.append(_Destination(theirs.path, theirs=theirs.value))
    return sorted(destinations, key=lambda destination: join_pointer(destination.path))


def _next_free_ids(
    names: Collection[Hashable], versions: Sequence[Json], keys: ValueKeys
) -> list[_NumericId]:
    """Return those names that are numeric ids above all ids in base, which is the first version."""
    candidates = [name for name in names if _is_numeric_id(name)]
    if not candidates:
        return []
    highest_in_base = max(_numeric_ids(versions[0], keys), default=("id", 0))
    # Lists may have ranges of their own. If the base has boat 4 and sailor 11, a new boat 5 and a
    # new sailor 5 don't come from one counter.
    new_ids = sorted(name for name in candidates if name > highest_in_base)
    if not new_ids:
        return []
    for version in versions:
        ids = list(_numeric_ids(version, keys))
        if len(set(ids)) < len(ids):
            return []  # Each list counts its own items, so equal ids do no harm.
    return new_ids


def _numeric_ids(document: Json, keys: ValueKeys) -> Iterator[_NumericId]:
    """Yield the names of all list items whose id is an integer."""
    lists = (value for value in all_values(document) if isinstance(value, list))
    for items in lists:
        for item in items:
            name = identity_of(item, keys)
            if _is_numeric_id(name):
                yield name


def _outermost(
    side: _ByName, contested: Collection[Hashable], names_in_base: Collection[Hashable]
) -> _ByName:
    """Return the contested values of a side, except those that came with a value around them."""
    contested_paths = {side[name].path for name in contested if name in side}
    new_records = {
        part.path for name, part in side.items() if _is_identity(name) and name not in names_in_base
    }
    outermost = {}
    for name, part in side.items():
        if part.path not in contested_paths:
            continue
        has_moved_along = is_inside_any(part.path, contested_paths)
        # Both sides delete a card with the tag "wet", and one adds another card with that tag. The
        # tag has not moved.
        belongs_to_new_record = not _is_identity(name) and is_inside_any(part.path, new_records)
        if not has_moved_along and not belongs_to_new_record:
            outermost[name] = part
    return outermost


def _by_name(merge: ValueMerge, changes: Iterable[ValueAt]) -> _ByName:
    """Return what may have moved in some changes: list items, and added or deleted members."""
    by_name: _ByName = {}
    for path, value in _items_and_containers(changes):
        may_have_moved = is_list_item(path) or path in merge.changes.added_or_deleted
        if may_have_moved and (name := _name_of(path, value, merge.keys)):
            by_name[name] = ValueAt(path, value)
    return by_name


def _count_names(document: Json, wanted: Iterable[Json], keys: ValueKeys) -> Counter[Hashable]:
    """Count how often a document has each list item, and each of the `wanted` containers.

    Naming a container reads all of it. So it skips those whose length rules them out.
    """
    lengths = {len(value) for value in wanted if isinstance(value, (dict, list))}
    return Counter(
        _name_of(path, value, keys)
        for path, value in _items_and_containers([ValueAt((), document)])
        if is_list_item(path) or (isinstance(value, (dict, list)) and len(value) in lengths)
    )


def _items_and_containers(roots: Iterable[ValueAt]) -> Iterator[tuple[Path, Json]]:
    """Yield the list items and containers among some values and inside them, with their paths."""
    stack: list[tuple[Path, Json]] = list(roots)
    while stack:
        path, value = stack.pop()
        if isinstance(value, (dict, list)):
            yield path, value
            stack.extend(((*path, step), child) for step, child in members_of(value))
        elif is_list_item(path):
            yield path, value


def _name_of(path: Path, value: Json, keys: ValueKeys) -> Hashable:
    """Return the name of a value, or None if it is too common to recognize, like `[]` or `true`."""
    if not value or value is True:
        return None
    identity = identity_of(value, keys) if is_list_item(path) else None
    return identity or keys.of(value)


def _cells(arrived: _ByName, removed: _ByName, versions: Sequence[Json]) -> set[Hashable]:
    """Return the names of the plain values that arrived in rows: lists that all have one length.

    A row may be inside a record, like the position in `[{"at": [40, 70]}]`. A list under keys
    alone, as in `{"desk": {"at": [40, 70]}}`, may keep its length by chance. There, we only count a
    number that seems to come from another list of that length.
    """
    plain = {name for name, part in arrived.items() if not isinstance(part.value, (dict, list))}
    if not plain:
        return set()
    lengths: defaultdict[Path, set[int]] = defaultdict(set)
    for path, value in _items_and_containers(ValueAt((), version) for version in versions):
        if isinstance(value, list):
            lengths[_at_any_index(path)].add(len(value))

    def lengths_around(part: ValueAt) -> set[int]:
        return lengths[_at_any_index(part.path[:-1])]

    def is_cell(name: Hashable) -> bool:
        old, new = removed[name], arrived[name]
        if len(lengths_around(new)) != 1:
            return False
        is_coordinate = not isinstance(new.value, str) and lengths_around(old) == lengths_around(
            new
        )
        return is_coordinate or _is_inside_an_item(new.path[:-1])

    return set(filter(is_cell, plain))


def _is_inside_an_item(path: Path) -> bool:
    """Return whether a path leads to an item of a list, or to a value at any depth in one."""
    return any(isinstance(step, int) for step in path)


def _at_any_index(path: Path) -> Path:
    """Return a path with 0 for each index, because an item has another one in each version."""
    return tuple(0 if isinstance(step, int) else step for step in path)


def _is_identity(name: Hashable) -> bool:
    return isinstance(name, tuple) and name[0] in ID_FIELDS


def _is_numeric_id(name: Hashable) -> TypeGuard[_NumericId]:
    return isinstance(name, tuple) and name[0] == "id" and isinstance(name[1], int)
