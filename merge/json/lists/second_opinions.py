"""Check the matching of a list of records against other plausible matchings.

Idea.        Match the records again: by position, and from the end of the lists, so that ties fall
             the other way. If that gives another list, there is a conflict. If the matchings have
             the same records, it is only about their order, and no resolution drops a record.
             Positions don't count against records that have a unique string.
             A conflict in some records doesn't spare the others this second opinion.
Use.         `report_uncertainty` adds these conflicts after the records are merged. `all_doubts`
             and `shifted_in_doubt` only name records, for a caller that puts them in one conflict.
Cost.        Matchings are compared without merging their items, so nested lists don't multiply the
             work.
Not handled. A review is left out if it concerns only records that are in conflict already, or if it
             would add or remove a copy of one.
"""

from collections import Counter
from collections.abc import Hashable
from dataclasses import replace

from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.name_items import name_items
from pyvcs.merge.json.items.plain_lists import have_one_length
from pyvcs.merge.json.items.unique_strings import UniqueStrings
from pyvcs.merge.json.lists.matching import (
    Items,
    Matching,
    as_list,
    match_by_position,
    path_of_first,
    report_orders,
    report_review,
    trivial_merge,
    versions_key,
)
from pyvcs.merge.json.value import ABSENT, Json, members_of
from pyvcs.merge.json.value_merge import Triple, ValueMerge
from pyvcs.merge.json.value_rules import Path, ValueRule
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.sequence.merge_order import moved_items, order_conflict, ordered_like


def report_uncertainty(
    merge: ValueMerge, path: Path, matching: Matching, merged: Items, in_conflict: set[Hashable]
) -> None:
    """Add a conflict if the records that are in no conflict yet could be matched in another way.

    Each of these questions has a function below, with an example:

    1. Is the matching itself unsure about some records, or do new ones look alike? They are
       disputed.
    2. Does another matching of the rest give another list?
    3. If so, does that list differ only in its order? Then only the order is in conflict.
    4. If it differs in more, on which records do the two matchings disagree? They are disputed.
    5. Would a review of the disputed records disturb another conflict? If not, ask for it.
    """
    rule = merge.rule_at(path)
    ambiguous = _ambiguous_records(matching, in_conflict)
    rest = _rest(matching, rule, reverted=in_conflict, left_out=ambiguous)
    alternative = _disagreeing_matching(rest, rule, merge.keys)
    if alternative is None:
        disputed = ambiguous
        if _relies_on_free_order(rest, rule, merge.keys):
            moved = moved_items(matching.naming.names)
            merge.record_assumed("moved-items", path_of_first(path, merged, moved))
    elif _differ_only_in_order(rest, alternative, merge.keys):
        disputed = ambiguous
        _report_uncertain_order(merge, path, matching, merged, rest, has_disputes=bool(disputed))
    else:
        disputed = ambiguous | _disputed_items(rest, alternative, merge.keys)
        if not disputed:  # The matchings differ only in what is new or deleted.
            report_review(merge, path, matching, merged, disputed=())
    _review_beside_conflicts(merge, path, matching, merged, disputed, in_conflict)


def _relies_on_free_order(matching: Matching, rule: ValueRule, keys: ValueKeys) -> bool:
    """Return whether a strict merge would find another matching, and nothing tells you yet."""
    naming = matching.naming
    if not naming.has_free_order or matching.assumed_orders:
        return False
    if not naming.may_have_ties and (naming.has_ids or not have_one_length(matching.lists)):
        return False
    strict = Matching(matching.lists, naming.without_guesses(), rule)
    rest = _rest(strict, rule, reverted=set(), left_out=set())
    return _disagreeing_matching(rest, rule, keys) is not None


def _ambiguous_records(matching: Matching, in_conflict: set[Hashable]) -> set[Hashable]:
    """Return the records that the matching is unsure about, and that no conflict asks about yet.

    Ann deletes c, while Bob writes x in place of b and c. His x may be an edit of the deleted c:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, x = ["a"], ["b"], ["c"], ["x"]
    >>> merge_json(base=[a, b, c], ours=[a, b], theirs=[a, x]).conflicts
    (Conflict(kind='review', ...),)
    """
    return matching.left_to_review(matching.naming.ambiguous | matching.lookalikes, in_conflict)


def _rest(
    matching: Matching, rule: ValueRule, *, reverted: set[Hashable], left_out: set[Hashable]
) -> Matching:
    """Return a matching without the changes that you are asked about anyway.

    They would make any other matching disagree. The `reverted` records lose their edits, but keep
    their positions, so that the rows of a table stay aligned. The new ones among them are left out,
    and so are the records whose order is open.
    """
    left_out = left_out | matching.in_open_order()
    if not reverted and not left_out:
        return matching
    base = matching.versions[0]
    left_out = left_out | (reverted - base.keys())
    names = [[name for name in version if name not in left_out] for version in matching.versions]
    lists = [
        [base[name] if name in reverted else version[name] for name in kept]
        for kept, version in zip(names, matching.versions, strict=True)
    ]
    return Matching(lists, replace(matching.naming, names=names), rule)


def _disagreeing_matching(first: Matching, rule: ValueRule, keys: ValueKeys) -> Matching | None:
    """Return a plausible matching of records that gives another list than the first, if any.

    It tries to match by position, and from the end. Ann swaps the rows a and b, while Bob edits b.
    By position, she has rewritten both rows, and his edit belongs to the second one:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c = ["a", 1], ["b", 1], ["c", 1]
    >>> merge_json(base=[a, b, c], ours=[b, a, c], theirs=[a, ["b", 2], c]).conflicts
    (Conflict(kind='review', ...),)
    """
    lists = first.lists
    if _may_be_table(first, keys):
        by_position = match_by_position(lists, rule)
        if not by_position.agrees(first.items()):
            return by_position
    if rule.appended or not first.naming.may_have_ties:
        return None
    mirrored = [version[::-1] for version in lists]
    has_free_order = first.naming.has_free_order
    naming = replace(name_items(mirrored, rule, keys), has_free_order=has_free_order)
    from_the_end = Matching(mirrored, naming, rule)
    if has_free_order and _give_the_same_records(first, from_the_end, keys):
        return None
    return None if from_the_end.agrees(first.items()[::-1]) else from_the_end


def _may_be_table(matching: Matching, keys: ValueKeys) -> bool:
    """Return whether nothing but their positions may tell the records of some lists apart.

    A record with a unique string is the same wherever it stands, unless a rule asks for caution.
    Ann deletes a and appends d, while Bob edits b. That her list kept its length is mere chance:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, d = ({"task": task} for task in "abcd")
    >>> merge_json(base=[a, b, c], ours=[b, c, d], theirs=[a, b | {"done": True}, c]).value
    [{'task': 'b', 'done': True}, {'task': 'c'}, {'task': 'd'}]
    """
    if matching.naming.has_ids or not have_one_length(matching.lists):
        return False
    if not matching.naming.has_free_order:
        return True
    unique = UniqueStrings(matching.lists[0], keys)
    shifted = _shifted_records(matching)
    base = matching.versions[0]
    return any(name in shifted and not unique.of(index) for index, name in enumerate(base))


def _shifted_records(matching: Matching) -> set[Hashable]:
    """Return the records at those positions where three lists of one length have different ones."""
    positions = zip(*matching.versions, strict=True)
    return {name for names in positions if len(set(names)) > 1 for name in names}


def _give_the_same_records(first: Matching, second: Matching, keys: ValueKeys) -> bool:
    """Return whether two matchings give the same merged records, in whatever order.

    If only Ann touched a record, it is the same whether she edited it, or deleted it and added one.
    """
    return _counted_results(first, keys) == _counted_results(second, keys)


def _counted_results(matching: Matching, keys: ValueKeys) -> Counter[Hashable]:
    return Counter(_result_key(item, keys) for item in matching.items())


def _differ_only_in_order(first: Matching, second: Matching, keys: ValueKeys) -> bool:
    """Return whether two matchings keep the same records, with the same versions of each.

    Ann inserts x between a and b, while Bob swaps these two. Depending on which of them counts as
    moved, x ends up elsewhere. Only the order is open, so taking his side must not drop x:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, x = ["a"], ["b"], ["c"], ["x"]
    >>> merge_json(base=[a, b, c], ours=[a, x, b, c], theirs=[b, a, c]).take("theirs")
    [['b'], ['a'], ['x'], ['c']]
    """
    return first.counted_items(keys) == second.counted_items(keys)


def _report_uncertain_order(
    merge: ValueMerge,
    path: Path,
    matching: Matching,
    merged: Items,
    rest: Matching,
    *,
    has_disputes: bool,
) -> None:
    """Add a conflict between the orders that the sides give the `rest`.

    If they order it alike, there is nothing to choose, and you are asked to review that order.
    A list that `has_disputes` about records needs no such extra review.
    """
    base, ours, theirs = rest.versions
    order = order_conflict(rest.order.items, base=base, ours=ours, theirs=theirs)
    if order.ours != order.theirs:
        report_orders(merge, path, merged, [order])
    elif not has_disputes:
        names = ordered_like(list(merged), ordered_like(rest.order.items, ours))
        agreed = as_list(merge, matching, {name: merged[name] for name in names})
        old = list(matching.versions[0].values())
        merge.add_conflict(ConflictKind.REVIEW, path, old, agreed, agreed)


def _disputed_items(matching: Matching, alternative: Matching, keys: ValueKeys) -> set[Hashable]:
    """Return the names of the items on which two matchings disagree.

    Among objects, the question is which of them an edit belongs to, so additions and deletions
    stand. In a table, a row that seems to be new, deleted or moved may just have other cells.

    Ann swaps the rows a and b, while Bob edits b and c. Both matchings agree on c, so his edit of c
    stays if you take her side:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c = ["a", 1], ["b", 1], ["c", 1]
    >>> merge_json(base=[a, b, c], ours=[b, a, c], theirs=[a, ["b", 2], ["c", 2]]).take("ours")
    [['b', 1], ['a', 1], ['c', 2]]
    """
    has_objects = any(
        isinstance(item, dict) for version in matching.versions for item in version.values()
    )
    if has_objects:
        candidates = set(matching.versions[0]).intersection(matching.order.items)
        key_of = _result_key
    else:
        candidates = {name for version in matching.versions for name in version}
        key_of = versions_key
    first = Counter(key_of(item, keys) for item in matching.items())
    second = Counter(key_of(item, keys) for item in alternative.items())
    agreed = {key for key, count in first.items() if second[key] == count}
    return {name for name in candidates if key_of(matching.item(name), keys) not in agreed}


def _result_key(item: Triple, keys: ValueKeys) -> Hashable:
    """Return a key that is equal for items that are sure to have the same result."""
    result = trivial_merge(*item)
    return versions_key(item if result is ABSENT else (result, result, result), keys)


def _review_beside_conflicts(
    merge: ValueMerge,
    path: Path,
    matching: Matching,
    merged: Items,
    disputed: set[Hashable],
    in_conflict: set[Hashable],
) -> None:
    """Add a review of the disputed records, unless it would disturb another conflict of the list.

    Both sides of a review have the other records as they are shown. So their conflicts still find
    them, whichever you resolve first. But they find them by their values, so no side may add or
    remove a copy of one.

    Ann replaces all rows with x, while Bob deletes each a and replaces c with x. The conflict about
    c shows his x. His side of a review would remove hers, which looks the same, so there is none:

    >>> from pyvcs.merge import merge_json
    >>> a, b, c, x = ["a", 1], ["b", 1], ["c", 1], ["x", 9]
    >>> merged = merge_json(base=[a, a, b, c], ours=[x], theirs=[b, x])
    >>> [conflict.kind.value for conflict in merged.conflicts]
    ['value']

    His side would then have x twice, so `merge_lists` has put the whole list in conflict.
    """
    disputed = disputed - in_conflict
    if not disputed:
        return
    others = in_conflict | matching.in_open_order()
    values = {merge.keys.of(merged[name]) for name in others if name in merged}
    shown, ours, theirs = (
        Counter(merge.keys.of(version[name]) for name in disputed if name in version)
        for version in (merged, *matching.versions[1:])
    )
    if all(shown[value] == ours[value] == theirs[value] for value in values):
        report_review(merge, path, matching, merged, disputed)


def all_doubts(matching: Matching, rule: ValueRule, keys: ValueKeys) -> set[Hashable] | None:
    """Return the records that are ambiguous, or on which another matching disagrees.

    A conflict about a list overrules a review of it, so it has to ask the review's questions, too.
    Returns None if there is a doubt that no single records are to blame for, as about their order.
    """
    # Equal records can stand in for each other, so a doubt about one is a doubt about all.
    base = {name: keys.of(item) for name, item in matching.versions[0].items()}
    doubted = {base[name] for name in matching.naming.ambiguous if name in base}
    ambiguous = {*matching.naming.ambiguous, *(name for name in base if base[name] in doubted)}
    if not rule.has_positions:
        return ambiguous
    ambiguous |= matching.lookalikes
    rest = _rest(matching, rule, reverted=set(), left_out=ambiguous)
    alternative = _disagreeing_matching(rest, rule, keys)
    if alternative is None:
        return ambiguous
    disputed = _disputed_items(rest, alternative, keys)
    return ambiguous | disputed if disputed else None


def shifted_in_doubt(matching: Matching, rule: ValueRule, keys: ValueKeys) -> set[Hashable]:
    """Return the records that seem to have left their positions, if the matching is in doubt.

    In a list without ids that keeps its length, they may just have been edited to look like their
    neighbours. A side is only right in both readings if it has all of them as that side wrote them.
    """
    if not rule.has_positions or rule.appended or not _may_be_table(matching, keys):
        return set()
    base, ours, theirs = matching.versions
    if not any(_may_be_edited_in_place(base, side, keys) for side in (ours, theirs)):
        return set()
    is_unsure = matching.order.conflicts or _ambiguous_records(matching, in_conflict=set())
    if not is_unsure and _disagreeing_matching(matching, rule, keys) is None:
        return set()
    return _shifted_records(matching)


def _may_be_edited_in_place(base: Items, side: Items, keys: ValueKeys) -> bool:
    """Return whether a side seems to have deleted and added records, but edits are as simple.

    If Ann drops the oldest entry of a long log and appends one, edits would change more members.
    Where records repeat, as a shop's hours do, an edit easily looks like a move, too.
    """
    has_moves = [name for name in side if name in base] != [name for name in base if name in side]
    has_repeats = len(set(map(keys.of, base.values()))) < len(base)
    if has_moves and has_repeats:
        return True
    if side.keys() == base.keys():
        return False  # Records that have only changed places can't be dropped or doubled.
    names = base.keys() | side.keys()
    changes_as_matched = sum(_changed_members(base.get(name), side.get(name)) for name in names)
    changes_in_place = sum(map(_changed_members, base.values(), side.values()))
    return changes_in_place <= changes_as_matched


def _changed_members(before: Json, after: Json) -> int:
    """Count the members or cells in which two records differ. A missing one is None."""
    old, new = (
        dict(members_of(each)) if isinstance(each, (dict, list)) else {} for each in (before, after)
    )
    pairs = ((old.get(key, ABSENT), new.get(key, ABSENT)) for key in old | new)
    return sum(1 for pair in pairs if not equal_values(*pair))
