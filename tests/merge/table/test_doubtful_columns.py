"""A doubt about one column is a conflict about that column, or about the rows that wrote in it.

Each group has changes that must conflict, beside similar ones that must merge. A space ends a row.
"""

import pytest

from pyvcs.merge import Merged, merge_file

with_and_without_key = pytest.mark.parametrize("key", ["id", None])


def merge(*versions: str, key: str | None = None) -> Merged[bytes]:
    base, ours, theirs = (f"{text} ".replace(" ", "\n").encode() for text in versions)
    rules = {"": {"identity": key}} if key else None
    merged = merge_file("t.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    mirrored = merge_file("t.csv", base=base, ours=theirs, theirs=ours, rules=rules)
    assert sides(merged) == sides(mirrored)[::-1]
    return merged


def sides(merged: Merged[bytes]) -> list[str]:
    taken = merged.take(lambda each: each.ours), merged.take(lambda each: each.theirs)
    return [text.decode().strip().replace("\n", " ") for text in taken]


def table(name: str, values: str) -> str:
    """Return a table with a row for each of the values, in which `-` is an empty cell."""
    rows = (f"k{n},{value.strip('-')},t{n}" for n, value in enumerate(values.split()))
    return " ".join([f"id,{name},town", *rows])


# A column that has another name now

RENAMED = {
    "distinct values, one corrected": ("a b c d e f", "A b c d e f"),
    "a few categories, one corrected": ("a b c a b c a b c a", "b b c a b c a b c a"),
    "mostly empty, one corrected": ("a - b - c - d - e - - -", "A - b - c - d - e - - -"),
    "an unchanged flag": ("n n y n n n", "n n y n n n"),
    "a single row": ("a", "a"),
}


@with_and_without_key
@pytest.mark.parametrize(("old", "new"), RENAMED.values(), ids=list(RENAMED))
def test_a_renamed_column_takes_a_new_row(old: str, new: str, key: str | None) -> None:
    base, ours = table("link", old), table("url", new)
    merged = merge(base, ours, f"{base} z,y,Ayr", key=key)
    assert merged.is_clean
    assert sides(merged)[0] == f"{ours} z,y,Ayr"


REPLACED = {
    "a flag with one more tick": ("n n y n n n", "y n y n n n"),
    "a flag with one tick fewer": ("y n y n y y y n", "n n y n y y y n"),
    "ticks in empty cells": ("- x x x x - -", "x x x x x - -"),
    "one value in all rows": ("n n n n n n", "n n n n n n"),
}


@with_and_without_key
@pytest.mark.parametrize("names", [("paid", "banned"), ("2026", "2027")])
@pytest.mark.parametrize(("old", "new"), REPLACED.values(), ids=list(REPLACED))
def test_no_value_reaches_a_column_that_may_have_replaced_its_own(
    old: str, new: str, names: tuple[str, str], key: str | None
) -> None:
    base, ours = table(names[0], old), table(names[1], new)
    merged = merge(base, ours, base.replace("t3", "Ely") + " z,y,Ayr", key=key)
    without, kept = sides(merged)
    assert len(merged.conflicts) == 1
    assert without == ours.replace("t3", "Ely") + " z,,Ayr"
    assert set(kept.split()[0].split(",")) == {"id", "town", *names}


@with_and_without_key
@pytest.mark.parametrize(("old", "new"), REPLACED.values(), ids=list(REPLACED))
def test_such_a_column_merges_with_edits_of_the_others(old: str, new: str, key: str | None) -> None:
    base, ours = table("paid", old), table("banned", new)
    merged = merge(base, ours, base.replace("t3", "Ely"), key=key)
    assert merged.is_clean
    assert sides(merged)[0] == ours.replace("t3", "Ely")


@with_and_without_key
@pytest.mark.parametrize(
    ("ours", "added"),
    [(table("unit", "EUR EUR EUR"), "z,EUR,Ayr"), (table("Currency", "EUR EUR EUR"), "z,CHF,Ayr")],
    ids=["the row has that value", "only the case of the name differs"],
)
def test_a_renamed_column_of_one_value_takes_a_row(ours: str, added: str, key: str | None) -> None:
    base = table("currency", "EUR EUR EUR")
    assert sides(merge(base, ours, f"{base} {added}", key=key)) == [f"{ours} {added}"] * 2


@with_and_without_key
def test_two_replacements_of_one_flag_conflict_whoever_is_ours(key: str | None) -> None:
    ours, theirs = table("banned", "y n y n n n"), table("admin", "n n y n n y")
    assert merge(table("paid", "n n y n n n"), ours, theirs, key=key).conflicts


def test_numbers_in_the_first_row_of_a_table_without_a_header_are_no_names() -> None:
    log = "Mon,{} Tue,{} Wed,1 Thu,0 Fri,0 Sat,0 Sun,{}".format
    assert sides(merge(log(5, 0, 0), log(6, 1, 0), log(5, 0, 1))) == [log(6, 1, 1)] * 2


# Two names for one column


@with_and_without_key
def test_two_names_for_a_column_leave_all_rows_and_other_columns_merged(key: str | None) -> None:
    base = "id,tel,town a,101,Ayr b,102,Ely c,103,Rye"
    ours = "id,phone,town a,101,Bath b,102,Ely c,103,Rye d,104,Hove"
    theirs = "id,mobile,town,note a,101,Ayr, b,102,York,new c,103,Rye,"
    merged = merge(base, ours, theirs, key=key)
    rows = "a,101,Bath, b,102,York,new c,103,Rye, d,104,Hove,"
    assert sides(merged) == [f"id,{name},town,note {rows}" for name in ("phone", "mobile")]


# A name that has passed to another column

PRICES = "id,price,name a,10,tea b,20,pie c,30,jam d,40,nut"
NET = "id,net,price,name a,10,12,tea b,20,23,pie c,30,35,jam d,40,47,nut"
PLACES = "id,lat,lon,name a,1,50,Ayr b,2,60,Ely c,3,70,Rye"
CORRECTED = PLACES.replace("lat,lon", "lon,lat")


@with_and_without_key
@pytest.mark.parametrize(("base", "ours"), [(PRICES, NET), (PLACES, CORRECTED)])
def test_edits_of_other_columns_merge_with_a_moved_name(base: str, ours: str, key) -> None:
    def edited(text: str) -> str:
        return text.replace("jam", "honey").replace("Ayr", "Bath")

    assert sides(merge(base, ours, edited(base), key=key)) == [edited(ours)] * 2


@with_and_without_key
def test_only_a_new_row_conflicts_with_a_reused_name(key: str | None) -> None:
    merged = merge(PRICES, NET, PRICES.replace("jam", "honey") + " e,50,egg", key=key)
    rest = NET.replace("jam", "honey")
    assert sides(merged) == [rest, f"{rest} e,,50,egg"]


@with_and_without_key
def test_only_a_new_row_conflicts_with_swapped_names(key: str | None) -> None:
    merged = merge(PLACES, CORRECTED, PLACES.replace("Ayr", "Bath") + " d,4,80,Hove", key=key)
    rest = CORRECTED.replace("Ayr", "Bath")
    assert sides(merged) == [rest, f"{rest} d,4,80,Hove"]


@with_and_without_key
def test_swapped_cells_do_not_undo_swapped_names(key: str | None) -> None:
    merged = merge(PLACES, CORRECTED, PLACES.replace("3,70", "70,3"), key=key)
    assert sides(merged) == [CORRECTED, CORRECTED.replace("3,70", "70,3")]


def test_the_name_of_the_key_does_not_move_without_a_conflict() -> None:
    ours = PLACES.replace("id,lat", "lat,id")
    assert not merge(PLACES, ours, PLACES.replace("Rye", "Hove"), key="id").is_clean


# A column with another unit

KILOS = "item,weight,shelf rice,1,A salt,2,B flour,5,C oats,3,D"
GRAMS = "item,weight,shelf rice,1000,A salt,2000,B flour,5000,C oats,3000,D"


@pytest.mark.parametrize("key", ["item", None])
def test_only_a_new_row_conflicts_with_a_converted_column(key: str | None) -> None:
    merged = merge(KILOS, GRAMS, KILOS.replace(",B", ",Top") + " beans,4,E", key=key)
    rest = GRAMS.replace(",B", ",Top")
    assert sides(merged) == [rest, f"{rest} beans,4,E"]


@pytest.mark.parametrize("key", ["item", None])
def test_the_new_rows_of_the_side_that_converted_it_merge(key: str | None) -> None:
    merged = merge(KILOS, f"{GRAMS} peas,500,F", KILOS.replace(",B", ",Top"), key=key)
    assert sides(merged) == [GRAMS.replace(",B", ",Top") + " peas,500,F"] * 2


def amounts(cells: str) -> str:
    return "id,amount " + " ".join(f'r{n},"{cell}"' for n, cell in enumerate(cells.split("|")))


@pytest.mark.parametrize(
    ("old", "new", "added", "is_clean"),
    [
        pytest.param("1500|2500", "1.5|2.5", "700", False, id="to a larger unit"),
        pytest.param("10|25|33|4", "4.5|11.3|15.0|1.8", "7", False, id="rounded"),
        pytest.param("€10|€25|€330", "$10.80|$27.00|$356.40", "€7", False, id="currency"),
        pytest.param("1,5|2,25|-3", "1500|2250|-3000", "3,5", False, id="decimal commas"),
        pytest.param("1|0.5|1200", "1,000|500|1,200,000", "3", False, id="thousands"),
        pytest.param("1|0||||2", "100|0||||200", "3", False, id="few numbers"),
        pytest.param("1|2|3|4", "100|200|300|450", "3", False, id="one correction"),
        pytest.param("1|2|3|4", "100|200|3|4", "3", True, id="half of the rows"),
        pytest.param("1|2|3", "100|200|300", "0", True, id="zero in any unit"),
        pytest.param("15|25|32|45", "14|29|30|41", "35", True, id="counted again"),
        pytest.param("15|16|17|16", "16|17|18|17", "15", True, id="a year older"),
        pytest.param("1.26|2.51|3.14", "1.3|2.5|3.1", "7.77", True, id="only rounded"),
    ],
)
def test_with_a_key_only_one_factor_is_a_conversion(old, new, added, is_clean) -> None:
    merged = merge(amounts(old), amounts(new), amounts(f"{old}|{added}"), key="id")
    assert merged.is_clean == is_clean


def test_a_new_row_merges_if_both_sides_converted_the_column() -> None:
    assert merge(KILOS, GRAMS.replace(",B", ",Top"), f"{GRAMS} beans,400,E", key="item").is_clean


# A table whose columns can't merge, because a row has a surplus cell

RAGGED = "id,n a,1 b,2,old c,3  #end"


def test_a_new_row_does_not_keep_the_old_width_although_the_lines_merge() -> None:
    wider = "id,bin,n a,A,1 b,B,2,old c,C,3  #end"
    assert sides(merge(RAGGED, wider, f"{RAGGED} d,4")) == [wider, f"{wider} d,4"]


def test_a_header_that_only_names_the_surplus_cell_merges_with_a_new_row() -> None:
    named = RAGGED.replace("id,n", "id,n,note")
    merged = merge(RAGGED, named, f"{RAGGED} d,4")
    assert merged.is_clean
    assert sides(merged)[0].removesuffix(",") == f"{named} d,4"


@pytest.mark.parametrize("rules", [None, {"": {"strict": True}}], ids=["by rows", "by lines"])
def test_your_side_lacks_a_row_that_you_deleted_while_you_renamed_a_column(rules) -> None:
    base = b"id,tree,age\n2,ash,20\n3,elm,30\n4,fig,40\n1,oak,10\n5,yew,50\n6,box,60\n"
    ours = b"id,kind,age\n2,ash,20\n3,elm,30\n4,Fig,40\n5,yew,50\n6,box,60\n"
    theirs = b"id,tree,age\n2,ash,20\n1,oak,10\n3,elm,30\n4,fig,40\n5,yew,50\n6,Box,60\n"
    merged = merge_file("t.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    assert b"oak" not in merged.take(lambda each: each.ours)
    assert merged.take(lambda each: each.theirs).count(b"oak") == 1
