"""`commit` points out a column that has only changed its spelling, and how to put it back."""

from __future__ import annotations

import re
from random import Random

import pytest

from pyvcs.cli.reports.damaged_tables import MAX_KEPT_EDITS
from pyvcs.merge.display.damaged_columns import MAX_SAMPLE_ROWS, damaged_columns
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal


def table(cells: list[str], title: str = "zip", note: str = "old") -> str:
    rows = (f"K{n},{cell},{'-' if n else note}\n" for n, cell in enumerate(cells))
    return f"id,{title},note\n" + "".join(rows)


def commit(tmp_path, old: str, new: str, path: str = "t.csv"):
    ann = Terminal.init(tmp_path)
    ann.commit("start", {path: old})
    return ann, ann.commit("save", {path: new})


def follow_the_hint(terminal: Terminal, hint: str) -> None:
    commands = re.findall("`(pyvcs [^`]*)`", hint)
    assert commands
    for command in commands:
        done = terminal.type_line(command)
        assert done.code == 0, done


DAMAGE = {
    "most cells of a few": (["008", "012", "710"], ["8", "12", "710"], 2),
    "many cells, but not most": (["008"] * 10 + ["710"] * 90, ["8"] * 10 + ["710"] * 90, 10),
    "dates": (["2024-03-25", "2024-11-26"], ["3/25/24", "11/26/24"], 2),
    "cleared by pandas": (["NA"] * 12 + ["EU"] * 30, [""] * 12 + ["EU"] * 30, 12),
    "phone numbers": (["+4930123", "+4989456"], ["4930123", "4989456"], 2),
    "percentages": (["63%", "4.5%"], ["63.00%", "4.50%"], 2),
    "lists taken for thousands": (['"356,064"', '"91,267"'], ["356064", "91267"], 2),
    "fractions taken for dates": (["1/4", "3/8"], ["01/04/27", "03/08/27"], 2),
    "long ids": (
        ["4006381333931", "123456789012345678"],
        ["4.00638E+12", "1.23456789012346E+017"],
        2,
    ),
}


@pytest.mark.parametrize("what", DAMAGE)
def test_the_hint_puts_the_cells_back_and_keeps_other_edits(tmp_path, what) -> None:
    old, new, count = DAMAGE[what]
    ann, done = commit(tmp_path, table(old), table(new, note="new"))
    assert f" t.csv: only the spelling changed in {count} cells of column zip, such" in done.out
    assert "also undoes" not in done.err
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == table(old, note="new")


@pytest.mark.parametrize("title", ["zip *", "a/b~", "Bob's", "id", '"a,b"', " zip "])
def test_the_hint_works_for_any_name(tmp_path, title) -> None:
    old = table(["008", "012"], title)
    ann, done = commit(tmp_path, old, table(["8", "12"], title), "my data/t.csv")
    follow_the_hint(ann, done.err)
    assert ann.read("my data/t.csv") == old


def test_the_hint_works_for_a_table_in_the_encoding_of_excel(tmp_path) -> None:
    ann, old = Terminal.init(tmp_path), table(["008", "012"], "Größe").encode("cp1252")
    ann.commit("start", {"t.csv": old})
    follow_the_hint(ann, ann.commit("save", {"t.csv": old.replace(b",0", b",")}).err)
    assert (tmp_path / "t.csv").read_bytes() == old


def test_one_command_repairs_all_columns_of_a_table(tmp_path) -> None:
    old = "id,zip,price\na,008,2.50\nb,012,3.10\n"
    ann, done = commit(tmp_path, old, "id,zip,price\na,8,2.5\nb,12,3.1\n")
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


def test_the_hint_counts_the_edits_that_it_would_undo(tmp_path) -> None:
    _, done = commit(tmp_path, table(["008", "012", "710"]), table(["8", "12", "999"]))
    assert "it also undoes 1 real edit there" in done.err


@pytest.mark.parametrize("zeros", ["", "00"], ids=["same keys", "damaged keys"])
def test_the_hints_keep_a_real_edit_in_a_damaged_column(tmp_path, zeros) -> None:
    def members(zeros: str, zips: list[str]) -> str:
        rows = (f"{zeros}{n},{cell},name {n}\n" for n, cell in enumerate(zips, start=1))
        return "id,zip,name\n" + "".join(rows)

    old = members(zeros, ["01067", "04109", "06108", "20095"])
    ann, done = commit(tmp_path, old, members("", ["1067", "4109", "6108", "99999"]))
    assert "it also undoes 1 real edit there" in done.err
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old.replace("20095", "99999")


@pytest.mark.parametrize("count", [MAX_KEPT_EDITS, MAX_KEPT_EDITS + 1])
def test_too_many_real_edits_are_only_counted(tmp_path, count) -> None:
    _, done = commit(tmp_path, table(["008"] * 60), table(["8"] * (60 - count) + ["9"] * count))
    assert f"it also undoes {count} real edits there" in done.err
    assert ("pyvcs restore" in done.err) == (count == MAX_KEPT_EDITS)


def test_the_hint_includes_single_cells_only_if_they_have_the_same_damage(
    tmp_path,
) -> None:
    rows = "".join(f"K{n},c{n},NA,town\n" for n in range(12))
    old = f"id,code,continent,capital\n{rows}NAM,NA,AF,windhoek\n"
    wanted = old.replace("windhoek", "Windhoek")
    ann, done = commit(tmp_path, old, wanted.replace(",NA,", ",,"))
    assert "in 1 cell of column code, such as NAM" in done.out
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == wanted


def test_damage_is_noticed_if_it_is_spread_over_many_columns(tmp_path) -> None:
    rows = ([f"K{n}", *("0.920" if n == c else "0.873" for c in range(10))] for n in range(30))
    old = "".join(",".join(row) + "\n" for row in (["id", *"abcdefghij"], *rows))
    ann, done = commit(tmp_path, old, old.replace("0.920", "0.92"))
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


EDITS = {
    "versions": (["3.1", "3.2"], ["3.1.12", "3.2.12"]),
    "other percentages": (["63%", "4.5%"], ["64.00%", "45%"]),
    "other long ids": (["4006381333931", "4006381333948"], ["4.1E+12", "5E+12"]),
    "one cell": (["008"], ["8"]),
    "a few of many": (["008"] * 40, ["8"] * 9 + ["008"] * 31),
    "a repair": (["8", "12"], ["008", "012"]),
    "cleared by a person": (["to do"] * 12, [""] * 12),
    "mostly new values": (["008"] * 40, ["8"] * 10 + ["9"] * 30),
}


@pytest.mark.parametrize("what", EDITS)
def test_ordinary_edits_get_no_remark(tmp_path, what) -> None:
    _, done = commit(tmp_path, *map(table, EDITS[what]))
    assert (done.out.splitlines()[1:], done.err) == ([" 1 file changed"], "")


@pytest.mark.slow
def test_after_an_amend_the_hint_is_about_the_whole_commit(tmp_path) -> None:
    ann, _ = commit(tmp_path, table(["008", "012"]), table(["8", "12"]))
    ann.write("t.csv", table(["8", "12"], note="new"))
    follow_the_hint(ann, ann.run("commit", "-a", "--amend", "--no-edit").err)
    assert ann.read("t.csv") == table(["008", "012"], note="new")


@pytest.mark.slow
def test_a_large_table_is_compared_in_full_only_if_a_sample_shows_damage() -> None:
    count = 2 * MAX_SAMPLE_ROWS
    old = table(["008"] * count).encode()
    with counted_calls() as calls:
        assert damaged_columns(old, table(["9"] * count).encode()) == []
    assert calls["compare_tables"] == 1
    header, *rows = table(["8"] * count).encode().splitlines(keepends=True)
    Random(0).shuffle(rows)
    [column] = damaged_columns(old, header + b"".join(rows))
    assert column.row_count == count
