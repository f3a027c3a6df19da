"""Unified diffs in colour, and the words that changed between removed and added lines."""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from pyvcs.cli.format.colour import Paint
from pyvcs.merge.sequence.diff import diff


def painted(
    pieces: Iterable[str | bytes], paint: Paint, *, by_word: bool = False
) -> Iterator[str | bytes]:
    """Yield the parts of a unified diff in colour: headers are text, lines of the files bytes.

    With `by_word`, yield whole lines without signs, with marks around changed words.
    """
    if not paint.is_on and not by_word:
        yield from pieces
        return
    for is_change, group in groupby(pieces, lambda piece: piece[:1] in (b"-", b"+")):
        if is_change:
            lines = [line for line in group if isinstance(line, bytes)]
            yield from _painted_change(lines, paint, by_word)
            continue
        for piece in group:
            if isinstance(piece, bytes):
                yield piece[1:] if by_word else piece  # A line of context starts with a space.
            else:
                header = piece.encode("utf-8", "surrogateescape")
                yield paint.bytes("hunk" if piece.startswith("@@") else "file", header)


def _painted_change(lines: list[bytes], paint: Paint, by_word: bool) -> Iterator[bytes]:
    """Yield one run of removed and added lines in colour."""
    removed = [line for line in lines if line.startswith(b"-")]
    added = [line for line in lines if line.startswith(b"+")]
    old = [_content(line) for line in removed]
    new = [_content(line) for line in added]
    if by_word:
        text = marked_words(b"".join(old), b"".join(new), paint)
        yield text if text.endswith(b"\n") else text + b"\n"
        return
    words = changed_words(old, new) if removed and added else None
    if words is None:
        yield from (paint.bytes("removed", line) for line in removed)
        yield from (paint.bytes("added", line) for line in added)
        return
    old_pieces, new_pieces = words
    yield from _highlighted(removed, old_pieces, "removed", paint)
    yield from _highlighted(added, new_pieces, "added", paint)


def _highlighted(
    lines: Sequence[bytes], pieces_by_line: Sequence[Pieces], style: str, paint: Paint
) -> Iterator[bytes]:
    """Yield the lines of one side in its colour, with the changed words highlighted."""
    for index, line in enumerate(lines):
        sign = line[:1]
        yield paint.bytes(style, sign)
        for piece, is_changed in pieces_by_line[index]:
            yield paint.bytes(f"{style}-word" if is_changed else style, piece)
        missing_newline_note = line[len(sign) + len(_content(line)) :]
        yield missing_newline_note


def _content(line: bytes) -> bytes:
    """Return a line of a hunk without its sign, and without the note about a missing newline."""
    return line[1:].partition(b"\n\\ ")[0]


_WORD = re.compile(rb"[\w\x80-\xff]+|[ \t]+|.", re.DOTALL)

_GIT_WORD = re.compile(rb"\S+")

_MIN_COMMON = 0.3
"""Lines with a smaller share of common bytes are treated as unrelated."""

_MAX_WORDS = 5_000

Pieces = list[tuple[bytes, bool]]
"""A line in pieces, each with a flag that says whether it changed."""


def changed_words(
    removed: Sequence[bytes], added: Sequence[bytes]
) -> tuple[list[Pieces], list[Pieces]] | None:
    """Return the removed and the added lines in pieces, or None if they are too different.

    >>> changed_words([b"some cat"], [b"some dog"])
    ([[(b'some ', False), (b'cat', True)]], [[(b'some ', False), (b'dog', True)]])
    """
    old, new = (_WORD.findall(b"".join(lines)) for lines in (removed, added))
    if not old or not new or len(old) + len(new) > _MAX_WORDS:
        return None
    hunks = diff(old, new)
    removed_indexes = {index for hunk in hunks for index in _indexes(hunk.base_start, hunk.removed)}
    added_indexes = {index for hunk in hunks for index in _indexes(hunk.other_start, hunk.added)}
    common_bytes = sum(
        len(word)
        for index, word in enumerate(old)
        if index not in removed_indexes and not word.isspace()
    )
    total_bytes = max(sum(len(word) for word in side if not word.isspace()) for side in (old, new))
    if common_bytes < _MIN_COMMON * total_bytes:
        return None
    return list(_join_words(old, removed_indexes)), list(_join_words(new, added_indexes))


def marked_words(removed: bytes, added: bytes, paint: Paint) -> bytes:
    """Return the added text with marks around changed words, like `git diff --word-diff`.

    Changes of white space are ignored; the result has the white space of the added text.

    >>> from pyvcs.cli.format.colour import Paint
    >>> marked_words(b"some  cat\\n", b"some dog\\n", Paint(is_on=False))
    b'some [-cat-]{+dog+}\\n'
    """
    if not added:
        return _marked(removed, "removed", paint)
    old_words, new_words = (list(_GIT_WORD.finditer(text)) for text in (removed, added))
    pieces = []
    end = 0
    for hunk in diff([word[0] for word in old_words], [word[0] for word in new_words]):
        old = _slice_of_words(old_words, hunk.base_start, len(hunk.removed))
        new = _slice_of_words(new_words, hunk.other_start, len(hunk.added))
        pieces += [added[end : new.start], _marked(removed[old], "removed", paint)]
        pieces.append(_marked(added[new], "added", paint))
        end = new.stop
    return b"".join(pieces) + added[end:]


def _slice_of_words(words: Sequence[re.Match[bytes]], start: int, count: int) -> slice:
    """Return the position of some words in their text, or the end of the previous word."""
    if count:
        return slice(words[start].start(), words[start + count - 1].end())
    end = words[start - 1].end() if start else 0
    return slice(end, end)


def _marked(text: bytes, style: str, paint: Paint) -> bytes:
    """Put marks around each line of a text."""
    before, after = (b"[-", b"-]") if style == "removed" else (b"{+", b"+}")
    lines = text.split(b"\n")
    return b"\n".join(paint.bytes(style, before + line + after) if line else b"" for line in lines)


def _indexes(start: int, words: Sequence[bytes]) -> range:
    return range(start, start + len(words))


def _join_words(words: Sequence[bytes], changed: set[int]) -> Iterator[Pieces]:
    """Join the words to lines again, in pieces that are either changed or not."""
    line: Pieces = []
    for index, word in enumerate(words):
        is_changed = index in changed and word != b"\n"
        if line and line[-1][1] == is_changed:
            line[-1] = (line[-1][0] + word, is_changed)
        else:
            line.append((word, is_changed))
        if word == b"\n":
            yield line
            line = []
    if line:
        yield line
