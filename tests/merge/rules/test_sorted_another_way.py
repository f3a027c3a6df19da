"""The rule `sorted` keeps the way in which a list was sorted."""

import pytest

from pyvcs.merge import merge_json

SORTED = pytest.mark.parametrize(
    "items",
    [
        ["alder", "ash", "Birch", "cedar", "Oak"],
        ["part 1", "part 2", "part 9", "part 10", "part 11"],
        ["2026-05", "2026-04", "2026-03", "2026-02", "2026-01"],
        ["anvil", "awl>=1", "tongs>=2", "tongs-extra", "vise"],
        [30, 20, 10, 2.5, 1],
    ],
)


@SORTED
def test_the_order_of_all_versions_stays(items: list[object]) -> None:
    base, ours, theirs = [items[0], *items[2:4]], items[:4], [items[0], *items[2:]]
    assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": "sorted"}).value == items


@SORTED
def test_an_item_that_a_side_appended_is_sorted_in(items: list[object]) -> None:
    base = [items[0], *items[2:4]]
    ours, theirs = [*base, items[1]], [items[4], *base]
    assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": "sorted"}).value == items


def test_the_sides_decide_between_the_orders_that_fit_the_base() -> None:
    merged = merge_json(base=[*"ace"], ours=[*"acDe"], theirs=[*"aceb"], rules={"": "sorted"})
    assert merged.value == [*"abcDe"]


def test_a_merged_value_finds_its_place_in_a_descending_list() -> None:
    def board(**scores: int) -> list[dict[str, object]]:
        return [{"id": name, "score": score} for name, score in scores.items()]

    rules = {"": {"order": "sorted", "sort-by": "score"}, "/*/score": "counter"}
    base, ours, theirs = (board(ann=9, bob=5, eve=score) for score in (1, 3, 4))
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.value == board(ann=9, eve=6, bob=5)


def test_a_short_list_shows_no_order() -> None:
    merged = merge_json(base=["c"], ours=["c", "b"], theirs=["c", "a"], rules={"": "sorted"})
    assert merged.value == ["a", "b", "c"]


@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        ([10, 20, 30], [10, 20, 30, 5], [10, 20, 30, 7]),
        ([20, 40, 80], [100, 20, 40, 80], [20, 40, 60, 80]),
        ([1.1, 1.2, 1.3], [1.1, 1.2, 1.3, 1.15], [1.1, 1.2, 1.3, 1.4]),
        ([3, 2, 1], [1, 2, 3, 4], [1, 2, 3, 5]),
    ],
)
def test_ascending_numbers_never_sort_as_texts(
    base: list[float], ours: list[float], theirs: list[float]
) -> None:
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"": "sorted"})
    assert merged.value == sorted({*ours, *theirs})
