"""A resolver that names a side, or forgets its `return`, gets a warning."""

import pytest

from pyvcs.merge import Side, merge_json

pytestmark = pytest.mark.parametrize("value", ["ours", "theirs", "base", None])


def test_the_warning_points_at_the_call(value: str | None) -> None:
    with pytest.warns(UserWarning, match=r"conflict\.ours") as caught:
        assert merge_json(base=1, ours=2, theirs=3).take(lambda _: value) == value
    assert [warning.filename for warning in caught] == [__file__]


@pytest.mark.filterwarnings("error")
def test_a_value_that_is_meant_gets_no_warning(value: str | None) -> None:
    assert merge_json(base=value, ours=2, theirs=3).take(lambda _: value) == value
    assert merge_json(base=1, ours=2, theirs=value).take(lambda _: value) == value
    assert merge_json(base=1, ours=2, theirs=3).take(lambda _: Side(value)) == value
