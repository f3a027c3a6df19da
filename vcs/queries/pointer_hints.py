"""Say what someone may have meant by a pointer that fits nothing in a table."""

from collections.abc import Callable, Sequence
from difflib import get_close_matches

from pyvcs.errors import PathUnknown
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import Address, NamedRows, cells_of, start_of_name, text_of
from pyvcs.merge.values.selector import Selector, fits, is_pattern, literal, name_in, step_for
from pyvcs.paths.path_text import in_quotes, printable, some_of
from pyvcs.paths.tree_paths import shell_word

_MAX_LISTED_COLUMNS = 12
_FORMS = "write /KEY for a row, /KEY/COLUMN for a cell, or '/*/COLUMN' for a column"


def nothing_in_table(
    path: bytes, pointer: str, table: KeyedTable, key: Sequence[str]
) -> PathUnknown:
    """Return the error for such a pointer. `key` has the columns that name the rows."""
    table.check_line_endings()  # If they hide all rows, raise that instead.
    adviser, steps = _Adviser(table, key), Selector.parse(pointer).steps
    return PathUnknown(
        f"{in_quotes(path)} has nothing at {printable(pointer)}",
        hint=adviser.advice(steps, lambda meant: f"--pointer {shell_word(meant)}"),
        python=adviser.advice(steps, repr),
    )


class _Adviser:
    """Looks for the row and the column that the steps of a pointer resemble."""

    def __init__(self, table: KeyedTable, key: Sequence[str]) -> None:
        self._table, self._key, self._rows = table, key, NamedRows(table, key)

    def advice(self, steps: Sequence[str], shown: Callable[[str], str]) -> str:
        """Return a hint, with any pointer in it as it is `shown`."""
        if len(steps) not in (1, 2) or not self._rows.lines:
            return _FORMS
        row, *rest = steps
        if not self._is_row(row) and (column := self._column_like(row)):
            other = rest[0] if rest else "*"  # The column came first, or alone.
            if self._is_row(other):
                return f"did you mean {shown(f'/{other}/{column}')}?"
        columns = [self._column_like(step) for step in rest]
        if None in columns:
            return f"its columns are {printable(some_of(self._rows.columns, _MAX_LISTED_COLUMNS))}"
        end = "".join(f"/{column}" for column in columns)
        if self._is_row(row):
            return _FORMS if columns == rest else f"did you mean {shown(f'/{row}{end}')}?"
        line = self._only_line_with(name_in(row))
        example = shown(literal(self._rows.pointer(Address(line or self._rows.lines[0]))) + end)
        ending = f"; did you mean {example}?" if line else f", as in {example}"
        return f"its rows are named by {self._naming()}{ending}"

    def _is_row(self, step: str) -> bool:
        if is_pattern([step]):
            return any(fits(step, name_in(each[1:])) for each in self._rows.pointers.values())
        return self._rows.find(join_pointer([name_in(step)])) is not None

    def _column_like(self, step: str) -> str | None:
        if any(fits(step, name) for name in self._rows.columns):
            return step
        names = {name.casefold(): name for name in self._rows.columns}
        close = get_close_matches(name_in(step).casefold(), names, n=1, cutoff=0.8)
        return step_for(names[close[0]]) if close else None

    def _only_line_with(self, text: str) -> int | None:
        """Return the line of the only row that has this text in a cell."""
        start, rows = start_of_name(text), zip(self._rows.lines, self._table.body, strict=True)
        lines = [
            line
            for line, row in rows
            if start in row and text in map(text_of, cells_of(self._table, row))
        ]
        return lines[0] if len(lines) == 1 else None

    def _naming(self) -> str:
        if not self._key:
            return "their line numbers"
        noun = "column" if len(self._key) == 1 else "columns"
        return f"the {noun} {printable(', '.join(self._key))}"
