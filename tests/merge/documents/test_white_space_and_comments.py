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


FILES = {
    "a.yaml": "#%s\na: 1\n",
    "a.toml": "a = 1 #%s\n",
    "a.ini": ";%s\na = 1\n",
    "a.jsonc": '{\n//%s\n"a": 1}\n',
}


@pytest.mark.parametrize("path", FILES)
@pytest.mark.parametrize("spaced", [" old note", "old  note", "old note "])
def test_white_space_inside_a_comment_gives_way(path: str, spaced: str) -> None:
    base, ours, theirs = ((FILES[path] % text).encode() for text in ("old note", spaced, "new"))
    assert merge_file(path, base=base, ours=ours, theirs=theirs).value == theirs


@pytest.mark.parametrize("path", FILES)
@pytest.mark.parametrize("edited", ["other", "old, note"])
def test_two_wordings_of_a_comment_still_conflict(path: str, edited: str) -> None:
    base, ours, theirs = ((FILES[path] % text).encode() for text in ("old note", edited, "new"))
    assert not merge_file(path, base=base, ours=ours, theirs=theirs).is_clean
