"""The rules `strict` and `ordered` make a table ask more, and an `order` says what may stay."""

import json
from pathlib import Path
from typing import Any

import pytest

from pyvcs.merge import Merged, merge_file
from support.terminals.terminal import Terminal

BILLS = "id,sum,by p1,10,ann p2,25,bob p3,90,cy"
ANNS, BOBS = " p4,40,ann", " p5,7,bob"
KEY = {"identity": "id"}
with_and_without_a_key = pytest.mark.parametrize("key", [{}, KEY], ids=["no key", "key"])
cautious = pytest.mark.parametrize("rule", ["strict", "ordered"])


def table(rows: str) -> bytes:
    return f"{rows} ".replace(" ", "\n").encode()


def merged(ours: str, theirs: str, rule: dict[str, Any]) -> Merged[bytes]:
    return merge_file(
        "bills.csv", base=table(BILLS), ours=table(ours), theirs=table(theirs), rules={"": rule}
    )


@cautious
@with_and_without_a_key
def test_a_payment_that_both_sides_add_is_never_doubled(key: dict[str, str], rule: str) -> None:
    result = merged(BILLS.replace(" p1", ANNS + " p1"), BILLS + ANNS, key | {rule: True})
    assert result.conflicts or result.value.count(b"p4") == 1


@cautious
def test_a_declared_key_still_counts(rule: str) -> None:
    rules = KEY | {rule: True}
    assert merged(BILLS.replace(" p1", ANNS + " p1"), BILLS + " p4,5,di", rules).conflicts
    result = merged(BILLS.replace("25", "26"), BILLS.replace("bob", "eve"), rules)
    assert result.value == table(BILLS.replace("25,bob", "26,eve"))
    assert not result.warnings


@cautious
@with_and_without_a_key
def test_two_appended_rows_are_one_conflict(key: dict[str, str], rule: str) -> None:
    result = merged(BILLS + ANNS + " p6,1,ann", BILLS + BOBS, key | {rule: True})
    assert len(result.conflicts) == 1
    assert result.take("ours") == table(BILLS + ANNS + " p6,1,ann")
    assert result.take("theirs") == table(BILLS + BOBS)


@cautious
def test_a_key_does_not_settle_two_moves_of_one_row(rule: str) -> None:
    ours, theirs = (
        "id,sum,by p2,25,bob p1,10,ann p3,90,cy",
        "id,sum,by p2,25,bob p3,90,cy p1,10,ann",
    )
    assert merged(ours, theirs, KEY | {rule: True}).conflicts


@pytest.mark.parametrize("order", ["appended", "free"])
@with_and_without_a_key
def test_a_declared_order_accepts_additions_but_no_two_replacements(
    key: dict[str, str], order: str
) -> None:
    rules = key | {"strict": True, "order": order}
    result = merged(BILLS + ANNS, BILLS + BOBS, rules)
    assert (result.value, result.assumed, result.warnings) == (table(BILLS + ANNS + BOBS), (), ())
    rest = BILLS.removesuffix(" p3,90,cy")
    replaced = merged(rest + ANNS, rest + BOBS, rules)
    assert [conflict.base for conflict in replaced.conflicts] == [b"p3,90,cy\n"]
    assert replaced.take("ours") == table(rest + ANNS)


def test_a_declared_order_does_not_stop_cells_from_merging() -> None:
    result = merged(BILLS.replace("25", "26"), BILLS.replace("bob", "eve"), {"order": "appended"})
    assert result.value == table(BILLS.replace("25,bob", "26,eve"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("option", "rows"), [("--ours", {BOBS}), ("--theirs", {ANNS}), ("--both", {ANNS, BOBS})]
)
@pytest.mark.parametrize("later", ["none", "edit", "append"])
@pytest.mark.parametrize("key", ["", 'identity = "id"'], ids=["no key", "key"])
def test_the_one_conflict_outlasts_a_further_pull(
    key: str, later: str, option: str, rows: set[str], tmp_path: Path
) -> None:
    rules = 'version = 1\n[[file]]\npath = "*.csv"\n[[file.place]]\npointer = ""\nstrict = true\n'
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {".pyvcs.toml": rules + key, "bills.csv": table(BILLS)})
    ann.run("clone", ".", "../bob")
    bob = Terminal(tmp_path / "bob")
    bob.run("config", "sync.conflicts", "continue")
    ann.commit("pay", {"bills.csv": table(BILLS + ANNS)})
    bob.commit("pay, too", {"bills.csv": table(BILLS + BOBS)})
    bob.run("sync", "--pull", check=False)
    old = BILLS.replace("10", "11") if later == "edit" else BILLS
    more = " p6,1,ann" if later == "append" else ""
    if later != "none":
        ann.commit("go on", {"bills.csv": table(old + ANNS + more)})
        bob.run("sync", "--pull", check=False)
    assert len(json.loads(bob.run("conflicts", "--json", check=False).out)) == 1
    assert "--both" in bob.run("conflicts", check=False).out
    bob.run("resolve", option, "bills.csv")
    expected = old + "".join(rows) + (more if ANNS in rows else "")
    assert sorted(bob.read("bills.csv").split()) == sorted(expected.split())
