"""Show the conflicts of a document between markers that surround whole items.

Idea.        Write the document three times, with base, ours and theirs at each conflict. Cut these
             texts at the lines on which the items in conflict begin and end. A diff of lines would
             cut wherever two items have a line in common, such as a closing brace.
Invariant.   Any choice of ours or theirs in each block gives a valid document. If both sides added
             items on lines of their own to a list that has others, keeping both does, too.
Cost.        Writing and parsing the document three times.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate
from typing import NamedTuple

from pyvcs.merge.display.narrow import Span
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.node import Member, Node
from pyvcs.merge.json.value import Json
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.diff3 import diff3
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.text.lines import split_lines


class _LineRange(NamedTuple):
    """The lines of a span. `above` is the line after the member before it, if there is one."""

    above: int
    start: int
    stop: int
    is_string: bool = False
    is_after_comma: bool = False
    """Whether these are the last items between brackets, below a line that ends with a comma."""


class _DocumentLines:
    """One version of a document, with the positions of its members."""

    def __init__(self, document: Document, value: Json) -> None:
        self.lines = split_lines(document.content)
        self._lines_read = 0
        self._root = document.node(document.style)
        self._line_ends = list(accumulate(len(line) + 1 for line in self._root.text.split("\n")))
        self._members: dict[tuple[int, ...], Sequence[Member]] = {
            (): _top_members(self._root, value)
        }

    def read_to(self, stop: int) -> list[bytes]:
        """Return the lines before `stop` that no earlier call has returned."""
        start = self._lines_read
        self._lines_read = max(start, stop)
        return self.lines[start : self._lines_read]

    def range_of(self, span: Span) -> _LineRange:
        """Return the lines of some members. If there are none, return where they would be."""
        node, members = self._container(span.path)
        chosen = members[span.start : span.stop]
        previous = members[span.start - 1] if span.start else None
        if not chosen:
            first = members[0].start if members else node.start
            line = self._line_after(previous) if previous else self._line(first)
            return _LineRange(above=line, start=line, stop=line)
        start = self._line(chosen[0].start)
        is_list = isinstance(node.value, list)
        is_last = is_list and node.is_flow and span.stop == len(members)
        has_comma = previous is not None and node.text.startswith(",\n", previous.node.end)
        return _LineRange(
            above=min(start, self._line_after(previous)) if previous else start,
            start=start,
            stop=self._line_after(chosen[-1]),
            is_string=not is_list and isinstance(chosen[0].node.value, str),
            is_after_comma=is_last and has_comma,
        )

    def _line_after(self, member: Member) -> int:
        return self._line(member.end - 1) + 1

    def _container(self, path: tuple[int, ...]) -> tuple[Node, Sequence[Member]]:
        """Return the container at a path of positions, with its members."""
        node = self._root
        if path:
            _, siblings = self._container(path[:-1])
            node = siblings[path[-1]].node
        if path not in self._members:
            self._members[path] = node.members
        return node, self._members[path]

    def _line(self, position: int) -> int:
        return bisect_left(self._line_ends, position + 1)


def _top_members(root: Node, value: Json) -> Sequence[Member]:
    """Return a member of a document for each member of the value that was written into it.

    In TOML, no text is left of an array of tables that became empty. It gets an empty member.
    """
    if not isinstance(value, dict) or not isinstance(root.value, dict):
        return root.members
    written = dict(zip(root.value, root.members, strict=True))
    members = []
    end = 0
    for key in value:
        nothing = Node(root.text, [], end + 1, end + 1)
        member = written.get(key) or Member(end, end, nothing, end)
        members.append(member)
        end = member.end
    return members


def item_chunks(
    documents: Sequence[Document], values: Sequence[Json], conflicts: Iterable[Sequence[Span]]
) -> list[Chunk[bytes]]:
    """Return the lines of base, ours and theirs as chunks: whole items in conflict, and the rest.

    `conflicts` are the spans of each conflict in the three `values`, in order.
    """
    versions = list(map(_DocumentLines, documents, values))
    chunks: list[Chunk[bytes]] = []

    def lines_to(stops: Iterable[int]) -> list[list[bytes]]:
        return [version.read_to(stop) for version, stop in zip(versions, stops, strict=True)]

    for spans in conflicts:
        ranges = [version.range_of(span) for version, span in zip(versions, spans, strict=True)]
        _, ours, theirs = ranges
        # Comments and blank lines come and go with the item below them.
        is_replaced = all(span.stop == span.start + 1 for span in spans)
        starts = [lines.start if is_replaced else lines.above for lines in ranges]
        _extend(chunks, _between(*lines_to(starts)))
        items = Chunk.unstable(*lines_to(lines.stop for lines in ranges))
        both_append = ours.is_after_comma and theirs.is_after_comma and not items.base
        if ours.is_string and theirs.is_string:
            _extend(chunks, _trimmed(items))
        elif both_append and chunks:
            _extend(chunks, _with_comma(chunks.pop(), items))
        else:
            _extend(chunks, [items])
    _extend(chunks, _between(*lines_to(len(version.lines) for version in versions)))
    return chunks


def _extend(chunks: list[Chunk[bytes]], more: Iterable[Chunk[bytes]]) -> None:
    """Append chunks. Join neighbours of one kind: a comma may depend on the next item."""
    for chunk in more:
        if not (chunk.ours or chunk.theirs):
            continue
        kind = ChunkKind.BOTH if chunk.ours == chunk.theirs else ChunkKind.CONFLICT
        if chunks and chunks[-1].kind is kind:
            last = chunks[-1]
            chunks[-1] = Chunk(
                kind, last.base + chunk.base, last.ours + chunk.ours, last.theirs + chunk.theirs
            )
        else:
            chunks.append(Chunk(kind, chunk.base, chunk.ours, chunk.theirs))


def _plain(lines: Sequence[bytes]) -> Chunk[bytes]:
    return Chunk.unstable((), lines, lines)


def _between(base: list[bytes], ours: list[bytes], theirs: list[bytes]) -> Sequence[Chunk[bytes]]:
    """Return the lines between two conflicts. Commas, brackets and comments may differ there."""
    return [_plain(ours)] if ours == theirs else diff3(base=base, ours=ours, theirs=theirs).chunks


def _trimmed(chunk: Chunk[bytes]) -> Iterator[Chunk[bytes]]:
    """Split off the first and last lines that all versions of a long string share."""
    versions = chunk.base, chunk.ours, chunk.theirs
    ours = chunk.ours
    leading = min(common_prefix(ours, lines) for lines in versions)
    trailing = min(common_suffix(ours[leading:], lines[leading:]) for lines in versions)
    middles = [lines[leading : len(lines) - trailing] for lines in versions]
    yield _plain(ours[:leading])
    yield Chunk.unstable(*middles)
    yield _plain(ours[len(ours) - trailing :])


def _with_comma(before: Chunk[bytes], items: Chunk[bytes]) -> list[Chunk[bytes]]:
    """Move the comma before the last items of a list into both sides, so that both can be kept.

    If all items end with the same bracket, the sides begin with its line. Otherwise, they begin
    with the comma.
    """
    sides = items.ours, items.theirs
    if before.is_conflict or not before.ours or not all(sides):
        return [before, items]
    *earlier_lines, line = before.ours
    side_has_comma = any(_ends_with_comma(side[-1]) for side in sides)
    if side_has_comma or not _ends_with_comma(line):
        return [before, items]
    code, _, line_ending = line.rpartition(b",")
    without_comma = code + line_ending
    if all(side[-1] == without_comma for side in sides):
        ours, theirs = ((line, *side[:-1]) for side in sides)
        return [_plain(earlier_lines), Chunk.unstable((), ours, theirs), _plain([without_comma])]
    ours, theirs = ((_after_indent(side[0], b", "), *side[1:]) for side in sides)
    return [_plain([*earlier_lines, without_comma]), Chunk.unstable((), ours, theirs)]


def _ends_with_comma(line: bytes) -> bool:
    return line.rstrip().endswith(b",")


def _after_indent(line: bytes, text: bytes) -> bytes:
    rest = line.lstrip(b" \t")
    return line[: len(line) - len(rest)] + text + rest
