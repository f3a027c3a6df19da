"""A list is clean only if all plausible ways to match its items give one result."""

from __future__ import annotations

from typing import Any

import pytest
from mirrored import merged_both_ways


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "expected"),
    [
        ([3, 0, 0, 0], [0, 0, 0, 3], [3, 7, 0, 0], [0, 7, 0, 3]),
        ([[1, 0], [1, 0]], [[0, 1], [1, 0]], [[1, 0], [1, 4]], [[0, 1], [1, 4]]),
        ([*"x..."], [*"...x"], [*"x.o."], [*"..ox"]),
        ([0, 0, 0], [1, 1, 0], [1, 0, 0], [1, 1, 0]),
    ],
)
def test_values_that_may_repeat_merge_by_position(
    base: Any, ours: Any, theirs: Any, expected: Any
) -> None:
    merged = merged_both_ways(base, ours, theirs)
    assert (merged.is_clean, merged.value) == (True, expected)


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        pytest.param([9, 0, 0], [0, 4, 0], [0, 0, 9], id="edits overlap"),
        pytest.param([True, False, False], [False, True, False], [False, False, True], id="flags"),
        pytest.param(
            [[5, 0], [0, 0], [0, 0]],
            [[0, 0], [0, 5], [0, 0]],
            [[0, 0], [0, 0], [5, 0]],
            id="a piece moves to two rows",
        ),
        pytest.param(
            [[0, 0], [1, 1], [2, 1]],
            [[1, 1], [2, 1], [3, 1]],
            [[0, 0], [1, 7], [2, 1]],
            id="points of a line shift",
        ),
        pytest.param([*"abc"], [*"bac"], [*"axc"], id="swapped, or edited twice"),
        pytest.param([*"ab"], [*"aab"], [*"cb"], id="which of two equal items is the old one"),
        pytest.param([*"abc"], [*"axyc"], [*"ac"], id="a new item may be the deleted one"),
        pytest.param([1, 0, 0], [0, 1, 0], [0, 0, 1, 0], id="diff3 has a conflict"),
        pytest.param([1, 2, 3, 4], [2, 3, 4, 5], [1, 2, 4, 5], id="a removed number comes back"),
        pytest.param(
            ["src/old", "m", "z"], ["m", "z"], ["m", "z", "src/old/a/b/c"], id="edited and moved"
        ),
    ],
)
def test_a_list_with_two_readings_is_in_conflict(base: Any, ours: Any, theirs: Any) -> None:
    assert not merged_both_ways(base, ours, theirs).is_clean


def test_a_set_has_one_reading() -> None:
    merged = merged_both_ways([*"abc"], [*"axyc"], [*"ac"], {"": {"order": "free"}})
    assert (merged.is_clean, merged.value) == (True, [*"axyc"])


def test_two_new_lists_show_all_items_in_conflict() -> None:
    merged = merged_both_ways({}, {"a": [*"xy"]}, {"a": [*"x"]})
    assert merged.value == {"a": [*"xy"]}
    assert [(each.kind, each.pointer) for each in merged.conflicts] == [("review", "/a")]


def test_equal_new_values_are_two_items_where_values_repeat() -> None:
    sides = "-e a -e b", "-v x -e a -e b", "-e a -e b -v y"
    merged = merged_both_ways(*(each.split() for each in sides))
    assert (merged.is_clean, " ".join(merged.value)) == (True, "-v x -e a -e b -v y")
