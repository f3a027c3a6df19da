"""A table as people save or type it merges like a clean one. In these tables, `|` ends a line."""

from collections.abc import Callable
from operator import attrgetter

import pytest

from pyvcs.merge import Merged, merge_file
from pyvcs.merge.display.row_origins import RowOrigins
from pyvcs.merge.display.table_diff import compare_tables
from pyvcs.merge.table.named_rows import TableKey
from pyvcs.merge.table.preamble import MAX_TITLE_ROWS, split_preamble
from pyvcs.merge.table.saved_form import SAMPLE_LINES

STOCK = "id,item,price,shelf|1,tea,2.50,A|2,salt,1.25,B|3,oil,7.75,C|"

each_key = pytest.mark.parametrize("key", [None, "id"])


def as_file(text: str) -> bytes:
    return text.replace("|", "\n").encode()


def merge(*versions: str, key: str | None = None) -> Merged[bytes]:
    base, ours, theirs = map(as_file, versions)
    rules = {"": {"identity": key}} if key else None
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    mirrored = merge_file("a.csv", base=base, ours=theirs, theirs=ours, rules=rules)
    assert merged.take(lambda each: each.ours) == mirrored.take(lambda each: each.theirs)
    return merged


def above(lines: str) -> Callable[[str], str]:
    return lambda table: lines + table


def in_german(table: str) -> str:
    return table.replace(",", ";").replace(".", ",")


FORMS: dict[str, Callable[[str], str]] = {
    "comment": above("# exported on Monday|"),
    "comments with commas": above("# Monday, by Ann, in Ayr, at noon|#v2|"),
    "empty line": above("|"),
    "title": above("Stock|"),
    "title with a comma": above("Stock, May|"),
    "padded title": above("Stock,,,|,,,|"),
    "facts and an empty line": above("Shop,Ayr,Scotland|Month,May||"),
    "groups of columns": above("Goods,,Sales,|"),
    "byte order mark and title": above("\ufeffStock|"),
    "sep": lambda table: "sep=;|" + table.replace(",", ";"),
    "title and CRLF": lambda table: f"Stock|{table}".replace("|", "\r|"),
    "trailing separator": lambda table: table.replace("|", ",|"),
    "capitals": lambda table: table.replace("id,item,price,shelf", "ID,Item,Price,Shelf"),
    "spaces": lambda table: table.replace(",", ", "),
    "semicolons": lambda table: table.replace(",", ";"),
    "tabs": lambda table: table.replace(",", "\t"),
    "decimal commas": in_german,
}
each_form = pytest.mark.parametrize("form", FORMS.values(), ids=list(FORMS))


@pytest.mark.slow
@each_key
@each_form
def test_cells_and_rows_merge(form: Callable[[str], str], key: str | None) -> None:
    ours = STOCK.replace("1.25", "1.35") + "4,ink,3.05,D|"
    theirs = STOCK.replace(",B", ",F").replace("1,tea,2.50,A|", "")
    wanted = merge(STOCK, ours, theirs, key=key).value.decode().replace("\n", "|")
    assert "2,salt,1.35,F|" in wanted
    assert merge(*map(form, (STOCK, ours, theirs)), key=key).value == as_file(form(wanted))


@each_key
@each_form
def test_saving_in_another_form_is_no_edit(form: Callable[[str], str], key: str | None) -> None:
    """Law: If one side only changes the separator or the decimal mark, the other side's edits
    merge.
    """
    edited = STOCK.replace("2.50", "2.95").replace("salt", "corn")
    assert merge(STOCK, form(STOCK), edited, key=key).value == as_file(form(edited))
    assert merge(form(STOCK), STOCK, form(edited), key=key).value == as_file(edited)


@each_key
@each_form
def test_two_edits_of_a_cell_conflict(form: Callable[[str], str], key: str | None) -> None:
    ours, theirs = form(STOCK.replace("2.50", "2.95")), STOCK.replace("2.50", "2.15")
    merged = merge(STOCK, ours, theirs, key=key)
    assert len(merged.conflicts) == 1
    assert merged.take("ours") == as_file(ours)
    assert merged.take("theirs") == as_file(form(theirs))


@each_form
def test_a_diff_and_blame_see_cells(form: Callable[[str], str]) -> None:
    before, after = as_file(form(STOCK)), as_file(form(STOCK.replace("salt", "corn")))
    diff = compare_tables(before, after)
    assert diff is not None
    assert [(row.key, row.cells[0].title.lower()) for row in diff.rows] == [((b"2",), b"item")]
    last = after.count(b"\n")
    origins = RowOrigins(before, after, TableKey(()))
    assert origins.same == [None, *range(1, last - 1), None, last]
    assert origins.edited == {last - 1: (last - 1, {1})}


def test_a_diff_does_not_hide_a_new_title() -> None:
    assert compare_tables(as_file(f"May|{STOCK}"), as_file(f"June|{STOCK}4,ink,3,D|")) is None


@each_key
def test_two_edits_of_a_comment_conflict_by_themselves(key: str | None) -> None:
    ours, theirs = STOCK.replace("tea", "TEA"), STOCK.replace("salt", "SALT")
    merged = merge(f"# May|{STOCK}", f"# June|{ours}", f"# July|{theirs}", key=key)
    assert merged.take("theirs") == as_file("# July|" + ours.replace("salt", "SALT"))


def test_a_key_finds_the_header_below_any_title() -> None:
    base = "Staff,2026,HR|id,first,last|1,Ann,Lee|"
    merged = merge(base, base.replace("Ann", "Anne"), base.replace("Lee", "Lea"), key="id")
    assert merged.value == as_file(base.replace("Ann,Lee", "Anne,Lea"))


def test_notes_count_the_rows_from_the_top_of_the_file() -> None:
    base = f"Stock||{STOCK}"
    merged = merge(base, base.replace("1.25", "1.35"), base.replace(",B", ",F"))
    assert [(each.kind, each.row) for each in merged.assumed] == [("independent-cells", 5)]


@pytest.mark.parametrize(
    "table",
    [
        "#,name,kind|1,Ida,cat|",
        "#id,name|1,Ida|",
        "# x, y|1, 2|",
        "#fff,white|#000,black|",
        "#fff,white|#000,black|none,clear|",
        "name|Lee, Ann|Cole, Ben|",
        "price|3,10|4,20|",
        "word|well,then|yes|",
        ",colour|ash,grey|",
        "first,last|r1,Ann,Lee|",
        "item,,,|1,tea,2.50,A|",
        '"two|lines",b,c|x,y,z|',
    ],
)
def test_these_tables_begin_in_their_first_line(table: str) -> None:
    assert split_preamble(as_file(table)) == (b"", as_file(table))


def test_the_longest_title() -> None:
    title = "Stock|" * MAX_TITLE_ROWS
    assert split_preamble(as_file(title + STOCK))[0] == as_file(title)
    assert split_preamble(as_file(f"Stock|{title}{STOCK}"))[0] == b""


def test_rows_below_the_heading_of_a_group_are_no_header() -> None:
    base = "Fruit,,|pear,green,soft|plum,blue,firm|"
    ours, theirs = base.replace("pear,green,soft|", ""), base.replace("firm", "ripe")
    assert merge(base, ours, theirs).value == as_file("Fruit,,|plum,blue,ripe|")


@each_key
@pytest.mark.parametrize("space", [", ", ",  ", " , "])
def test_a_quoted_cell_after_a_space_is_one_cell(space: str, key: str | None) -> None:
    table = space.join(["id", "sum", "to|1", '"{}"', "{}|2", "5", "Bob|"]).format
    base = table("1,200", "Ann")
    assert merge(base, table("2,200", "Ann"), table("1,250", "Ann"), key=key).conflicts
    merged = merge(base, table("2,200", "Ann"), table("1,200", "Ida"), key=key)
    assert merged.value == as_file(table("2,200", "Ida"))


def test_case_tells_two_columns_apart() -> None:
    base = "ID,id,n|a,1,5|a,2,6|"
    merged = merge(base, base.replace("a,1", "b,1"), base.replace("5", "7"), key="id")
    assert merged.value == as_file("ID,id,n|b,1,7|a,2,6|")


@each_key
def test_a_new_separator_changes_no_value(key: str | None) -> None:
    base = 'id,note,version,price|1,"hot, dry",3.10,"1,200.50"|2,old,2.4,7.25|'
    saved = "id;note;version;price|1;hot, dry;3.10;1.200,50|2;old;2.4;7,25|"
    merged = merge(base, saved, base + '3,a; b,4.20,"2,000"|4,"x, y",1.1,ca. 2.5|', key=key)
    assert merged.value == as_file(saved + '3;"a; b";4.20;2.000|4;x, y;1.1;ca. 2.5|')


@each_key
@pytest.mark.parametrize(
    "edited",
    [
        in_german("id,n,kg|1,4,2.125|2,6,3.375|"),
        "id,n,kg|1,4.125,2.5|2,6,3.5|",
        "id,n,kg,litres|1,4,2.5,1.250|2,6,3.5,2|",
        "id,n,weight|1,4,2.125|2,6,3.5|",
    ],
    ids=["saved too", "first fraction", "new column", "renamed column"],
)
def test_no_fraction_becomes_a_thousand(edited: str, key: str | None) -> None:
    base = "id,n,kg|1,4,2.5|2,6,3.5|"
    merged = merge(base, in_german(base), edited, key=key)
    assert merged.take("theirs") == as_file(edited)


@pytest.mark.parametrize("rows", ["1;1,5|2;2,9|3;3,9|", "1;1,9|2;2,9|3;3,9|"])
def test_a_side_may_change_most_fractions_when_it_saves(rows: str) -> None:
    base, saved = "id,kg|1,1.5|2,2.5|3,3.5|", "id;kg|" + rows
    assert merge(base, saved, base + "4,4.125|", key="id").value == as_file(saved + "4;4,125|")


@each_key
def test_a_side_in_the_old_form_may_change_every_fraction(key: str | None) -> None:
    base, edited = "id,kg|1,2.5|2,3.5|", "id,kg|1,2.125|2,3.375|"
    assert merge(base, in_german(base), edited, key=key).value == as_file(in_german(edited))


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        ("Elm,tall,1.5|elm,tall,2.5|oak,low,3.5|", "elm,tall,9.5|elm,tall,1.5|elm,tall,2.5|"),
        ("Elm,tall,1.5|elm,tall,2.5|oak,low,3.5|", "elm,tall,2.5|oak,low,3.5|"),
        ("elm;tall;1,5|elm;tall;2,5|oak;low;3,5|", "elm,tall,1.5|elm,tall,2.5|oak,low,3.75|"),
    ],
)
def test_a_table_without_a_header_gets_no_row_that_nobody_wrote(ours: str, theirs: str) -> None:
    merged = merge("elm,tall,1.5|elm,tall,2.5|oak,low,3.5|", ours, theirs)
    for side in ("ours", "theirs"):
        assert set(merged.take(attrgetter(side)).split()) <= set(as_file(ours + theirs).split())


@each_key
def test_a_new_line_about_the_separator_stays_true(key: str | None) -> None:
    merged = merge(STOCK, in_german(STOCK), f"sep=,|{STOCK}", key=key)
    assert merged.take("theirs") == as_file(f"sep=,|{STOCK}")


def test_a_quoted_name_after_a_byte_order_mark_is_one_cell() -> None:
    table = '\ufeff"name, first"{0}age|Ida{0}4|Tom{0}{1}|'.format
    merged = merge(table(",", 5), table(";", 5), table(",", 6))
    assert merged.value == as_file(table(";", 6))


@each_key
def test_decimal_commas_in_quotes_are_no_edit(key: str | None) -> None:
    saved = 'id,item,price,shelf|1,tea,"2,5",A|2,salt,"1,25",B|3,oil,"7,75",C|'
    merged = merge(STOCK, saved, STOCK.replace("7.75", "8.15"), key=key)
    assert merged.value == as_file(saved.replace("7,75", "8,15"))


@each_key
@pytest.mark.parametrize("row", ["{};{}|", '{},"{}"|'])
def test_zeros_that_a_save_drops_after_a_comma_are_no_edit(row: str, key: str | None) -> None:
    def prices(*cells: str) -> str:
        return row.format("id", "price") + "".join(map(row.format, "abc", cells))

    base, saved = prices("3,10", "4,50", "6,20"), prices("3,1", "4,5", "6,2")
    merged = merge(base, saved, prices("3,95", "4,50", "6,20"), key=key)
    assert merged.value == as_file(prices("3,95", "4,5", "6,2"))


@each_key
@pytest.mark.parametrize(
    ("old", "new"),
    [("1.200|b;5", "1,200|b;5"), ("1,000|b;2,000", "1|b;2"), ("3,10|b;5", "3,1|b;5")],
)
def test_these_changes_of_a_number_are_edits(old: str, new: str, key: str | None) -> None:
    table = "id;n|a;{}|".format
    theirs = "9|" + old.partition("|")[2]
    assert merge(table(old), table(new), table(theirs), key=key).conflicts


def test_a_header_alone_gives_no_row_another_separator() -> None:
    ours = STOCK.replace("id,item,price,shelf", "id;item;price;shelf")
    assert merge(STOCK, ours, STOCK + "4,ink,3,D|").value == as_file(ours + "4,ink,3,D|")


@pytest.mark.parametrize(("blank", "is_clean"), [(SAMPLE_LINES - 3, True), (SAMPLE_LINES, False)])
def test_only_the_first_rows_can_show_a_new_decimal_mark(blank: int, is_clean: bool) -> None:
    table = ("id;n|" + "".join(f"r{n};|" for n in range(blank)) + "a;{}|b;{}|").format
    merged = merge(table("1.5", "2.5"), table("1,5", "2,5"), table("1.5", "2.7"))
    assert merged.is_clean == is_clean


AMOUNTS: dict[str, Callable[[float], str]] = {
    "plain": "{:.2f}".format,
    "exponent": "{:.5E}".format,
    "no-break spaces": lambda n: f"{n:,.2f}".replace(",", "\xa0").replace(".", ","),
    "euros": lambda n: f"{'-' * (n < 0)}€ {abs(n):.2f}".replace(".", ","),
    "francs": lambda n: f"{'-' * (n < 0)}CHF {abs(n):,.2f}".replace(",", "\u2019"),
    "accounting": lambda n: f" $    ({-n:,.2f})" if n < 0 else f" $    {n:,.2f} ",
    "minus sign": lambda n: f"{n:.2f}".replace("-", "\u2212"),
}


@pytest.mark.parametrize("totals", ["", "Total;0;9999|"])
@pytest.mark.parametrize("written", AMOUNTS.values(), ids=list(AMOUNTS))
def test_a_running_total_is_seen_in_any_format(
    written: Callable[[float], str], totals: str
) -> None:
    def ledger(*last: tuple[str, float]) -> str:
        text, balance = "item;amount;balance|", 0.0
        for item, amount in (("Gift", 1020.5), ("Rent", -1100.25), ("Fee", 130.1), *last):
            balance += amount
            text += f"{item};{written(amount)};{written(balance)}|"
        return text + totals

    assert merge(ledger(), ledger(("Taxi", -55.15)), ledger(("Ink", -20.45))).conflicts
    renamed = merge(ledger(), ledger(("Taxi", -55.15)), ledger().replace("Fee", "Pay"))
    assert renamed.value == as_file(ledger(("Taxi", -55.15)).replace("Fee", "Pay"))


@pytest.mark.parametrize("date", ["{0} {1} 2026", "{0}-{1}-26", '"{1} {0}, 2026"'])
def test_new_rows_are_sorted_by_dates_with_names_of_months(date: str) -> None:
    days = (28, "Jan", "Oslo"), (3, "Feb", "Cork"), (17, "Feb", "Graz"), (2, "Mar", "Bath")
    old = "day,town|" + "".join(f"{date.format(*day)},{day[2]}|" for day in days)
    march, april = f"{date.format(19, 'Mar')},Turin|", f"{date.format(5, 'Apr')},Ghent|"
    assert merge(old, old + april, old + march).value == as_file(old + march + april)


@each_key
def test_a_column_can_be_renamed_while_it_gets_decimal_commas(key: str | None) -> None:
    theirs = STOCK.replace("1.25", "1.45") + "4,jam,5.25,D|"
    ours, wanted = (in_german(table).replace("price", "Preis") for table in (STOCK, theirs))
    assert merge(STOCK, ours, theirs, key=key).value == as_file(wanted)


@each_key
def test_other_numbers_under_another_name_get_no_edit_of_the_old_column(key: str | None) -> None:
    ours = "id;item;kg;shelf|1;tea;0,1;A|2;salt;0,5;B|3;oil;0,9;C|"
    assert merge(STOCK, ours, STOCK.replace("1.25", "1.45"), key=key).conflicts


@each_key
def test_a_column_that_the_other_side_renames_keeps_its_decimal_commas(key: str | None) -> None:
    edited = STOCK.replace("1.25", "1.45") + "4,jam,5.25,D|"
    merged = merge(STOCK, in_german(edited), STOCK.replace("price", "cost"), key=key)
    assert merged.value == as_file(in_german(edited).replace("price", "cost"))


@each_key
def test_versions_in_the_place_of_a_column_with_decimal_commas_stay(key: str | None) -> None:
    theirs = "id,item,version,shelf|1,tea,3.10,A|2,salt,2.4,B|3,oil,1.1,C|"
    merged = merge(STOCK, in_german(STOCK), theirs, key=key)
    assert merged.take("theirs") == as_file(theirs.replace(",", ";"))


def test_the_first_fractions_of_a_column_get_one_decimal_mark() -> None:
    base = "id,price,kg|1,2.50,1|2,7.25,2|"
    ours, theirs = base + "3,1.10,0.5|", base + "4,3.75,1.5|"
    merged = merge(base, in_german(ours), theirs)
    assert merged.conflicts or merged.value == as_file(in_german(ours + "4,3.75,1.5|"))
