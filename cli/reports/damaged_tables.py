"""Tell the author of a commit about columns that their spreadsheet may have damaged."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.cli.format.table_changes import shown_cell
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write_data
from pyvcs.merge.values.selector import step_for
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import path_argument, path_text
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.diff import diff_commits
from pyvcs.queries.pathspec import Pathspec
from pyvcs.replica import Replica


def print_damaged_columns(replica: Replica, parent: Oid, oid: Oid, tables: Iterable[bytes]) -> None:
    """Print a line for each such column of some tables, and the command that reverts them."""
    for file in diff_commits(replica, parent, oid, Pathspec(list(tables))):
        columns = file.damaged_columns()
        options = []
        for (count, key, cell), _ in columns:
            example = (
                f"{shown_cell(cell.before, cell.after)} -> {shown_cell(cell.after, cell.before)}"
            )
            write_data(
                f" {path_text(file.path)}: only the spelling changed in {count:,} cells of column"
                f" {shown_cell(cell.title)}, such as {','.join(map(shown_cell, key))}: {example}"
            )
            _, repeats = cell.column
            name = cell.title.decode(errors="replace") + (f".{repeats}" if repeats else "")
            options.append(f"--pointer {shell_word(f'/*/{step_for(name)}')}")
        if columns:
            command = (
                f"pyvcs revert {oid.short()} {' '.join(options)} -- {path_argument(file.path)}"
            )
            edits = sum(column.edit_count for column in columns)
            warning = f"; it also undoes {counted(edits, 'real edit')} there" if edits else ""
            info(f"hint: if you didn't mean that, `{command}` puts them back{warning}")
