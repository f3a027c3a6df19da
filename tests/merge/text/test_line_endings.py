"""Line ends turned by one side while the other edits."""

from __future__ import annotations

import pytest

from pyvcs.merge.text.lines import CRLF, LF, MIXED, merge_line_endings
from pyvcs.merge.text.merge_text import merge_text

BASE = b"a\nb\nc\nd\n"


def crlf(content: bytes) -> bytes:
    return content.replace(b"\n", b"\r\n")


@pytest.mark.parametrize(
    ("base", "turned", "edited", "expected"),
    [
        (BASE, crlf(BASE), b"a\nB\nc\nd\ne\n", crlf(b"a\nB\nc\nd\ne\n")),
        (crlf(BASE), BASE, crlf(b"a\nB\nc\nd\n"), b"a\nB\nc\nd\n"),
        (BASE, crlf(b"A\nb\nc\nd\n"), b"a\nb\nc\nD\n", crlf(b"A\nb\nc\nD\n")),
    ],
)
def test_an_edit_takes_the_line_ends_that_the_other_side_turned_to(
    base: bytes, turned: bytes, edited: bytes, expected: bytes
) -> None:
    for ours, theirs in ((turned, edited), (edited, turned)):
        merged = merge_text(base=base, ours=ours, theirs=theirs)
        assert merged.is_clean
        assert merged.content == expected


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "expected"),
    [
        (b"a\nb\n", b"a\nb\n", b"a\nB\n", LF),
        (b"a\r\nb\n", b"a\nb\n", b"a\r\nB\n", LF),
        (b"a\nb\n", b"a\r\nb\r\n", b"a\nB\r\n", CRLF),
        (b"a\r\nb\n", b"a\nb\n", b"a\r\nb\r\n", MIXED),
        (b"a\nb\n", b"a\nb\r\n", b"a\nB\n", MIXED),
        (b"a", b"a\r\nb", b"b", CRLF),
        (b"a", b"b", b"c", MIXED),
    ],
)
def test_the_ending_that_one_side_converted_the_text_to(
    base: bytes, ours: bytes, theirs: bytes, expected: bytes
) -> None:
    assert merge_line_endings(base=base, ours=ours, theirs=theirs) == expected
    assert merge_line_endings(base=base, ours=theirs, theirs=ours) == expected


def test_an_edit_of_a_text_with_both_endings_merges_if_the_other_side_cleans_it_up() -> None:
    base = b"a\r\nb\nc\r\nd\n"
    ours, theirs = base.replace(b"\r", b""), base.replace(b"c", b"C")
    for one, other in ((ours, theirs), (theirs, ours)):
        assert merge_text(base=base, ours=one, theirs=other).content == b"a\nb\nC\nd\n"


def test_what_both_changed_is_still_a_conflict() -> None:
    merged = merge_text(base=BASE, ours=crlf(b"a\nX\nc\nd\n"), theirs=b"a\nY\nc\nd\n")
    assert [conflict.base for conflict in merged.conflicts] == [(b"b\r\n",)]


def test_a_page_that_both_added_with_other_line_ends_is_there_once() -> None:
    ours, theirs = BASE.replace(b"b", b"B"), crlf(BASE)
    for one, other in ((ours, theirs), (theirs, ours)):
        merged = merge_text(base=b"", ours=one, theirs=other)
        assert len(merged.conflicts) == 1
        assert [merged.content.count(line) for line in (b"a\r\n", b"c\r\n", b"d\r\n")] == [1, 1, 1]
