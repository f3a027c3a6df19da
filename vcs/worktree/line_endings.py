"""Convert line endings as git does. This module uses no files.

Source. gitattributes(5), "Checking-out and checking-in", and `core.autocrlf` and `core.eol` in
git-config(1). The tests compare the results with git's.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from pyvcs.worktree.content import Content

CRLF, LF = b"\r\n", b"\n"

_PRINTABLE = b"\b\t\f\x1b" + bytes(range(32, 127)) + bytes(range(128, 256))
_END_OF_FILE = b"\x1a"  # DOS put it at the end of texts
_PRINTABLE_PER_CONTROL = 128
_TEXT_VALUES = ("set", "unset", "auto", "input")


class Endings(NamedTuple):
    """How many lines end with CRLF, and with LF alone; and whether git guesses that it is text."""

    crlf: int
    lf: int
    is_text: bool

    @classmethod
    def of(cls, content: Content) -> Endings:
        """Count the line endings of some content."""
        crlf = lf = cr = control = 0
        has_nul, last = False, b""
        for piece in _whole_endings(content.pieces()):
            rest = piece.translate(None, _PRINTABLE)
            crlf += piece.count(CRLF)
            lf += rest.count(LF)
            cr += rest.count(b"\r")
            control += len(rest)
            has_nul, last = has_nul or b"\0" in rest, piece
        printable = content.size - control
        control -= lf + cr + last.endswith(_END_OF_FILE)
        is_text = cr == crlf and not has_nul and control <= printable // _PRINTABLE_PER_CONTROL
        return cls(crlf, lf - crlf, is_text)


class EndingRule(NamedTuple):
    """How git converts a file: the line ending in the working tree, or None for no conversion.

    With `is_auto`, git converts the file only if it looks like text, and has no CRLF in the commit.
    """

    ending: bytes | None
    is_auto: bool = False

    @classmethod
    def of(cls, attributes: Mapping[str, str], *, autocrlf: str, eol: str) -> EndingRule:
        """Return the rule for a file's attributes, as `git check-attr` prints them.

        `autocrlf` ("true", "false" or "input") and `eol` are git's settings.
        """
        values = (attributes.get(name) for name in ("text", "crlf"))
        text = next((value for value in values if value in _TEXT_VALUES), None)
        endings = {"crlf": CRLF, "lf": LF}
        ending = endings.get(attributes.get("eol", ""))
        default = {"true": CRLF, "input": LF}.get(autocrlf)
        if text == "unset":
            return cls(None)
        if text is None and ending is None:
            return cls(default, is_auto=True)
        default = LF if text == "input" else default or endings.get(eol, os.linesep.encode())
        return cls(ending or default, is_auto=text == "auto")

    def commits_lf(self, file: Endings, committed: Endings | None) -> bool:
        """Return whether a commit turns CRLF in a file into LF. `committed` is its last version."""
        keeps_crlf = committed is not None and committed.is_text and committed.crlf > 0
        return self.ending is not None and (not self.is_auto or (file.is_text and not keeps_crlf))

    def writes_crlf(self, committed: Content) -> bool:
        """Return whether a checkout turns LF in a file into CRLF."""
        if self.ending != CRLF or not self.is_auto:
            return self.ending == CRLF
        endings = Endings.of(committed)
        return endings.is_text and not endings.crlf


def with_lf(content: Content, endings: Endings) -> Content:
    """Return some content with LF for each CRLF."""
    return Content(
        content.size - endings.crlf,
        lambda: (piece.replace(CRLF, LF) for piece in _whole_endings(content.pieces())),
    )


def with_crlf(content: Content) -> Content:
    """Return some content with CRLF for each LF that is alone."""

    def pieces() -> Iterator[bytes]:
        for piece in _whole_endings(content.pieces()):
            yield piece.replace(CRLF, LF).replace(LF, CRLF)

    return Content(content.size + Endings.of(content).lf, pieces)


def _whole_endings(pieces: Iterable[bytes]) -> Iterator[bytes]:
    """Yield the same bytes in pieces that are not empty, and split no CRLF."""
    held = b""
    for each in pieces:
        piece = held + each
        piece, held = (piece[:-1], b"\r") if piece.endswith(b"\r") else (piece, b"")
        if piece:
            yield piece
    if held:
        yield held
