"""JSON pointers, as in RFC 6901."""

import pytest

from pyvcs.merge.json.pointer import join_pointer, split_pointer


@pytest.mark.parametrize("key", ["", "/", "~", "~0", "~1.2.3"])
def test_a_key_comes_back_from_its_pointer(key: str) -> None:
    assert split_pointer(join_pointer([key])) == [key]
