"""Check the law: a merged table or list has each side's additions, edits and deletions.

`losses.py` would accept a deleted row that comes back, or a new row that only a conflict has.
The items of a list without ids count as its rows.
"""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise

from pyvcs.objects.oid import Oid
from simulation.checks.columns import check_columns
from simulation.conflict_files import Question
from simulation.contents import STOCK, WORDS, Row, Tokens, tokens
from simulation.row_merges import RowMerge, ids_of, row_merges, unique_ids_of
from simulation.versions import Version, Versions, ancestors, merge_bases
from simulation.world import World

_MIN_RECORDS = 3
"""In a shorter list, pyvcs can't tell that labels are meant to differ."""


def check_merged_rows(world: World, oid: Oid) -> None:
    """Check the undisputed rows in a merge of two commits, whatever else is in conflict."""
    versions = world.versions
    for merge in row_merges(versions, oid):
        where = f"{oid.short()}: {'/'.join(filter(None, merge.location))}"
        if merge.merged.declares_key:
            _check_keys(world, oid)
        questions = _questions_since_fork(versions, *versions.commits[oid].parents)
        disputed = Tokens().union(*(question.about for question in questions))
        if merge.location.key:
            _check_lookalikes(world, where, merge, disputed)
        else:
            check_columns(world, where, merge, disputed)
        if not world.excuse("rows-under-open-columns", applies=merge.asks_about_columns):
            _check_rows(world, where, merge, disputed)


def _check_rows(world: World, where: str, merge: RowMerge, disputed: Tokens) -> None:
    in_conflict = merge.ids_in(merge.asked)
    for row_id in sorted(merge.ids - merge.ids_in(disputed)):
        ours, theirs, base, *other_bases = _compared_rows(merge, row_id)
        expected = _expected(base=base, ours=ours, theirs=theirs)
        if expected is None or any(other != base for other in other_bases):
            continue
        if row_id in in_conflict:
            doubts = _doubts(merge, disputed)
            if not any(world.excuse(name, applies=row_id in ids) for name, ids in doubts):
                world.fault("needless-conflict", f"{where} asks about {row_id}")
        elif (found := _with_id(merge.result, row_id)) != expected:
            world.fault("wrong-row", f"{where} has {found}, not {expected}")


def _compared_rows(merge: RowMerge, row_id: str) -> list[list[Row]]:
    """Return the rows with an id in each input. Columns that go, or come empty, are no edit."""
    filled = {c for rows in merge.inputs for row in _with_id(rows, row_id) for c in row if row[c]}
    ignored = merge.dropped_columns
    if row_id in merge.deleted_ids:
        ignored = ignored | (merge.new_columns - filled)
    return [
        [{column: row[column] for column in row.keys() - ignored} for row in _with_id(rows, row_id)]
        for rows in merge.inputs
    ]


def _expected(*, base: list[Row], ours: list[Row], theirs: list[Row]) -> list[Row] | None:
    """Return the merged rows for one id, or None if the sides disagree about them."""
    if ours == base:
        return theirs
    if theirs == base:
        return ours
    if not ours and not theirs:
        return []
    if not len(base) == len(ours) == len(theirs) == 1:
        return None
    merged = _merged_cells(base=base[0], ours=ours[0], theirs=theirs[0])
    return None if merged is None else [merged]


def _merged_cells(*, base: Row, ours: Row, theirs: Row) -> Row | None:
    """Return a row with the edits of both sides, or None if they disagree about a cell."""
    merged = {}
    for column in base | ours | theirs:
        edits = {ours.get(column), theirs.get(column)} - {base.get(column)}
        if len(edits) > 1:
            return None
        cell = edits.pop() if edits else base[column]
        if cell is not None:
            merged[column] = cell
    return merged


def _with_id(table: list[Row], row_id: str) -> list[Row]:
    """Return the rows with an id. There are several if someone kept both sides of a conflict."""
    return sorted(
        (row for row in table if row["id"] == row_id), key=lambda row: sorted(row.items())
    )


def _questions_since_fork(versions: Versions, ours: Oid, theirs: Oid) -> list[Question]:
    """Return all conflicts that either side has had. A merge may ask again."""
    since_fork = ancestors(versions, [ours]) ^ ancestors(versions, [theirs])
    seen = [*(versions[oid] for oid in since_fork), *merge_bases(versions, ours, theirs)]
    seen += filter(None, map(versions.started_from, since_fork))
    return [question for version in seen for question in version.questions]


def _doubts(merge: RowMerge, disputed: Tokens) -> Iterator[tuple[str, set[str]]]:
    """Yield each excuse with the rows that it covers. pyvcs doesn't know their ids as we do."""
    yield "rival-moves", _rival_moves(merge)
    if merge.merged.declares_key:
        return
    if merge.location.key == WORDS:
        yield from _doubts_about_strings(merge)
    else:
        yield "replaced-row", _possible_replacements(merge)
        yield "unidentified-row", {each for each in merge.ids if _may_be_another_thing(merge, each)}
    yield "replaced-kept-row", _replacements_of_kept_rows(merge, disputed)
    if merge.location.key == STOCK and (_lookalikes(merge) or not _only_adds(merge)):
        yield "lookalikes", _lookalikes(merge)
        yield "open-order", set().union(*_open_orders(merge))
    if any(question.has_several_items for question in merge.earlier_questions):
        yield "open-stretch", merge.ids
    if _merges_by_lines(merge):
        yield "resolved-under-two-headers", merge.ids


def _merges_by_lines(merge: RowMerge) -> bool:
    """Return whether the sides have different headers, and both have resolved the same conflict.

    pyvcs knows the chosen rows only by their text, so it merges the lines, as git does.
    """
    if merge.location.key or merge.headers[0] == merge.headers[1]:
        return False
    sides = merge.ours, merge.theirs
    still_open = [each for side in sides for each in side.questions_at(merge.location)]
    earlier = (each for base in merge.bases for each in base.questions_at(merge.location))
    return any(all(old.about.isdisjoint(new.about) for new in still_open) for old in earlier)


def _rival_moves(merge: RowMerge) -> set[str]:
    """Return the rows or items that pyvcs may ask about, because a move could be lost."""
    ours, theirs, *bases = merge.inputs
    movers = [side for side in (ours, theirs) if _has_moved(side, bases)]
    if len(movers) == 2 and not merge.location.key:  # A list then only asks about its order.
        return merge.ids
    return merge.deleted_ids & ids_of(*movers) if movers else set()


def _doubts_about_strings(merge: RowMerge) -> Iterator[tuple[str, set[str]]]:
    """Yield the excuses for a list of strings. Changes of different ones must merge."""
    ours, theirs, *bases = merge.inputs
    if all(_has_moved(side, bases) for side in (ours, theirs)):
        yield "rival-moves", merge.ids
    yield "lookalikes", _lookalikes(merge)
    if merge.deleted_ids - ids_of(ours, theirs):
        # Both lack a string. A side may have replaced it, perhaps together with its neighbours.
        yield "replaced-string", merge.deleted_ids | merge.new_ids
    yield "replaced-string", _replaced_with_a_disputed_string(merge)
    if merge.new_ids & ids_of(ours) & ids_of(theirs):
        yield "equal-additions", merge.new_ids
    without_place = _between_deleted_items(merge, ours) | _between_deleted_items(merge, theirs)
    for ordered in _open_orders(merge):
        if ordered & without_place:  # It may go before or after what has replaced its neighbours.
            yield "open-order", ordered & merge.new_ids


def _replaced_with_a_disputed_string(merge: RowMerge) -> set[str]:
    """Return the deleted and new strings in a conflict about one that a merge base disputes.

    pyvcs compares the sides with the base of that earlier conflict, which both of them lack. So
    the side that has deleted the string may have replaced it together with its neighbours.
    """
    earlier = (each for base in merge.bases for each in base.questions_at(merge.location))
    disputed = Tokens().union(*(each.about for each in earlier if len(each.base) == 1))
    again = (each.about for each in merge.questions if each.about & disputed & merge.deleted_ids)
    return (merge.deleted_ids | merge.new_ids) & Tokens().union(*again)


def _between_deleted_items(merge: RowMerge, side: list[Row]) -> set[str]:
    """Return the new items of a side whose old neighbours the other side has both deleted."""
    ids = [row["id"] for row in side]
    old = [index for index, row_id in enumerate(ids) if row_id not in merge.new_ids]
    found: set[str] = set()
    for before, after in pairwise(old):
        if {ids[before], ids[after]} <= merge.deleted_ids:
            found.update(ids[before + 1 : after])
    return found


def _open_orders(merge: RowMerge) -> list[set[str]]:
    """Return the ids of the items in each question about an order that the result has."""
    return [merge.ids_in(each.about) for each in merge.questions if each.kind == "order"]


def _only_adds(merge: RowMerge) -> bool:
    """Return whether both sides have all old items, in their old order."""
    return not merge.deleted_ids and not _has_moved_items(merge)


def _has_moved_items(merge: RowMerge) -> bool:
    ours, theirs, *bases = merge.inputs
    return _has_moved(ours, bases) or _has_moved(theirs, bases)


def _has_moved(side: list[Row], bases: list[list[Row]]) -> bool:
    """Return whether a side has some old items in another order."""
    new, *olds = ([row["id"] for row in rows] for rows in (side, *bases))
    return any([x for x in new if x in old] != [x for x in old if x in new] for old in olds)


def _may_be_another_thing(merge: RowMerge, row_id: str) -> bool:
    """Return whether both sides edited a row, and too little of it stays to be sure which it is."""
    ours, theirs, base, *_ = (_with_id(rows, row_id) for rows in merge.inputs)
    if base in (ours, theirs) or not (ours and theirs):
        return False
    if not merge.location.key:
        return not all(_is_identified(merge, old=base, new=side) for side in (ours, theirs))
    kept = len(tokens(base) & tokens(ours) & tokens(theirs))
    changed = max(len(tokens(base) - tokens(side)) for side in (ours, theirs))
    return changed >= kept or _has_moved_items(merge)


def _is_identified(merge: RowMerge, *, old: list[Row], new: list[Row]) -> bool:
    """Return whether the cells that a side has kept still identify a row of a table.

    pyvcs doesn't know which column has the id. So of the cells that tell rows apart, the side must
    have kept the first one, and at least half. A value in an empty first cell may be a new id.
    """
    if not len(old) == len(new) == 1:
        return False
    _, _, old_columns, *_ = merge.columns
    shared = [column for column in old_columns if column not in merge.dropped_columns]
    if not old[0].get(shared[0]) and new[0].get(shared[0]):
        return False
    is_kept = [old[0].get(c) == new[0].get(c) for c in shared if tokens(old[0].get(c))]
    return is_kept[0] and 2 * sum(is_kept) >= len(is_kept)


def _possible_replacements(merge: RowMerge) -> set[str]:
    """Return the ids of the new and deleted rows, if a deletion has met a change of the same row.

    Without a key, a new row in the place of a deleted one may be an edit of it, so pyvcs may ask.
    An edited row also looks deleted if its id is repeated, which then no longer identifies it.
    """
    ours, theirs, *bases = merge.inputs
    changed_by_both = [row for base in bases for row in base if row not in ours + theirs]
    if ids_of(changed_by_both) <= merge.unique_ids:
        return set()
    return ids_of(ours, theirs) - merge.unique_ids


def _replacements_of_kept_rows(merge: RowMerge, disputed: Tokens) -> set[str]:
    """Return the ids of the new rows that are shown in conflict with a row that their side deleted.

    Keeping a `disputed` row opposes its deletion just as a change does, so the same guess applies.
    """
    ours, theirs, *bases = merge.inputs
    found = set()
    for side, other in ((ours, theirs), (theirs, ours)):
        missing = ids_of([row for row in other if row not in side])
        # A row whose id is unique on both sides was edited. A repeated id doesn't tell.
        edited = unique_ids_of(side) & unique_ids_of(other)
        deleted = (missing & ids_of(*bases) & disputed) - edited
        new = ids_of(side) - ids_of(other, *bases)
        for question in merge.questions:
            if question.about & deleted:
                found |= new & question.about
    return found & ids_of(merge.result)


def _lookalikes(merge: RowMerge) -> set[str]:
    """Return the ids of the items whose label is that of another item."""
    labels = {row["id"]: row["label"] for rows in merge.inputs for row in rows if row["label"]}
    counts = Counter(labels.values())
    return {row_id for row_id, label in labels.items() if counts[label] > 1}


def _check_lookalikes(world: World, where: str, merge: RowMerge, disputed: Tokens) -> None:
    """Check that a person is asked if each side has appended an item with the same label."""
    ours, theirs, *bases = merge.inputs
    if min(len(ours), len(theirs)) < _MIN_RECORDS or not _only_adds(merge):
        return
    appended = {ours[-1]["id"], theirs[-1]["id"]} - ids_of(*bases) - disputed
    # If other items share labels as well, that may be common in this list.
    if len(appended) == 2 and appended == _lookalikes(merge) and not appended <= merge.asked:
        world.fault("missed-lookalike", f"{where} has {sorted(appended)}")


def _check_keys(world: World, merge: Oid) -> None:
    """Check that a merge repeats a key only if an earlier commit does."""
    versions = world.versions
    if repeated := _repeated_ids(versions[merge]):
        for oid in ancestors(versions, versions.commits[merge].parents):
            repeated -= _repeated_ids(versions[oid])
        if repeated:
            world.fault("doubled", f"{merge.short()} repeats the keys {sorted(repeated)}")


def _repeated_ids(version: Version) -> set[str]:
    tables = version.tables.values()
    return {row_id for rows in tables for row_id in ids_of(rows) - unique_ids_of(rows)}
