"""Unified diffs in colour, with changed words highlighted, and diffs of words."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby

from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.word_diff import changed_words, marked_words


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
                yield piece[by_word:]
            else:
                header = piece.encode("utf-8", "surrogateescape")
                yield paint.bytes("hunk" if piece.startswith("@@") else "file", header)


def _painted_change(lines: list[bytes], paint: Paint, by_word: bool) -> Iterator[bytes]:
    removed, added = ([line for line in lines if line[:1] == sign] for sign in (b"-", b"+"))
    old, new = ([_bare(line) for line in side] for side in (removed, added))
    if by_word:
        text = marked_words(b"".join(old), b"".join(new), paint)
        yield text if text.endswith(b"\n") else text + b"\n"
        return
    words = changed_words(old, new) if removed and added else None
    for number, (style, side) in enumerate((("removed", removed), ("added", added))):
        for n, line in enumerate(side):
            if words is None:
                yield paint.bytes(style, line)
                continue
            yield paint.bytes(style, line[:1])
            for piece, changed in words[number][n]:
                yield paint.bytes(f"{style}-word" if changed else style, piece)
            yield line[1 + len(_bare(line)) :]


def _bare(line: bytes) -> bytes:
    """Return a line of a hunk without its sign, and without the note about a missing newline."""
    return line[1:].partition(b"\n\\ ")[0]
