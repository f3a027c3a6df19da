"""A side keeps the other's edits of its row, so you see the whole row wherever you can choose it.

Ann needs 500 g of flour, and Bob 0.6 kg. Her side of the amount gives 500 kg.
"""

import json
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.merge import merge_file
from support.terminals.terminal import Terminal

KEY = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "item"\n'
BASE = "item,amount,unit,shelf\nflour,400,g,A1\nsugar,90,g,B2\nsalt,5,g,C3\n"
OURS, THEIRS = BASE.replace("400", "500"), BASE.replace("400,g", "0.6,kg")

with_and_without_key = pytest.mark.parametrize("rules", [KEY, ""], ids=["key", "no key"])


def in_conflict(folder: Path, command: str, rules: str = "") -> tuple[Terminal, Terminal]:
    """Return Ann, who has met Bob's change, and Cid, who hasn't."""
    bob, ann, cid = (
        Terminal.init(folder / "bob"),
        Terminal(folder / "ann"),
        Terminal(folder / "cid"),
    )
    bob.commit("Start", {"t.csv": BASE} | ({".pyvcs.toml": rules} if rules else {}))
    for person in (ann, cid):
        person.run("clone", "../bob", ".")
    bob.commit("His", {"t.csv": THEIRS})
    ann.commit("Hers", {"t.csv": OURS})
    ann.run(*command.split(), check=False)
    return ann, cid


@pytest.mark.slow
@with_and_without_key
def test_markers_and_commands_show_the_row(tmp_path: Path, rules: str) -> None:
    ann, _ = in_conflict(tmp_path, "pull", rules)
    shown = "  | item,amount,unit,shelf\n{}  | flour,500,kg,A1\n"
    assert "\nflour,500,kg,A1\n" in ann.read("t.csv")
    assert shown.format("  ") in ann.run("conflicts", check=False).out
    assert ann.run("resolve", "t.csv", "--ours").out == "Resolved t.csv\n" + shown.format("")


def test_merge_file_offers_the_row() -> None:
    merged = merge_file("t.csv", base=BASE.encode(), ours=OURS.encode(), theirs=THEIRS.encode())
    assert [conflict.ours for conflict in merged.conflicts] == [b"flour,500,kg,A1\n"]


@pytest.mark.slow
@with_and_without_key
@pytest.mark.parametrize("editor", ["Cid, offline", "Cid, during the conflict", "Ann"])
@pytest.mark.parametrize(("side", "amount"), [("--ours", "500"), ("--theirs", "0.6")])
def test_a_later_edit_of_another_cell_is_in_each_side(
    tmp_path: Path, rules: str, editor: str, side: str, amount: str
) -> None:
    ann, cid = in_conflict(tmp_path, "watch --once", rules)
    if editor == "Cid, during the conflict":
        cid.run("watch", "--once", check=False)
    person = ann if editor == "Ann" else cid
    person.commit("Move the flour", {"t.csv": person.read("t.csv").replace("A1", "Z9")})
    for each in (person, ann):
        each.run("watch", "--once", check=False)

    rows = ["flour,0.6,kg,Z9\n", "flour,500,kg,Z9\n"]
    [listed] = json.loads(ann.run("conflicts", "--json", check=False).out)
    assert sorted(each["text"] for each in listed["sides"]) == rows
    [conflict] = Repository.open(tmp_path / "ann").conflicts()
    assert sorted(each.value.decode() for each in conflict.sides) == rows
    assert all(row in ann.run("conflicts", check=False).out for row in rows)

    row = f"flour,{amount},kg,Z9"
    assert row in ann.run("resolve", "t.csv", side).out
    assert ann.read("t.csv") == BASE.replace("flour,400,g,A1", row)


@pytest.mark.slow
def test_a_row_that_has_replaced_the_disputed_one_gets_no_side(tmp_path: Path) -> None:
    ann, _ = in_conflict(tmp_path, "watch --once")
    replaced = ann.read("t.csv").replace("flour", "yeast")
    ann.commit("Replace", {"t.csv": replaced})
    hidden = "--theirs" if "500" in replaced else "--ours"
    ann.run("resolve", "t.csv", hidden, check=False)
    assert ann.read("t.csv") == replaced
