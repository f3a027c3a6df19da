"""A review keeps every side when it meets another one at the same place."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.merge.json.marks import Mark, Marks, Side
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.result import ConflictKind


def version(**changes: int) -> Any:
    return {"v": "a", "x": 0, "y": 0, **changes}


def review(hidden: str, **changes: int) -> Marks:
    """Return a review of a version, with a further side for each letter; none for no letter."""
    sides = tuple(Side(version(**changes) | {"v": letter}, letter) for letter in "a" + hidden)
    return (Mark((), ConflictKind.REVIEW, Side({}, "base"), sides),) if hidden else ()


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "expected"),
    [
        ("", "b", "c", "abc"),
        ("b", "b", "c", "ac"),
        ("b", "bc", "bd", "abcd"),
        ("b", "", "bc", "ac"),
        ("b", "", "b", ""),
    ],
)
def test_the_sides_of_reviews_merge_as_sets(
    base: str, ours: str, theirs: str, expected: str
) -> None:
    marks = review(base), review(ours, x=1), review(theirs, y=1)
    merged = merge_values(base=version(), ours=version(x=1), theirs=version(y=1), marks=marks)
    found = sorted((side.value for mark in merged.carried for side in mark.sides), key=str)
    assert found == [{"v": letter, "x": 1, "y": 1} for letter in expected]
