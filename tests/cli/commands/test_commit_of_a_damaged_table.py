"""`commit` points out a column that has only changed its spelling, and how to put it back."""

from __future__ import annotations

import re
from random import Random

import pytest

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
    [command] = re.findall("`(pyvcs revert .*)`", hint)
    assert terminal.type_line(command).code == 0


DAMAGE = {
    "most cells of a few": (["008", "012", "710"], ["8", "12", "710"], 2),
    "many cells, but not most": (["008"] * 10 + ["710"] * 90, ["8"] * 10 + ["710"] * 90, 10),
    "dates": (["2024-03-25", "2024-11-26"], ["3/25/24", "11/26/24"], 2),
    "cleared by pandas": (["NA"] * 12 + ["EU"] * 30, [""] * 12 + ["EU"] * 30, 12),
}


@pytest.mark.parametrize("what", DAMAGE)
def test_the_hint_puts_the_cells_back_and_keeps_other_edits(tmp_path, what) -> None:
    old, new, count = DAMAGE[what]
    ann, done = commit(tmp_path, table(old), table(new, note="new"))
    assert f" t.csv: only the spelling changed in {count} cells of column zip, such" in done.out
    assert "also undoes" not in done.err
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == table(old, note="new")


@pytest.mark.parametrize("title", ["zip *", "a/b~", "Bob's", "id"])
def test_the_hint_works_for_any_name(tmp_path, title) -> None:
    old = table(["008", "012"], title)
    ann, done = commit(tmp_path, old, table(["8", "12"], title), "my data/t.csv")
    follow_the_hint(ann, done.err)
    assert ann.read("my data/t.csv") == old


def test_one_command_repairs_all_columns_of_a_table(tmp_path) -> None:
    old = "id,zip,price\na,008,2.50\nb,012,3.10\n"
    ann, done = commit(tmp_path, old, "id,zip,price\na,8,2.5\nb,12,3.1\n")
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


def test_the_hint_counts_the_edits_that_it_would_undo(tmp_path) -> None:
    _, done = commit(tmp_path, table(["008", "012", "710"]), table(["8", "12", "999"]))
    assert "it also undoes 1 real edit there" in done.err


EDITS = {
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


def test_after_an_amend_the_hint_is_about_the_whole_commit(tmp_path) -> None:
    ann, _ = commit(tmp_path, table(["008", "012"]), table(["8", "12"]))
    ann.write("t.csv", table(["8", "12"], note="new"))
    follow_the_hint(ann, ann.run("commit", "-a", "--amend", "--no-edit").err)
    assert ann.read("t.csv") == table(["008", "012"], note="new")


def test_a_large_table_is_compared_in_full_only_if_a_sample_shows_damage() -> None:
    count = 2 * MAX_SAMPLE_ROWS
    old = table(["008"] * count).encode()
    with counted_calls() as calls:
        assert damaged_columns(old, table(["9"] * count).encode()) == []
    assert calls["compare_tables"] == 1
    header, *rows = table(["8"] * count).encode().splitlines(keepends=True)
    Random(0).shuffle(rows)
    [column] = damaged_columns(old, header + b"".join(rows))
    assert column.damage.row_count == count
