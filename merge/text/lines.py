"""Lines, line endings and encodings of a text, and how those of three versions merge.

Documents merge as text with LF. The merged one gets back the encoding, the byte order mark and the
line endings of its versions. If one side changed any of these, it gets the new ones.
"""

import re
from codecs import BOM_UTF8
from collections.abc import Iterable, Sequence
from io import BytesIO

from pyvcs.errors import InvalidDocument
from pyvcs.merge.sequence.matching import matched_runs

LF = b"\n"
CRLF = b"\r\n"
MIXED = b""

_NOT_ASCII = re.compile(rb"[\x80-\xff]+")


def split_lines(content: bytes) -> list[bytes]:
    r"""Return the lines of a text with their line endings; only LF and CRLF end a line.

    >>> split_lines(b"a\r\nb\rc\nd")
    [b'a\r\n', b'b\rc\n', b'd']
    """
    return BytesIO(content).readlines()


def end_lines(lines: Sequence[bytes], newline: bytes) -> list[bytes]:
    """Return the lines with a newline after each one but the last."""
    ended = (line if line.endswith(b"\n") else line + newline for line in lines[:-1])
    return [*ended, *lines[-1:]]


def line_ending(content: bytes) -> bytes | None:
    r"""Return the line ending of a text: LF, CRLF or MIXED, or None if it has none.

    >>> line_ending(b"a\r\nb"), line_ending(b"a\nb\r\n"), line_ending(b"a")
    (b'\r\n', b'', None)
    """
    if LF not in content:
        return None
    if b"\r" not in content or CRLF not in content:  # Searching for one byte is far faster.
        return LF
    return CRLF if content.count(CRLF) == content.count(LF) else MIXED


def merge_line_endings(*, base: bytes, ours: bytes, theirs: bytes) -> bytes:
    r"""Return the line ending of a merged text, or MIXED if each line keeps its own.

    If one side converted the whole text, the merged one has the new ending. If both sides added the
    text, the one with CRLF counts as converted.

    >>> merge_line_endings(base=b"a\nb\n", ours=b"a\r\nb\r\n", theirs=b"a\nB\n")
    b'\r\n'
    """
    base_ending = line_ending(base or LF)
    side_endings = {line_ending(ours), line_ending(theirs)}
    converted_to = side_endings - {base_ending, MIXED, None}
    in_use = {base_ending, *side_endings} - {None}
    candidates = converted_to or in_use
    if candidates == {LF}:
        return LF
    return CRLF if candidates == {CRLF} else MIXED


def with_line_ending(content: bytes, ending: bytes) -> bytes:
    """Return a text in which all lines have the same ending, LF or CRLF."""
    content = content.replace(CRLF, LF)
    return content if ending == LF else content.replace(LF, ending)


def decode_text(content: bytes) -> str:
    r"""Return a text without its byte order mark, with LF as line ending.

    Raises InvalidDocument unless it is in UTF-8.

    >>> decode_text("café\r\n".encode("utf-8-sig"))
    'café\n'
    """
    try:
        return content.decode("utf-8-sig").replace("\r\n", "\n")
    except UnicodeDecodeError as error:
        raise InvalidDocument(f"not UTF-8 at byte {error.start:,}") from None


def encode_merged(text: str, *, base: bytes, ours: bytes, theirs: bytes) -> bytes:
    r"""Return a merged text, encoded like its versions.

    If a version has mixed line endings, each line keeps its own.

    >>> old = b"a\r\nb\n"
    >>> encode_merged("A\nB\n", base=old, ours=b"A\r\nb\n", theirs=b"a\r\nB\n")
    b'A\r\nB\n'
    """
    versions = base, ours, theirs
    has_bom = merge_setting(*(version.startswith(BOM_UTF8) for version in versions))
    content = text.removeprefix("\ufeff").encode("utf-8-sig" if has_bom else "utf-8")
    newline = merge_line_endings(base=base, ours=ours, theirs=theirs)
    if newline != MIXED:
        return with_line_ending(content, newline)
    lines = split_lines(content)
    merged: list[bytes] = []
    ending = LF  # a new line ends like the one above it
    endings = [_endings_in(version, lines) for version in versions]
    for line, in_base, in_ours, in_theirs in zip(lines, *endings, strict=True):
        ending = merge_setting(in_base, in_ours, in_theirs) or in_base or ending
        merged.append(line.replace(LF, ending))
    return b"".join(merged)


def mixes_encodings(merged: bytes, ours: bytes, theirs: bytes) -> bool:
    """Return whether a merged text is not UTF-8, but has letters that only a side in UTF-8 has."""
    if is_utf8(merged):
        return False
    kept, in_ours, in_theirs = (set(_NOT_ASCII.findall(text)) for text in (merged, ours, theirs))
    sides = (ours, in_ours - in_theirs), (theirs, in_theirs - in_ours)
    return any(kept & own and is_utf8(side) for side, own in sides)


def differ_in_encoding(texts: Iterable[bytes]) -> bool:
    """Return whether one text is in UTF-8 and another is not. ASCII fits both."""
    return len({is_utf8(text) for text in texts if not text.isascii()}) > 1


def is_utf8(content: bytes) -> bool:
    """Return whether a text is valid UTF-8."""
    try:
        return content.isascii() or bool(content.decode())
    except UnicodeDecodeError:
        return False


def merge_setting[T](base: T, ours: T, theirs: T) -> T:
    """Return the setting of the side that changed it; if both did, the one that sorts last."""
    if theirs == base:
        return ours
    if ours == base:
        return theirs
    return max(ours, theirs, key=ascii)


def _endings_in(version: bytes, lines: list[bytes]) -> list[bytes]:
    """Return the ending of each line in a version, or b"" if it isn't there.

    An edited line has the ending of the line that it replaces.
    """
    endings = [b""] * len(lines)
    old_endings = [line_ending(line) or b"" for line in split_lines(version)]
    runs = matched_runs(lines, split_lines(with_line_ending(version, LF)))
    end = (len(lines), len(old_endings), 0)
    done = old_done = 0
    for start, old_start, length in (*runs, end):
        edited = min(start - done, old_start - old_done)
        endings[done : done + edited] = old_endings[old_done : old_done + edited]
        done = start + length
        old_done = old_start + length
        endings[start:done] = old_endings[old_start:old_done]
    return endings
