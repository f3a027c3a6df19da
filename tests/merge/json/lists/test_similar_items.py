"""The index finds what comparing all pairs would, and a limit only ever causes a conflict."""

from collections import Counter
from random import Random
from typing import Any

import pytest

from pyvcs.merge import merge_json
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.similar_items import (
    MAX_COUNTED,
    MAX_LENGTH,
    MAX_LOOKUPS,
    MAX_PARTS,
    SimilarItems,
)
from support.seeds import seed_range


def match_all_pairs(
    before: list[list[int]], after: list[list[int]], percent: int, rival_percent: int
) -> dict[int, int]:
    """Match sets of numbers by the definition of similarity, without an index."""
    counts = Counter(n for item in before for n in item) | Counter(n for i in after for n in i)

    def shares(old: int, new: int, share: int) -> bool:
        common = set(before[old]) & set(after[new])
        total = sum(10**6 // counts[n] for n in before[old] + after[new])
        return 200 * sum(10**6 // counts[n] for n in common) > share * total

    pairs = [(old, new) for old in range(len(before)) for new in range(len(after))]
    rivals = [(old, new) for old, new in pairs if shares(old, new, rival_percent)]
    olds, news = Counter(old for old, _ in rivals), Counter(new for _, new in rivals)
    return {
        new: old for old, new in rivals if olds[old] == news[new] == 1 and shares(old, new, percent)
    }


@pytest.mark.parametrize("seed", seed_range(10))
@pytest.mark.parametrize(("percent", "rival_percent"), [(25, 25), (50, 25), (50, 50)])
def test_the_index_finds_the_same_matches_as_comparing_all_pairs(
    seed: int, percent: int, rival_percent: int
) -> None:
    rng = Random(seed)

    def numbers() -> set[int]:
        return {int(1000 ** rng.random()) for _ in range(rng.randint(1, 8))}

    before: list[Any] = [sorted(numbers()) for _ in range(40)]
    after: list[Any] = [sorted({*item[1:], *numbers()}) for item in before]
    found = SimilarItems(before, after, ValueKeys()).match(
        range(40), range(40), percent=percent, rival_percent=rival_percent
    )
    assert found == match_all_pairs(before, after, percent, rival_percent)
    assert found


def is_traced(base: list[Any], ours: list[Any]) -> bool:
    """Return whether a colleague's flag finds the last record. If not, it is in a safe conflict."""
    ours = [*ours, {"new": 1}]
    theirs = [*base[:-1], base[-1] | {"seen": True}]
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    if merged.is_clean:
        assert merged.value == [*ours[:-2], ours[-2] | {"seen": True}, ours[-1]]
    else:
        assert merged.take("ours") == ours
        assert merged.take("theirs")[: len(theirs)] == theirs
    return merged.is_clean


@pytest.mark.slow
@pytest.mark.parametrize(("twins", "is_found"), [(2 * MAX_LOOKUPS, True), (4 * MAX_LOOKUPS, False)])
def test_very_many_equal_records_end_the_search(twins: int, is_found: bool) -> None:
    base: list[Any] = [*({"a": 0} for _ in range(twins)), {"a": 1}]
    assert is_traced(base, [record | {"b": True} for record in base]) == is_found


@pytest.mark.parametrize(("filler", "is_found"), [(MAX_PARTS - 1, True), (MAX_PARTS, False)])
def test_only_the_first_parts_of_a_record_count(filler: int, is_found: bool) -> None:
    base = [{"a": [0] * filler, "n": n} for n in range(3)]
    assert is_traced(base, [record | {"ok": True} for record in base]) == is_found


@pytest.mark.parametrize(("filler", "is_found"), [(MAX_LENGTH - 1, True), (MAX_LENGTH, False)])
def test_only_the_start_of_a_string_counts(filler: int, is_found: bool) -> None:
    # In a nested record, a text is no unique string, so only its words can identify the record.
    base = [{"notes": [{"text": " " * filler + letter}]} for letter in "abc"]
    assert is_traced(base, [record | {"b": True} for record in base]) == is_found


@pytest.mark.parametrize("size", [MAX_COUNTED // 20, MAX_COUNTED // 10])
def test_words_that_are_common_only_at_the_end_of_a_list_weigh_little(size: int) -> None:
    start = [{"sku": n, "words": [n * 20 + word for word in range(17)]} for n in range(size)]
    end = [{"sku": -n, "supplier": "one and the same supplier"} for n in range(1, 21)]
    assert is_traced(start + end, start + [record | {"b": True} for record in end])
