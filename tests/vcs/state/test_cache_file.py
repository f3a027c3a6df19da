"""A value comes back from its cache file, unless that was damaged."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.state.cache_file import checked, with_checksum

MAGIC = b"pyvcsXX\x01"
values = st.dictionaries(st.binary(max_size=4), st.binary(max_size=60), max_size=5)


@given(st.tuples(st.integers(), st.text(), values))
def test_a_value_comes_back(value: tuple[int, str, dict[bytes, bytes]]) -> None:
    assert checked(MAGIC, with_checksum(MAGIC, value)) == value
    assert checked(b"pyvcsXX\x02", with_checksum(MAGIC, value)) is None


@pytest.mark.parametrize("at", [0, 7, 20, 45, -70, -1])
def test_damage_anywhere_is_seen(at: int) -> None:
    content = with_checksum(MAGIC, {b"": b"a" * 40, b"b": b"c" * 30})
    damaged = bytearray(content)
    damaged[at] ^= 1
    assert checked(MAGIC, content) is not None
    assert checked(MAGIC, bytes(damaged)) is None
    assert checked(MAGIC, content[:at]) is None
    assert checked(MAGIC, content + b"x") is None
    assert checked(MAGIC, None) is None
