"""A table with a key and `whole` or `together` has the protection of both. `|` ends a line."""

from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

import pyvcs
from pyvcs.merge import Merged, merge_file

KEY: dict[str, Any] = {"": {"identity": "id"}}
MONEY: dict[str, Any] = {"": {"identity": "id", "strict": True, "order": "appended"}}
WHOLE, TOGETHER = {"/*": {"whole": True}}, {"/*": {"together": ["amount", "approved"]}}
BASE = "id,amount,approved|r1,10,no|r2,120,no|r3,5,no|"

each_rule = pytest.mark.parametrize(
    "rules", [table | rows for table in (KEY, MONEY) for rows in (WHOLE, TOGETHER)], ids=str
)


def merge(ours: str, theirs: str, rules: dict[str, Any]) -> Merged[bytes]:
    old, mine, yours = (text.replace("|", "\n").encode() for text in (BASE, ours, theirs))
    return merge_file("payments.csv", base=old, ours=mine, theirs=yours, rules=rules)


@each_rule
@pytest.mark.parametrize("approved", ["120,yes", "130,yes"])
def test_no_side_of_the_conflict_approves_the_changed_amount(
    approved: str, rules: dict[str, Any]
) -> None:
    merged = merge(BASE.replace("120,no", approved), BASE.replace("120", "1200"), rules)
    assert len(merged.conflicts) == 1
    assert f"r2,{approved}".encode() in merged.take("ours")
    assert b"r2,1200,no" in merged.take("theirs")


@each_rule
def test_a_third_edit_does_not_mix_with_an_open_conflict(rules: dict[str, Any]) -> None:
    bank, ada = pyvcs.Repository.in_memory(), pyvcs.Identity("Ada", "ada@example.org")
    bank.set_rules("payments.csv", rules, author=ada)

    def files(row: bytes) -> dict[str, bytes]:
        return {"payments.csv": BASE.replace("|", "\n").encode().replace(b"r2,120,no\n", row)}

    start = bank.save(files(b"r2,120,no\n"), "request", author=ada).merged
    edits = {b"r2,130,no\n", b"r2,1200,no\n", b"r2,120,yes\n"}
    for row in sorted(edits, reverse=True):
        bank.save(files(row), "edit", onto=start, author=ada)
    [conflict] = bank.conflicts()
    assert {side.value for side in conflict.sides} == edits


@each_rule
def test_two_new_rows_with_one_key_conflict(rules: dict[str, Any]) -> None:
    merged = merge(BASE.replace("r1", "r9,7,no|r1"), BASE + "r9,2,no|", rules)
    assert merged.conflicts
    assert not merged.warnings


@each_rule
def test_edits_of_different_rows_merge(rules: dict[str, Any]) -> None:
    merged = merge(BASE.replace("10", "11"), BASE.replace("120", "121"), rules)
    assert merged.value == b"id,amount,approved\nr1,11,no\nr2,121,no\nr3,5,no\n"


@pytest.mark.slow
@each_rule
@given(random=st.randoms(use_true_random=True))
def test_a_clean_result_is_that_of_the_key_alone(rules: dict[str, Any], random: Random) -> None:
    def side() -> str:
        header, *rows = BASE.split("|")[:-1]
        for _ in range(random.randint(1, 2)):
            at = random.randrange(len(rows))
            key = random.choice((rows[at][:2], rows[at][:2], "r8", "r9"))
            row = f"{key},{random.choice((10, 120, 5))},{random.choice(('yes', 'no'))}"
            rows[at : at + random.randint(0, 1)] = [row]
        return "|".join([header, *rows, ""])

    ours, theirs = side(), side()
    merged, by_key = merge(ours, theirs, rules), merge(ours, theirs, {"": rules[""]})
    if merged.is_clean:
        assert (by_key.conflicts, by_key.shown) == ((), merged.shown)


@pytest.mark.parametrize("rule", [{"": {"order": "sorted"}}, {"/*/amount": {"merge": "max"}}])
def test_a_rule_that_a_table_cannot_follow_keeps_the_key_and_makes_rows_whole(rule) -> None:
    rules = rule | {"": KEY[""] | rule.get("", {})}
    raised, approved = BASE.replace("120", "900"), BASE.replace("120,no", "120,yes")
    assert merge(raised, approved, rules).conflicts
    assert merge(BASE.replace("|r1", "|r4,1,no|r1"), BASE + "r4,2,no|", rules).conflicts
    assert merge(raised, BASE + "r4,2,no|", rules).is_clean
