"""A side keeps the undisputed cells of its row. If it can't, `resolve` names them."""

import re
from pathlib import Path

import pytest

from pyvcs.merge.display.dropped_cells import dropped_cells
from support.terminals.terminal import Terminal

BASE = "the code,capital,area,people\nAD,Vella,468,77\nBO,Sucre,1098,11\nCL,Santiago,756,19\n"
OURS = BASE.replace("Sucre,1098", "La Paz,1099")
THEIRS = BASE.replace("Sucre,1098,11", "Oruro,1098,12")
DOUBTFUL = OURS.replace("Vella", "Encamp").replace("La Paz", "Vella")
"""A capital has passed from one row to another, so that may be a different row now."""
RULES = 'version = 1\n[[file]]\npath = "*.csv"\n%s\n'
KEY = RULES % '[[file.place]]\npointer = ""\nidentity = "the code"'


def in_conflict(folder: Path, command: str = "pull", ours: str = OURS, rules: str = "") -> Terminal:
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.commit("Start", {"a b.csv": BASE} | ({".pyvcs.toml": rules} if rules else {}))
    ada.run("clone", "../ben", ".")
    ben.commit("His change", {"a b.csv": THEIRS})
    ada.commit("Her change", {"a b.csv": ours})
    ada.run(*command.split(), check=False)
    return ada


def listed(message: str) -> list[str]:
    return re.findall("^  (.*)", message, re.MULTILINE)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["pull", "watch --once"])
@pytest.mark.parametrize(("side", "capital"), [("--theirs", "Oruro"), ("--ours", "La Paz")])
def test_a_side_keeps_the_undisputed_cells(
    tmp_path: Path, command: str, side: str, capital: str
) -> None:
    ada = in_conflict(tmp_path, command)
    assert listed(ada.run("resolve", "a b.csv", side).err) == []
    assert ada.read("a b.csv") == BASE.replace("Sucre,1098,11", f"{capital},1099,12")


@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_resolve_names_the_dropped_cells_and_its_hint_keeps_them(
    tmp_path: Path, command: str
) -> None:
    """Law: If you take a side of a row, and that drops an undisputed cell, you are told which."""
    ada = in_conflict(tmp_path, command, ours=DOUBTFUL)
    message = ada.run("resolve", "a b.csv", "--theirs").err
    assert listed(message) == ["BO area: 1098 -> 1099"]
    for step in re.findall("`(.*?)`", message.partition("to keep")[2]):
        ada.type_line(step)
    assert listed(ada.run("resolve", "a b.csv", "--theirs").err) == []
    assert "BO,Oruro,1099,12" in ada.read("a b.csv")


@pytest.mark.slow
def test_no_column_is_proposed_that_would_be_refused(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path, ours=DOUBTFUL + "AD,Encamp,468,77\n")
    message = ada.run("resolve", "a b.csv", "--theirs").err
    assert listed(message) == ["BO area: 1098 -> 1099"]
    assert "--identity COLUMN` if a column" in message


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ours", "rules", "option"),
    [
        (OURS, KEY, "--theirs"),
        (OURS, "", "--base"),
        (BASE.replace("Sucre", "La Paz"), "", "--theirs"),
        (BASE.replace("BO,Sucre,1098,11\n", ""), "", "--ours"),
        (BASE.replace("BO,Sucre,1098,11\n", ""), "", "--theirs"),
    ],
    ids=["a key", "the base", "only the disputed cell", "a deletion", "against a deletion"],
)
def test_resolve_is_silent_if_you_lose_only_what_you_reject(
    tmp_path: Path, ours: str, rules: str, option: str
) -> None:
    ada = in_conflict(tmp_path, ours=ours, rules=rules)
    assert "drops" not in ada.run("resolve", "a b.csv", option).err


@pytest.mark.slow
def test_a_row_that_you_have_resolved_in_an_editor_drops_nothing(tmp_path: Path) -> None:
    ada = in_conflict(tmp_path)
    ada.write("a b.csv", BASE.replace("Sucre,1098,11", "Oruro,1099,12"))
    assert "drops" not in ada.run("resolve", "a b.csv", "--theirs", check=False).err


def test_rows_and_columns_are_matched_in_any_order_and_for_each_side() -> None:
    dropped = dropped_cells(
        base=b"id,m,n\na,1,1\nb,1,1\n",
        taken=b"id,m,n\na,2,1\nb,1,1\n",
        others=[b"id,n,m\nb,1,7\na,1,3\n", b"id,n\na,5\n"],
        key=["id"],
    )
    found = [(*row, cell.title, cell.after) for row, cells in dropped for cell in cells]
    assert found == [(b"a", b"n", b"5"), (b"b", b"m", b"7")]
