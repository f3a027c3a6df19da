"""Tables with a declared key merge by cells. In these tables, `|` ends a line."""

from itertools import product

import pytest

from pyvcs.errors import Refused
from pyvcs.merge import Merged, Side, merge_file

BASE = "id,en,de|a,yes,|b,no,|"


def merge(*versions: str, key: str | list[str] = "id") -> Merged[bytes]:
    base, ours, theirs = (text.replace("|", "\n").encode() for text in versions)
    rules = {"": {"identity": key}}
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules=rules)
    mirrored = merge_file("a.csv", base=base, ours=theirs, theirs=ours, rules=rules)
    assert merged.take(lambda each: each.ours) == mirrored.take(lambda each: each.theirs)
    return merged


def text_of(content: bytes) -> str:
    return content.decode().replace("\n", "|")


CLEAN = {
    "cells": ("id,en,de|a,Yes,|b,no,|", "id,en,de|a,yes,ja|b,no,|", "id,en,de|a,Yes,ja|b,no,|"),
    "sorted": ("id,en,de|b,no,|a,yes,|", "id,en,de|a,yes,ja|b,no,|", "id,en,de|b,no,|a,yes,ja|"),
    "moved and deleted": ("id,en,de|b,no,|a,yes,|", "id,en,de|b,no,|", "id,en,de|b,no,|"),
    "new rows": (BASE + "c,x,|e,x,|", BASE + "d,x,|", BASE + "c,x,|d,x,|e,x,|"),
    "new column": (
        "id,fr,en,de|a,oui,yes,|b,,no,|",
        BASE + "c,hi,|",
        "id,fr,en,de|a,oui,yes,|b,,no,|c,,hi,|",
    ),
    "renamed column": (BASE.replace("en", "us"), BASE + "c,hi,|", "id,us,de|a,yes,|b,no,|c,hi,|"),
    "renamed and moved column": (
        "id,de,us|a,,yes|b,,no|",
        BASE.replace("no", "No"),
        "id,de,us|a,,yes|b,,No|",
    ),
    "a reused key": (BASE + "a,x,|", BASE.replace("yes", "Yes"), "id,en,de|a,Yes,|b,no,|a,x,|"),
    "new row after a common deletion": ("id,en,de|a,yes,|", *["id,en,de|a,yes,|c,hi,|"] * 2),
    "removed column": ("id,en|a,yes|b,no|", "id,en,de|a,Yes,|", "id,en|a,Yes|"),
    "saved by another program": (
        '\ufeff"id",en,de\r|"a","yes",\r|"b","no",\r|',
        'id,en,de|a,"oh|yes",|',
        '\ufeff"id",en,de\r|"a","oh|yes",\r|',
    ),
}


@pytest.mark.parametrize("name", CLEAN)
def test_changes_of_different_cells_merge(name: str) -> None:
    ours, theirs, expected = CLEAN[name]
    merged = merge(BASE, ours, theirs)
    assert (text_of(merged.shown), merged.conflicts, merged.warnings) == (expected, (), ())


DISPUTED = {
    "one key far apart": (BASE, BASE + "c,hi,|", BASE.replace("a,", "c,,hallo|a,")),
    "edited and deleted": (BASE, BASE.replace("no", "No"), "id,en,de|a,yes,|"),
    "two new keys of one row": (BASE, BASE.replace("b,", "c,"), BASE.replace("b,", "d,")),
    "a key that both repeat": (BASE, BASE + "a,x,|", BASE + "a,y,|"),
    "renumbered": (BASE, "id,en,de|a,no,|", BASE.replace("yes,", "yes,ja")),
    "a value in a renamed column": (BASE, BASE.replace("de", "fr"), BASE + "c,hi,hallo|"),
    "two names of one column": (BASE, BASE.replace("de", "fr"), BASE.replace("de", "it")),
    "balance": tuple("id,sum,left|a,90,90|" + row for row in ("", "b,-2,88|", "c,-3,87|")),
    "carriage returns": tuple(f"id,n\ra,1\r{row}" for row in ("", "b,2\r", "c,3\r")),
    "swapped names": (BASE, BASE.replace("en,de", "de,en"), BASE + "c,hi,hallo|"),
    "swapped names, and a corrected row": (
        "id,lat,lon|a,1,50|b,2,60|",
        "id,lon,lat|a,9,51|b,2,60|",
        "id,lat,lon|a,1,50|b,2,60|c,4,80|",
    ),
    "a name that passes on": (BASE, "id,us,de,en|a,yes,,aye|b,no,,nay|", BASE + "c,hi,|"),
    "a repeated name": (
        "id,w,unit|a,5,kg|",
        "id,h,unit,w,unit|a,1,m,5,kg|",
        "id,w,unit|a,5,kg|b,7,t|",
    ),
    "renumbered last row": (BASE, BASE.replace("b,", "b,hi,|c,"), BASE.replace("no,", "no,nein")),
    "renumbered amounts": ("id,n|1,50|2,70|", "id,n|1,70|", "id,n,paid|1,50,yes|2,70,|"),
    "two new delimiters": (BASE, BASE.replace(",", ";"), BASE.replace(",", "\t")),
    "a name that the other side takes": (BASE, BASE.replace("en", "fr"), "id,en,de,fr|a,yes,,|"),
}


@pytest.mark.parametrize("name", DISPUTED)
def test_competing_changes_conflict(name: str) -> None:
    assert merge(*DISPUTED[name]).conflicts


@pytest.mark.parametrize("start", ["", "id,a,b,c|k,1,1,1|"])
@pytest.mark.parametrize("row", ["n,2,3,1|", "n,3,4,1|"], ids=["twins", "like a balance"])
def test_rows_with_new_keys_never_conflict(start: str, row: str) -> None:
    old = start or "id,a,b,c|"
    assert text_of(merge(start, old + "m,2,3,1|", old + row).shown) == old + "m,2,3,1|" + row


def test_a_status_that_passes_to_another_row_is_no_new_number() -> None:
    table = "id,state,note|a,{},{}|b,{},|c,on,|d,off,|".format
    merged = merge(table("on", "", "off"), table("off", "", "on"), table("on", "hi", "off"))
    assert text_of(merged.shown) == table("off", "hi", "on")


def test_a_side_keeps_the_other_cells_and_rows() -> None:
    merged = merge(BASE, "id,en,de|a,yes,|b,No,|c,x,|", "id,en,de|a,yes,|b,NO,nein|d,y,|")
    assert text_of(merged.take("ours")) == "id,en,de|a,yes,|b,No,nein|c,x,|d,y,|"


def test_a_key_can_have_several_columns() -> None:
    assert not merge(BASE, BASE + "c,x,|", BASE + "c,y,|", key=["id", "en"]).conflicts


def test_a_misspelled_key_needs_a_review() -> None:
    merged = merge(BASE, BASE + "c,x,|", BASE + "d,y,|", key="idd")
    assert merged.conflicts
    assert "no column 'idd'" in merged.warnings[-1]


def test_the_rows_of_a_repeated_key_merge_as_whole_rows() -> None:
    base = BASE + "a,aye,|"
    ours = base.replace("yes", "Yes")
    assert text_of(merge(base, ours, base.replace("aye", "Aye")).value) == ours.replace(
        "aye", "Aye"
    )
    theirs = base.replace("yes,", "yes,ja")
    merged = merge(base, ours, theirs)
    assert merged.shown.count(b"<<<<<<<") == 1
    assert (text_of(merged.take("ours")), text_of(merged.take("theirs"))) == (ours, theirs)


@pytest.mark.parametrize("ours", ["1,elm|2,oak|3,fir|", "1,box|2,ash|3,elm|4,oak|5,fir|"])
@pytest.mark.parametrize("theirs", ["3,fir|", "3,oak|", "3,Oak|4,fir|"])
def test_renumbered_rows_come_from_one_side(ours: str, theirs: str) -> None:
    ours, theirs = "id,name|" + ours, "id,name|1,ash|2,elm|" + theirs
    merged = merge("id,name|1,ash|2,elm|3,oak|4,fir|", ours, theirs)
    taken = merged.take(lambda each: each.ours), merged.take(lambda each: each.theirs)
    assert tuple(map(text_of, taken)) == (ours, theirs)


def test_a_count_that_another_row_had_is_no_renumbering() -> None:
    merged = merge("id,n|a,5|b,3|", "id,n|a,7|b,5|", "id,n|a,8|b,3|")
    assert text_of(merged.take("theirs")) == "id,n|a,8|b,5|"


def test_a_value_in_a_new_column_disputes_a_renumbering() -> None:
    theirs = "id,name,note|1,ash,|2,elm,old|3,oak,|"
    merged = merge("id,name|1,ash|2,elm|3,oak|", "id,name|1,elm|2,oak|", theirs)
    assert text_of(merged.take("theirs")) == theirs


@pytest.mark.parametrize("ours", ["a,ash, white,,40|", "a,,40|"])
@pytest.mark.parametrize("theirs", ["a,ash,9,40|", "a,ash,,38|"])
def test_a_row_whose_cells_have_slipped_stays_whole(ours: str, theirs: str) -> None:
    base, ours, theirs = ("id,name,price,stock|" + row for row in ("a,ash,,40|", ours, theirs))
    merged = merge(base, ours, theirs)
    assert (text_of(merged.take("ours")), text_of(merged.take("theirs"))) == (ours, theirs)


@pytest.mark.parametrize("rows", ["{}2,elm,5|7,ash,4|", "{}7,ash,4|2,elm,5|"])
def test_either_side_keeps_a_copy_under_a_new_key(rows: str) -> None:
    base, table = "id,name,age|1,ash,4|2,elm,5|", ("id,name,age|" + rows).format
    merged = merge(base, table("1,oak,9|"), base.replace("ash,4", "ash,6"))
    assert text_of(merged.take("ours")) == table("1,oak,9|")
    assert text_of(merged.take("theirs")) == table("1,ash,6|")


def test_either_side_keeps_a_copy_if_no_key_is_declared() -> None:
    base = b"id,name,age\n1,ash,4\n2,elm,5\n"
    ours, theirs = base.replace(b"ash,4", b"oak,9") + b"7,ash,4\n", base.replace(b"4", b"6")
    with pytest.raises(Refused, match="unrelated edits"):
        merge_file("a.csv", base=base, ours=ours, theirs=theirs).take("theirs")


STOCK = "id,name,qty|010,ash,1|011,box,2|012,elm,3|"


@pytest.mark.parametrize(
    ("old", "new"),
    [(STOCK, STOCK.replace("011", "11")), (STOCK, STOCK.replace("|0", "|"))],
    ids=["one key", "all keys"],
)
def test_an_edit_follows_a_key_that_loses_or_regains_its_zeros(old: str, new: str) -> None:
    for base, ours in ((old, new), (new, old)):
        merged = merge(base, ours, base.replace("box,2", "box,5"))
        assert text_of(merged.value) == ours.replace("box,2", "box,5")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param("011,box,2", "101,box,2", id="a typo"),
        pytest.param("010,box,2", "011,box,2", id="a repeated key"),
        pytest.param("011,box,2", "11,oak,7", id="the same number for another thing"),
        pytest.param("011,box,2", "11,oak,2", id="another thing with the same count"),
        pytest.param("3.1,box,2", "3.10,box,2", id="another version"),
        pytest.param("011,box,2|11,oak,7", "0011,box,2|11,oak,7", id="zeros tell rows apart"),
    ],
)
def test_another_key_against_an_edit_is_one_conflict(old: str, new: str) -> None:
    base, ours = (STOCK.replace("011,box,2", row) for row in (old, new))
    theirs = base.replace("box,2", "box,5")
    merged = merge(base, ours, theirs)
    assert len(merged.conflicts) == 1
    assert [text_of(merged.take(side)) for side in ("ours", "theirs")] == [ours, theirs]


def test_new_quotes_are_no_edit_of_a_row_with_another_key() -> None:
    merged = merge(STOCK, STOCK.replace("011", "101"), STOCK.replace("box", '"box"'))
    assert text_of(merged.value).replace('"', "") == STOCK.replace("011", "101")


def test_rows_that_lose_their_zeros_keep_the_order_of_the_other_side() -> None:
    theirs = "id,name,qty|012,elm,3|010,ash,1|77,oak,4|011,box,2|"
    merged = merge(STOCK, STOCK.replace("|0", "|"), theirs)
    assert text_of(merged.value) == theirs.replace("|0", "|")


def outcomes(*versions: str) -> list[str]:
    """Return for all choices of sides, from ours to theirs, the rows or the harm of a refusal."""
    base, ours, theirs = (STOCK.replace("011,box,2|", rows) for rows in versions)
    base, ours, theirs = (text.replace("|", "\n").encode() for text in (base, ours, theirs))
    merged = merge_file(
        "a.csv", base=base, ours=ours, theirs=theirs, rules={"": {"identity": "id"}}
    )
    found = []
    for sides in map(iter, product((0, 1), repeat=len(merged.conflicts))):
        try:
            rows = merged.take(lambda each, sides=sides: each.sides[next(sides)]).decode().split()
            found.append("+".join(sorted(set(rows) - {"id,name,qty", "010,ash,1", "012,elm,3"})))
        except Refused as error:
            found.append(error.message.split()[3])
    return found


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "expected"),
    [
        ("011,box,2|", "101,box,2|", "011,box,2|101,oak,7|", "101,box,2 lose"),
        ("010,box,2|", "101,box,2|", "010,box,2|101,oak,7|", "101,box,2 lose"),
        (",box,2|", "101,box,2|", ",box,2|101,oak,7|", "101,box,2 lose"),
        ("011,,2|", "101,,2|", "011,,2|101,oak,7|", "101,,2 lose"),
        ("1,,2|2,,2|", "1,,2|3,,2|", "1,,2|2,,2|3,,7|", "1,,2+3,,2 lose"),
        ("011,box,2|", "101,box,8|", "011,box,5|", "101,box,8 duplicate"),
        ("011,box,2|", "101,box,2|", "777,box,2|", "101,box,2 duplicate lose 777,box,2"),
        ("011,box,2|", "101,box,2|", "101,oak,7|", "101,box,2 101,oak,7"),
        ("011,box,2|", "101,box,2|", "101,box,5|", "101,box,2 101,box,5"),
        ("011,box,2|", "101,box,2|", "", "101,box,2 "),
        ("011,box,2|", "101,oak,2|", "011,box,5|", "101,oak,2 011,box,5+101,oak,2"),
        ("1,box,2|2,oak,7|", "3,box,2|2,oak,7|", "1,box,2|3,oak,7|", "lose lose"),
        (
            *("011,box,2|", "11,box,2|", "011,box,5|11,oak,7|"),
            "11,box,2 duplicate lose 011,box,5+11,oak,7",
        ),
    ],
)
def test_no_sides_double_or_lose_a_row_with_a_corrected_key(base, ours, theirs, expected) -> None:
    assert outcomes(base, ours, theirs) == expected.split(" ")


def test_a_status_that_only_one_row_has_does_not_name_that_row() -> None:
    base = b"id,status,hours\n1,done,1\n2,done,2\n3,todo,3\n"
    ours, theirs = base.replace(b"3,todo,3", b"4,todo,8"), base + b"4,done,5\n"
    merged = merge_file(
        "a.csv", base=base, ours=ours, theirs=theirs, rules={"": {"identity": "id"}}
    )
    assert merged.take("theirs") == theirs.replace(b"3,todo,3\n", b"")


def test_the_base_cannot_lose_a_row_with_a_corrected_key_unless_you_insist() -> None:
    base = b"id,name\n1,ash\n"
    versions = {"base": base, "ours": b"id,name\n2,ash\n", "theirs": base + b"2,oak\n"}
    merged = merge_file("a.csv", **versions, rules={"": {"identity": "id"}})
    with pytest.raises(Refused, match="lose the row '1'"):
        merged.take("base")
    assert merged.take(lambda each: Side(each.theirs)) == b"id,name\n2,oak\n"
    assert merged.take(lambda each: each.ours + b"3,oak\n") == b"id,name\n2,ash\n3,oak\n"
