"""Texts with conflict markers are parsed."""

from __future__ import annotations

import pytest

from pyvcs.merge.text.conflict_markers import ConflictText, Piece, PlainText, parse_conflicts


@pytest.mark.parametrize(
    ("content", "pieces"),
    [
        (b"", ()),
        (b"plain\n", (PlainText(b"plain\n"),)),
        (b"<<<<<<< left\nX\n", (PlainText(b"<<<<<<< left\nX\n"),)),
        (b"<<<<<<< x\na\n=======\nb\n>>>>>>> y", (ConflictText(None, b"a\n", b"b\n"),)),
        (b"<<<<<<\na\n======\nb\n>>>>>>\n", (PlainText(b"<<<<<<\na\n======\nb\n>>>>>>\n"),)),
    ],
)
def test_what_is_no_whole_conflict_is_plain(content: bytes, pieces: tuple[Piece, ...]) -> None:
    assert parse_conflicts(content) == pieces


def test_a_long_file_without_an_end_of_conflict_parses_in_linear_time() -> None:
    content = b"<<<<<<< a\n" * 20_000 + b"x\n" * 20_000
    assert parse_conflicts(content) == (PlainText(content),)
