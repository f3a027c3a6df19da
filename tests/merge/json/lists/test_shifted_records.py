"""A record with a unique string is the same wherever it stands, like a row of a table."""

from typing import Any

import pytest

from pyvcs.merge import merge_json


def tasks(text: str) -> list[Any]:
    """Return a task for each letter. A capital one is done."""
    return [{"task": letter.lower(), "done": letter.isupper()} for letter in text]


def merged_tasks(base: str, ours: str, theirs: str, **rule: bool) -> Any:
    rules = {"": rule} if rule else None
    return merge_json(base=tasks(base), ours=tasks(ours), theirs=tasks(theirs), rules=rules)


each_shift = pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [("bcdx", "abCd", "bCdx"), ("bacd", "Abcd", "bAcd"), ("bcdx", "abdy", "bdxy")],
    ids=["one deleted and one added", "two swapped", "both delete one and add one"],
)


@each_shift
def test_lists_that_keep_their_length_merge_like_any_others(
    ours: str, theirs: str, expected: str
) -> None:
    assert merged_tasks("abcd", ours, theirs).value == tasks(expected)
    assert merged_tasks("abcd", theirs, ours).value == tasks(expected)


@each_shift
@pytest.mark.parametrize("rule", ["strict", "ordered"])
def test_positions_count_under_a_rule(ours: str, theirs: str, expected: str, rule: str) -> None:
    assert not merged_tasks("abcd", ours, theirs, **{rule: True}).is_clean


@pytest.mark.parametrize("kind", [7, "box"], ids=["no string", "a common string"])
def test_positions_count_for_records_without_a_unique_string(kind: Any) -> None:
    small, large = ({"kind": kind, "size": size, "count": 1} for size in (1, 2))
    merged = merge_json(
        base=[small, large], ours=[large, small], theirs=[small | {"count": 5}, large]
    )
    assert not merged.is_clean


def test_it_does_not_matter_how_to_match_a_record_that_only_one_side_touched() -> None:
    """From the end of the lists, her edited b looks like a new record, because d follows it."""
    a, b, c, d, x, y = ({"code": code, "note": f"about{code}"} for code in "abcdxy")
    edited = b | {"note": "urgent"}
    merged = merge_json(base=[a, b, c, d], ours=[a, edited, d, c, x], theirs=[a, b, c, d, y])
    assert sorted(merged.value, key=str) == [a, edited, c, d, x, y]
