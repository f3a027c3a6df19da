"""An erased file and a conflict of 0.2.0 are reported as such, but damage that looks alike is not.

tests/e2e/test_early_releases.py has the real samples.
"""

import struct

import pytest

from pyvcs.errors import Corrupt
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import encode_block
from pyvcs.objects.packs.pack import MAGIC, WAS_ERASED, chunk_list_head, encode_chunk_list
from pyvcs.objects.packs.pack_index import CHUNK_LIST, PackEntry, encode_index
from support.generators.packs import store_of

BLOB, CHUNK = Oid(b"b" * 32), Oid(b"c" * 32)


def pack_with(chunk_list: bytes) -> bytes:
    head = chunk_list_head(len(chunk_list))
    blocks = MAGIC + encode_block(head + chunk_list)
    entry = PackEntry(len(MAGIC), len(head), len(chunk_list), Kind.BLOB, chunked=True)
    return blocks + encode_index({BLOB: entry}, len(blocks))


def error_of(pack: bytes) -> Corrupt:
    with pytest.raises(Corrupt) as raised:
        store_of(pack).record(BLOB)
    return raised.value


def test_a_stub_is_an_erased_file() -> None:
    error = error_of(pack_with(encode_chunk_list(BLOB, 5, [])))
    assert WAS_ERASED in error.message
    assert "`pyvcs filter --lost`" in error.message


def test_a_stub_with_a_damaged_oid_is_damage() -> None:
    assert "--repair" in error_of(pack_with(encode_chunk_list(CHUNK, 5, []))).hint


@pytest.mark.parametrize(
    ("length", "code"), [(40, CHUNK_LIST), (80, 4)], ids=["like a stub", "like 0.2.0"]
)
def test_a_damaged_index_is_damage(length: int, code: int) -> None:
    intact = pack_with(encode_chunk_list(BLOB, 5, [(5, CHUNK)]))
    store_of(intact).record(BLOB)
    damaged = intact.replace(struct.pack("<II", 80, CHUNK_LIST), struct.pack("<II", length, code))
    assert "--repair" in error_of(damaged).hint
