"""The rule `sorted` keeps the way in which all versions of a list are sorted."""

import pytest

from pyvcs.merge import merge_json


@pytest.mark.parametrize(
    "items",
    [
        ["alder", "ash", "Birch", "cedar", "Oak"],
        ["part 1", "part 2", "part 9", "part 10", "part 11"],
        ["2026-05", "2026-04", "2026-03", "2026-02", "2026-01"],
        [30, 20, 10, 2.5, 1],
    ],
)
def test_the_order_of_all_versions_stays(items: list[object]) -> None:
    base, ours, theirs = [items[0], *items[2:4]], items[:4], [items[0], *items[2:]]
    assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": "sorted"}).value == items


def test_a_short_list_shows_no_order() -> None:
    merged = merge_json(base=["c"], ours=["c", "b"], theirs=["c", "a"], rules={"": "sorted"})
    assert merged.value == ["a", "b", "c"]
