"""A strict merge of a list is clean exactly if the default is clean and has assumed nothing."""

from __future__ import annotations

from itertools import combinations, permutations
from typing import Any

import pytest

from pyvcs.merge import Assumption, merge_file, merge_json
from pyvcs.merge.assumptions import assumed_line


@pytest.mark.parametrize("field", ["id", "sku", None])
def test_strict_asks_exactly_where_the_default_assumes(field: str | None) -> None:
    def items(names: Any) -> list[Any]:
        return [{field: name[0], name[1:]: True} if field else name for name in names]

    pools = (["a", "b", "x"], ["a", "b", "y"], ["a1", "b"], ["a2", "b", "x"])
    sides = {side for pool in pools for size in (1, 2, 3) for side in permutations(pool, size)}
    for ours, theirs in combinations(sorted(sides), 2):
        versions: Any = {"base": items("ab"), "ours": items(ours), "theirs": items(theirs)}
        default, strict = merge_json(**versions), merge_json(**versions, strict=True)
        assert not strict.assumed
        assert strict.is_clean == (default.is_clean and not default.assumed), versions


def test_a_change_next_to_a_deletion_is_a_guess() -> None:
    merged = merge_json(base=["read", "write"], ours=["read"], theirs=["read", "write", "admin"])
    assert (merged.value, merged.assumed) == (
        ["read", "admin"],
        (Assumption("independent-neighbours", ""),),
    )


@pytest.mark.parametrize("strict", [False, True])
def test_a_deleted_string_does_not_return_elsewhere_in_a_new_version(strict: bool) -> None:
    base, theirs = ["tea==1", "pie==1"], ["pie==2", "tea==1"]
    assert not merge_json(base=base, ours=["tea==1"], theirs=theirs, strict=strict).is_clean


def test_a_declared_key_is_no_guess() -> None:
    rows = {"base": b"r2,120,no\n", "ours": b"r2,120,yes\n", "theirs": b"r2,1200,no\n"}
    versions: Any = {side: b"bill,sum,paid\n" + row for side, row in rows.items()}
    assert merge_file("a.csv", **versions).assumed == (Assumption("independent-cells", row=2),)
    assert not merge_file("a.csv", **versions, rules={"": {"identity": "bill"}}).assumed


KEYS = [None, {"": {"identity": "id"}}]
BILLS = "id,sum,by p1,10,ann p2,25,bob"
GUESSES = [
    (BILLS + " p3,40,cy", BILLS + " p4,7,di", Assumption("order-of-new-rows", row=4)),
    (BILLS + " p3,40,cy", "id,sum p1,10 p2,25", Assumption("dropped-value", row=4, column="by")),
    (
        "id,sum,by p1,10,ann",
        "id,sum,by,tax p1,10,ann,1 p2,25,bob,3",
        Assumption("dropped-value", column="tax"),
    ),
]


def bills(ours: str, theirs: str) -> Any:
    texts = {"base": BILLS, "ours": ours, "theirs": theirs}
    return {side: f"{text} ".replace(" ", "\n").encode() for side, text in texts.items()}


@pytest.mark.parametrize("rules", KEYS)
@pytest.mark.parametrize(("ours", "theirs", "guess"), GUESSES)
def test_the_guesses_of_a_table(rules: Any, ours: str, theirs: str, guess: Assumption) -> None:
    merged = merge_file("a.csv", **bills(ours, theirs), rules=rules)
    assert (merged.is_clean, merged.assumed) == (True, (guess,))
    assert bool(assumed_line(merged.assumed)) == (guess.kind != "order-of-new-rows")
    strict = merge_file("a.csv", **bills(ours, theirs), rules=rules, strict=True)
    assert (strict.is_clean, strict.assumed) == (False, ())


@pytest.mark.parametrize(("rules", "row"), [(None, " p9,900,cy"), (KEYS[1], " p9,5,di")])
def test_a_strict_table_asks_where_the_default_does(rules: Any, row: str) -> None:
    versions = bills(BILLS.replace(" p1", " p9,900,cy p1"), BILLS + row)
    for strict in (False, True):
        assert not merge_file("a.csv", **versions, rules=rules, strict=strict).is_clean
