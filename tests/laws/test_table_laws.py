"""What holds for every merge of a CSV or TSV file."""

import csv
import io
from collections import Counter
from operator import attrgetter, itemgetter

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from pyvcs.merge import Merged, merge_file
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.versions import Versions

pytestmark = pytest.mark.slow

HEADER = b"id,name"
NAMES = [b"ash", b"", b" 7 ", b'"elm, old"', b'"a ""b"""', b'12" pipe', b"caf\xe9", b"x,y"]
ROWS = st.builds(
    lambda number, name: b"%d,%b" % (number, name), st.integers(0, 200), st.sampled_from(NAMES)
)
ODD_ROWS = st.sampled_from([b"", b"# part", b",more", b'7,"two\nlines"', b'8,"', b"9,x\r", HEADER])


def insist(merged: Merged[bytes], side: str) -> bytes:
    """Take a side, even if it would be refused because only lines can merge the table."""
    return merged.take(attrgetter(side))


@st.composite
def edited_rows(draw: st.DrawFn, rows: st.SearchStrategy[bytes]) -> Versions[list[bytes]]:
    base = draw(st.lists(rows, max_size=6))

    def side() -> list[bytes]:
        edited = list(base)
        for _ in range(draw(st.integers(1, 2))):
            start = draw(st.integers(0, len(edited)))
            edited[start : start + draw(st.integers(0, 1))] = draw(st.lists(rows, max_size=2))
        return edited

    return Versions(base=base, ours=side(), theirs=side())


@st.composite
def untidy_tables(draw: st.DrawFn) -> Versions[bytes]:
    newline = draw(st.sampled_from([b"\n", b"\r\n"]))
    endings = st.sampled_from([newline, b""])
    versions = draw(edited_rows(ROWS | ODD_ROWS))
    return versions.map(lambda rows: newline.join([HEADER, *rows]) + draw(endings))


def table_of(rows: list[bytes]) -> bytes:
    return b"".join(row + b"\n" for row in [HEADER, *rows])


def merge(texts: Versions[bytes], name: str = "a.csv") -> Merged[bytes]:
    return merge_file(name, base=texts.base, ours=texts.ours, theirs=texts.theirs)


def has_moved_lines(base: list[bytes], side: list[bytes]) -> bool:
    unique = [line for line in base if base.count(line) == side.count(line) == 1]
    return unique != [line for line in side if line in unique]


@given(untidy_tables())
def test_a_clean_merge_by_lines_stays_as_it_is(texts: Versions[bytes]) -> None:
    """Law: If a table without a declared key merges cleanly by lines, you get that result. The
    exceptions are a moved row, changed columns, an equal line that both sides added or removed, and
    new rows with the same number.
    """
    by_lines, by_rows = merge(texts, "a.txt"), merge(texts)
    base, *sides = texts.map(lambda text: text.splitlines(keepends=True))
    ours, theirs = (
        {
            line.rstrip()
            for chunk in chunks
            if chunk.base != chunk.ours
            for line in chunk.base + chunk.ours
        }
        for chunks in (diff3_as_git(base=base, ours=side, theirs=base).chunks for side in sides)
    )
    has_moves = any(has_moved_lines(base, side) for side in sides)
    assert by_lines.conflicts or ours & theirs or has_moves or by_rows.shown == by_lines.shown


@given(edited_rows(st.sampled_from([b"tea,4", b"bus,4", b"bus,3", b"jam,5", b"ink,9"])))
def test_no_copy_of_a_new_row_is_dropped_from_a_clean_merge(rows: Versions[list[bytes]]) -> None:
    by_lines, by_rows = merge(rows.map(table_of), "a.txt"), merge(rows.map(table_of))
    assume(not any(has_moved_lines(rows.base, side) for side in rows.heads))
    dropped = Counter(by_lines.shown.splitlines()) - Counter(by_rows.shown.splitlines())
    assert by_lines.conflicts or by_rows.conflicts or set(dropped) <= set(rows.base)


@given(st.lists(st.sampled_from(["bot", "bo", "bt", "o", "t"]), max_size=12), st.data())
def test_the_order_of_the_versions_does_not_decide_which_rows_stay(
    holders: list[str], data: st.DataObject
) -> None:
    """Each row is in some of `b`ase, `o`urs and `t`heirs."""
    rows = {b"row %d,tree" % number: letters for number, letters in enumerate(holders)}
    tables = ([row for row in rows if letter in rows[row]] for letter in "bot")
    base, *sides = (data.draw(st.permutations(table)) for table in tables)
    merged = merge(Versions(base, *sides).map(table_of))
    assert merged.is_clean or any(has_moved_lines(base, side) for side in sides)
    undisputed = [row for row in rows if rows[row] not in ("bo", "bt")]
    ours, theirs = (Counter(insist(merged, side).splitlines()[1:]) for side in ("ours", "theirs"))
    assert ours & theirs == Counter(undisputed)
    assert ours - theirs <= Counter(sides[0])  # A side keeps a deleted row that it has moved.
    assert theirs - ours <= Counter(sides[1])


@given(untidy_tables())
def test_it_does_not_matter_who_is_ours(texts: Versions[bytes]) -> None:
    merged = merge(texts)
    mirrored = merge(Versions(base=texts.base, ours=texts.theirs, theirs=texts.ours))
    assert len(merged.conflicts) == len(mirrored.conflicts)
    assert insist(merged, "ours") == insist(mirrored, "theirs")
    assert insist(merged, "theirs") == insist(mirrored, "ours")


@given(untidy_tables(), st.sampled_from([b"# May", b"", b"sep=,"]))
def test_lines_above_the_header_change_no_result(texts: Versions[bytes], line: bytes) -> None:
    assume(all(b"\n" in text for text in texts))
    above = line + (b"\r\n" if texts.base.startswith(HEADER + b"\r") else b"\n")
    plain, titled = merge(texts), merge(texts.map(lambda text: above + text))
    assert len(titled.conflicts) == len(plain.conflicts)
    assert insist(titled, "ours") == above + insist(plain, "ours")


@given(edited_rows(ROWS))
def test_each_row_has_the_bytes_of_a_side_and_no_new_row_is_lost(
    rows: Versions[list[bytes]],
) -> None:
    """Law: In a merge by rows without a key, no new row is lost. Each row has the bytes that a side
    wrote, except for line endings, combined cells and changed columns.
    """
    merged = merge(rows.map(table_of))
    for text, side in (
        (insist(merged, "ours"), rows.ours),
        (insist(merged, "theirs"), rows.theirs),
    ):
        result = text.split(b"\n")[1:-1]
        assert Counter(result) <= Counter(rows.ours + rows.theirs)
        assert set(side) - set(rows.base) <= set(result)


@given(st.dictionaries(st.integers(-50, 150), st.sampled_from("bot")), st.booleans())
def test_new_rows_of_a_sorted_table_merge_in_order(
    writers: dict[int, str], is_descending: bool
) -> None:
    """Each number is in the `b`ase, or only in `o`urs or `t`heirs."""
    writers = writers | {0: "b", 100: "b"}  # It takes two rows to show a direction.

    def table(letters: str) -> bytes:
        numbers = sorted((n for n in writers if writers[n] in letters), reverse=is_descending)
        return table_of([b"%d,tree number %d" % (number, number) for number in numbers])

    merged = merge(Versions(base=table("b"), ours=table("bo"), theirs=table("bt")))
    assert merged.shown == table("bot")


@given(st.data())
def test_with_a_key_a_side_has_each_row_once_and_all_undisputed_cells(data: st.DataObject) -> None:
    """Law: In a table that merges by its declared key, a side keeps the other side's undisputed
    cells, unless a side has renumbered the rows.

    Each side edits cells and adds a row. It saves rows and columns in any order and style.
    """
    rules = {"": {"identity": "id"}}
    base = {(key, column): f"{key}, {column}" for key in "abc" for column in "xyz"}

    def edits(name: str) -> dict[tuple[str, str], str]:
        cells = [*data.draw(st.sets(st.sampled_from(sorted(base)))), *((name, c) for c in "xyz")]
        return {cell: f'"{name}"\n{cell}' for cell in cells}

    def saved(cells: dict[tuple[str, str], str]) -> bytes:
        text = io.StringIO()
        dialect = data.draw(st.sampled_from(["excel", "unix"]))
        writer = csv.DictWriter(text, data.draw(st.permutations(["id", *"xyz"])), dialect=dialect)
        writer.writeheader()
        for key in data.draw(st.permutations(sorted({key for key, _ in cells}))):
            writer.writerow({"id": key} | {column: cells[key, column] for column in "xyz"})
        return text.getvalue().encode()

    def cells_of(text: bytes) -> list[tuple[tuple[str, str], str]]:
        rows = csv.DictReader(io.StringIO(text.decode(), newline=""))
        return sorted(((row["id"], column), row[column]) for row in rows for column in "xyz")

    def order_of(text: bytes) -> tuple[str, ...]:
        rows = csv.DictReader(io.StringIO(text.decode(), newline=""))
        return *(row["id"] for row in rows if row["id"] in "abc"), *(rows.fieldnames or ())

    ours, theirs = edits("Ann"), edits("Bob")
    texts = Versions(saved(base), saved(base | ours), saved(base | theirs))
    merged = merge_file("a.csv", **texts._asdict(), rules=rules)
    has_rival_orders = not merged.is_clean and ours.keys().isdisjoint(theirs)
    if has_rival_orders:
        assert len(set(texts.map(order_of))) == len(texts)
    assert ours.keys().isdisjoint(theirs) or not merged.is_clean
    assert cells_of(merged.take("ours")) == sorted((base | theirs | ours).items())
    assert cells_of(merged.take("theirs")) == sorted((base | ours | theirs).items())


type Sheet = dict[str, dict[str, str]]
"""The rows of a table by their id, each with its cells by the name of their column."""

TREES = ["ash", "box", "elm", "fir", "oak", "yew"]
SHEET: Sheet = {key: {"id": key, "x": "0", "y": "0", "z": "0"} for key in TREES}
CELLS = st.tuples(st.sampled_from(TREES[:3]), st.sampled_from("xyz"))


def with_cells(cells: dict[tuple[str, str], str]) -> Sheet:
    """Return SHEET with some other cells, each given by its row and column."""
    sheet = {key: dict(row) for key, row in SHEET.items()}
    for (key, column), value in cells.items():
        sheet[key][column] = value
    return sheet


def text_in_order(sheet: Sheet, keys: list[str]) -> bytes:
    columns = list(sheet["ash"])
    rows = ([sheet[key][name] for name in columns] for key in keys)
    return "".join(",".join(row) + "\n" for row in [columns, *rows]).encode()


def rows_by_id(text: bytes) -> list[dict[str, str]]:
    return sorted(csv.DictReader(io.StringIO(text.decode())), key=itemgetter("id"))


@given(st.sets(CELLS), st.sets(CELLS), st.booleans(), st.data())
def test_without_a_key_only_two_edits_of_one_cell_conflict(
    ours: set[tuple[str, str]], theirs: set[tuple[str, str]], is_widened: bool, data: st.DataObject
) -> None:
    """Law: Edits of different cells of a row merge if the cells that each side kept identify the
    row.

    Both sides edit cells, and one sorts the rows. Ours may add a column.
    """
    old, new = (data.draw(st.permutations([*SHEET])) for _ in range(2))
    our_order, their_order = data.draw(st.permutations([old, new]))
    new_column = {(key, "w"): f"new {key}" for key in SHEET} if is_widened else {}
    our_cells, their_cells = dict.fromkeys(ours, "1") | new_column, dict.fromkeys(theirs, "2")
    merged = merge(
        Versions(
            base=text_in_order(SHEET, old),
            ours=text_in_order(with_cells(our_cells), our_order),
            theirs=text_in_order(with_cells(their_cells), their_order),
        )
    )
    disputed = {key for key, _ in ours & theirs}
    assert len(merged.conflicts) == len(disputed)
    assert rows_by_id(merged.take("ours")) == [*with_cells(their_cells | our_cells).values()]
    assert rows_by_id(merged.take("theirs")) == [*with_cells(our_cells | their_cells).values()]


@given(st.permutations(["red", "blue", "teal", "grey"]), st.integers(0, 3))
def test_no_edit_reaches_another_row_through_a_new_ranking(ranking: list[str], banned: int) -> None:
    def league(teams: list[str], *, points: int, banned: str = "") -> bytes:
        rows = (
            f"{rank},{points},{team},{'banned' if team == banned else ''}\n"
            for rank, team in enumerate(teams)
        )
        return "".join(["rank,points,team,note\n", *rows]).encode()

    teams = ["red", "blue", "teal", "grey"]
    merged = merge(
        Versions(
            base=league(teams, points=1),
            ours=league(ranking, points=2),
            theirs=league(teams, points=1, banned=teams[banned]),
        )
    )
    assert merged.conflicts or merged.shown == league(ranking, points=2, banned=teams[banned])


@given(untidy_tables())
def test_merging_cells_changes_no_merge_that_is_clean_by_whole_rows(texts: Versions[bytes]) -> None:
    base, ours, theirs = texts
    no_guess = {"/*": {"whole": True}}
    without = merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules=no_guess)
    assert without.conflicts or merge(texts).shown == without.shown
