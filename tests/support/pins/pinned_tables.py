"""Families of pinned merges of CSV and TSV files, with each sign that rows depend on each other."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import accumulate, product
from string import punctuation

from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged, merged_as_written
from support.pins.pinned_histories import described
from support.pins.pinned_values import WORDS, text_of

Row = tuple[str, ...]
Rows = list[Row]

_HEADER = ("first", "second", "third", "fourth")
_PATHS = (("a.csv", ","), ("a.csv", ";"), ("a.tsv", "\t"), ("A.CSV", ","))
_ODD_CELLS = ("", " tea ", "TEA", '"tea"', '"a, b; c"', '"two\nlines"', '"say ""hi"""', '5" nail')
_RULES = (
    *('driver = "text"', 'driver = "table"'),
    *(f'[[file.place]]\npointer = ""\n{rule} = true' for rule in ("strict", "ordered")),
)
_KEYS = ('"first"',) * 5 + ('["first", "second"]', '"second"', '"missing"')


def _row(dice: Dice) -> Row:
    return f"r{dice.below(60)}", dice.pick(WORDS), str(dice.below(4))


def _edited(dice: Dice, rows: Rows, new: Callable[[], Row], focus: int) -> Rows:
    """Return the rows after a few edits, of which most are close to the row `focus`."""
    rows = list(rows)
    for _ in dice.times(1, 2):
        at = min(dice.below(len(rows)) if dice.one_in(4) else focus + dice.below(2), len(rows))
        way = dice.pick(("insert",) * 4 + ("change",) * 3 + ("append", "append", "delete", "move"))
        if way == "append" or at == len(rows):
            rows.append(new())
        elif way == "insert":
            rows.insert(at, new())
        elif way == "change":
            rows[at] = (*rows[at][:-1], new()[-1])
        elif way == "delete":
            del rows[at]
        else:
            rows.insert(dice.below(len(rows)), rows.pop(at))
    return rows


def _versions(dice: Dice, new: Callable[[], Row]) -> list[Rows]:
    """Return the rows of base, ours and theirs."""
    base = [new() for _ in dice.times(0, dice.pick((6, 12, 24)))]
    focus = dice.below(len(base))
    return [base, _edited(dice, base, new, focus), _edited(dice, base, new, focus)]


def _text(rows: Rows, delimiter: str = ",") -> str:
    header = _HEADER[: max([3, *map(len, rows)])]
    return text_of([delimiter.join(row) for row in (header, *rows)])


def _merged(dice: Dice, versions: Sequence[Rows], rules: str = "") -> str:
    path, delimiter = dice.pick(_PATHS)
    return merged(dice, path, [_text(rows, delimiter) for rows in versions], rules)


def _plain(dice: Dice) -> str:
    """Merge rows that sometimes share an id, or have quotes."""

    def new() -> Row:
        return tuple(dice.pick(_ODD_CELLS) if dice.one_in(8) else cell for cell in _row(dice))

    return _merged(dice, _versions(dice, new))


def _delimiters(_dice: Dice) -> str:
    """Merge two cells of a row with each sign as the delimiter, also those that are none."""
    texts = [f"id,a,b\nash,{a},{b}\nelm,3,4\n" for a, b in ("12", "52", "16")]
    endings = ("csv", "tsv", "psv", "tab", "dat", "txt")
    return " ".join(
        merged_as_written(f"a.{ending}", [text.replace(",", sign) for text in texts])
        for ending, sign in product(endings, f"{punctuation} \t\x1f")
    )


def _compound_ids(dice: Dice) -> str:
    """Merge rows that only their first two cells together tell apart."""

    def new() -> Row:
        return dice.pick(WORDS[:4]), str(2020 + dice.below(4)), str(dice.below(3))

    return _merged(dice, _versions(dice, new))


def _declared(dice: Dice) -> str:
    rules = f'[[file]]\npath = "*"\n{dice.pick(_RULES)}\n'
    return _merged(dice, _versions(dice, partial(_row, dice)), rules)


def _reformatted(dice: Dice) -> str:
    """Merge with a side that has renamed a column, or added a unit to many rows."""
    base, ours, theirs = map(_text, _versions(dice, partial(_row, dice)))
    header, rows = ours.split("\n", 1)
    if dice.one_in(4):
        header = header.replace("third", "weight")
    else:
        rows = rows.replace("\n", " kg\n", rows.count("\n") - dice.below(5))
    return merged(dice, "a.csv", [base, f"{header}\n{rows}", theirs])


def _sorted(dice: Dice) -> str:
    """Merge tables that are sorted by a column, except sometimes for the first row."""
    spellings: tuple[Callable[[int], str], ...] = (
        str,
        lambda n: str(n - 50),
        lambda n: f"{n / 4} kg",
        lambda n: f"2024-{1 + n // 10:02}-{1 + n % 10:02}",
        lambda n: f"{1 + n // 10}/{1 + n % 10}/2024",
        lambda n: "aBcDeFgHiJ"[n // 10] + "klmnopqrst"[n % 10],
    )
    spell, column, is_descending = dice.pick(spellings), dice.below(2), dice.one_in(3)
    first = [dice.below(100)] if dice.one_in(3) else []
    gap = dice.below(85)
    base = {dice.below(100) for _ in dice.times(2, 20)}.difference(range(gap + 3, gap + 15))
    sides = [base ^ {gap + dice.below(15) for _ in dice.times(1, 3)} for _ in range(2)]

    def row(number: int) -> Row:
        cells = [WORDS[number % 3], "x"]
        cells.insert(column, spell(number))
        return tuple(cells)

    versions = [first + sorted(numbers, reverse=is_descending) for numbers in (base, *sides)]
    return _merged(dice, [[*map(row, numbers)] for numbers in versions])


def _numbered(dice: Dice) -> str:
    """Merge steps that one side or both have numbered anew."""
    base, *sides = _versions(dice, partial(_row, dice))

    def numbered(rows: Rows) -> Rows:
        return [(str(number), name, size) for number, (name, _, size) in enumerate(rows, 1)]

    theirs = numbered(sides[1]) if dice.one_in(2) else [*numbered(base), ("99", "last", "0")]
    versions = numbered(base), numbered(sides[0]), theirs
    direction = dice.pick((1, -1))  # The number is the first cell or the last.
    return _merged(dice, [[row[::direction] for row in rows] for rows in versions])


def _ledgers(dice: Dice, *, has_key: bool = False) -> str:
    """Merge payments with a running total, which may have the newest one first."""
    form = dice.pick(("{}", "{}.00", "{}.00000000004", '"{},00 €"', '"${},000"'))
    direction, has_in_and_out = dice.pick((1, 1, -1)), dice.one_in(4)

    def stated(amount: int) -> tuple[int, ...]:
        return (40 + amount, 40) if has_in_and_out else (amount,)

    def with_totals(rows: Rows) -> Rows:
        totals = accumulate(int(amount) for _, amount in rows)
        return [
            (name, *map(form.format, stated(int(amount))), form.format(total))
            for (name, amount), total in zip(rows, totals, strict=True)
        ][::direction]

    versions = _versions(dice, lambda: (f"r{dice.below(999)}", str(dice.below(90) - 30)))
    return _merged(dice, [*map(with_totals, versions)], _key_rule(dice) if has_key else "")


def _grouped(dice: Dice) -> str:
    """Merge tables with headings, blank lines, and rows that continue the one above."""

    def new() -> Row:
        name, word, size = row = _row(dice)
        others = ("", name, size), ("", "", name), (f"# {name}", word), (name, "", ""), ("",)
        return dice.pick(others) if dice.one_in(2) else row

    return _merged(dice, _versions(dice, new))


def _open_conflicts(dice: Dice) -> str:
    """Merge further edits of a table in which one row is in conflict."""
    past = Past()
    new = partial(_row, dice)
    base = [new() for _ in dice.times(4, 9)]
    at, focus = dice.below(len(base)), dice.below(len(base))
    root = past.commit({"a.csv": _text(base)})
    sides = [[*base[:at], (*base[at][:2], size), *base[at + 1 :]] for size in "89"]
    fork = past.merge(*(past.commit({"a.csv": _text(rows)}, root) for rows in sides))

    def child(parent: Oid) -> Oid:
        rows = [tuple(line.split(",")) for line in past.files(parent)["a.csv"].splitlines()[1:]]
        return past.go_on(parent, {"a.csv": _text(_edited(dice, rows, new, focus))})

    heads = [child(fork), *(child(dice.pick((fork, fork, root))) for _ in dice.times(1, 2))]
    return described(past, past.merge(*heads))


def _key_rule(dice: Dice) -> str:
    return f'[[file]]\npath = "*"\n[[file.place]]\npointer = ""\nidentity = {dice.pick(_KEYS)}\n'


def _with_new_cell(dice: Dice, rows: Rows, at: int) -> Rows:
    """Return the rows with another value in the row `at`, if there is one. Rarely, it's the id."""
    if at >= len(rows):
        return rows
    cells = list(rows[at])
    column = 0 if dice.one_in(12) else dice.pick((-1, -2))
    cells[column] = dice.pick(WORDS)
    return [*rows[:at], tuple(cells), *rows[at + 1 :]]


def _with_other_columns(dice: Dice, table: Rows) -> Rows:
    """Return a header and its rows after a column was added, renamed, moved or removed."""
    header, *rows = table
    name = dice.pick(("size", "weight"))
    match dice.pick(("add", "add", "rename", "move", "remove")):
        case "add":
            return [(*header, name), *((*row, dice.pick(("", *WORDS[:2]))) for row in rows)]
        case "rename":
            return [(*header[:-1], name), *rows]
        case "move":
            return [(row[-1], *row[:-1]) for row in table]
        case _:
            return [row[:-1] if len(row) > 2 else row for row in table]


def _csv(table: Rows) -> str:
    return text_of([",".join(row) for row in table])


def _whole_rows_rule(dice: Dice) -> str:
    rule = dice.pick(("whole = true", 'together = ["second", "third"]'))
    return f'{_key_rule(dice)}[[file.place]]\npointer = "/*"\n{rule}\n'


def _keyed(dice: Dice, rule: Callable[[Dice], str] = _key_rule) -> str:
    """Merge cells by a key, which is sometimes empty, repeated or missing."""

    def new() -> Row:
        return tuple(dice.pick(_ODD_CELLS) if dice.one_in(16) else cell for cell in _row(dice))

    base, *sides = _versions(dice, new)
    at = dice.below(3)
    sides = [_with_new_cell(dice, rows, at) for rows in sides]
    return _merged(dice, [base, *sides], rule(dice))


def _keyed_columns(dice: Dice) -> str:
    """Merge by a key, after one side or both have changed the columns."""
    base, ours, theirs = ([_HEADER[:3], *rows] for rows in _versions(dice, partial(_row, dice)))
    ours = _with_other_columns(dice, ours)
    if dice.one_in(3):
        theirs = _with_other_columns(dice, theirs)
    return merged(dice, "a.csv", [*map(_csv, (base, ours, theirs))], _key_rule(dice))


def _saved_again(dice: Dice) -> str:
    """Merge with a side whose program has quoted all cells or sorted the rows."""
    base, ours, theirs = _versions(dice, partial(_row, dice))
    ours = dice.pick((sorted(ours), [tuple(f'"{cell}"' for cell in row) for row in ours]))
    return _merged(dice, [base, ours, theirs], dice.pick(("", _key_rule(dice))))


def _equal_new_rows(dice: Dice) -> str:
    """Merge sides that have added the same row, and maybe others after it."""
    base = [_row(dice) for _ in dice.times(2, dice.pick((6, 30)))]
    twin = _row(dice)

    def side() -> Rows:
        at = dice.below(len(base)) if dice.one_in(4) else len(base)
        return [*base[:at], twin, *(_row(dice) for _ in dice.times(0, 1)), *base[at:]]

    return _merged(dice, [base, side(), side()], dice.pick(("", "", _key_rule(dice))))


def _long_conflicts(
    dice: Dice, *, has_key: bool, is_late: bool = False, rule: Callable[[Dice], str] = _key_rule
) -> str:
    """Let three replicas merge in rounds. They edit, delete, move and resolve disputed rows.

    A key that `is_late` is declared after a first round that merges by lines.
    """
    past = Past()
    rules = {".pyvcs.toml": f"version = 1\n{rule(dice)}"} if has_key else {}

    def child(parent: Oid) -> Oid:
        text = past.files(parent)["a.csv"]
        conflicts = past.conflicts(parent)
        if conflicts and dice.one_in(4):
            hunk = dice.pick(conflicts).hunk
            side = dice.pick((*hunk.contents, b"".join(hunk.contents)))
            text = text.replace(hunk.shown.decode(), side.decode(), 1)
            return past.commit({**rules, "a.csv": text}, parent)
        header, *rows = (tuple(line.split(",")) for line in text.splitlines())
        rows = _with_new_cell(dice, rows, dice.below(2))
        if dice.one_in(2):
            rows = _edited(dice, rows, lambda: (_row(dice) * 3)[: len(header)], focus=1)
        table = [header, *(sorted(rows) if dice.one_in(10) else rows)]
        if has_key and dice.one_in(12):
            table = _with_other_columns(dice, table)
        return past.go_on(parent, {"a.csv": _csv(table)})

    tips = [past.commit({**rules, "a.csv": _text([_row(dice) for _ in dice.times(4, 9)])})] * 3
    if is_late:
        by_lines = 'version = 1\n[[file]]\npath = "a.csv"\ndriver = "text"\n'
        root = past.go_on(tips[0], {".pyvcs.toml": by_lines})
        tips = [past.go_on(past.merge(child(root), child(root)), rules)] * 3
    for _ in dice.times(2, 3):
        heads = [*map(child, tips)]
        tips = [past.merge(head, dice.pick(heads)) for head in heads]
    return described(past, past.merge(*tips))


FAMILIES: dict[str, tuple[Family, int]] = {
    "tables": (_plain, 600),
    "delimiters": (_delimiters, 1),
    "compound ids": (_compound_ids, 200),
    "tables with rules": (_declared, 60),
    "reformatted tables": (_reformatted, 150),
    "sorted tables": (_sorted, 300),
    "numbered rows": (_numbered, 100),
    "running totals": (_ledgers, 150),
    "grouped rows": (_grouped, 200),
    "open conflicts in tables": (_open_conflicts, 60),
    "tables with keys": (_keyed, 400),
    "whole rows with keys": (partial(_keyed, rule=_whole_rows_rule), 100),
    "columns with keys": (_keyed_columns, 200),
    "running totals with keys": (partial(_ledgers, has_key=True), 60),
    "tables saved again": (_saved_again, 100),
    "equal new rows": (_equal_new_rows, 100),
    "long conflicts in tables": (partial(_long_conflicts, has_key=False), 60),
    "long conflicts with keys": (partial(_long_conflicts, has_key=True), 100),
    "long conflicts of whole rows": (
        partial(_long_conflicts, has_key=True, rule=_whole_rows_rule),
        40,
    ),
    "conflicts older than the key": (partial(_long_conflicts, has_key=True, is_late=True), 60),
}
"""Each family, with its number of merges."""
