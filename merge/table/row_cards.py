"""Present the rows of a table as records, so that disputed_cards.py can find the moved ones."""

from collections.abc import Iterable, Sequence

from pyvcs.merge.json.lists.disputed_cards import Position
from pyvcs.merge.json.value import Json
from pyvcs.merge.table.dialect import dialect_of


class RowCards:
    r"""Names a row by its first cell, or by all cells if a `merged` row has that cell, too.

    `merged` are the parts of the `table` between its conflicts. A row that they have is no card.

    >>> RowCards([b"day,sum\nMon,1\n"], b"day,sum\n").of(b"Mon,1\nMon,2\nTue,3\n")
    [{'id': 'Mon,2'}, {'id': 'Tue', '1': '3'}]
    """

    def __init__(self, merged: Iterable[bytes], table: bytes) -> None:
        self._dialect = dialect_of([table])
        rows = [row for part in merged for row in self._rows(part)]
        self._taken = {"", *(row[0] for row in rows), *map(",".join, rows)}

    def of(self, text: bytes) -> list[Json]:
        """Return the records for some rows."""
        cards: list[Json] = []
        for first, *others in self._rows(text):
            if first not in self._taken:
                cards.append({"id": first, **{str(n): cell for n, cell in enumerate(others, 1)}})
            elif (whole := ",".join((first, *others))) not in self._taken:
                cards.append({"id": whole})
        return cards

    def position(self, base: bytes, sides: Sequence[bytes]) -> Position:
        """Return a conflict between rows as one between lists of records."""
        return Position(self.of(base), [self.of(side) for side in sides])

    def _rows(self, text: bytes) -> list[list[str]]:
        rows = map(self._dialect.cells, self._dialect.rows(text))
        return [[cell.decode(errors="replace") for cell in row] for row in rows if any(row)]
