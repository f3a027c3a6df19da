"""Everyday operations on tables whose rows and columns have hidden identities.

A merge sees only the text. We know which row is which, so we know the right result: the table after
both sides' operations, one after the other.
"""

import csv
import io
from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import dataclass, field
from random import Random

SHAPES = {
    "with ids": ("id", "name", "kind", "qty", "price"),
    "with names": ("name", "town", "kind", "qty", "price"),
    "time series": ("date", "kind", "qty", "price"),
    "key of two columns": ("shop", "year", "kind", "qty", "price"),
    "repeated rows": ("who", "kind", "qty", "price"),
}
_DATA_COLUMNS = ("kind", "qty", "price")
_TOWNS = ("Ayr", "Rye", "Ely")

Row = dict[str, str]


@dataclass
class Table:
    """The visible name of each column, and the cells of each row, both by their hidden identity."""

    names: dict[str, str]
    rows: dict[int, Row]

    def lines(self) -> list[list[str]]:
        body = ([row.get(column, "") for column in self.names] for row in self.rows.values())
        return [list(self.names.values()), *body]


def as_csv(table: Table) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(table.lines())
    return text.getvalue()


def value_of(cell: str) -> str:
    """Return a cell so that all spellings of a number are equal."""
    try:
        return f"{float(cell):g}"
    except ValueError:
        return cell


@dataclass(frozen=True)
class Operation:
    """What one person does to a table, and how they `save` it.

    `typed` has what they wrote by hand, by row and column. The row of a column's name is None.
    """

    apply: Callable[[Table], object] = lambda _: None
    typed: dict[tuple[int | None, str], str] = field(default_factory=dict)
    removed: frozenset[int | str] = frozenset()
    save: Callable[[Table], str] = as_csv

    def disputes(self, other: Operation) -> bool:
        """Return whether `other` has typed something else into one of our cells, or removed it."""
        return any(
            other.typed.get(cell, value) != value or not other.removed.isdisjoint(cell)
            for cell, value in self.typed.items()
        )


def after(base: Table, operations: Iterable[Operation]) -> Table:
    table = deepcopy(base)
    for operation in operations:
        operation.apply(table)
    return table


class Workshop:
    """Makes a random `base` table, and operations on it. Each public method is one operation."""

    def __init__(self, shape: str, random: Random) -> None:
        self._shape, self._random = shape, random
        self._size = random.choice([6, 12, 30])
        names = {column: column for column in SHAPES[shape]}
        self.base = Table(names, {number: self._row(number) for number in range(self._size)})
        self._busy_row = random.randrange(self._size)
        self._next_number = self._size

    def edit_the_same_row(self) -> Operation:
        return self._edit(self._busy_row, self._random.choice(_DATA_COLUMNS))

    def edit_any_cell(self) -> Operation:
        columns = [c for c in self.base.names if c not in ("id", "date", "shop", "year")]
        return self._edit(self._random.randrange(self._size), self._random.choice(columns))

    def append_a_row(self) -> Operation:
        return self._add_row(None)

    def insert_a_row(self) -> Operation:
        return self._add_row(self._random.randrange(self._size - 2))

    def delete_rows(self) -> Operation:
        numbers = frozenset(self._random.sample(range(self._size), 2))
        return Operation(lambda table: [table.rows.pop(n, None) for n in numbers], removed=numbers)

    def sort_rows(self) -> Operation:
        column = self._any_column()

        def apply(table: Table) -> None:
            table.rows = dict(sorted(table.rows.items(), key=lambda r: r[1][column], reverse=True))

        return Operation(apply)

    def add_an_empty_column(self) -> Operation:
        return self._add_column(lambda _: "")

    def add_a_filled_column(self) -> Operation:
        return self._add_column(lambda _: "no")

    def add_a_computed_column(self) -> Operation:
        return self._add_column(lambda row: f"{float(row['price']) * 1.2:.2f}")

    def drop_a_column(self) -> Operation:
        column = self._random.choice(_DATA_COLUMNS)
        return Operation(lambda table: table.names.pop(column, None), removed=frozenset([column]))

    def rename_a_column(self) -> Operation:
        column, name = self._any_column(), f"renamed{self._new_number()}"
        return Operation(lambda table: table.names.update({column: name}), {(None, column): name})

    def reorder_columns(self) -> Operation:
        order = self._random.sample(list(self.base.names), len(self.base.names))

        def apply(table: Table) -> None:
            table.names = {c: table.names[c] for c in (*order, *table.names) if c in table.names}

        return Operation(apply)

    def round_prices(self) -> Operation:
        def apply(table: Table) -> None:
            for row in table.rows.values():
                row["price"] = str(round(float(row["price"]), 1))

        return Operation(apply)

    def save_in_a_spreadsheet(self) -> Operation:
        """Quote all text, write the shortest numbers, and end lines with CRLF."""

        def spelled(cell: str) -> str:
            return value_of(cell) if not cell or cell.replace(".", "").isdigit() else f'"{cell}"'

        return Operation(
            save=lambda t: "".join(",".join(map(spelled, x)) + "\r\n" for x in t.lines())
        )

    def save_with_pandas(self) -> Operation:
        import pandas as pd  # It loads slowly, and only slow tests need it.

        return Operation(save=lambda t: pd.read_csv(io.StringIO(as_csv(t))).to_csv(index=False))

    def _edit(self, number: int, column: str) -> Operation:
        value = old = self.base.rows[number][column]
        while value == old:
            value = self._row(0)[column]
        return Operation(
            lambda table: table.rows.get(number, {}).update({column: value}),
            typed={(number, column): value},
        )

    def _add_row(self, index: int | None) -> Operation:
        number = self._new_number()
        row = self._row(number)

        def apply(table: Table) -> None:
            rows = list(table.rows.items())
            rows.insert(len(rows) if index is None else index, (number, dict(row)))
            table.rows = dict(rows)

        return Operation(apply)

    def _add_column(self, cell_of: Callable[[Row], str]) -> Operation:
        name = f"added{self._new_number()}"

        def apply(table: Table) -> None:
            table.names[name] = name
            for row in table.rows.values():
                row[name] = cell_of(row)

        return Operation(apply)

    def _any_column(self) -> str:
        return self._random.choice(list(self.base.names))

    def _new_number(self) -> int:
        self._next_number += 1
        return self._next_number - 1

    def _row(self, number: int) -> Row:
        pick = self._random.choice
        cells = {
            "id": str(number + 1),
            "name": "".join(self._random.choices("abdeiklmnorstu", k=6)) + pick(["", "", ", jr"]),
            "date": f"2026-{number // 28 + 1:02}-{number % 28 + 1:02}",
            "shop": _TOWNS[number % 3],
            "year": str(1990 + number // 3),
            "town": pick(_TOWNS),
            "who": pick(["ann", "bob", "cy"]),
            "kind": pick(["red", "blue", "teal"]),
            "qty": "" if number == 2 else str(self._random.randint(1, 40)),  # so pandas adds `.0`
            "price": f"{self._random.uniform(1, 30):.2f}",
        }
        if self._shape == "repeated rows":
            cells |= {"qty": pick(["1", "2", "3", ""]), "price": pick(["2.50", "3.25", "1.99"])}
        return {column: cells[column] for column in SHAPES[self._shape]}


OPERATIONS = [name for name in vars(Workshop) if not name.startswith("_")]
