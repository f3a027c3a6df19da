"""Families of pinned merges of tables, most without a key, and of the signs that make them ask."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import product

from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written, rule_for
from support.pins.pinned_histories import described

_Table = list[list[str]]
"""A header, and the rows."""

_Edit = Callable[[Dice, _Table], None]

_TREES = ("oak", "ash", "yew", "elm")
_CODES = ("K7", "B2", "X9", "D4")


def _table() -> _Table:
    """Return a table whose first three columns have unique strings."""
    header = ["code", "tree", "keeper", "soil", "price", "stock"]
    rows = zip(_CODES, _TREES, ("Ann", "Eve", "Bob", "Ida"), strict=True)
    return [header, *([*cells, "clay", "3", "9"] for cells in rows)]


def _text(table: _Table) -> str:
    return "".join(",".join(row) + "\n" for row in table)


def _edited(dice: Dice, text: str, edit: _Edit) -> str:
    table = [line.split(",") for line in text.splitlines()]
    edit(dice, table)
    return _text(table)


def _merged(dice: Dice, table: _Table, edits: Sequence[_Edit], rules: str = "") -> str:
    """Merge a table with two copies, each of which has one of the two edits."""
    base = _text(table)
    return merged_as_written("a.csv", [base, *(_edited(dice, base, edit) for edit in edits)], rules)


def _edit_a_number(dice: Dice, table: _Table) -> None:
    table[1][-1 - dice.below(2)] = str(10 + dice.below(50))


def _edit_stock(_dice: Dice, table: _Table) -> None:
    table[1][-1] = "8"


def _edit_price(_dice: Dice, table: _Table) -> None:
    table[1][-2] = "4"


def _edit_columns(dice: Dice, table: _Table) -> None:
    """Add, remove, rename or move a column."""
    way = dice.pick(("add", "add", "remove", "rename", "move"))
    at, name = 1 + dice.below(len(table[0]) - 1), dice.pick(("age", "height"))
    if way == "rename":
        table[0][at] = name
    for row in table:
        if way == "add":
            row.insert(at, name if row is table[0] else "5")
        elif way == "remove":
            del row[at]
        elif way == "move":
            row.append(row.pop(at))


def _add_a_row(_dice: Dice, table: _Table) -> None:
    table.append(["M5", "fir", "Kim", "sand", "2", "7"])


def _delete_a_row(_dice: Dice, table: _Table) -> None:
    del table[2]


def _cells(dice: Dice) -> str:
    return _merged(dice, _table(), [_edit_a_number, _edit_a_number])


def _columns(dice: Dice) -> str:
    other = dice.pick((_edit_a_number, _edit_a_number, _add_a_row, _delete_a_row, _edit_columns))

    def edit_columns_and_cell(dice: Dice, table: _Table) -> None:
        _edit_a_number(dice, table)
        _edit_columns(dice, table)

    return _merged(dice, _table(), [dice.pick((_edit_columns, edit_columns_and_cell)), other])


def _columns_beside_a_conflict(dice: Dice) -> str:
    """Merge a change of the columns with another edit, while a row is in conflict."""
    past = Past()

    def child(parent: Oid, edit: _Edit) -> Oid:
        return past.go_on(parent, {"a.csv": _edited(dice, past.files(parent)["a.csv"], edit)})

    def set_price(price: str, _dice: Dice, table: _Table) -> None:
        table[2][-2] = price

    root = past.commit({"a.csv": _text(_table())})
    fork = past.merge(*(child(root, partial(set_price, price)) for price in "45"))
    other = dice.pick((_edit_a_number, _add_a_row))
    return described(past, past.merge(child(fork, _edit_columns), child(fork, other)))


def _candidates(dice: Dice) -> str:
    """Merge cells of each table in which only the first column might be a key."""
    headers = (["code", "soil"], ["", "soil"], ["code", "price"])
    first_columns = (
        _CODES,
        ("17", "52", "38", "94"),
        ("2027-01-03", "2027-03-01", "2027-02-07", "2027-01-20"),
        ("0.5", "2.25", "1.5", "7.75"),
        ("K7", "B2", "X9", ""),
        ("K7", "B2", "X9", "X9"),
    )
    tables = (
        [[*header, "price", "stock"], *([cell, "clay", "3", "9"] for cell in cells)]
        for header, cells in product(headers, first_columns)
    )
    return " ".join(_merged(dice, table, [_edit_price, _edit_stock]) for table in tables)


def _replace_strings(dice: Dice, table: _Table) -> None:
    """Change one or both of the unique strings beside a key, as if the key was used again."""
    for column in dice.pick(((1,), (2,), (1, 2))):
        table[1][column] = f"new {column}"


def _pass_a_string(dice: Dice, table: _Table) -> None:
    """Swap a string between two rows, as in a new ranking."""
    column, other = 1 + dice.below(2), 2 + dice.below(3)
    table[1][column], table[other][column] = table[other][column], table[1][column]


def _slip(dice: Dice, table: _Table) -> None:
    """Give a row one cell too many or too few."""
    table[1][-1:] = dice.pick((["9", "500"], []))


def _beside_an_edit(edit: _Edit, dice: Dice) -> str:
    return _merged(dice, _table(), [edit, dice.pick((_edit_price, _edit_stock))])


def _without_header(dice: Dice) -> str:
    """Merge changes of a first row that only looks like a header."""

    def edit(dice: Dice, table: _Table) -> None:
        first = table[0]
        if dice.one_in(2):
            first[1 + dice.below(2)] = dice.pick(("fir", "Kim"))
        elif dice.one_in(2):
            first[-1], first[-2] = first[-2], first[-1]
        else:
            table[1][-1] = "8"

    return _merged(dice, _table()[1:], [edit, edit])


def _with_rules(dice: Dice) -> str:
    pointer, settings = dice.pick(
        (("/*", "whole = true"), ("/*", 'together = ["price", "stock"]'), ("", "strict = true"))
    )
    edits = [dice.pick((_edit_price, _edit_columns)), _edit_stock]
    return _merged(dice, _table(), edits, rule_for(pointer, settings))


def _swap_names(dice: Dice, table: _Table) -> None:
    table[0][4:] = "stock", "price"
    dice.pick(table[1:])[4:] = "8", "2"


def _swapped_names_with_a_key(dice: Dice) -> str:
    return _merged(dice, _table(), [_swap_names, _add_a_row], rule_for("", 'identity = "code"'))


def _moved_and_rewritten_row(dice: Dice) -> str:
    """Merge an edit of a row with a side that moves it and changes most cells, but not its key."""
    table = [["soil", "light", "water", "tree", "price", "stock"]]
    table += [["clay", "sun", "dry", tree, "3", "9"] for tree in _TREES]

    def move(dice: Dice, table: _Table) -> None:
        table.append(["sand", "shade", "wet", table.pop(1)[3], "2", "9"])
        if dice.one_in(2):
            _add_row_numbers(table)

    return _merged(dice, table, [move, _edit_a_number])


def _add_row_numbers(table: _Table) -> None:
    """Add a first column without a name, as pandas does."""
    for number, row in enumerate(table):
        row.insert(0, str(number - 1) if number else "")


def _other_quotes(dice: Dice) -> str:
    """Merge the deletion of a row with a side that has quotes, and another column or one less."""

    def quote(dice: Dice, table: _Table) -> None:
        _edit_columns(dice, table)
        for row in table:
            row[0] = f'"{row[0]}"'

    return _merged(dice, _table(), [quote, _delete_a_row])


def _rewritten_by_a_program(dice: Dice) -> str:
    """Merge a table that gets row numbers, and may be sorted, rewritten or have a new row."""

    def rewrite(dice: Dice, table: _Table) -> None:
        if dice.one_in(2):
            table.append(["M5", "pine", "Joe", "peat", "6", "1"])
        if dice.one_in(2):
            table[2] = [cell.swapcase() for cell in table[2]]
            table[1:] = sorted(table[1:])
        _add_row_numbers(table)

    return _merged(dice, _table(), [rewrite, dice.pick((_add_a_row, _delete_a_row))])


def _renumbered_rows(dice: Dice) -> str:
    """Merge an edit with rows that are numbered anew. Only a number, respelled, shows that."""
    orders = ("0507", "0311", "0942")
    spelling = dice.pick(("{:04}", "{}", "{}.0"))

    def renumber(dice: Dice, table: _Table) -> None:
        for row, order in zip(table[1:], dice.sample(orders, len(orders)), strict=True):
            row[1] = spelling.format(int(order))

    rows = ([str(line), order, "3", "9"] for line, order in enumerate(orders, start=1))
    return _merged(dice, [["line", "order", "price", "stock"], *rows], [renumber, _edit_stock])


def _replaced_column(dice: Dice) -> str:
    """Merge an edit with a new name for the last column, whose values may differ or change."""
    table = _table()
    _add_a_row(dice, table)
    table[-1][-1] = dice.pick("90")

    def rename(dice: Dice, table: _Table) -> None:
        table[0][-1] = "age"
        table[-1][-1] = dice.pick("905")

    return _merged(dice, table, [rename, dice.pick((_edit_stock, _edit_stock, _edit_price))])


def _doubtful_columns(dice: Dice) -> str:
    """Merge other columns where the first row is data, or where a deleted row has a new number."""
    tables = dice.pick(
        (
            (
                ",a,b,c,d|1,0,,ash,4|2,8,x,box,7|3,6,,elm,5|",
                ",b,c,d|1,,box,7|2,,elm,5|",
                ",a,b,c,d|1,0,,ash,4|2,6,,elm,5|",
            ),
            (
                "wren,6,3,7|rook,1,2,9|kite,2,6,1|",
                "wren,6,1,7|rook,1,2,9|kite,2,6,1|",
                "wren,9,3,7|rook,1,2,9|kite,2,6,1|",
            ),
            (
                "wren,6,5,8|rook,8,9,9|kite,5,9,2|",
                "wren,6,5,4|rook,8,9,1|kite,5,9,2|",
                "wren,6,5,8|rook,4,9,9|kite,5,9,2|",
            ),
            ("a,no,,yes|b,yes,,no|", "a,no,,yes|b,yes,,yes|", "b,yes,,no,e|a,no,,yes,f|"),
            (
                "no,a,b,c,d|1,9,,ash,0|2,8,,box,9|3,9,,elm,8|4,9,,fir,4|5,1,x,oak,1|",
                "no,a,b,c,d|1,9,,ash,0|2,8,,box,9|3,9,,elm,8|4,9,,fir,4|",
                "no,a,c,d,b|1,1,oak,9,x|2,9,ash,0,|3,8,box,8,|4,9,elm,4,|",
            ),
        )
    )
    return merged_as_written("t.csv", [table.replace("|", "\n") for table in tables])


def _cells_at_risk(dice: Dice) -> str:
    """Merge tables in which a cell could get lost, or land in another row or column."""
    tables = dice.pick(
        (
            ("T,,|a,b,c|x,4,4|", "T,,,|a,n,b,c|x,4,4,4|", "T,,|a,b,c|x,9,4|"),
            ("T,U,V|a,b,c|x,4,4|", "T,U,V,|a,n,b,c|x,4,4,4|", "T,U,V|a,b,c|x,9,4|"),
            ("a,b,c|x,p,r|y,q,s|", "a,b|x,p|y,q|", "a,b,c|X,P,R|Y,Q,S|"),
            ("a,b|x,p|y,q|", "a,b,c|x,p,1|y,q,2|", "a,b|y,q|X,P|"),
            ("a,b,c|x,1,m|y,2,m|", "a,b|x,1|y,2|", "a,b,c|x,1,m|y,2,m|z,3,t|"),
            ("a,b|1,p|2,p|3,q|", "b,c|p,x|p,y|q,z|", "a,b|2,p|3,q|"),
            ("a,b|x,0|y,0|", "a,c|x,0|y,0|", "a,b|x,0|y,1|"),
            ("a,b,c|x,T1,p|y,T2,q|", "a,b,c|y,T1,p|x,T2,q|", "a,b,c|z,T1,p|y,T2,q|"),
            ("a,b,c|2,x,8|2,y,7|3,z,7|", "a,b,c|2,y,7|3,z,7|", "a,b,c|2,y,7|3,z,7|9,x,4|"),
            ("a,b|1.1,p|1.10,p|", "a,b|1.10,p|1.1,p|", "a,b|1.1,p|1.10,q|"),
            ("T,,,|a,b,c,|x,3,0,|", "T,,,|a,b,n,c|x,3,0,0|", "T,,,|a,b,c,|x,3,1,|"),
            ("a,b,c|1,x,5|2,x,8|3,x,6|", "a,b,c|1,x,8|2,x,6|", "a,b,c|1,x,5|2,x,8|"),
            ("a,b|1,x|2,y|3,x|", "a,b|1,y|2,x|", "a,b,c|1,x,p|2,y,q|3,x,r|"),
            ("a,b,c|x,p,q|y,p,q|", "a,c,n,b|x,p,1,q|y,p,2,q|", "a,b,c|x,p,q|y,p,q|z,p,r|"),
            ("a,b|x,p|y,q|", "a,b,c|x,p,1|x,p,2|y,q,3|", "a,b|y,q|"),
            ("a,b,c|x,p,5|x,q,1|", "a,b,c|x,p,7|x,p,6|x,q,1|", "a,b,c,d|x,p,5,m|x,q,1,n|"),
            ("a,b|x,1|y,2|z,3|", "a,c|x,1|y,7|z,3|", "a,b|x,1|z,3|"),
        )
    )
    return merged_as_written("t.csv", [table.replace("|", "\n") for table in tables])


FAMILIES: dict[str, tuple[Family, int]] = {
    "cells without a key": (_cells, 15),
    "columns without a key": (_columns, 80),
    "columns beside an open conflict": (_columns_beside_a_conflict, 15),
    "columns that may identify a row": (_candidates, 1),
    "keys that are used again": (partial(_beside_an_edit, _replace_strings), 15),
    "strings that pass to another row": (partial(_beside_an_edit, _pass_a_string), 15),
    "ragged rows": (partial(_beside_an_edit, _slip), 15),
    "tables without a header": (_without_header, 50),
    "rules that keep rows whole": (_with_rules, 15),
    "moved and rewritten rows": (_moved_and_rewritten_row, 15),
    "other quotes beside other columns": (_other_quotes, 15),
    "tables that a program has rewritten": (_rewritten_by_a_program, 30),
    "renumbered rows": (_renumbered_rows, 30),
    "replaced columns": (_replaced_column, 40),
    "doubtful columns": (_doubtful_columns, 30),
    "cells at risk": (_cells_at_risk, 100),
    "swapped names with a key": (_swapped_names_with_a_key, 10),
}
"""Each family, with its number of merges."""
