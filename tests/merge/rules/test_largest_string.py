"""`max` and `min` compare amounts and versions in strings by their value."""

import pytest

from pyvcs.merge import merge_json


@pytest.mark.parametrize(
    ("small", "large"),
    [
        ("95.00", "120.00"),
        ("-2", "-1"),
        ("95", "1.2E+2"),
        ("1.0", "1.00"),
        ("v1.9.0", "v1.10.0"),
        ("19", "1a"),
        ("1e9", "200"),
        ("2026-01-01T00:00:00.25Z", "2026-01-01T00:00:00.5Z"),
    ],
)
def test_the_larger_string_wins(small: str, large: str) -> None:
    for rule, winner, loser in ("max", large, small), ("min", small, large):
        for base, ours, theirs in (loser, winner, loser), (loser, loser, winner):
            assert merge_json(base=base, ours=ours, theirs=theirs, rules={"": rule}).value == winner
