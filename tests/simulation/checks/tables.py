"""Check the law: a merged table has each side's additions, edits and deletions.

`losses.py` would accept a deleted row that comes back, or a new row that only a conflict has.
"""

from __future__ import annotations

from collections import Counter

from pyvcs.objects.oid import Oid
from simulation.contents import Row, Tokens
from simulation.versions import Version, Versions, ancestors, merge_bases
from simulation.world import World


def check_merged_tables(world: World, merge: Oid) -> None:
    """Check the undisputed rows in a merge of two commits, whatever else is in conflict."""
    versions = world.versions
    parents = versions.commits[merge].parents
    merged = versions[merge]
    if len(parents) != 2 or not merged.tables:
        return
    inputs = [*(versions[parent] for parent in parents), *merge_bases(versions, *parents)]
    if any(version.ordinary.keys() != merged.ordinary.keys() for version in inputs):
        return  # After a rename, the same path may be another table.
    if merged.declares_key:
        _check_keys(world, merge)
    disputed = _disputed_since_fork(versions, *parents)
    for path in merged.tables:
        tables = [version.tables[path] for version in inputs]
        undisputed = _ids(*tables) - disputed
        if not merged.declares_key:
            undisputed -= _possible_replacements(*tables) & _in_conflict(merged, path)
            undisputed -= _replacements_of_kept_rows(merged, path, disputed, *tables)
        for row_id in sorted(undisputed):
            ours, theirs, base, *other_bases = (_with_id(table, row_id) for table in tables)
            if any(other != base for other in other_bases):
                continue
            expected = _expected(base=base, ours=ours, theirs=theirs, by_cells=merged.declares_key)
            if problem := _problem(merged, path, row_id, expected):
                world.fault("wrong-row", f"{merge.short()}: {row_id} in {path} {problem}")


def _check_keys(world: World, merge: Oid) -> None:
    """Check that a merge repeats a key only if an earlier commit does."""
    versions = world.versions
    if repeated := _repeated_ids(versions[merge]):
        for oid in ancestors(versions, versions.commits[merge].parents):
            repeated -= _repeated_ids(versions[oid])
        if repeated:
            world.fault("doubled", f"{merge.short()} repeats the keys {sorted(repeated)}")


def _repeated_ids(version: Version) -> set[str]:
    counts = (Counter(row["id"] for row in rows) for rows in version.tables.values())
    return {row_id for table in counts for row_id, times in table.items() if times > 1}


def _disputed_since_fork(versions: Versions, ours: Oid, theirs: Oid) -> Tokens:
    """Return the tokens of all conflicts that either side has had. A merge may ask again."""
    since_fork = ancestors(versions, [ours]) ^ ancestors(versions, [theirs])
    seen = [*(versions[oid] for oid in since_fork), *merge_bases(versions, ours, theirs)]
    seen += filter(None, map(versions.started_from, since_fork))
    return Tokens().union(*(each.in_sides for version in seen for each in version.questions))


def _possible_replacements(ours: list[Row], theirs: list[Row], *bases: list[Row]) -> set[str]:
    """Return the ids of the new and deleted rows, if a deletion has met a change of the same row.

    Without a key, a new row in the place of a deleted one may be an edit of it, so pyvcs may ask.
    An edited row also looks deleted if its id is repeated, which then no longer identifies it.
    """
    everywhere = _unique_ids(ours).intersection(*map(_unique_ids, (theirs, *bases)))
    changed_by_both = [row for base in bases for row in base if row not in ours + theirs]
    return _ids(ours, theirs) - everywhere if _ids(changed_by_both) - everywhere else set()


def _replacements_of_kept_rows(
    merged: Version,
    path: str,
    disputed: Tokens,
    ours: list[Row],
    theirs: list[Row],
    *bases: list[Row],
) -> set[str]:
    """Return the ids of the new rows that are shown in conflict with a row that their side deleted.

    Keeping a `disputed` row opposes its deletion just as a change does, so the same guess applies.
    """
    found = set()
    for side, other in ((ours, theirs), (theirs, ours)):
        missing = _ids([row for row in other if row not in side])
        # A row whose id is unique on both sides was edited. A repeated id doesn't tell.
        edited = _unique_ids(side) & _unique_ids(other)
        deleted = (missing & _ids(*bases) & disputed) - edited
        new = _ids(side) - _ids(other, *bases)
        for question in merged.questions:
            if question.in_sides & deleted:
                found |= new & question.in_sides
    return found & _ids(merged.tables[path])


def _unique_ids(table: list[Row]) -> set[str]:
    return {row_id for row_id, times in Counter(row["id"] for row in table).items() if times == 1}


def _ids(*tables: list[Row]) -> set[str]:
    return {row["id"] for table in tables for row in table}


def _in_conflict(version: Version, path: str) -> Tokens:
    return Tokens().union(*(each.in_sides for each in version.questions if each.path == path))


def _with_id(table: list[Row], row_id: str) -> list[Row]:
    """Return the rows with an id. There are several if someone kept both sides of a conflict."""
    return sorted(
        (row for row in table if row["id"] == row_id), key=lambda row: sorted(row.items())
    )


def _expected(
    *, base: list[Row], ours: list[Row], theirs: list[Row], by_cells: bool
) -> list[Row] | None:
    """Return the merged rows for one id, or None if pyvcs may ask about them."""
    if ours == base:
        return theirs
    if theirs == base:
        return ours
    if not ours and not theirs:
        return []
    if not by_cells or not len(base) == len(ours) == len(theirs) == 1:
        return None
    edits = (ours[0].items() | theirs[0].items()) - base[0].items()
    edits_a_cell_twice = len(dict(edits)) < len(edits)
    return None if edits_a_cell_twice else [base[0] | dict(edits)]


def _problem(merged: Version, path: str, row_id: str, expected: list[Row] | None) -> str | None:
    """Describe what is wrong with the rows that have an id, if anything."""
    found = _with_id(merged.tables[path], row_id)
    if expected is None:
        return None
    if found != expected:
        return f"is {found}, not {expected}"
    if row_id in _in_conflict(merged, path):
        return "is in a conflict, although nobody disputes it"
    return None
