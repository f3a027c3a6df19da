"""Merge lists of plain values, such as strings and numbers.

Idea.        Most such lists have distinct strings, like tags. These match by value (see
             string_lists.py), and the additions of both sides all stay. Other lists match by diff3
             (see plain_lists.py), where changes of neighbours conflict. That includes commands with
             an option such as `-v`, because the next item may be its value. If the lists may be
             vectors, a merge by position must agree, or else the whole list is in conflict.
             If the merge creates a duplicate or look-alikes, both stay, in a `review` conflict.
"""

from collections import Counter
from collections.abc import Collection, Hashable
from dataclasses import replace

from pyvcs.merge.json.equality import ValueKeys, all_differ, equal_values
from pyvcs.merge.json.items.free_order import is_a_command, is_a_sequence, is_option
from pyvcs.merge.json.items.name_items import ItemNames
from pyvcs.merge.json.items.plain_lists import comparable, has_repeats, may_be_vectors, name_values
from pyvcs.merge.json.items.string_lists import are_distinct_strings, name_strings
from pyvcs.merge.json.lists.declared_order import with_replacements_checked
from pyvcs.merge.json.lists.lost_moves import with_moves
from pyvcs.merge.json.lists.matching import (
    Lists,
    Matching,
    as_list,
    match_by_position,
    merge_items,
    path_of_first,
    report_disputed,
    report_orders,
    report_review,
    trivial_merge,
)
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import NO_RULE, Path, ValueRule
from pyvcs.merge.sequence.merge_order import moved_items

type _Chunk = list[tuple[Hashable, Hashable]]
"""The names and comparable values that the three versions have between two unchanged items."""


def merge_plain(merge: ValueMerge, path: Path, lists: Lists) -> list[Json] | None:
    """Merge plain values. Return None if only the whole lists are safe resolutions."""
    naming = _name_plain(merge, path, lists)
    matching = _match_plain(lists, naming, merge.rule_at(path), merge.keys)
    if matching is None:
        return None
    in_conflict = matching.naming.ambiguous
    are_steps = is_a_sequence(path) and not (is_a_command(path) or merge.rule_at(path).appended)
    is_asked_about = in_conflict or matching.naming.moved_and_deleted or matching.order.conflicts
    if naming and (naming.has_free_order or are_steps) and not is_asked_about:
        _record_assumption(merge, path, matching)
    if _is_source_of_a_cell(merge, path) and (last_lines := _rival_last_lines(matching)):
        return report_disputed(merge, path, matching, in_conflict | last_lines)
    if in_conflict and (added_twice := _added_at_two_positions(matching, merge.keys)):
        # A review would check only the shown side, so widen the conflict to both additions.
        names = _chunks_with_values(matching, added_twice, merge.keys)
        return report_disputed(merge, path, matching, in_conflict | matching.lookalikes | names)
    conflicts_are_single_items = all(all_differ(*matching.item(name)) for name in in_conflict)
    if not conflicts_are_single_items:
        return report_disputed(merge, path, matching, in_conflict | matching.lookalikes)
    items, _ = merge_items(merge, path, matching)
    report_orders(merge, path, items, matching.order.conflicts)
    merged = as_list(merge, matching, items)
    disputed = set(matching.lookalikes)
    if _has_first_repeat(merged, lists, merge.keys):
        counts = Counter(map(merge.keys.of, merged))
        repeated = [value for value, count in counts.items() if count > 1]
        disputed |= _chunks_with_values(matching, repeated, merge.keys)
    if disputed:
        report_review(merge, path, matching, items, disputed)
    return merged


def merge_item_by_item(lists: Lists) -> list[Json] | None:
    """Merge plain values as if neighbours were independent. Return None if they still conflict.

    This is only a guess: an option of a command and its value are neighbours, too.

    >>> merge_item_by_item([[1, 2], [1], [1, 2, 3]])
    [1, 3]
    """
    keys = ValueKeys()
    naming = name_values(comparable(lists, keys), item_by_item=True)
    matching = _match_plain(lists, naming, NO_RULE, keys)
    if matching is None or matching.naming.ambiguous or matching.order.conflicts:
        return None
    merged: list[Json] = []
    for item in matching.items():
        value = trivial_merge(*item)
        if value is ABSENT:
            return None
        merged.append(value)
    return None if _has_first_repeat(merged, lists, keys) else merged


def _match_plain(
    lists: Lists, naming: ItemNames | None, rule: ValueRule, keys: ValueKeys
) -> Matching | None:
    """Match plain values by their names. Return None without any, or if positions contradict."""
    if naming is None:
        return None
    matching = Matching(lists, naming, rule)
    if may_be_vectors(comparable(lists, keys)) and not rule.appended:
        by_position = match_by_position(lists, rule)
        # An open order may agree by luck, depending on how the values happen to sort.
        if matching.order.conflicts or not by_position.agrees(matching.items()):
            return None
        if not naming.ambiguous:
            return by_position  # the values are the same, and comments stay where they are
    return matching


def _name_plain(merge: ValueMerge, path: Path, lists: Lists) -> ItemNames | None:
    """Match distinct strings by value, unless `appended`, `ordered` or `strict`; else by diff3."""
    rule = merge.rule_at(path)
    is_strict = not merge.may_assume(path, lists)
    versions = comparable(lists, merge.keys)
    if rule.appended:
        naming = name_values(versions, item_by_item=True)
        if naming and is_strict:
            naming = naming.without_guesses()
        return naming and with_replacements_checked(merge, path, naming)
    if rule.ordered or is_a_command(path) or not are_distinct_strings(lists):
        return name_values(versions, item_by_item=False)
    is_command = any(is_option(item) for items in lists for item in items)
    naming = name_values(versions, item_by_item=False) if is_command else name_strings(lists)
    if is_strict:  # Ask if either way of naming has doubts.
        by_diff3 = name_values(versions, item_by_item=False)
        is_sure = by_diff3 is not None and not by_diff3.ambiguous
        return naming if is_sure and naming and naming.ambiguous else by_diff3
    is_free = not is_a_sequence(path)
    return naming and with_moves(merge, path, lists, replace(naming, has_free_order=is_free))


def _record_assumption(merge: ValueMerge, path: Path, matching: Matching) -> None:
    """Record an assumption if strings merge only by their values, and diff3 would have asked."""
    versions = comparable(matching.lists, merge.keys)
    naming = name_values(versions, item_by_item=False)
    by_diff3 = _match_plain(matching.lists, naming, merge.rule_at(path), merge.keys)
    has_rival_additions = matching.assumed_orders or matching.lookalikes
    is_disputed = by_diff3 is None or by_diff3.naming.ambiguous
    agrees = by_diff3 is not None and by_diff3.agrees(matching.items())
    if not is_disputed and (agrees or has_rival_additions):
        return
    merged = (trivial_merge(*item) for item in matching.items())
    result = [merge.keys.of(item) for item in merged if item is not ABSENT]
    moved = moved_items(versions)
    if moved or not is_disputed:
        merge.record_assumed("moved-items", path_of_first(path, result, moved))
    else:
        disputed = _disputed_values(by_diff3, merge.keys) if by_diff3 else set()
        merge.record_assumed("independent-neighbours", path_of_first(path, result, disputed))


def _disputed_values(matching: Matching, keys: ValueKeys) -> set[Hashable]:
    """Return the comparable values of the ambiguous items, in all versions."""
    items = (each for version in matching.versions for each in version.items())
    return {keys.of(item) for name, item in items if name in matching.naming.ambiguous}


def _is_source_of_a_cell(merge: ValueMerge, path: Path) -> bool:
    """Return whether a list has the lines of a notebook's cell."""
    return bool(path) and merge.rule_at(path[:-1]).source == path[-1]


def _rival_last_lines(matching: Matching) -> set[Hashable]:
    """Return the names of the lines that both sides added at the end of a cell.

    The last line of a cell has no line break. A conflict of order would keep the lines of both
    sides, and so turn `rate = 7` and `rate = 5` into `rate = 7rate = 5`.
    """
    _, ours, theirs = matching.versions
    unended = {name for name, line in (ours | theirs).items() if not str(line).endswith("\n")}
    runs = ({*conflict.ours, *conflict.theirs} for conflict in matching.order.conflicts)
    return {name for run in runs if run & unended for name in run}


def _has_first_repeat(merged: list[Json], lists: Lists, keys: ValueKeys) -> bool:
    """Return whether the merged list has a value twice, although no version repeats any."""
    return has_repeats(comparable([merged], keys)) and not has_repeats(comparable(lists, keys))


def _added_at_two_positions(matching: Matching, keys: ValueKeys) -> list[Hashable]:
    """Return the new values that each side has once, but not as the same item."""
    base, ours, theirs = map(Counter, comparable(matching.lists, keys))
    their_names = {keys.of(item): name for name, item in matching.versions[2].items()}
    values = []
    for name, item in matching.versions[1].items():
        value = keys.of(item)
        is_added_by_both = (base[value], ours[value], theirs[value]) == (0, 1, 1)
        if is_added_by_both and their_names[value] != name:
            values.append(value)
    return values


def _chunks_with_values(
    matching: Matching, values: Collection[Hashable], keys: ValueKeys
) -> set[Hashable]:
    """Return the names in the chunks that have one of the values, or share a value with these.

    Chunks stay whole: if one side adds `--retries 3`, and the other `--workers 3`, no side may drop
    only a `3`. A value is in dispute everywhere or nowhere, so no side takes half of a move.
    """
    chunks = _chunks(matching, keys)
    chunks_with: dict[Hashable, list[Hashable]] = {}
    for position, chunk in chunks.items():
        for _, value in chunk:
            chunks_with.setdefault(value, []).append(position)
    disputed: set[Hashable] = set()
    pending = list(values)
    while pending:
        for position in chunks_with.pop(pending.pop(), ()):
            for name, value in chunks.pop(position, ()):
                disputed.add(name)
                pending.append(value)
    return disputed


def _chunks(matching: Matching, keys: ValueKeys) -> dict[Hashable, _Chunk]:
    """Return the runs of changed items, by the name of the unchanged item before each."""
    chunk_after: dict[Hashable, _Chunk] = {}
    for version in matching.versions:
        last_unchanged: Hashable = None
        for name, item in version.items():
            base, ours, theirs = matching.item(name)
            if equal_values(base, ours) and equal_values(base, theirs):
                last_unchanged = name
            else:
                chunk_after.setdefault(last_unchanged, []).append((name, keys.of(item)))
    return chunk_after
