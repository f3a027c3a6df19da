"""Tell the author of a commit about tables that their spreadsheet may have damaged."""

from collections.abc import Iterable

from pyvcs.arguments import path_str
from pyvcs.cli.format.table_changes import shown_cell
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import path_argument, path_text
from pyvcs.queries.spelling import damage_in, tables_of_commit
from pyvcs.queries.worktree_diff import diff_worktree
from pyvcs.replica import Replica
lazy from pyvcs.merge.values.violations import Violation

MAX_CHECKED_TABLES = 20
"""How many tables of a commit are searched for damage. Only a program changes more at once."""

MAX_TITLES = 3


def print_damaged_tables(replica: Replica, oid: Oid) -> None:
    """Print a line for each table with many respelled cells, with the command that repairs it."""
    for versions in tables_of_commit(replica, oid)[:MAX_CHECKED_TABLES]:
        if (found := damage_in(versions)) and found.is_evident():
            titles = [shown_cell(found.table.columns[c][0]) for c in found.cells]
            names = ", ".join([*titles[:MAX_TITLES], "..."][: len(titles)])
            cells = [cell for column in found.cells.values() for cell in column.values()]
            (before, after), path = cells[0], versions[0].path
            info(
                f"hint: {path_text(path)}: only the spelling changed in"
                f" {counted(len(cells), 'cell')} of {names}, such as {shown_cell(before, after)} ->"
                f" {shown_cell(after, before)}; to undo that and keep your edits, run"
                f" `pyvcs revert {oid.short()} --spelling -- {path_argument(path)}`"
            )


def repair_for(replica: Replica, violations: Iterable[Violation]) -> str:
    """Return a hint if the files that break a rule, or their targets, have respelled cells."""
    files_and_rules = {text for each in violations for text in (each.path, each.rule)}
    damaged = [
        path_argument(file.path)
        for file in diff_worktree(replica, replica.refs.index)
        if any(path_str(file.path) in text for text in files_and_rules)
        and (found := damage_in([file]))
        and found.cells
    ]
    if not damaged:
        return ""
    command = " ".join(["pyvcs restore --spelling --", *damaged])
    return f"if a spreadsheet has reformatted these values, `{command}` undoes only that"
