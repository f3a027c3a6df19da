"""A text is found and replaced in any content, however that is cut into pieces."""

from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import Usage
from pyvcs.worktree.removed_texts import Text
from pyvcs.worktree.worktree import Content


def few_letters(letters: bytes, max_size: int) -> st.SearchStrategy[bytes]:
    return st.lists(st.sampled_from(letters), min_size=4, max_size=max_size).map(bytes)


TEXTS = few_letters(b"ab\\", max_size=6)
CUTS = st.lists(st.integers(0, 60), max_size=8)


def in_pieces(content: bytes, cuts: list[int]) -> Content:
    bounds = [0, *sorted(cuts), 1000]
    return Content(len(content), lambda: [content[start:end] for start, end in pairwise(bounds)])


@pytest.mark.slow
@given(TEXTS, st.data(), CUTS)
def test_the_pieces_decide_nothing(typed: bytes, data: st.DataObject, cuts: list[int]) -> None:
    parts = st.sampled_from([typed, typed.replace(b"\\", b"\\\\"), b"a", b"b", b"\\", b"\0"])
    content = b"".join(data.draw(st.lists(parts, max_size=12)))
    text = Text(typed)
    whole = text.removed_from_bytes(content)
    removed = text.removed_from(in_pieces(content, cuts))
    assert b"".join(removed.pieces()) == whole
    assert removed.size == len(whole)
    assert typed not in whole
    assert text.is_in(in_pieces(content, cuts).pieces()) == (whole != content)


@pytest.mark.slow
@given(few_letters(b"abc", max_size=5), few_letters(b"cde", max_size=8), st.data())
def test_texts_that_do_not_overlap_go_in_either_order(
    one: bytes, other: bytes, data: st.DataObject
) -> None:
    parts = st.sampled_from([one, other, one[1:], one[:-1], other[1:], other[:-1]])
    content = b"".join(data.draw(st.lists(parts)))
    first, second = Text(one), Text(other)
    results = {
        first.removed_from_bytes(second.removed_from_bytes(content)),
        second.removed_from_bytes(first.removed_from_bytes(content)),
    }
    assert len(results) == 1 or first.overlaps(second)


def test_a_binary_file_keeps_its_length() -> None:
    assert Text(b"hunter2").removed_from_bytes(b"\0hunter2\1") == b"\0XXXXXXX\1"


@pytest.mark.parametrize(
    ("typed", "spelled"),
    [("päss", r"p\u00e4ss"), (r"p\u00e4ss", "päss"), ('a"bc', r"a\"bc"), ("it''s", "it's")],
)
def test_a_value_goes_in_the_spelling_of_a_conflict_file(typed: str, spelled: str) -> None:
    assert Text(typed.encode()).removed_from_bytes(f'"{spelled}"'.encode()) == b'"REMOVED"'


@pytest.mark.parametrize("text", [b"", b"abc", b"a\0bcd", b"MOVED", b"XXXXXXXX"])
def test_a_text_that_cannot_be_removed_is_refused(text: bytes) -> None:
    with pytest.raises(Usage):
        Text(text)
