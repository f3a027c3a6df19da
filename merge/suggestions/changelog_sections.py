"""Parse a changelog into releases, their sections, and the entries of each section."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from itertools import pairwise

from pyvcs.merge.text.join_insertions import BLANKS, Lines
from pyvcs.merge.text.lines import split_lines

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import TypeAlias

Release: TypeAlias = "tuple[tuple[int, ...], bytes]"
Name: TypeAlias = "Release | bytes"
"""What a heading is about: a release, or else its words, such as `unreleased`."""
Key: TypeAlias = "tuple[Name, bytes, int]"
"""The release and the name of a section. The number counts equal ones, from the last one."""
Sections: TypeAlias = "dict[Key, bytes]"
"""Each section, from its heading to the next one."""

_HEADING = re.compile(
    rb"""(?x) \n (?: (``` ) | ( \#{1,6} | ={1,6} ) [ ]* ( [^\s#=] [^\n]* )
                   | ( [-=~^*"'+] ) \4{2,} [ \t\r]* (?= \n | \Z ) )"""
)
_UNDERLINES = b"=-~^*\"'+"
_RELEASE = re.compile(
    rb"(?i)(?:version |release )?[^\w\s]*v?([0-9]{1,9}(?:[.-][0-9]{1,9})+)([.-]?[a-z][a-z0-9.-]*)?"
)
_BULLET = re.compile(rb"[-*+] |[0-9]{1,9}[.)] |<!--")


def release_of(title: bytes) -> Release | None:
    """Return the release that a heading is about, in an order in which 1.0-rc1 is below 1.0.

    >>> release_of(b"[1.10.0-rc.2] - 2020-02-03"), release_of(b"v1.10.0")
    (((1, 10, 0), b'-rc.000000002'), ((1, 10, 0), b'~'))
    """
    found = _RELEASE.match(title)
    if not found:
        return None
    rest = re.sub(rb"\d+", lambda number: number[0].zfill(9), found[2] or b"~")  # rc10 is above rc9
    return tuple(map(int, re.split(rb"[.-]", found[1]))), rest.lower()


def parse_changelogs(*texts: bytes) -> list[Sections]:
    """Return the sections of each text, which are versions of one changelog.

    >>> [found] = parse_changelogs(b"## 1.1\\n- a\\n### Fixed\\n- b\\n")
    >>> [text for text in found.values()]
    [b'', b'## 1.1\\n- a\\n', b'### Fixed\\n- b\\n']
    """
    found = [[*_headings(text)] for text in texts]
    levels = [level for each in found for _, level, name in each if isinstance(name, tuple)]
    top = min(levels, default=1)  # some changelogs use larger headings for larger releases
    return [_sections(text, each, top) for text, each in zip(texts, found, strict=True)]


def _headings(text: bytes) -> Iterator[tuple[int, int, Name]]:
    """Yield where each heading starts, its level, and what it is about."""
    text = b"\n" + text
    is_code = False
    for found in _HEADING.finditer(text):
        start = found.start()
        fence, marks, title, underline = found.groups()
        is_code ^= bool(fence)
        if underline:
            start = text.rfind(b"\n", 0, start)
            title = text[start + 1 : found.start()]
        if is_code or not title or title[:1] in BLANKS or _BULLET.match(title):
            continue
        name = title.lower().partition(b"](")[0].strip(b"[]: \t\r")
        is_unreleased = b"unreleased" in name  # even if it names the next release
        level = len(marks) if marks else 1 + _UNDERLINES.index(underline)
        yield start, level, b"unreleased" if is_unreleased else release_of(title) or name


def _sections(text: bytes, headings: list[tuple[int, int, Name]], top: int) -> Sections:
    """Return the sections of a text. `top` is the level of the headings of releases."""
    release: Name = b""
    section, start = b"", 0
    parts: list[tuple[Name, bytes, bytes]] = []
    for end, level, name in [*headings, (len(text), top, b"")]:
        parts.append((release, section, text[start:end]))
        if isinstance(name, bytes) and level > top:
            section = name
        else:
            release, section = name, b""
        start = end
    left = Counter(part[:2] for part in parts)
    found: Sections = {}
    for release, section, lines in parts:
        left[release, section] -= 1
        found[release, section, left[release, section]] = lines
    return found


def entries_of(text: bytes) -> Lines:
    """Return each entry with all its lines, and each blank line between entries.

    In a list with bullets, an entry begins with a bullet, otherwise each line is one.
    """
    lines = split_lines(text)
    starts: list[int] = []
    blank = 0  # how many blank lines there are above this one
    indent = -1  # of the bullet of the current entry
    for n, line in enumerate(lines):
        words = line.lstrip(b" \t")
        if not words.strip(BLANKS):
            starts.append(n)
            blank += 1
            continue
        width = len(line) - len(words)
        is_bullet = bool(_BULLET.match(words))
        if 0 <= indent < width or (indent >= 0 and not blank and not is_bullet):
            del starts[len(starts) - blank :]
        else:
            starts.append(n)
            indent = width if is_bullet else -1
        blank = 0
    return [b"".join(lines[n:end]) for n, end in pairwise([*starts, len(lines)])]
