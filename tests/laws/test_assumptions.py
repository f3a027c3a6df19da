"""A strict merge of a list is clean exactly if the default is clean and has assumed nothing."""

from __future__ import annotations

from itertools import combinations, permutations
from typing import Any

import pytest

from pyvcs.merge import Assumption, merge_file, merge_json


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
    assert (merged.value, merged.assumed) == (["read", "admin"], (Assumption("neighbours", ""),))


def test_a_declared_key_is_no_guess() -> None:
    rows = {"base": b"r2,120,no\n", "ours": b"r2,120,yes\n", "theirs": b"r2,1200,no\n"}
    versions: Any = {side: b"bill,sum,paid\n" + row for side, row in rows.items()}
    assert merge_file("a.csv", **versions).assumed == (Assumption("id", row=2, column="bill"),)
    assert not merge_file("a.csv", **versions, rules={"": {"identity": "bill"}}).assumed
