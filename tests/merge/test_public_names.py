"""The library door `pyvcs.merge`: complete and pure."""

import inspect

import pytest

import pyvcs.merge
from pyvcs.merge import merge_json

MERGES = ("diff3", "merge_file", "merge_json")


def test_a_name_that_is_not_there_is_an_attribute_error() -> None:
    with pytest.raises(AttributeError, match="has no attribute 'nothing'"):
        _ = pyvcs.merge.nothing  # type: ignore[attr-defined]


@pytest.mark.parametrize("name", MERGES)
def test_sides_are_given_by_keyword(name: str) -> None:
    kinds = inspect.signature(getattr(pyvcs.merge, name)).parameters
    for side in ("base", "ours", "theirs"):
        assert kinds[side].kind is inspect.Parameter.KEYWORD_ONLY


def test_values_stay_as_they_are() -> None:
    base, ours, theirs = {"l": [1, 2]}, {"l": [1, 2, 3]}, {"l": [0, 1, 2]}
    assert merge_json(base=base, ours=ours, theirs=theirs).value == {"l": [0, 1, 2, 3]}
    assert (base, ours, theirs) == ({"l": [1, 2]}, {"l": [1, 2, 3]}, {"l": [0, 1, 2]})
