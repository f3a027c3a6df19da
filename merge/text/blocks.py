"""Merge text that has open conflicts. A *block* is a conflict between markers.

Idea.        A block is one element, like a line, and equal to another if it has the same set of
             sides. So replace each block by a placeholder line, and merge by lines. Where a
             conflict has placeholders, spell each version out as a set of plain sides, and merge
             these sets with `merge_sides`.
Invariant.   Blocks never nest, and every side of a block is in the result, unless a version has
             replaced it.
Cost.        A merge by lines; in a conflict, its lines times the labels of its blocks.
Source.      Our own.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Sequence
from hashlib import sha256
from itertools import accumulate, chain, pairwise

from pyvcs.merge.result import Chunk, Merged
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.sides import merge_sides
from pyvcs.merge.text.conflict_markers import (
    Block,
    Labels,
    Side,
    Style,
    Text,
    as_block,
    commits_in,
    find_conflicts,
)
from pyvcs.merge.text.lines import CRLF, LF, line_ending, split_lines, with_line_ending
from pyvcs.merge.text.merge_text import Resolve, merge_lines

Lines = tuple[bytes, ...]


def read_blocks(content: bytes, commits: Collection[bytes]) -> Text:
    r"""Return the plain parts of a text, and the blocks whose markers name these commits.

    >>> plain, block = read_blocks(b"a\n<<<<<<< x\nb\n=======\nc\n>>>>>>> y\n", {b"x", b"y"})
    >>> plain, [side.lines for side in block.sides]
    (b'a\n', [(b'b\n',), (b'c\n',)])
    """
    text: list[bytes | Block] = []
    done = 0
    for start, end, block in find_conflicts(content, commits) if commits else ():
        text += [content[done:start], block]
        done = end
    return [part for part in (*text, content[done:]) if part]


def blocks_of(text: Text) -> list[Block]:
    """Return the blocks of a text."""
    return [part for part in text if isinstance(part, Block)]


def lines_with(text: Text, chosen: Iterable[Side | None]) -> Lines:
    """Return the lines of a text with one side in place of each block; None is an empty one."""
    sides = iter(chosen)
    parts = (
        split_lines(part) if isinstance(part, bytes) else (next(sides) or _NOTHING).lines
        for part in text
    )
    return tuple(chain.from_iterable(parts))


_NOTHING = Side(b"", ())


def base_lines(text: Text) -> Lines:
    """Return the lines of a text with the base of each block."""
    return lines_with(text, (block.base for block in blocks_of(text)))


def with_edited_bases(text: Text, *, base: bytes, label: bytes) -> Text:
    r"""Return a text in which each edit of the base of a block is another side, with `label`.

    Idea.        Only sides merge, so the edit would be lost. A merge writes lines there that follow
                 each other in the file `base`; anything else is an edit. The block then gets back
                 what `base` has between the lines around it.
    Cost.        Linear; a diff if there is an edit.
    Not handled. An edit that leaves such lines, for example by deleting the first one.

    >>> block = Block(Side(b"", (b"new\n",)), (Side(b"x", (b"a\n",)), Side(b"y", ())))
    >>> _, block = with_edited_bases([b"top\n", block], base=b"top\nold\n", label=b"z")
    >>> block.base.lines, [side.label for side in block.sides]
    ((b'old\n',), [b'x', b'z', b'y'])
    """
    old = _bare(split_lines(base))
    known = {*old, *pairwise(old)}

    def is_edited(part: bytes | Block) -> bool:
        lines = [] if isinstance(part, bytes) else _bare(base_lines([part]))
        return not known.issuperset([*lines, *pairwise(lines)])

    if not any(edited := [*map(is_edited, text)]):
        return text
    kept = [() if skip else base_lines([part]) for part, skip in zip(text, edited, strict=True)]
    runs = matched_runs(_bare(chain(*kept)), old)
    pairs = [(i + k, j + k) for i, j, size in runs for k in range(size)]
    pairs = [(-1, -1), *pairs, (sum(map(len, kept)), len(old))]
    result = [*text]
    for n, at in enumerate(accumulate(map(len, kept))):
        if edited[n] and isinstance(block := text[n], Block):
            after = bisect_left(pairs, (at, 0))
            result[n] = _with_base(block, old[pairs[after - 1][1] + 1 : pairs[after][1]], label)
    return result


def _bare(lines: Iterable[bytes]) -> list[bytes]:
    return [line.rstrip(CRLF) for line in lines]


def _with_base(block: Block, lines: Iterable[bytes], label: bytes) -> Block:
    """Return a block with other lines as its base. Those that it had become a side."""
    shown, (*first, last) = block.base or _NOTHING, block.sides
    ending = _ending(block)
    base = shown._replace(lines=tuple(line + ending for line in lines))
    return Block(base, (*first, Side(label, shown.lines), last))


def spelled_out(text: Text, label: bytes) -> dict[Lines, bytes]:
    """Return plain versions of a text, with labels, that together have all sides of its blocks.

    A version has the side of its label in each block, or else the base. A text without blocks is
    its only version, with `label`.
    """
    blocks = blocks_of(text)
    missing = [(n, side) for n, block in enumerate(blocks) for side in block.sides]
    missing.sort(key=lambda place: len(commits_in(place[1].label)))
    covered: set[tuple[int, Side | None]] = set()
    found: dict[Lines, list[bytes]] = {} if blocks else {base_lines(text): [label]}
    for n, side in missing:
        if (n, side) not in covered:
            chosen = [block.side_of(side.label) or block.base for block in blocks]
            chosen[n] = side
            covered.update(enumerate(chosen))
            found.setdefault(lines_with(text, chosen), []).append(side.label)
    return {lines: _joined(labels) for lines, labels in found.items()}


def _joined(labels: Iterable[bytes]) -> bytes:
    """Return the label of a side that several versions have. Each commit keeps its author."""
    parts = sorted(part.strip(b" ") for label in labels for part in label.split(b"+"))
    return b" + ".join({part.partition(b" ")[0]: part for part in parts}.values())


def with_blocks(*, shown: bytes, base: Side, sides: Sequence[Side]) -> Text:
    """Return a text with a block wherever versions of it differ. All are compared with `shown`."""
    lines, versions = split_lines(shown), [base, *sides]
    places = [
        {i + k: j + k for i, j, size in matched_runs(lines, each.lines) for k in range(size)}
        | {-1: -1, len(lines): len(each.lines)}
        for each in versions
    ]
    stable = [n for n in range(-1, len(lines) + 1) if all(n in each for each in places)]
    text: list[bytes | Block] = []
    for start, end in pairwise(stable):
        old, *found = (
            each._replace(lines=each.lines[place[start] + 1 : place[end]])
            for each, place in zip(versions, places, strict=True)
        )
        labels: dict[Lines, list[bytes]] = {}
        for side in found:
            labels.setdefault(side.lines, []).append(side.label)
        text += [_block(old, labels), *lines[end : end + 1]]
    return text


def _block(base: Side, labels: dict[Lines, list[bytes]]) -> bytes | Block:
    """Return the block with these sides, or the lines of the only one."""
    if len(labels) == 1:
        return b"".join(*labels)
    return Block(base, tuple(Side(_joined(names), lines) for lines, names in labels.items()))


def merge_blocks(
    *,
    base: Text,
    ours: Text,
    theirs: Text,
    labels: Labels,
    style: Style = "diff3",
    diff3: Callable[..., Merged[bytes]] = diff3_as_git,
    resolve: Resolve | None = None,
) -> Text:
    """Merge texts that may have blocks. The other arguments are those of `merge_lines`."""
    placeholders = _Placeholders((base, ours, theirs))
    old, one, other = map(placeholders.hide, (base, ours, theirs))

    def resolve_plain(*versions: list[bytes]) -> list[bytes] | None:
        is_plain = not any(map(placeholders.is_placeholder, chain(*versions)))
        return resolve(*versions) if resolve and is_plain else None

    chunks = merge_lines(
        old, one, other, style=style, diff3=diff3, resolve=resolve and resolve_plain
    )
    return [part for chunk in chunks for part in _merged(chunk, placeholders, labels)]


def _merged(chunk: Chunk[bytes], placeholders: _Placeholders, labels: Labels) -> Text:
    if not chunk.is_conflict:
        return placeholders.show(chunk.result)
    texts = [*map(placeholders.show, (chunk.base, chunk.ours, chunk.theirs))]
    if not any(map(blocks_of, texts)):
        return [as_block(chunk, labels)]
    base, ours, theirs = map(spelled_out, texts, labels.as_bytes())
    first = Side(labels.as_bytes()[0], base_lines(texts[0]))
    return [_block(first, merge_sides(base=base, ours=ours, theirs=theirs))]


class _Placeholders:
    """Lines that stand for the blocks of some texts: equal lines for equal sets of sides."""

    def __init__(self, texts: Sequence[Text]) -> None:
        self._numbers: dict[Hashable, int] = {}
        self._blocks: dict[bytes, Block] = {}
        self._prefix = b""
        if any(map(blocks_of, texts)):  # no text contains its own hash
            plain = (part for text in texts for part in text if isinstance(part, bytes))
            self._prefix = sha256(b"".join(sorted(plain))).hexdigest().encode()

    def hide(self, text: Text) -> bytes:
        """Return a text with a placeholder for each block."""
        return b"".join(self._parts(text))

    def _parts(self, text: Text) -> Iterator[bytes]:
        bases: dict[Hashable, dict[Side | None, int]] = {}  # two places may have the same sides
        for part in text:
            if isinstance(part, bytes):
                yield part
                continue
            sides = frozenset(_plain(side) for side in part.sides)
            known = bases.setdefault(sides, {})
            key = sides, known.setdefault(part.base, len(known))
            line = b"%s-%d" % (self._prefix, self._numbers.setdefault(key, len(self._numbers)))
            self._blocks[line] = _with_labels(self._blocks.get(line, part), part)
            yield line + _ending(part)

    def is_placeholder(self, line: bytes) -> bool:
        """Return whether a line stands for a block."""
        return line.rstrip(CRLF) in self._blocks

    def show(self, lines: Sequence[bytes]) -> Text:
        """Return lines with blocks in place of placeholders, which also give their line ending."""
        if not self._blocks:
            return [b"".join(lines)]
        return [self._block(line) if self.is_placeholder(line) else line for line in lines]

    def _block(self, line: bytes) -> Block:
        block, ending = self._blocks[line.rstrip(CRLF)], line_ending(line) or LF
        if ending == _ending(block):
            return block

        def converted(side: Side) -> Side:
            return side._replace(lines=tuple(with_line_ending(x, ending) for x in side.lines))

        return Block(block.base and converted(block.base), tuple(map(converted, block.sides)))


def _plain(side: Side) -> bytes:
    return with_line_ending(b"".join(side.lines), LF)


def _ending(block: Block) -> bytes:
    return line_ending(b"".join(line for side in block.sides for line in side.lines)) or LF


def _with_labels(block: Block, same: Block) -> Block:
    """Return a block with the labels of an equal one, too."""
    labels = {_plain(side): side.label for side in same.sides}
    sides = (s._replace(label=_joined([s.label, labels[_plain(s)]])) for s in block.sides)
    return block if block is same else block._replace(sides=tuple(sides))
