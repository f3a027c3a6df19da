"""`diff` names the rows and columns of a table. `|` ends a line."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

BASE = "id,name,price|a,ash,1|b,box,2|"
CHANGES = {
    "id,name,price|a,ash,4|b,box,2|": "~ a price: 1 -> 4|",
    "id,name,price,bin|a,ash,1,|b,box,2,top|": '+ column bin|~ b bin: "" -> top|',
    "id,title|a,ash|b,box|": "~ column name -> title|- column price|",
    "id,name,price|b,box,2|a,ash,1|": "> the rows are in another order|",
    'id,name,price|a,ash,1|c,"e|\x1b",|': '- b name: box, price: 2|+ c name: "e\\n\\u001b"|',
    'id,name,price|a,ash,1|b,"box",2|': ' id,name,price| a,ash,1|-b,box,2|+b,"box",2|',
}


def diff(folder: Path, table: str, *options: str) -> str:
    terminal = Terminal.init(folder / "work")
    terminal.commit("base", {"t.csv": BASE.replace("|", "\n")})
    terminal.write("t.csv", table.replace("|", "\n"))
    return terminal.run("diff", *options).out.partition("@@\n")[2].replace("\n", "|")


@pytest.mark.parametrize("table", CHANGES)
def test_changes_have_their_row_and_column(tmp_path: Path, table: str) -> None:
    assert diff(tmp_path, table) == CHANGES[table]


def test_text_gives_lines(tmp_path: Path) -> None:
    assert "+a,ash,4|" in diff(tmp_path, BASE.replace("1", "4"), "--text")
