"""A time in TOML is one value, however it is spelled."""

import pytest

from pyvcs.merge import merge_file


@pytest.mark.parametrize("template", ["at = {}", "at = [{}]", "at = {{ start = {} }}"])
@pytest.mark.parametrize("time", ["T07:32:00Z", " 07:32:00Z", "t07:32:00z", " 07:32:00z"])
def test_two_changes_of_a_time_conflict(template: str, time: str) -> None:
    base, ours, theirs = (template.format(f"2020-05-{day}{time}").encode() for day in (27, 28, 29))
    merged = merge_file("a.toml", base=base, ours=ours, theirs=theirs)
    [conflict] = merged.conflicts
    assert conflict.ours in (f"2020-05-28{time}", [f"2020-05-28{time}"])
    assert merged.take("theirs") == theirs
