"""The rule `sorted` orders numbers by their value, however they are spelled."""

import pytest

from pyvcs.merge import merge_file

HUGE = "1e" + "9" * 30
ASCENDING = f"-{HUGE} -10 -1.55 -1.50 -0 1e-3 0.1 0.10000000000000000001 1.50 3 1E1 11 {HUGE}"


@pytest.mark.parametrize(("item", "rule"), [("%s", {}), ('{"n": %s}', {"sort-by": "n"})])
def test_numbers_are_sorted_by_value(item: str, rule: dict[str, str]) -> None:
    def text(numbers: list[str]) -> bytes:
        return f"[{', '.join(item % number for number in numbers)}]".encode()

    numbers = ASCENDING.split()
    merged = merge_file(
        "prices.json",
        base=b"[]",
        ours=text(numbers[::2]),
        theirs=text(numbers[1::2]),
        rules={"": {"order": "sorted", **rule}},
    )
    assert merged.value == text(numbers)
