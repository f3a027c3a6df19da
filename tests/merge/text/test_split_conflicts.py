"""Conflicts hold the lines that differ, and no others."""

from __future__ import annotations

from pyvcs.merge.text.conflict_markers import ConflictText, parse_conflicts
from pyvcs.merge.text.merge_text import merge_text

RECIPE = "Bread\n\nflour 500 g\nwater 300 g\nsalt 10 g\n\nbake 40 min\n"


def conflicts_of(content: bytes) -> list[ConflictText]:
    return [piece for piece in parse_conflicts(content) if isinstance(piece, ConflictText)]


def test_what_both_added_alike_stands_outside_the_markers() -> None:
    ours = RECIPE.replace("500", "600").encode()
    theirs = RECIPE.replace("40 min", "45 min").encode()
    merged = merge_text(base=b"", ours=ours, theirs=theirs)
    assert conflicts_of(merged.content) == [
        ConflictText(b"", b"flour 600 g\n", b"flour 500 g\n"),
        ConflictText(b"", b"bake 40 min\n", b"bake 45 min\n"),
    ]
    assert [each.ours_start for each in merged.conflicts] == [2, 6]


def test_what_one_side_has_more_is_in_conflict_too() -> None:
    merged = merge_text(base=b"", ours=b"a\nb\n", theirs=b"a\nb\nc\n")
    assert conflicts_of(merged.content) == [ConflictText(b"", b"", b"c\n")]


def test_paragraphs_that_share_blank_lines_stay_whole() -> None:
    ours, theirs = b"def f():\n\n  x = 1\n\n", b"def g():\n\n  y = 2\n\n"
    merged = merge_text(base=b"", ours=ours, theirs=theirs)
    assert conflicts_of(merged.content) == [ConflictText(b"", ours[:-1], theirs[:-1])]


def test_style_merge_splits_edits_too_and_diff3_keeps_the_base_whole() -> None:
    base, ours, theirs = b"1\n2\n3\n", b"one\ntwo\nthree\n", b"ONE\ntwo\nTHREE\n"
    shown = merge_text(base=base, ours=ours, theirs=theirs, style="merge").content
    assert conflicts_of(shown) == [
        ConflictText(None, b"one\n", b"ONE\n"),
        ConflictText(None, b"three\n", b"THREE\n"),
    ]
    shown = merge_text(base=base, ours=ours, theirs=theirs).content
    assert conflicts_of(shown) == [ConflictText(base, ours, theirs)]
