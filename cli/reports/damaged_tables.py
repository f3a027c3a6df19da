"""Tell the author of a commit about columns that their spreadsheet may have damaged."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from pyvcs.cli.format.table_changes import shown_cell
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write_data
from pyvcs.merge.display.like_changes import may_be_damage
from pyvcs.merge.table.named_rows import text_of
from pyvcs.merge.values.compare import Selection, compare
from pyvcs.merge.values.selector import literal, step_for
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import path_argument, path_text
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.diff import FileDiff, diff_commits
from pyvcs.queries.pathspec import Pathspec
from pyvcs.replica import Replica

MAX_KEPT_EDITS = 20
"""With a pointer for each of more edits, the hint would be too long to read."""


def print_damaged_columns(replica: Replica, parent: Oid, oid: Oid, tables: Iterable[bytes]) -> None:
    """Print a line for each such column of some tables, and the commands that repair them."""
    for file in diff_commits(replica, parent, oid, Pathspec(list(tables))):
        pointers = []
        for count, key, cell in file.damaged_columns():
            example = (
                f"{shown_cell(cell.before, cell.after)} -> {shown_cell(cell.after, cell.before)}"
            )
            write_data(
                f" {path_text(file.path)}: only the spelling changed in {counted(count, 'cell')} of"
                f" column {shown_cell(cell.title)}, such as {','.join(map(shown_cell, key))}:"
                f" {example}"
            )
            _, repeats = cell.column
            name = text_of(cell.title) + (f".{repeats}" if repeats else "")
            pointers.append(f"/*/{step_for(name)}")
        if pointers:
            _print_repair(oid, file, pointers)


def _print_repair(oid: Oid, file: FileDiff, columns: Sequence[str]) -> None:
    edits = _real_edits(file, columns)
    revert = f"pyvcs revert {oid.short()} {_selecting(columns, file)}"
    warning = f"; it also undoes {counted(len(edits), 'real edit')} there" if edits else ""
    info(f"hint: if you didn't mean that, `{revert}` puts them back{warning}")
    if 0 < len(edits) <= MAX_KEPT_EDITS:
        restore = f"pyvcs restore --source {oid.short()} {_selecting(edits, file)}"
        info(f"hint: after that, `{restore}` brings your edits back, for you to commit")


def _real_edits(file: FileDiff, columns: Sequence[str]) -> list[str]:
    """Return the pointers of the cells that a revert of some columns changes, but are no damage.

    `diff` can't tell: it shows a row with a new key as another row, while `revert` may find it.
    """
    versions = compare(file.path, file.old(), file.new(), file.rules(), selected=columns)
    return [
        literal(change.pointer)
        for change in Selection(file.path, versions, columns).changes
        if isinstance(change.before, str)
        and isinstance(change.after, str)
        and change.source is None  # a renamed column
        and not may_be_damage(change.before.encode(), change.after.encode())
    ]


def _selecting(pointers: Iterable[str], file: FileDiff) -> str:
    options = " ".join(f"--pointer {shell_word(pointer)}" for pointer in pointers)
    return f"{options} -- {path_argument(file.path)}"
