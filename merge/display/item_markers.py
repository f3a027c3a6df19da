"""Show the conflicts of a document between markers that surround whole items.

Idea.        Write the document three times, with base, ours and theirs at each conflict. Cut these
             texts at the lines on which the items in conflict begin and end. A diff of lines would
             cut wherever two items have a line in common.
Invariant.   Any choice of ours or theirs in each block gives a valid document. If both sides added
             items on lines of their own to a list that has others, keeping both does, too.
Cost.        Writing and parsing the document three times.
Source.      Our own.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate
from typing import NamedTuple

from pyvcs.merge.display.narrow_conflicts import Span
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.node import Member, Node
from pyvcs.merge.json.value import Json
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.diff3 import diff3
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.text.lines import split_lines


class _Place(NamedTuple):
    """The lines of a span. `above` is the line after the member before it, if there is one."""

    above: int
    start: int
    stop: int
    is_string: bool = False
    is_after_comma: bool = False
    """Whether these are the last items between brackets, below a line that ends with a comma."""


class _Version:
    """One version of a document, with the positions of its members."""

    def __init__(self, document: Document, value: Json) -> None:
        self.lines = split_lines(document.content)
        self._root = document.node(document.style)
        self._ends = [*accumulate(len(line) + 1 for line in self._root.text.split("\n"))]
        self._members: dict[tuple[int, ...], Sequence[Member]] = {}
        if isinstance(value, dict) and isinstance(self._root.value, dict):
            # In TOML, no text is left of an array of tables that became empty.
            written, end = dict(zip(self._root.value, self._root.members, strict=True)), 0
            members = []
            for key in value:
                nothing = Node(self._root.text, [], end + 1, end + 1)
                members.append(written.get(key) or Member(end, end, nothing, end))
                end = members[-1].end
            self._members[()] = members

    def place(self, span: Span) -> _Place:
        """Return the lines of some members. If there are none, return where they would be."""
        node, members = self._container(span.path)
        chosen, before = members[span.start : span.stop], members[: span.start][-1:]
        if not chosen:
            first = members[0].start if members else node.start
            line = self._line(before[0].end - 1) + 1 if before else self._line(first)
            return _Place(line, line, line)
        start, stop = self._line(chosen[0].start), self._line(chosen[-1].end - 1) + 1
        above = min(start, self._line(before[0].end - 1) + 1) if before else start
        is_list = isinstance(node.value, list)
        is_string = not is_list and isinstance(chosen[0].node.value, str)
        is_last = is_list and node.is_flow and span.stop == len(members)
        has_comma = bool(before) and node.text.startswith(",\n", before[0].node.end)
        return _Place(above, start, stop, is_string, is_last and has_comma)

    def _container(self, path: tuple[int, ...]) -> tuple[Node, Sequence[Member]]:
        node = self._container(path[:-1])[1][path[-1]].node if path else self._root
        if path not in self._members:
            self._members[path] = node.members
        return node, self._members[path]

    def _line(self, position: int) -> int:
        return bisect_left(self._ends, position + 1)


def item_chunks(
    documents: Sequence[Document], values: Sequence[Json], conflicts: Iterable[Sequence[Span]]
) -> list[Chunk[bytes]]:
    """Return the lines of base, ours and theirs as chunks: whole items in conflict, and the rest.

    `conflicts` are the spans of each conflict in the three `values`, in order.
    """
    versions = [*map(_Version, documents, values)]
    chunks: list[Chunk[bytes]] = []
    done = [0, 0, 0]

    def lines_to(ends: Iterable[int]) -> list[list[bytes]]:
        starts = [*done]
        done[:] = map(max, starts, ends)
        return [x.lines[n:m] for x, n, m in zip(versions, starts, done, strict=True)]

    for spans in conflicts:
        places = [version.place(span) for version, span in zip(versions, spans, strict=True)]
        _, ours, theirs = places
        # Comments and blank lines come and go with the item below them.
        is_replaced = all(span.stop == span.start + 1 for span in spans)
        _extend(chunks, _between(*lines_to(x.start if is_replaced else x.above for x in places)))
        items = Chunk.unstable(*lines_to(place.stop for place in places))
        if ours.is_string and theirs.is_string:
            _extend(chunks, _trimmed(items))
        elif ours.is_after_comma and theirs.is_after_comma and not items.base and chunks:
            _extend(chunks, _with_comma(chunks.pop(), items))
        else:
            _extend(chunks, [items])
    _extend(chunks, _between(*lines_to(len(version.lines) for version in versions)))
    return chunks


def _extend(chunks: list[Chunk[bytes]], more: Iterable[Chunk[bytes]]) -> None:
    """Append chunks. Join neighbours of one kind: a comma may depend on the next item."""
    for chunk in more:
        base, ours, theirs = chunk.base, chunk.ours, chunk.theirs
        if not (ours or theirs):
            continue
        kind = ChunkKind.BOTH if ours == theirs else ChunkKind.CONFLICT
        if chunks and chunks[-1].kind is kind:
            last = chunks.pop()
            base, ours, theirs = last.base + base, last.ours + ours, last.theirs + theirs
        chunks.append(Chunk(kind, base, ours, theirs))


def _plain(lines: Sequence[bytes]) -> Chunk[bytes]:
    return Chunk.unstable((), lines, lines)


def _between(base: list[bytes], ours: list[bytes], theirs: list[bytes]) -> Sequence[Chunk[bytes]]:
    """Return the lines between two conflicts. Commas, brackets and comments may differ there."""
    return [_plain(ours)] if ours == theirs else diff3(base=base, ours=ours, theirs=theirs).chunks


def _trimmed(chunk: Chunk[bytes]) -> Iterator[Chunk[bytes]]:
    """Split off the first and last lines that all versions of a long string share."""
    base, ours, theirs = sides = chunk.base, chunk.ours, chunk.theirs
    head = min(common_prefix(ours, theirs), common_prefix(ours, base))
    tail = min(common_suffix(ours[head:], other[head:]) for other in (base, theirs))
    yield _plain(ours[:head])
    yield Chunk.unstable(*(side[head : len(side) - tail] for side in sides))
    yield _plain(ours[len(ours) - tail :])


def _with_comma(before: Chunk[bytes], items: Chunk[bytes]) -> list[Chunk[bytes]]:
    """Move the comma before the last items of a list into both sides, so that both can be kept.

    If all items end with the same bracket, the sides begin with its line. Otherwise, they begin
    with the comma.
    """
    line, sides = before.ours[-1:], (items.ours, items.theirs)
    code = b"".join(line).rstrip()
    has_comma = any(side[-1].rstrip().endswith(b",") for side in sides if side)
    if before.is_conflict or not code.endswith(b",") or has_comma or not all(sides):
        return [before, items]
    rest, last = _plain(before.ours[:-1]), code[:-1] + line[0][len(code) :]
    if all(side[-1] == last for side in sides):
        return [rest, Chunk.unstable((), *(line + side[:-1] for side in sides)), _plain([last])]
    ours, theirs = ((_after_indent(side[0], b", "), *side[1:]) for side in sides)
    return [rest, _plain([last]), Chunk.unstable((), ours, theirs)]


def _after_indent(line: bytes, text: bytes) -> bytes:
    rest = line.lstrip(b" \t")
    return line[: len(line) - len(rest)] + text + rest
