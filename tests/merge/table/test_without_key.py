"""Cells and columns merge without a declared key, if no check objects. `|` ends a line."""

import pytest

from pyvcs.merge import Merged, merge_file
from support.counted_work import counted_calls

BASE = "id,name,n|1,ash,4|2,elm,5|"
WIDE = "id,name,n,bin|1,ash,4,A|2,elm,5,B|"
EDITED = BASE.replace("elm,5", "elm,7")


def merge(*versions: str) -> Merged[bytes]:
    base, ours, theirs = (text.replace("|", "\n").encode() for text in versions)
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs)
    mirrored = merge_file("a.csv", base=base, ours=theirs, theirs=ours)
    assert merged.take(lambda each: each.ours) == mirrored.take(lambda each: each.theirs)
    return merged


def text_of(content: bytes) -> str:
    return content.decode().replace("\n", "|")


def one_row(start: str, *last_rows: str) -> tuple[str, ...]:
    return tuple(f"{start}{row}|" for row in last_rows)


CLEAN = {
    "cells": (BASE, BASE.replace("elm", "Elm"), EDITED, EDITED.replace("elm", "Elm")),
    "new column": (BASE, WIDE, EDITED + "3,oak,1|", WIDE.replace("5", "7") + "3,oak,1,|"),
    "removed column": (WIDE, BASE, WIDE.replace("5", "7"), EDITED),
    "renamed column": (BASE, BASE.replace(",n|", ",qty|"), EDITED, EDITED.replace(",n|", ",qty|")),
    "second column": tuple(
        f"kind,id,n|x,a,1|{row}|" for row in ("x,b,2", "x,b,3", "y,b,2", "y,b,3")
    ),
    "repeated rows": one_row("id,m,n|a,1,1|a,1,1|", "b,2,2", "b,3,2", "b,2,3", "b,3,3"),
    "dates": one_row("day,m,n|1/5,1,1|", "1/6,1,1", "1/6,2,1", "1/6,1,2", "1/6,2,2"),
    "measurements": one_row("kg,m,n|1.5,1,1|", "2.5,1,1", "2.5,2,1", "2.5,1,2", "2.5,2,2"),
    "no header, and two edits of the first row": tuple(
        f"wren,{cells},7|rook,1,2,9|kite,2,6,1|" for cells in ("6,3", "6,1", "9,3", "9,1")
    ),
    "no header, and a column that seems replaced": (
        "wren,6,5,8|rook,8,9,9|kite,5,9,2|",
        "wren,6,5,4|rook,8,9,1|kite,5,9,2|",
        "wren,6,5,8|rook,4,9,9|kite,5,9,2|",
        "wren,6,5,4|rook,4,9,1|kite,5,9,2|",
    ),
    "a deleted row that pandas has sorted and respelled": (
        "sku,price,stock|K1,2.50,40|K2,9.00,|K3,1.20,7|",
        ",sku,price,stock|2,K3,1.2,7.0|0,K1,2.5,40.0|1,K2,9.0,|",
        "sku,price,stock|K1,2.50,40|K2,9.00,|",
        ",sku,price,stock|0,K1,2.5,40.0|1,K2,9.0,|",
    ),
    "a deleted row whose id has lost its zeros": (
        "sku,price|11,2.5|22,9.5|03,1.20|",
        ",sku,price|2,3,1.2|0,11,2.5|1,22,9.5|",
        "sku,price|11,2.5|22,9.5|",
        ",sku,price|0,11,2.5|1,22,9.5|",
    ),
}


@pytest.mark.parametrize("name", CLEAN)
def test_changes_of_different_cells_merge(name: str) -> None:
    *versions, expected = CLEAN[name]
    merged = merge(*versions)
    assert (text_of(merged.shown), merged.conflicts) == (expected, ())


DOUBTFUL = {
    "one cell": ("id,n|a,1|", "b,2|", "b,3|", "b,4|"),
    "a new key": ("id,m,n|a,1,1|", "b,1,1|", "c,1,1|", "b,1,2|"),
    "blank row": ("id,m,n|a,1,1|", ",,|b,2,2|", ",|b,3,2|", ",,,|b,2,3|b,2,3|"),
    "one id twice": ("", BASE, WIDE + "3,oak,1,A|", BASE + "3,fir,2|"),
    "renumbered": ("n,is,to|", "1,new,dig|2,new,pour|", "1,new,pour|", "1,done,dig|2,new,pour|"),
    "unit": ("id,len", "|a,1.2|b,3.4|", ",unit|a,120,cm|b,340,cm|", "|a,1.2|b,3.4|c,2.5|"),
    "balance": (
        "id,sum,left",
        "|a,90,90|b,-2,88|",
        ",memo|a,90,90,|b,-2,88,|c,-5,83,|",
        "|a,90,90|b,-2,88|d,-3,85|",
    ),
}


@pytest.mark.parametrize("name", DOUBTFUL)
def test_a_doubtful_merge_stays_a_conflict(name: str) -> None:
    start, *ends = DOUBTFUL[name]
    assert merge(*(start + end for end in ends)).conflicts


LEAGUE = "rank,points,team,note|1,9,red,|2,8,blue,|"
USERS = "id,name,mail,role|1,ann,a@x,user|2,bob,b@x,user|"
COUNTS = "wren,1,yes,3|rook,7,yes,3|"
MISLEADING = {
    "a new ranking": (
        LEAGUE,
        "rank,points,team,note|1,11,blue,|2,10,red,|",
        LEAGUE.replace("red,", "red,banned"),
    ),
    "a new ranking against a new column": (
        LEAGUE,
        "rank,points,team,note|1,11,blue,|2,10,red,|",
        "rank,points,team,note,coach|1,9,red,,Ann|2,8,blue,,Bob|",
    ),
    "a reused number": (
        USERS,
        USERS.replace("bob,b@x", "eve,e@x"),
        USERS.replace("b@x,user", "b@x,admin"),
    ),
    "a comma without quotes": (
        "id,name,a,b,c|1,ann,0,0,0|2,bob,0,0,0|",
        "id,name,a,b,c|1,ann,0,0,0|2,bob, jr,0,0,0|",
        "id,name,a,b,c|1,ann,0,0,0|2,bob,0,7,0|",
    ),
    "a missing cell": (
        "id,a,b,c|1,0,0,0|2,0,0,0|",
        "id,a,b,c|1,0,0,0|2,0,0|",
        "id,a,b,c|1,0,0,0|2,0,7,0|",
    ),
    "no header, and two edits of one cell": (
        COUNTS,
        "wren,1,yes,6|rook,7,yes,7|",
        "wren,1,yes,5|rook,7,yes,3|",
    ),
    "no header, and a cell that seems to move": (
        "wren,3,1,2|rook,1,1,1|kite,1,1,1|",
        "wren,1,4,2|rook,1,1,1|kite,1,1,1|",
        "wren,3,1,2|rook,1,9,1|kite,1,1,1|",
    ),
    "no header, and a repeated cell": (
        "wren,0,0|rook,0,0|",
        "wren,1,0|rook,0,0|",
        "wren,0,2|rook,0,0|",
    ),
    "no header, and another first row with a new column": (
        "wren,no,,yes|rook,yes,,no|",
        "wren,no,,yes|rook,yes,,yes|",
        "rook,yes,,no,elm|wren,no,,yes,ash|",
    ),
    "a deleted row that the other side has renumbered, in other columns": (
        "no,a,b,c,d|1,9,,ash,0|2,8,,box,9|3,9,,elm,8|4,9,,fir,4|5,1,x,oak,1|",
        "no,a,b,c,d|1,9,,ash,0|2,8,,box,9|3,9,,elm,8|4,9,,fir,4|",
        "no,a,c,d,b|1,1,oak,9,x|2,9,ash,0,|3,8,box,8,|4,9,elm,4,|",
    ),
    "two deletions that pandas has numbered alike, in other columns": (
        ",a,b,c,d|1,0,,ash,4|2,8,x,box,7|3,6,,elm,5|",
        ",b,c,d|1,,box,7|2,,elm,5|",
        ",a,b,c,d|1,0,,ash,4|2,6,,elm,5|",
    ),
    "the index of pandas": (",m,n|0,1,1|1,1,1|", ",m,n|0,1,1|1,2,1|", ",m,n|0,1,1|1,1,2|"),
}


@pytest.mark.parametrize("name", MISLEADING)
def test_you_are_asked_if_a_row_or_the_header_may_not_be_what_it_seems(name: str) -> None:
    assert merge(*MISLEADING[name]).conflicts


@pytest.mark.parametrize("new", ["Bob,b@x", "bob,bob@x"])
def test_a_row_is_the_same_as_long_as_most_of_its_unique_strings_stay(new: str) -> None:
    promoted = USERS.replace("b@x,user", "b@x,admin")
    merged = merge(USERS, USERS.replace("bob,b@x", new), promoted)
    assert (text_of(merged.shown), merged.conflicts) == (promoted.replace("bob,b@x", new), ())


def test_a_short_row_merges_if_no_side_changes_its_length() -> None:
    merged = merge(*(f"id,a,b,note|1,0,0,x|2,{cells}|" for cells in ("0,0", "1,0", "0,2")))
    assert (text_of(merged.shown), merged.conflicts) == ("id,a,b,note|1,0,0,x|2,1,2,|", ())


def test_cells_merge_after_both_sides_have_added_the_same_column() -> None:
    merged = merge(BASE, WIDE.replace("elm", "Elm"), WIDE.replace("5", "7"))
    assert (text_of(merged.shown), merged.conflicts) == (WIDE.replace("elm,5", "Elm,7"), ())


def test_a_removed_column_is_the_only_question_beside_a_new_column_and_a_replaced_row() -> None:
    replaced = WIDE.replace("2,elm,5", "3,oak,7")
    merged = merge(BASE, "id,name|1,ash|2,elm|", replaced)
    assert text_of(merged.take("ours")) == "id,name,bin|1,ash,A|3,oak,B|"
    assert text_of(merged.take("theirs")) == replaced


def test_a_side_has_the_undisputed_edits_and_the_cell_of_a_new_column() -> None:
    merged = merge(BASE, WIDE.replace("elm,5", "Elm,6"), EDITED)
    assert text_of(merged.take("ours")) == WIDE.replace("elm,5", "Elm,6")
    assert text_of(merged.take("theirs")) == WIDE.replace("elm,5", "Elm,7")


def test_a_disputed_cell_leaves_the_other_rows_and_the_new_column_merged() -> None:
    merged = merge(BASE, WIDE.replace("5", "6"), EDITED.replace("ash", "Ash"))
    assert text_of(merged.take("theirs")) == "id,name,n,bin|1,Ash,4,A|2,elm,7,B|"


@pytest.mark.parametrize("new_column", ["", ",bin"])
def test_a_row_that_was_moved_and_mostly_edited_is_known_by_its_name(new_column: str) -> None:
    elm, oak = "red,low,dry,10,elm|", "red,low,wet,20,oak|"
    base = f"a,b,c,n,tree|red,low,dry,20,ash|{elm}{oak}"
    ours = f"a,b,c,n,tree|{elm}{oak}blue,high,wet,20,ash|"
    if new_column:
        ours = ours.replace("|", ",|").replace("tree,", "tree" + new_column)
    other_cell = merge(base, ours, base.replace("20,ash", "50,ash"))
    assert text_of(other_cell.value) == ours.replace("20,ash", "50,ash")
    same_cell = merge(base, ours, base.replace("dry,20", "damp,20"))
    assert len(same_cell.conflicts) == 1
    assert [text_of(same_cell.take(side)).count("ash") for side in ("ours", "theirs")] == [1, 1]


def test_other_quotes_beside_other_columns_are_no_edit_of_a_deleted_row() -> None:
    quoted = '"id","name"|1,"ash"|2,"elm"|'
    assert text_of(merge(BASE, quoted, "id,name,n|1,ash,4|").value) == '"id","name"|1,"ash"|'


ORDERS = "no,day,order,paid|1,1/10,00507,no|2,1/10,00311,no|3,1/10,00942,no|"
FLAGS = "id,name,newsletter|1,Ann,0|2,Bob,0|3,Cy,1|4,Dee,0|5,Eve,0|"
SAVED_BY_PANDAS = {
    "sorted rows are numbered anew": (
        ORDERS,
        "no,day,order,paid|1,1/10,311,no|2,1/10,507,no|3,1/10,942,no|",
        ORDERS.replace("507,no", "507,yes"),
    ),
    "a new column replaces a similar one": (
        FLAGS,
        FLAGS.replace("newsletter", "admin").replace("Cy,1", "Cy,0"),
        FLAGS.replace("Ann,0", "Ann,1"),
    ),
    "both add one key, which is no longer first": (
        BASE,
        ",id,name,n|0,1,ash,4|1,2,elm,5|2,3,fir,1|",
        BASE + "3,yew,9|",
    ),
}


@pytest.mark.parametrize("name", SAVED_BY_PANDAS)
def test_a_table_that_a_program_has_rewritten_does_not_mislead_the_merge(name: str) -> None:
    assert not merge(*SAVED_BY_PANDAS[name]).is_clean


def test_numbers_that_only_lose_their_zeros_keep_their_row() -> None:
    merged = merge(ORDERS, ORDERS.replace(",00", ","), ORDERS.replace("507,no", "507,yes"))
    assert text_of(merged.value) == ORDERS.replace(",00", ",").replace("507,no", "507,yes")


@pytest.mark.slow
def test_rows_that_kept_the_same_cells_are_searched_for_once() -> None:
    """Each search can read most of the table, so one for each row would take quadratic time."""
    rows = [f"{('yes', 'no')[n % 2]},north,a{n}|" for n in range(100)]
    base = "answer,region,score|" + "".join(rows)
    revised = base.replace(",a", ",b")
    widened = "answer,region,score,year|" + "".join(rows).replace("|", ",2027|")
    with counted_calls() as calls:
        merge(base, revised, widened)
    assert 0 < calls["_count_rows"] < 10
