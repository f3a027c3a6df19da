"""The repair undoes what a program did to a table, and never what a person did. `|` ends a line."""

import pytest

from pyvcs.errors import CannotWrite
from pyvcs.merge.display.respelled_cells import Respellings
from pyvcs.merge.table.respelling import respellings
from pyvcs.merge.values.spelling import Repair


def as_file(table: str, encoding: str = "utf-8") -> bytes:
    return table.replace("|", "\n").encode(encoding, "replace")


def repaired(old: str, new: str, key: tuple[str, ...] = ()) -> str:
    found = Respellings([as_file(old)], as_file(new), key)
    return Repair(found).content.decode().replace("\n", "|")


DAMAGE = """
    007>7  00>0  2.50>2.5  8>8.0  8.0>8  .5>0.5  +4930>4930  1,200>1200  2.50>2,5  2.50>2,50
    63%>63.00%  $1,200>$1,200.00  1e-05>0.00001  0.00001>1E-05  1.5E-07>1.50E-07
    4006381333931>4.00638E+12  4006399999999>4.0064E+12  123456789012345678>123456789012346000
    0.12345678901234567>0.123456789012346  51.123456789012>51.12345679
    0.00012345678901234567>0.0001234567890123  0.30000000000000004>0.3
    2024-03-05>3/5/24  1921-03-05>3/5/21  2024-03-05>05.03.2024  3/5/2024>05.03.2024
    October 9 2018>10/09/18  Oct 2018>10/01/18  2020-03>Mar-20  1/4>01/04/27  SEPT2>2-Sep
    9:05>09:05:00 AM  2024-03-05T22:10:45>3/5/2024 22:10  true>TRUE  false>FALSCH  NA>  Łódź>?ód?
"""
EDITS = """
    7>007  3.1>3.10  2.5>2.50  ulm>Ulm  Ulm >Ulm  12 >12  TRUE>wahr  true>FALSE  to do>  63%>63
    2.54>2.5  0.4>0  1.200>1200  1234>1,234  4006381333931>4E+12  4006381333931>4.00639E+12
    0.12345678901234567>0.123456789012345  0.12345678901234567>0.12345678901234569
    41.499320000000004>41.499320000000009  2024-03-05>2024-05-03  2024-03-05>03.05.2024
    05/03/2024>3/5/2024  3/5/24>3/5/1924  2024-03-05>Mar-24  2024-03-05 10:30>2024-03-05
    10:30:45>10:30  10:30>10:30 PM  Lodz>?odz  Łódź>Lodz
"""


def pairs(text: str) -> list[str]:
    return [pair for line in text.splitlines() for pair in line.strip().split("  ") if pair]


def test_a_respelling_is_exactly_what_a_program_writes() -> None:
    found = [pair for pair in pairs(DAMAGE + EDITS) if respellings(*pair.encode().split(b">"))]
    assert found == pairs(DAMAGE)


REPAIRS = {
    "an edit in a damaged column": (
        "k,v|a,01|b,02|c,03|",
        "k,v|a,1|b,9|c,3|",
        "k,v|a,01|b,9|c,03|",
    ),
    "a German save": (
        'day,v,who|2026-03-01,2.50,"A, B"|2026-03-02,4.10,C|',
        "\ufeffday;v;who\r|01.03.2026;2,5;A, B\r|02.03.2026;4,75;C\r|later;9,5;D, E\r|",
        'day,v,who|2026-03-01,2.50,"A, B"|2026-03-02,4.75,C|later,9.5,"D, E"|',
    ),
    "a damaged key, sorted": (
        "day,n|2020-03-04,1|2020-04-03,2|2020-04-13,3|",
        "day,n|4/13/20,9|4/3/20,2|3/4/20,1|",
        "day,n|2020-04-13,9|2020-04-03,2|2020-03-04,1|",
    ),
    "keys that have become equal": ("k,v|07,a|7,a|08,b|", "k,v|7,a|7,a|8,b|", "k,v|07,a|7,a|08,b|"),
    "pandas": (
        ",a,a|0,2.50,NA|1,4.0,NA",
        "Unnamed: 0,a,a.1|0,2.5,|1,4.0,|",
        ",a,a|0,2.50,NA|1,4.0,NA",
    ),
    "a title": ("Stock||k,v|a,01|", "Stock,|,|k,v|a,1|", "Stock||k,v|a,01|"),
    "quotes": ('"k","v"|"a","01"|"b","x"|', "k,v|a,1|b,y|", '"k","v"|"a","01"|"b",y|'),
    "other columns": ("k,v,w|a,01,x|b,02,y|", "n,k,v|5,a,1|6,b,2|", "n,k,v|5,a,01|6,b,02|"),
    "a corrected key": (
        "k,who,v|a,Ann,01|b,Bob,02|c,Cy,03|",
        "k,who,v|a,Ann,1|x,Bob,2|c,Cy,3|",
        "k,who,v|a,Ann,01|x,Bob,02|c,Cy,03|",
    ),
    "rows that were numbered anew": (
        "n,who,ean|0,Ann,4006381333931|1,Bob,4006381333948|2,Cy,4006381333955|",
        "n,who,ean|0,Bob,4.00638E+12|1,Cy,4.00638E+12|",
        "n,who,ean|0,Bob,4006381333948|1,Cy,4006381333955|",
    ),
    "a new row like a deleted one": (
        "k,kind,v|a,x,8.0|b,x,8.0|c,x,8.0|",
        "k,kind,v|a,x,8|b,x,8|d,x,8|",
        "k,kind,v|a,x,8.0|b,x,8.0|d,x,8|",
    ),
    "a new row with the name of a deleted one": (
        "who,a,b,c,v|Ann,p,p,p,8.0|Bob,q,q,q,8.0|Cy,r,r,r,8.0|",
        "who,a,b,c,v|Bob,q,q,q,8|Cy,r,r,r,8|Ann,x,y,z,8|",
        "who,a,b,c,v|Bob,q,q,q,8.0|Cy,r,r,r,8.0|Ann,x,y,z,8|",
    ),
    "a new row with the respelled key of a deleted one": (
        "k,who,town|07,Ann,Ulm|08,Bob,Hof|09,Cy,Aue|",
        "k,who,town|7,Zed,Rom|8,Bob,Hof|9,Cy,Aue|",
        "k,who,town|7,Zed,Rom|08,Bob,Hof|09,Cy,Aue|",
    ),
    "a new title that pandas might have numbered": (
        "k,PM2,v|a,5,01|b,6,02|",
        "k,PM2.5,v|a,5,1|b,6,2|",
        "k,PM2.5,v|a,5,01|b,6,02|",
    ),
    "one title of two that are alike": ("k,01,02|a,5,6|", "k,1,02|a,5,6|", "k,1,02|a,5,6|"),
    "dates as titles, and a new title": (
        "k,2020-03-25|a,5|b,6|",
        "id,3/25/20|a,5|b,6|",
        "id,2020-03-25|a,5|b,6|",
    ),
    "a new first row without a header": (
        "a,x,8.0|b,y,2.0|c,z,5.0|",
        "d,x,8|b,y,2|c,z,5|",
        "d,x,8|b,y,2.0|c,z,5.0|",
    ),
    "emptied cells, while pandas would have emptied more": (
        "k,a,b,v|p,NA,NA,01|q,NA,n/a,02|",
        "k,a,b,v|p,,NA,1|q,,n/a,2|",
        "k,a,b,v|p,,NA,01|q,,n/a,02|",
    ),
    "one date with day and month swapped": (
        "k,v|a,2024-03-05|b,2024-03-06|c,2024-03-07|",
        "k,v|a,3/5/24|b,6/3/24|c,3/7/24|",
        "k,v|a,2024-03-05|b,6/3/24|c,2024-03-07|",
    ),
}


@pytest.mark.parametrize("name", REPAIRS)
def test_respelled_cells_come_back_and_edits_stay(name: str) -> None:
    old, new, wanted = REPAIRS[name]
    assert repaired(old, new) == wanted


@pytest.mark.parametrize(
    ("old", "new"),
    [("007", "7"), ("3.10", "3.1"), ("N/A", ""), ("true", "TRUE"), ("2024-03-05", "3/5/24")],
)
def test_a_cell_that_changed_alone_is_left_and_counted(old: str, new: str) -> None:
    others = "b,0123|c,3.200|d,2024-12-25|"
    found = Respellings([as_file(f"k,v|a,{old}|{others}")], as_file(f"k,v|a,{new}|{others}"))
    assert (found.cells, found.in_doubt) == ({}, {(0, 1)})


def test_quotes_that_join_two_cells_are_an_edit() -> None:
    assert repaired("k,v|a,1,5|", 'k,v|a,"1,5"|') == 'k,v|a,"1,5"|'


def test_a_rounded_key_that_fits_two_rows_is_left() -> None:
    old = "ean,v|4006381333931,x|4006381333948,x|"
    assert repaired(old, "ean,v|4.00638E+12,x|", ("ean",)) == "ean,v|4.00638E+12,x|"


@pytest.mark.parametrize(
    ("before", "after", "towns", "new"),
    [
        ("utf-8", "cp1252", "Łódź|b,Köln", "Århus"),
        ("utf-8", "cp1250", "Łódź|b,Köln", "Gdańsk"),
        ("utf-8", "cp932", "東京|b,大阪", "京都"),
        ("cp1252", "utf-8", "Düren|b,Köln", "Århus"),
    ],
)
def test_a_table_gets_its_encoding_back(before: str, after: str, towns: str, new: str) -> None:
    old = f"k,town|a,{towns}|"
    found = Respellings([as_file(old, before)], as_file(f"{old}c,{new}|", after))
    assert Repair(found).content == as_file(f"{old}c,{new}|", before)


@pytest.mark.parametrize(("page", "town"), [("cp1250", "Łódź"), ("cp1251", "Москва")])
def test_new_letters_that_fit_several_code_pages_are_refused(page: str, town: str) -> None:
    found = Respellings([as_file("k,town|a,Köln|")], as_file(f"k,town|a,Köln|b,{town}|", page))
    with pytest.raises(CannotWrite, match="code pages"):
        Repair(found)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (as_file("k|Ulm|", "utf-8-sig"), as_file("k|Ulm|Köln|", "cp1252")),
        (as_file("k|Köln|", "cp1252"), as_file("k|Köln|Łódź|", "utf-8-sig")),
    ],
)
def test_a_table_that_keeps_its_new_encoding_gets_no_other_bom(old: bytes, new: bytes) -> None:
    assert Repair(Respellings([old], new)).content == new


def test_a_decimal_comma_in_a_column_of_whole_numbers_is_named() -> None:
    repair = Repair(Respellings([as_file("k,n|a,1|b,2|")], as_file("k;n|a;1|b;2,5|")))
    assert (repair.content, repair.unrepaired) == (as_file('k,n|a,1|b,"2,5"|'), {(1, 1)})


def test_new_and_edited_cells_are_named_if_they_look_damaged() -> None:
    old, new = "k,zip|a,01067|b,04109|c,07743|", "k,zip|a,1067|b,4110|c,89073|d,2826|"
    assert Repair(Respellings([as_file(old)], as_file(new))).unrepaired == {(1, 1), (3, 1)}


def test_a_merge_gets_the_rows_of_both_sides_back_but_keeps_what_a_side_wrote() -> None:
    parents = [as_file("k,v,w|a,01,4.0|b,02,5|"), as_file("k,v,w|a,01,4|c,03,6|")]
    found = Respellings(parents, as_file("k,v,w|a,1,4|b,2,5|c,3,6|"))
    assert Repair(found).content == as_file("k,v,w|a,01,4|b,02,5|c,03,6|")


@pytest.mark.parametrize("new", ["May||k;v|a;1;2|", "June;|;|k;v|a;1|"])
def test_what_is_no_cell_cannot_change_its_separator(new: str) -> None:
    with pytest.raises(CannotWrite, match="header"):
        repaired("May||k,v|a,1|", new)
