"""Frames are those that the zstd library makes and reads."""

import subprocess
import sys
from compression import zstd

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import Corrupt
from pyvcs.objects.packs.block import compressed, decompressed

OF = zstd.CompressionParameter
TEXT = b"".join(b"line %d of a text\n" % number for number in range(500))


@given(st.binary(max_size=300) | st.sampled_from([TEXT, TEXT * 9]))
def test_a_frame_is_the_one_that_the_library_makes(data: bytes) -> None:
    options: dict[int, int] = {OF.compression_level: 1, OF.checksum_flag: 1}
    assert compressed(data, quick=True) == zstd.compress(data, options=options)
    assert zstd.decompress(compressed(data)) == data
    assert decompressed(compressed(data), len(data)) == data


@given(st.binary(min_size=8, max_size=300) | st.just(TEXT), st.binary(max_size=50))
def test_a_frame_that_reads_on_is_that_of_the_library_too(before: bytes, new: bytes) -> None:
    frame = compressed(before + new, before)
    prefix = zstd.ZstdDict(before, is_raw=True).as_prefix
    assert zstd.decompress(frame, zstd_dict=prefix) == before + new
    assert decompressed(frame, len(before + new), before) == before + new


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="other systems have no such limit")
def test_without_memory_for_it_the_error_says_so() -> None:
    script = """
import resource, sys
from pyvcs.objects.packs.block import compressed
data = bytes(3_000_000)
used = int(open("/proc/self/statm").read().split()[0]) * resource.getpagesize()
resource.setrlimit(resource.RLIMIT_AS, (used + 4_000_000,) * 2)  # for the result, and little else
try:
    compressed(data)
except MemoryError:
    sys.exit(3)
"""
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, check=False)
    assert done.returncode == 3, done


def test_other_bytes_are_refused() -> None:
    with pytest.raises(Corrupt, match="cannot be decompressed"):
        decompressed(b"no frame", 3)


def test_a_frame_that_is_longer_than_declared_is_refused() -> None:
    """Guard: Decompression stops at the declared length."""
    with pytest.raises(Corrupt):
        decompressed(compressed(bytes(1_000_000)), 10)
