"""A merged document has the encoding and the line endings of its versions."""

from __future__ import annotations

import pytest

from pyvcs.merge.documents.read_document import document_with, read_document
from pyvcs.merge.driver import merge_file
from pyvcs.merge.text.lines import decode_text, encode_merged

# Both sides edit neighbouring lines, so that these files merge by value, not by line.
MIXED = {
    "tides.json": b'{\r\n "low": 1,\n "high": 2,\r\n "ebb": 3\n}\r\n',
    "tides.yaml": b"low: 1\r\nhigh: 2\nebb: 3\r\n",
    "tides.toml": b"low = 1\r\nhigh = 2\nebb = 3\r\n",
    "tides.ini": b"low=1\r\nhigh=2\nebb=3\r\n",
    "tides.jsonl": b'{"low": 1}\r\n{"high": 2}\n{"ebb": 3}\r\n',
}


@pytest.mark.parametrize(("path", "base"), MIXED.items())
def test_lines_keep_their_endings_if_a_file_has_both_kinds(path: str, base: bytes) -> None:
    ours, theirs = base.replace(b"1", b"11"), base.replace(b"2", b"22")
    for one, other in ((ours, theirs), (theirs, ours)):
        merged = merge_file(path, base=base, ours=one, theirs=other)
        assert merged.is_clean
        assert merged.content == ours.replace(b"2", b"22")


@pytest.mark.parametrize(("path", "base"), MIXED.items())
def test_an_edit_changes_no_other_line_of_such_a_file(path: str, base: bytes) -> None:
    after = base.replace(b"2", b"22")
    value = read_document(path.encode(), after)
    assert document_with(path.encode(), base, value) == after


def test_a_file_gets_the_encoding_that_one_side_converted_it_to() -> None:
    base, ours = "ort=Föhr\ntief=1\n".encode("latin-1"), "ort=Föhr\ntief=2\n".encode()
    theirs = "ort=Rømø\ntief=1\n".encode("latin-1")
    for one, other in ((ours, theirs), (theirs, ours)):
        merged = merge_file("watt.properties", base=base, ours=one, theirs=other)
        assert (merged.is_clean, merged.content.decode()) == (True, "ort=Rømø\ntief=2\n")


def test_a_document_in_latin_1_merges_by_value_and_keeps_its_bytes() -> None:
    base = b"[watt]\nort = F\xf6hr\ntief = 1\n"
    ours, theirs = base.replace(b"F\xf6hr", b"R\xf8m\xf8"), base.replace(b"1", b"2")
    merged = merge_file("watt.ini", base=base, ours=ours, theirs=theirs)
    assert merged.content == ours.replace(b"1", b"2")
    with pytest.raises(UnicodeEncodeError):
        encode_merged("€", base=base, ours=base, theirs=base)


def test_new_text_keeps_its_bytes_if_a_side_repaired_an_encoding() -> None:
    base = "ort=Föhr\n".encode() + "hafen=Rømø\ntief=1\nflut=2\n".encode("latin-1")
    ours, theirs = "ort=Föhr\nhafen=Rømø\ntief=1\nflut=2\n".encode(), base + "insel=Læsø\n".encode()
    merged = merge_file("watt.properties", base=base, ours=ours, theirs=theirs)
    assert (merged.is_clean, merged.content) == (True, ours + "insel=Læsø\n".encode())


@pytest.mark.parametrize("path", ["tides.jsonl", "tides.yaml", "tides.ini"])
def test_a_byte_order_mark_stays_at_the_start(path: str) -> None:
    base = b"\xef\xbb\xbf" + MIXED[path].replace(b"\r", b"")
    ours, theirs = base.replace(b"1", b"11"), base.replace(b"2", b"22")
    merged = merge_file(path, base=base, ours=ours, theirs=theirs)
    assert merged.content == ours.replace(b"2", b"22")


def test_a_new_line_ends_like_the_one_above_it() -> None:
    old = b"a\r\nb\n"
    assert encode_merged("a\nx\nb\ny\n", base=old, ours=old, theirs=old) == b"a\r\nx\r\nb\ny\n"
    assert decode_text(old) == "a\nb\n"
