"""Parse a changelog into a tree: releases, their sections, entries, and nested entries."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

Key = tuple[bytes, int]
"""The name of a block, and how many later siblings have the same name."""

UNRELEASED = b"unreleased"
"""The name of the heading of unreleased changes, however it is written."""

PLAIN = 50
"""The level of a heading without marks. Those with marks are above it: `#` is 2, `##` is 4."""

ENTRY = 100
"""The level of an entry. Its indentation is added."""

MAX_INDENT = 40
"""Deeper entries count as siblings, which bounds the depth of the tree."""

_UNDERLINES = b"=-~^*\"'+#"
_MARKER = rb"(?:[-*+]|\xe2\x80\xa2|[0-9]{1,3}[.)])(?=\s)|\[(?=[^\]\n]+\]: )"
_BLOCK = re.compile(
    rb"""(?x) (?P<gap> (?>[ \t]*\n)*+ ) (?P<text>
        (?P<over> (?P<o>[-=~^*\#]) (?P=o){2,} \n [ ]* )?
            (?P<underlined> (?!%(marker)s|\#+[ ]|```) \S.* ) \n
            (?P<u>[-=~^*"'+\#]) (?P=u){2,} [ \t]*\n
      | (?P<marks> \#{1,6}+ | ={1,6}+ ) [ ]* (?P<marked> \S.* ) \n
      | (?P<indent> [ \t]*+ ) (?P<marker> %(marker)s ) .*\n
            (?> (?>[ \t]*\n)*+ (?: [ \t]* ```.*\n (?:.*\n)*? [ \t]* ```.*\n
                                 | (?P=indent) [ \t]++ (?!%(marker)s) \S.*\n )
              | (?![ \t]*(?:%(marker)s)) (?!.*[0-9]\.[0-9]) [a-z(].*\n (?![-=~^*"'+\#]{3}) )*+
      | [ \t]* ```.*\n (?:.*\n)*? [ \t]* ```.*\n
      | (?P<plain> \S.* ) (?<!\.) \n (?= \s* (?:[-*+]|\xe2\x80\xa2|[0-9]{1,3}[.)]) \s )
      | .*\n )"""
    % {b"marker": _MARKER}
)
_NUMBER = rb"([0-9]{1,9}(?:[.-][0-9]{1,9})+)([.-]?[a-z][a-z0-9.-]*)?"
_RELEASE = re.compile(rb"(?:(?:version|release) )?[^\w]*v?" + _NUMBER)
_ANY_RELEASE = re.compile(_NUMBER)
_YEAR = rb"\b(?:19|20)[0-9]{2}\b"
_UNRELEASED = re.compile(
    rb"""(?x) un-?released | not[ ](?:yet[ ])?released | \?\? | -xx\b | yyyy
    | ^\W* (?:v?next|main|master|head|trunk|current|develop(?:ment)?) (?:[ ](?:release|version))? $
    | ^(?!.*%s) .* (?: upcoming | in[ ](?:development|progress) | -snapshot
                     | \b(?:tb[ad]|wip|pending)\b | (?:\b|[0-9])dev[0-9]*\b )"""
    % _YEAR
)
_ONLY_RELEASE = re.compile(
    rb"""(?x) [*_\[]* (?: (?:version[ ]|release[ ])? v?[0-9]+\.[0-9] [][ *_:()/.0-9-]*+
                        | unreleased ) (?:unreleased)? []*_:)]*"""
)
_TITLE = re.compile(rb".{,60}:|(?:\S+ ){,2}\W*(?:v?[0-9]+\.[0-9]|unreleased).{,60}(?<![a-z]\.)")
_STATUS = re.compile(rb"(?i)[*_(:]*(?:(?:un|not (?:yet )?)?released|(?:release )?date)\b.{,40}\n")
_PLACEHOLDER = re.compile(
    rb"(?i)[*_(]*(?:none|n/a|tbd|nothing(?: changed)?|no (?:unreleased )?changes)(?: yet)?[*_).]*|"
)
_BOM = b"\xef\xbb\xbf"


@dataclass(frozen=True, slots=True)
class ChangelogBlock:
    """A heading, an entry, or another line, with the blocks that belong to it.

    `gap` are the blank lines above it. `name` is its text without differences in white space.
    `marker` is the bullet of an entry. Only a release has a `title`, even if it is unreleased.
    """

    text: bytes
    gap: bytes
    name: bytes
    level: int
    marker: bytes = b""
    title: bytes = b""
    children: tuple[ChangelogBlock, ...] = ()

    @property
    def is_heading(self) -> bool:
        """Whether this is a heading, with or without marks."""
        return self.level < ENTRY

    @property
    def is_certain_heading(self) -> bool:
        """Whether this has the marks of a heading, or is a release. Other headings are guesses."""
        return self.level < PLAIN or self.is_release

    @property
    def is_link_definition(self) -> bool:
        """Whether this is a line such as `[1.0]: https://example.org`."""
        return self.marker == b"["

    @property
    def is_release(self) -> bool:
        """Whether this is the heading of a release, or of unreleased changes."""
        return bool(self.title)

    @property
    def is_published(self) -> bool:
        """Whether this is the heading of a release with a number or a date."""
        return self.is_release and not self.name.startswith(UNRELEASED)

    @property
    def is_placeholder(self) -> bool:
        """Whether this only says that there are no entries, as `- None.` does."""
        return not self.children and bool(_PLACEHOLDER.fullmatch(self.name))

    def by_key(self) -> dict[Key, ChangelogBlock]:
        """Return the children in their order, each with a key that no sibling has."""
        later = Counter(child.name for child in self.children)
        children = {}
        for child in self.children:
            later[child.name] -= 1
            children[child.name, later[child.name]] = child
        return children

    def walk(self, above: tuple[ChangelogBlock, ...] = ()) -> Iterator[tuple[ChangelogBlock, ...]]:
        """Yield the path to each block below this one, in the order of the text."""
        for child in self.children:
            yield (*above, child)
            yield from child.walk((*above, child))


ROOT = ChangelogBlock(b"", b"", b"", 0)


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry or another line. `name` includes the entries in which it is nested."""

    name: bytes
    block: ChangelogBlock
    release: ChangelogBlock


def entries_of(tree: ChangelogBlock) -> Iterator[Entry]:
    """Yield everything but headings and placeholders. Outside of releases, `release` is ROOT."""
    for path in tree.walk():
        if not path[-1].is_heading and not path[-1].is_placeholder:
            release = next((block for block in path if block.is_release), ROOT)
            yield Entry(entry_name(path), path[-1], release)


def entry_name(path: Sequence[ChangelogBlock]) -> bytes:
    """Return the name of the entry at the end of a path."""
    return b"\n".join(block.name for block in path if not block.is_heading)


def has_date(title: bytes) -> bool:
    """Return whether a heading names a year."""
    return bool(re.search(_YEAR, title))


def version_of(title: bytes) -> tuple[tuple[int, ...], bytes]:
    """Return the version or date in a heading, in an order in which 1.0-rc1 is below 1.0.

    >>> version_of(b"[1.10.0-rc.2] - 2020-02-03"), version_of(b"v1.10.0"), version_of(b"fixed")
    (((1, 10, 0), b'-rc.000000002'), ((1, 10, 0), b'~'), ((), b''))
    """
    match = _ANY_RELEASE.search(title)
    if not match:
        return (), b""
    rest = re.sub(rb"\d+", lambda number: number[0].zfill(9), match[2] or b"~")  # rc10 is above rc9
    return tuple(map(int, re.split(rb"[.-]", match[1]))), rest


def parse_changelogs(*texts: bytes) -> list[ChangelogBlock]:
    """Return the tree of each text. The texts are versions of one changelog.

    >>> [tree] = parse_changelogs(b"## 1.1\\n- a\\n### Fixed\\n- b\\n")
    >>> [b"/".join(block.name for block in path) for path in tree.walk()]
    [b'1.1', b'1.1/a', b'1.1/fixed', b'1.1/fixed/b']
    """
    is_outline = any(b"\n** " in text for text in texts)
    versions = [
        [_block(match, is_outline) for match in _BLOCK.finditer(split_ends(text)[1])]
        for text in texts
    ]
    top = _level_of_releases([block for blocks in versions for block in blocks if block.is_heading])
    versions = [list(_with_releases(_with_status(blocks), top)) for blocks in versions]
    versions = [_with_coming_release(blocks) for blocks in versions]
    if any(_has_several_unreleased(blocks) for blocks in versions):
        versions = [[_with_number(block) for block in blocks] for blocks in versions]
    return [_tree(blocks) for blocks in versions]


def _with_coming_release(blocks: list[ChangelogBlock]) -> list[ChangelogBlock]:
    """Return the blocks. The newest release is not published yet if only it has no date."""
    releases = [block for block in blocks if block.is_published]
    if len(releases) < 2:
        return blocks
    newest = max(releases[0], releases[-1], key=lambda release: version_of(release.title))
    undated = [release for release in releases if not has_date(release.title)]
    if undated != [newest]:
        return blocks
    return [replace(block, name=UNRELEASED) if block is newest else block for block in blocks]


def _has_several_unreleased(blocks: Sequence[ChangelogBlock]) -> bool:
    return [block.name for block in blocks].count(UNRELEASED) > 1


def split_ends(text: bytes) -> tuple[bytes, bytes, bytes]:
    """Return the byte order mark, the lines, and the white space after the last line's text.

    The lines all end with LF.

    >>> split_ends(b"a\\r\\nb\\r\\n\\r\\n")
    (b'', b'a\\nb\\n', b'\\n\\n')
    """
    mark = _BOM if text.startswith(_BOM) else b""
    text = text.removeprefix(mark).replace(b"\r\n", b"\n")
    if not text.strip():
        return mark, b"", b"\n"
    end = (text + b"\n").index(b"\n", len(text.rstrip()))
    return mark, text[:end] + b"\n", text[end:]


def _block(match: re.Match[bytes], is_outline: bool) -> ChangelogBlock:
    text = match["text"]
    marker = match["marker"] or b""
    indent = match["indent"] or b""
    words = b" ".join(text[len(indent + marker) :].split())
    title, level = _heading(match, words, is_outline)
    if not title:
        level = ENTRY + min(len(indent.expandtabs()), MAX_INDENT)
        return ChangelogBlock(text, match["gap"], words, level, marker)
    without_links = re.sub(rb"\]\([^()]*\)", b"]", title)
    name = b" ".join(without_links.lower().split())
    return ChangelogBlock(text, match["gap"], name.translate(None, b"[]*").strip(b":#= "), level)


def _heading(match: re.Match[bytes], words: bytes, is_outline: bool) -> tuple[bytes, int]:
    """Return the title of a block and its level. The title is empty if it is not a heading."""
    if match["underlined"]:
        level = 2 * (1 + _UNDERLINES.index(match["u"]))
        if match["over"]:  # an overline ranks a heading above those with only this underline
            level -= 1
        return match["underlined"], level
    if match["marks"]:
        return match["marked"], 2 * len(match["marks"])
    if is_outline and (stars := re.match(rb"\*{1,6} ", match["text"])):  # as GNU's NEWS
        return words, 2 * (stars.end() - 1)
    if match["text"][:1].isspace():
        is_heading = False
    elif match["marker"]:
        is_heading = bool(_ONLY_RELEASE.fullmatch(words.lower()))
    else:
        stands_alone = match["gap"] or not match.start() or words.endswith(b":")
        is_heading = bool(match["plain"] or (stands_alone and _TITLE.fullmatch(words.lower())))
    return words if is_heading else b"", PLAIN


def _level_of_releases(headings: Sequence[ChangelogBlock]) -> int:
    """Return the highest level of releases: some changelogs have larger headings for some."""
    with_marks = [block for block in headings if block.level < PLAIN]
    for candidates in (with_marks, headings):
        for says_release in (_RELEASE.match, _ANY_RELEASE.search, _UNRELEASED.search):
            if levels := [block.level for block in candidates if says_release(block.name)]:
                return min(levels)
    return 0


def _with_status(blocks: Sequence[ChangelogBlock]) -> list[ChangelogBlock]:
    """Return the blocks. A line such as `Released 2026-01-01` is part of the heading above it."""
    joined: list[ChangelogBlock] = []
    for block in blocks:
        is_status = block.level >= PLAIN and _STATUS.fullmatch(block.text)
        if is_status and joined and _is_numbered_heading(joined[-1]):
            heading = joined.pop()
            name = heading.name + b" " + block.name.lower()
            block = replace(heading, text=heading.text + block.gap + block.text, name=name)
        joined.append(block)
    return joined


def _is_numbered_heading(block: ChangelogBlock) -> bool:
    """Return whether a block is a heading with marks that names a version or a date."""
    return block.level < PLAIN and _ANY_RELEASE.search(block.name) is not None


def _with_number(block: ChangelogBlock) -> ChangelogBlock:
    """Tell the unreleased changes of several branches apart, by their future versions."""
    match = _ANY_RELEASE.search(block.title) if block.name == UNRELEASED else None
    return replace(block, name=UNRELEASED + b" " + match[0]) if match else block


def _with_releases(blocks: Sequence[ChangelogBlock], top: int) -> Iterator[ChangelogBlock]:
    """Yield the blocks, with all releases at the level `top`, and their sections below it."""
    is_in_release = False
    for block in blocks:
        if name := _release_name(block, top, is_in_release=is_in_release):
            is_in_release = True
            yield replace(block, name=name, level=top, title=block.name)
        elif block.level < top:
            is_in_release = False
            yield block
        elif is_in_release and block.level == top:  # a section with as large a heading
            yield replace(block, level=top + 1)
        else:
            yield block


def _release_name(block: ChangelogBlock, top: int, *, is_in_release: bool) -> bytes | None:
    """Return the name of the release that a block begins, which may be UNRELEASED, or else None."""
    starts_with_version = block.level < PLAIN and _RELEASE.match(block.name)
    has_version = starts_with_version or (block.level == top and _ANY_RELEASE.search(block.name))
    # Inside a release, a small heading such as "Pending" is only a section.
    is_outer_heading = block.level <= top or (block.is_heading and not is_in_release)
    if (has_version or is_outer_heading) and _UNRELEASED.search(block.name):
        return UNRELEASED
    return block.name if has_version else None


def _tree(blocks: Sequence[ChangelogBlock]) -> ChangelogBlock:
    """Nest the blocks by their levels. Only headings and entries have children."""
    open_blocks = [ROOT]
    children: list[list[ChangelogBlock]] = [[]]  # those of each open block so far

    def close_innermost() -> None:
        closed = replace(open_blocks.pop(), children=tuple(children.pop()))
        children[-1].append(closed)

    for block in blocks:
        while len(open_blocks) > 1 and not _contains(open_blocks[-1], block):
            close_innermost()
        open_blocks.append(block)
        children.append([])
    while len(open_blocks) > 1:
        close_innermost()
    return replace(ROOT, children=tuple(children[0]))


def _contains(parent: ChangelogBlock, block: ChangelogBlock) -> bool:
    if not parent.is_certain_heading and not block.marker:
        return False  # this line may be a heading that we don't recognize
    return (parent.is_heading or bool(parent.marker)) and parent.level < block.level
