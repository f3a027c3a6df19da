"""The rule `sorted` orders records as they are after the merge."""

from typing import Any

import pytest

from pyvcs.merge import merge_json
from support.counted_work import counted_calls

BY_N = {"order": "sorted", "sort-by": "n"}


def records(**changes: int) -> list[dict[str, int]]:
    return [{"id": 1, "a": 0, "n": 1, **changes}, {"id": 2, "n": 5}]


@pytest.mark.parametrize(
    ("one", "other", "rules"),
    [
        (records(n=9), records(a=7), {}),
        (records(n=4), records(n=3), {"/*/n": "counter"}),
    ],
)
def test_a_record_is_sorted_by_its_merged_field(one: Any, other: Any, rules: Any) -> None:
    for ours, theirs in ((one, other), (other, one)):
        merged = merge_json(base=records(), ours=ours, theirs=theirs, rules={"": BY_N, **rules})
        assert [record["id"] for record in merged.value] == [2, 1]


def test_a_conflict_points_to_the_sorted_record() -> None:
    merged = merge_json(
        base=records(), ours=records(a=3, n=9), theirs=records(a=7), rules={"": BY_N}
    )
    assert [conflict.pointer for conflict in merged.conflicts] == ["/1/a"]


@pytest.mark.slow
def test_the_work_does_not_double_with_each_nested_list() -> None:
    depth = 10

    def nested(value: Any) -> Any:
        for _ in range(depth - 1):
            value = [{"id": 1, "parts": value}]
        return value

    base, ours, theirs = map(nested, (records(), records(n=9), records(a=7)))
    with counted_calls() as calls:
        merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"/**": BY_N})
    assert merged.value == nested(records(n=9, a=7)[::-1])
    assert depth <= calls["merge_lists"] <= depth**2
