"""A value comes back from its cache file, unless that was damaged."""

from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.backends.folder import ForeignFolder
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.state.cache_file import read_cache, with_checksum

MAGIC = b"pyvcsXX\x01"
values = st.dictionaries(st.binary(max_size=4), st.binary(max_size=60), max_size=5)


def checked(magic: bytes, content: bytes | None) -> object:
    backend = MemoryBackend()
    if content is not None:
        backend.append("cache", content, at=0)
    return read_cache(backend, "cache", magic)


def test_the_cache_of_a_peer_is_never_loaded(tmp_path: Path) -> None:
    """Guard: A peer's cache is never loaded, because its checksum can be forged."""
    (tmp_path / "cache").write_bytes(with_checksum(MAGIC, "value"))
    assert read_cache(DirectoryBackend(tmp_path), "cache", MAGIC) == "value"
    assert read_cache(DirectoryBackend(ForeignFolder(tmp_path, "")), "cache", MAGIC) is None


@pytest.mark.slow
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
