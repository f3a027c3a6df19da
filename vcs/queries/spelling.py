"""Find and undo what a spreadsheet has respelled in a changed table."""

from collections.abc import Sequence
from contextlib import suppress

from pyvcs.errors import CannotWrite, Refused
from pyvcs.merge.display.respelled_cells import Respellings, may_be_damaged
from pyvcs.merge.table.named_rows import NamedRows
from pyvcs.merge.values.spelling import Repair
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import path_text, printable
from pyvcs.queries.diff import FileDiff, diff_commits, with_renames
from pyvcs.replica import Replica

MAX_LISTED_CELLS = 5


def tables_of_commit(replica: Replica, commit: Oid) -> list[list[FileDiff]]:
    """Return each table that the author of a commit has edited, against each parent that has it."""
    stored = replica.store.commit(commit)
    parents = stored.parents[:1] if stored.is_merged_save else stored.parents
    sides = [{f.path: f for f in with_renames(diff_commits(replica, p, commit))} for p in parents]
    paths = set.intersection(*map(set, sides)) if sides else set()
    tables = ([side[p] for side in sides if side[p].is_edited_table()] for p in sorted(paths))
    return list(filter(None, tables))


def respelled_in(versions: Sequence[FileDiff], damaged: Respellings | None = None) -> Respellings:
    """Return the respelled cells of a table, after comparing all of its rows.

    With `damaged`, an earlier version, only its damage counts.
    """
    parents, file = [each.old() for each in versions], versions[0]
    return Respellings(parents, file.new(), file.declared_key(), damaged)


def damage_in(versions: Sequence[FileDiff]) -> Respellings | None:
    """Return the respelled cells of a table, or quickly None if a file shows no damage."""
    tables = filter(FileDiff.is_edited_table, versions)
    is_suspect = any(may_be_damaged(f.old(), f.new(), f.declared_key()) for f in tables)
    return respelled_in(versions) if is_suspect else None


def respelled_addresses(file: FileDiff) -> set[tuple[int, int]]:
    """Return the line and the column of each respelled cell in the new version of any file."""
    if not (found := damage_in([file])):
        return set()
    lines = NamedRows(found.table, ()).lines
    return {(lines[n], c) for c, cells in found.cells.items() for n in cells}


def spelling_to_undo(versions: Sequence[FileDiff]) -> Respellings | None:
    """Return the respelled cells of a table, or None if it has kept both those and its format."""
    found = respelled_in(versions)
    with suppress(CannotWrite):
        if not found.cells and Repair(found).content == versions[0].new():
            return None
    return found


def repaired(replica: Replica, file: FileDiff, found: Respellings) -> tuple[bytes, int]:
    """Return a table with its old spelling, and how many cells that changes. Warns of others."""
    path = path_text(file.path)
    try:
        repair = Repair(found)
    except CannotWrite as error:
        problem = f"{path} can't get its old format back: {error.args[0]}"
        hint = "save it in UTF-8 with its old separator, and try again"
        raise Refused(problem, hint=hint) from None
    for cells, what in (
        (found.in_doubt, "left {} that may have been edited"),
        (
            repair.unrepaired - found.in_doubt,
            "the spreadsheet's spelling remains in {} that you added or edited",
        ),
    ):
        if cells:
            rows = NamedRows(found.table, ())
            header = found.table.preamble.count(b"\n") + 1
            lines, listed = [*rows.lines, header], sorted(cells)[:MAX_LISTED_CELLS]
            names = ", ".join(f"{rows.columns[c]} on line {lines[n]}" for n, c in listed)
            count = "1 cell" if len(cells) == 1 else f"{len(cells):,} cells"
            more = ", ..." if len(cells) > len(listed) else ""
            replica.warn(f"{path}: {what.format(count)}: {printable(names)}{more}")
    return repair.content, sum(map(len, found.cells.values()))
