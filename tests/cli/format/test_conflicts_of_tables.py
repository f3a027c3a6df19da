"""A conflict in a table says what happened, and its hints fit. `|` ends a line."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

STOCK = "id,name,price|a,ash,1|b,box,2|c,elm,3|"
LEDGER = "what,amount,balance|gift,100,100|tea,-12,88|bus,-25,63|"
BOUGHT = "who,what|Ann,tea|Bob,jam|Ann,oil|"
VISITS = "who,what,n|Ann,tea,1|Bob,tea,1|Ann,oil,1|"
CAUSES = {
    "changed the same row in t.csv\n": (STOCK, STOCK.replace("1", "4"), STOCK.replace("1", "5")),
    "too many or too few cells": (STOCK, STOCK.replace("1", "4"), STOCK.replace("ash", "ash, old")),
    "may not fit together": (STOCK, STOCK.replace("1", "4"), STOCK.replace("|a,", "|d,")),
    "changed a row in t.csv, but": (STOCK, STOCK.replace("1", "4"), STOCK.replace("a,ash,1|", "")),
    "used the same id": (STOCK, STOCK + "d,oak,4|", STOCK + "d,fir,5|"),
    "added an equal row": (BOUGHT, BOUGHT + "Bob,egg|Cid,ham|", BOUGHT + "Ann,fig|Bob,egg|"),
    "would break a running balance": (LEDGER, LEDGER + "jam,-10,53|", LEDGER + "oil,-20,43|"),
    "renamed a column in t.csv; choose one header": (
        STOCK,
        STOCK.replace("name", "tree"),
        STOCK.replace("name", "wood"),
    ),
    "their columns differ": (STOCK, "id,name,bed|a,ash,A|b,box,B|c,elm,C|", "id,name|a,ash|b,box|"),
    "wrote a row in t.csv that may not fit what the other changed, such as the unit": (
        STOCK,
        "id,name,price|a,ash,100|b,box,200|c,elm,300|",
        STOCK + "d,fir,4|",
    ),
    "filled in 'bin' for a row of t.csv, but the other deleted that row; keep": (
        STOCK,
        "id,name,price,bin|a,ash,1,A|b,box,2,B|c,elm,3,C|",
        STOCK.replace("b,box,2|", ""),
    ),
    "moved a row in t.csv, but the other deleted it; keep": (
        STOCK + "d,fir,4|",
        STOCK.replace("a,ash,1|", "") + "d,fir,4|a,ash,1|",
        STOCK.replace("a,ash,1|", "") + "d,fir,4|",
    ),
    "moved rows in t.csv; choose one order": (
        "id,n|a,1|b,2|c,3|d,4|e,5|",
        "id,n|b,2|c,3|d,4|e,5|a,1|",
        "id,n|b,2|c,3|a,1|d,4|e,5|",
    ),
    "moved columns in t.csv; choose one order": (
        "id,a,b,c|x,1,2,3|",
        "id,b,c,a|x,2,3,1|",
        "a,id,b,c|1,x,2,3|",
    ),
    "changed 3.10 to 3.1 in t.csv, but": tuple(f"app,v|ash,{v}|" for v in ("3.10", "3.1", "3.9")),
    "rearranged the columns of t.csv, but the other added a row": (
        "Staff,2026|Source,HR|first,last|Ann,Lee|",
        "Staff,2026|Source,HR|last,first|Lee,Ann|",
        "Staff,2026|Source,HR|first,last|Ann,Lee|Cy,Orr|",
    ),
    "removed 'tree' from t.csv or replaced it, but the other wrote in, renamed": (
        STOCK,
        STOCK.replace("name", "tree"),
        "id,wood,price|a,ASH,1|b,BOX,2|c,ELM,3|",
    ),
    "removed 'n' from t.csv or replaced it, but the other wrote in": (
        VISITS,
        VISITS.replace(",n", "").replace(",1", ""),
        VISITS.replace("oil,1", "oil,2"),
    ),
}


def merge(folder: Path, files: dict[str, tuple[str, ...]]) -> str:
    """Merge base, ours and theirs of some files. Return what that and `conflicts` print."""
    base, ours, theirs = (
        {name: texts[index].replace("|", "\n") for name, texts in files.items()}
        for index in range(3)
    )
    ann = Terminal.init(folder)
    ann.commit("base", base)
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", theirs)
    ann.run("switch", "main")
    ann.commit("ours", ours)
    done = ann.run("merge", "topic", check=False)
    assert done.code == 1
    listed = ann.run("conflicts", check=False)
    return done.out + done.err + listed.out + listed.err


@pytest.mark.slow
@pytest.mark.parametrize("cause", CAUSES)
def test_the_sentence_says_what_happened(tmp_path: Path, cause: str) -> None:
    printed = merge(tmp_path, {"t.csv": CAUSES[cause]})
    assert [each for each in CAUSES if each in printed] == [cause]


TASKS = "id,name,n|1,lint,4|2,test,5|3,ship,6|"
WHOLE_TABLES = {
    "columns": ("id,n,name|1,4,lint|2,6,ship|3,5,test|", TASKS.replace("lint,4", "lint,9")),
    "dropped column": ("id,name|1,lint|2,ship|3,test|", TASKS.replace("test,5", "check,9")),
    "rows": ("id,name,n|1,ship,6|2,lint,4|3,test,5|", "id,name,n|3,ship,9|2,test,5|1,lint,4|"),
}


@pytest.mark.slow
@pytest.mark.parametrize("change", WHOLE_TABLES)
def test_a_sentence_is_about_a_layout_only_if_no_cell_is_at_stake(tmp_path, change):
    printed = merge(tmp_path, {"t.csv": (TASKS, *WHOLE_TABLES[change])})
    assert "choose one order" not in printed
    assert "keep it, or lose" not in printed


@pytest.mark.slow
@pytest.mark.parametrize(
    "cause", [each for each in CAUSES if each.startswith(("used the", "would break", "wrote a"))]
)
def test_no_key_is_proposed_that_would_not_help(tmp_path: Path, cause: str) -> None:
    assert "--identity" not in merge(tmp_path, {"t.csv": CAUSES[cause]})


@pytest.mark.slow
def test_a_rank_is_not_proposed_as_the_key(tmp_path: Path) -> None:
    def ranking(day: int, rows: str) -> str:
        numbered = enumerate(rows.split(), start=1)
        return "rank,name,n,day|" + "".join(f"{rank},{row},1/{day}|" for rank, row in numbered)

    versions = (
        ranking(1, "ash,9 elm,4 oak,3 yew,2 fir,1"),
        ranking(2, "ash,9 fir,5 elm,4 oak,3 yew,2"),
        ranking(3, "ash,9 elm,4 yew,4 oak,3 fir,1"),
    )
    assert "--identity rank" not in merge(tmp_path, {"t.csv": versions})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("t.csv", "a,about,sku,b|%d,1.5,1.7,%d|5,2.5,1.8,0|"),
        ("t.json", '[{"about": "", "sku": 17, "a": %d, "b": %d}, {"about": "x", "sku": 18}]'),
    ],
)
def test_a_field_that_is_named_like_a_key_is_preferred(
    tmp_path: Path, name: str, text: str
) -> None:
    versions = text % (0, 0), text % (1, 0), text % (0, 1)
    assert "--identity sku`" in merge(tmp_path, {name: versions})


@pytest.mark.slow
def test_the_stop_says_which_file_has_a_suggestion(tmp_path: Path) -> None:
    record = '[{"sku": 17, "a": %d, "b": %d}]'
    files = {
        "a.json": (record % (0, 0), record % (1, 0), record % (0, 1)),
        "b.csv": CAUSES["used the same id"],
    }
    [line] = (line for line in merge(tmp_path, files).splitlines() if ": suggested " in line)
    assert line.startswith("a.json at /0: ")


def wide(*rows: tuple[str, str]) -> str:
    """Return a table of 40 columns with these keys and prices."""
    header = "id,price," + ",".join(f"title{n}" for n in range(38))
    others = ",".join(f"filler{n}" for n in range(38))
    return "".join([f"{header}|", *(f"{key},{price},{others}|" for key, price in rows)])


WIDE = {
    "both edit": ([("c", "4")], [("c", "5")], ["~ c price: 3 -> 4", "~ c price: 3 -> 5"]),
    "one deletes": ([("c", "4")], [], ["~ c price: 3 -> 4", "- c"]),
    "both add": (
        [("c", "3"), ("d", "4")],
        [("c", "3"), ("d", "5")],
        ["+ d price: 4", "+ d price: 5"],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("what", WIDE)
def test_a_wide_table_shows_only_the_key_and_the_disputed_cells(tmp_path: Path, what: str) -> None:
    ours, theirs, expected = WIDE[what]
    tables = tuple(wide(("a", "1"), ("b", "2"), *rows) for rows in ([("c", "3")], ours, theirs))
    printed = merge(tmp_path, {"t.csv": tables})
    assert [line.strip() for line in printed.splitlines() if line.startswith("    ")] == expected
    assert "filler" not in printed
