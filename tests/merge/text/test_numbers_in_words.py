"""A merge by words writes no number that neither side wrote."""

import pytest

from pyvcs.merge import Merged, merge_json


def merge(*texts: str) -> Merged[str]:
    base, ours, theirs = texts
    return merge_json(base=base, ours=ours, theirs=theirs, rules={"": {"merge": "words"}})


@pytest.mark.parametrize(
    "amounts", [("5", "5 000", "5 500"), ("1,000", "2,000", "1,500"), ("1 200", "3 200", "1 900")]
)
def test_two_edits_of_one_amount_conflict(amounts: tuple[str, ...]) -> None:
    assert not merge(*(f"pay {amount} euro" for amount in amounts)).is_clean


def test_edits_of_two_numbers_in_a_line_merge() -> None:
    merged = merge("buy 2, pay 5 euro", "buy 3, pay 5 euro", "buy 2, pay 6 euro")
    assert merged.value == "buy 3, pay 6 euro"
