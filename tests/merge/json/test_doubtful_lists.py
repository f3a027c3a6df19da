"""Small examples of lists that can be matched in more than one way."""

import pytest

from pyvcs.merge import merge_json


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "kind"),
    [
        pytest.param([1, 2, 3], [2, 3, 1], [9, 2, 3], "value", id="moved and changed"),
        pytest.param([0, 1, 0, 1], [1, 0, 1, 0], [0, 1, 5, 1], "value", id="perhaps a vector"),
        pytest.param([1, 2], [7, 1, 2], [1, 2, 7], "review", id="added at two positions"),
    ],
)
def test_each_side_is_a_list_that_somebody_wrote(
    base: list[int], ours: list[int], theirs: list[int], kind: str
) -> None:
    [conflict] = merge_json(base=base, ours=ours, theirs=theirs).conflicts
    assert conflict.kind == kind
    assert conflict.ours == ours
    assert conflict.theirs == theirs
