"""A block between markers merges as one element, known by its set of sides."""

from __future__ import annotations

import pytest

from pyvcs.merge.text.blocks import blocks_of, merge_blocks, read_blocks, spelled_out, with_blocks
from pyvcs.merge.text.conflict_markers import Block, Labels, Side, Text, write_blocks
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.text.merge_words import resolve_by_words


def version(sides: str, top: bytes = b"top\n") -> Text:
    """A text with one line for each letter, between markers if there are several."""
    found = tuple(Side(name.upper().encode(), (b"%s\n" % name.encode(),)) for name in sides)
    place = Block(Side(b"0", (b"o\n",)), found) if found[1:] else found[0].lines[0]
    return [top, b"\n", place]


def merged(base: Text, ours: Text, theirs: Text) -> Text:
    return merge_blocks(base=base, ours=ours, theirs=theirs, labels=Labels("0", "X", "Y"))


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "result"),
    [
        ("ab", "a", "a", "a"),
        ("ab", "a", "b", "ab"),
        ("o", "ab", "c", "abc"),
        ("a", "ab", "c", "bc"),
        ("ab", "r", "abc", "cr"),
        ("ab", "ba", "r", "r"),
        ("o", "ab", "ba", "ab"),
    ],
)
def test_sides_merge_as_a_set(base: str, ours: str, theirs: str, result: str) -> None:
    for one, other in ((ours, theirs), (theirs, ours)):
        text = merged(version(base), version(one), version(other))
        assert "".join(sorted(lines[-1].decode()[0] for lines in spelled_out(text, b""))) == result
        assert len(blocks_of(text)) == (len(result) > 1)


def test_a_third_side_stands_beside_the_other_two() -> None:
    content = write_blocks(merged(version("o"), version("ab"), version("c")))
    assert content == b"top\n\n<<<<<<< A\na\n||||||| 0\no\n======= B\nb\n=======\nc\n>>>>>>> Y\n"
    assert write_blocks(read_blocks(content, {b"A", b"Y"})) == content


def test_a_block_gets_the_line_endings_that_a_side_converted_the_text_to() -> None:
    converted = [b"top\r\n\r\no\r\n"]
    content = write_blocks(merged(version("o"), version("ab"), converted))
    assert content == write_blocks(version("ab")).replace(b"\n", b"\r\n")


def test_two_blocks_with_the_same_sides_keep_their_own_bases() -> None:
    [block] = blocks_of(version("ab"))
    text: Text = [block, b"1\n2\n3\n", block._replace(base=Side(b"0", (b"p\n",)))]
    assert blocks_of(merged(text, text, [*text, b"end\n"])) == blocks_of(text)


def test_words_merge_around_a_block_but_never_inside_or_beside_it() -> None:
    def by_words(*texts: Text) -> Text:
        base, ours, theirs = texts
        return merge_blocks(
            base=base, ours=ours, theirs=theirs, labels=Labels(), resolve=resolve_by_words
        )

    texts = (version("ab", top) for top in (b"1 2 3\n", b"one 2 3\n", b"1 2 three\n"))
    assert write_blocks(by_words(*texts)) == write_blocks(version("ab", b"one 2 three\n"))
    [block] = blocks_of(version("ab"))
    assert len(blocks_of(by_words([b"x\no\n"], [b"x\n", block], [b"x o\n"]))[0].sides) == 3


def test_versions_of_a_text_become_blocks_where_they_differ() -> None:
    def side(label: bytes, letters: bytes) -> Side:
        return Side(label, tuple(split_lines(letters.replace(b" ", b"\n") + b"\n")))

    sides = [side(b"A", b"1 a 2 3"), side(b"B", b"1 b 2 3 c")]
    text = with_blocks(shown=b"1\na\n2\n3\n", base=side(b"0", b"1 o 2 3"), sides=sides)
    assert [[each.lines for each in block.sides] for block in blocks_of(text)] == [
        [(b"a\n",), (b"b\n",)],
        [(), (b"c\n",)],
    ]
    assert spelled_out(text, b"") == {each.lines: each.label for each in sides}
