"""A line that one side has moved neither survives its deletion nor is doubled by another move."""

import pytest

from pyvcs.merge import Merged, merge_file


def merge(*texts: str) -> Merged[bytes]:
    base, ours, theirs = (f"{text} ".replace(" ", "\n").encode() for text in texts)
    return merge_file("a.txt", base=base, ours=ours, theirs=theirs)


@pytest.mark.parametrize("theirs", ["b c d e f", "b c a d e f", "b c d e f a g"])
def test_each_side_has_the_line_where_its_writer_put_it(theirs: str) -> None:
    ours = "b c d e a f"
    merged = merge("a b c d e f", ours, theirs)
    assert not merged.is_clean
    for side, text in (("ours", ours), ("theirs", theirs)):
        assert merged.take(side).split().count(b"a") == text.split().count("a")


def test_a_deletion_is_noticed_beside_an_edit() -> None:
    assert b"a" not in merge("a b c d e", "b c d a e", "B c d e").take("theirs")


def test_a_moved_line_that_the_other_side_has_edited_is_one_conflict() -> None:
    [conflict] = merge("a b c d e", "b c a d e", "A b c d e").conflicts
    assert (conflict.ours, conflict.theirs) == (b"", b"A\n")


def test_a_move_merges_with_the_deletion_of_another_line() -> None:
    assert merge("a b c d e", "b c d e a", "a b d e").value == b"b\nd\ne\na\n"
