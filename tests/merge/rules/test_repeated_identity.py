"""Records whose declared identity repeats merge as a whole, and all others by that identity."""

from typing import Any

import pytest

from pyvcs.merge import Merged, merge_json


def pools(*rows: str) -> list[dict[str, str]]:
    return [dict(zip(("pool", "fee", "owner"), row, strict=True)) for row in rows]


def merged(ours: str, theirs: str) -> Merged[Any]:
    base, mine, yours = (pools(*rows.split()) for rows in ("a1x b2x b3y c4x", ours, theirs))
    return merge_json(base=base, ours=mine, theirs=yours, rules={"": {"identity": "pool"}})


def test_other_records_merge_by_identity() -> None:
    result = merged("a7x b2x b3y c4x d5x", "a1z b2x b3y c4x e6x")
    assert result.value == pools("a7z", "b2x", "b3y", "c4x", "d5x", "e6x")
    assert "two records have the same 'pool'" in result.warnings[0]


def test_a_duplicate_can_be_removed() -> None:
    assert merged("a1x b3y c4x", "a1x b2x b3y c9x").value == pools("a1x", "b3y", "c9x")


def test_a_repeated_record_never_gets_the_fields_of_both_sides() -> None:
    result = merged("a7x b8x b3y c4x", "a1x b2z b3y c9x")
    assert result.take("ours") == pools("a7x", "b8x", "b3y", "c9x")
    assert result.take("theirs") == pools("a7x", "b2z", "b3y", "c9x")


def test_other_records_still_move_between_lists() -> None:
    def board(todo: str, done: str) -> dict[str, object]:
        return {"todo": pools(*todo.split()), "done": pools(*done.split())}

    result = merge_json(
        base=board("a1x b2x b3y", "c4x"),
        ours=board("b2x b3y", "c4x a1x"),
        theirs=board("a7x b2x b3y", "c4x"),
        rules={"/*": {"identity": "pool", "moves": True}},
    )
    assert result.value == board("b2x b3y", "c4x a7x")


def test_a_strict_list_with_a_repeated_identity_is_in_conflict_as_a_whole() -> None:
    base, ours, theirs = (pools("b2x", "b3y", last) for last in ("c4x", "c9x", "c4z"))
    rules = {"": {"identity": "pool", "strict": True}}
    result = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert [conflict.pointer for conflict in result.conflicts] == [""]


@pytest.mark.parametrize("order", [{}, {"order": "free"}, {"order": "sorted", "sort-by": "pool"}])
def test_two_edits_of_a_repeated_record_conflict_in_any_order(order: dict[str, str]) -> None:
    base, ours, theirs = (pools(first, "a2x", "b4x") for first in ("a1x", "a5y", "a6z"))
    rules = {"": {"identity": "pool", **order}}
    result = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert len(result.conflicts) == 1
    assert sorted(result.take("ours"), key=str) == ours[1::-1] + ours[2:]
