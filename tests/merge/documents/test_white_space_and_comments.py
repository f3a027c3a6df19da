"""A change of white space beside a comment is no change of that comment."""

from itertools import permutations

import pytest

from pyvcs.merge import merge_file


@pytest.mark.parametrize(
    ("base", "spaced", "edited", "merged"),
    [
        ("a: 1 \nb: 1\n", "a: 1\nb: 2\n", "a: 2 \nb: 1\n", "a: 2\nb: 2\n"),
        ("a: 1 # x\nb: 1\n", "a: 1   # x\nb: 2\n", "a: 2 # x\nb: 1\n", "a: 2   # x\nb: 2\n"),
        ("a: 1\n\n", "a: 2", "a: 1\n\n# end\n", "a: 2\n\n# end\n"),
        ("# x\n \na: 1\n", "# x\n\na: 2\n", "# x\n# y\n \na: 1\n", "# x\n# y\n \na: 2\n"),
    ],
)
def test_white_space_gives_way(base: str, spaced: str, edited: str, merged: str) -> None:
    for ours, theirs in permutations([spaced.encode(), edited.encode()]):
        result = merge_file("a.yaml", base=base.encode(), ours=ours, theirs=theirs)
        assert result.value.decode() == merged


def test_two_wordings_of_a_comment_still_conflict() -> None:
    base, ours, theirs = (f"# {word}\na: 1\n".encode() for word in ("old", "new", "other"))
    assert not merge_file("a.yaml", base=base, ours=ours, theirs=theirs).is_clean
