"""Parse a version of a document only where its text differs from a version that is parsed already.

Idea.        Find the runs of lines that both texts have. Where a run has several members in a row,
             cut out all but the first and the last one, and parse the rest. The parser then shows
             whether these two are still neighbours, and mean what they did. If so, it would have
             read the members between them as before, too: take them from the old version::

                 old      new      parsed
                 a: 1     a: 1     a: 1
                 b: 2     b: 2              taken from old
                 c: 3     c: 3     c: 3
                 d: 4     d: 5     d: 5

             If not, for example because a new quote has made them a string, parse the whole text.
Invariant.   The result, or the error, is that of parsing the whole text. So a merge sees all
             values, and can't tell the difference. The versions share the values of what was cut.
Cost.        A step for each line of the old text, and parsing what differs.
Source.      Wagner and Graham, Efficient and Flexible Incremental Parsing, 1998: reuse a subtree if
             the parser arrives at it in the same state.
Not handled. Members that share a line, or have an anchor, are parsed again. So is a text with a
             duplicate key beside a cut, or with other anchors above one.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import accumulate, groupby
from operator import attrgetter
from typing import NamedTuple

from pyvcs.errors import NotJson
from pyvcs.merge.documents.node import Layout, Member, Node, Shape, column_of
from pyvcs.merge.json.value import Json

_LINE = re.compile(r"[^\n]*+\n")
_INDENT = re.compile(" *")


class _Run(NamedTuple):
    """Lines of the old text, which the new one has `shift` characters later."""

    start: int
    end: int
    shift: int


class _Row(NamedTuple):
    """Members that follow each other, at their positions in the new text. Items have no keys."""

    starts: list[int]
    shapes: list[Shape]
    keys: list[str]
    values: list[Json]

    def fill(self, other: _Row) -> None:
        """Insert the inner members of another row before the last member of this one."""
        self.starts[-1:-1] = other.starts[1:-1]
        self.shapes[-1:-1] = other.shapes[1:-1]
        self.keys[-1:-1] = other.keys[1:-1]
        self.values[-1:-1] = other.values[1:-1]


class _Cut(NamedTuple):
    """The lines of the new text that have a row of old members, but for its first and last one."""

    start: int
    end: int
    row: _Row
    parent: Node


class _ReadDifferently(Exception):
    """The members around a cut don't mean what they did in the old text."""


def reparse(
    text: str, old: Node, *, parse: Callable[[str], Node], validate: Callable[[str], object]
) -> Node:
    r"""Return `parse(text)`, with the unchanged members of `old`. Raises what `parse` raises.

    `validate` raises NotJson for those errors in a text that parsing it in parts doesn't show.

    >>> from pyvcs.merge.documents.read_toml import load_toml, read_toml
    >>> old = read_toml("a = 1\nb = [2]\nc = 3\nd = 4\n")
    >>> new = reparse(old.text.replace("4", "5"), old, parse=read_toml, validate=load_toml)
    >>> new.value, new.value["b"] is old.value["b"]
    ({'a': 1, 'b': [2], 'c': 3, 'd': 5}, True)
    """
    runs = _outermost(_common_runs(old.text, text))
    if cuts := sorted(_cuts(old, runs), key=attrgetter("start")):
        starts, ends = [0, *(cut.end for cut in cuts)], [*(cut.start for cut in cuts), len(text)]
        rest = "".join(text[start:end] for start, end in zip(starts, ends, strict=True))
        with suppress(NotJson, _ReadDifferently):
            validate(text)
            return _Splice(text, cuts).document(parse(rest))
    return parse(text)


def _common_runs(old: str, new: str) -> Iterator[_Run]:
    """Yield runs that don't overlap in the new text. Each starts with a line that old has once."""
    places: dict[str, int | None] = {}
    for each in _LINE.finditer(old):
        places[each[0]] = None if each[0] in places else each.start()
    at = 0
    while line := _LINE.match(new, at):
        start, at = places.get(line[0]), line.end()
        if start is not None:
            shift = line.start() - start
            end = old.rfind("\n", start, _end_of_equal(old, new, start, shift)) + 1
            yield _Run(start, end, shift)
            at = end + shift


def _outermost(runs: Iterable[_Run]) -> list[_Run]:
    """Return runs in the order of the old text, without those inside another one: copied lines."""
    found: list[_Run] = []
    for run in sorted(runs):
        if not found or run.end > found[-1].end:
            found.append(run)
    return found


def _end_of_equal(old: str, new: str, at: int, shift: int) -> int:
    """Return the first position from `at` on where the texts differ. Compares growing slices."""
    step = 1
    while step:
        piece = old[at : at + step]
        if piece and new.startswith(piece, at + shift):
            at, step = at + len(piece), step * 2
        else:
            step //= 2
    return at


def _cuts(node: Node, runs: Sequence[_Run]) -> Iterator[_Cut]:
    """Yield what can be cut out of a value of the old text."""
    layout = node.content
    if not isinstance(layout, Layout):
        return
    starts, (keys, values) = [node.start + each for each in layout.offsets], _parts(node.value)
    rows = groupby(range(len(starts)), lambda n: (_run_at(starts[n], runs), layout.shapes[n].scope))
    for (run, _), (first, *rest) in rows:
        if run and rest[1:] and (lines := _lines(node, starts[rest[0]], starts[rest[-1]])):
            part = slice(first, rest[-1] + 1)
            moved = [start + run.shift for start in starts[part]]
            row = _Row(moved, [*layout.shapes[part]], keys[part], values[part])
            yield _Cut(lines[0] + run.shift, lines[1] + run.shift, row, node)
            del rest[:-1]
        for n in first, *rest:
            yield from _cuts(layout.shapes[n].member(node.text, starts[n], values[n]).node, runs)


def _run_at(place: int, runs: Sequence[_Run]) -> _Run | None:
    """Return the run that has a position of the old text."""
    found = bisect_right(runs, place, key=attrgetter("start"))
    return runs[found - 1] if found and place < runs[found - 1].end else None


def _lines(parent: Node, second: int, last: int) -> tuple[int, int] | None:
    """Return the lines from the start of one member to that of another, if they can be cut out."""
    text = parent.text
    start, end = second - column_of(text, second), last - column_of(text, last)
    if not (_INDENT.fullmatch(text, start, second) and _INDENT.fullmatch(text, end, last)):
        return None
    # Whether YAML allows a tab between brackets depends on the indentation around them.
    return None if parent.is_flow and text.find("\t", start, end) >= 0 else (start, end)


def _parts(value: Json) -> tuple[list[str], list[Json]]:
    """Return the keys and the values of a container."""
    if isinstance(value, dict):
        return [*value], [*value.values()]
    assert isinstance(value, list)
    return [], [*value]


class _Splice:
    """Puts the members that were cut out of a text into the tree of its rest."""

    def __init__(self, text: str, cuts: Sequence[_Cut]) -> None:
        self._text = text
        self._removed = [0, *accumulate(cut.end - cut.start for cut in cuts)]
        self._places = [cut.start - n for cut, n in zip(cuts, self._removed, strict=False)]
        self._open = {(cut.row.starts[0], cut.row.starts[-1]): cut for cut in cuts}

    def document(self, rest: Node) -> Node:
        """Return the tree of the whole text. Raises _ReadDifferently."""
        found = self._node(rest)
        if self._open:
            raise _ReadDifferently
        return found

    def _at(self, place: int) -> int:
        """Return the position in the whole text of a position in its rest."""
        return place + self._removed[bisect_right(self._places, place)]

    def _node(self, node: Node) -> Node:
        found = node._replace(text=self._text, start=self._at(node.start), end=self._at(node.end))
        if not node.content:
            return found
        starts, shapes, keys, values = self._members(node)
        if len(keys) > len(_parts(node.value)[0]) and _has_duplicates(keys):
            raise _ReadDifferently
        value = dict(zip(keys, values, strict=True)) if keys else values
        layout = Layout(tuple(start - found.start for start in starts), tuple(shapes))
        return found._replace(value=value, content=layout)

    def _members(self, node: Node) -> _Row:
        """Return the members of a container, with those that were cut out."""
        row, (keys, _) = _Row([], [], [], []), _parts(node.value)
        for n, (start, label_end, inner, end) in enumerate(node.each_member()):
            member = Member(self._at(start), self._at(label_end), self._node(inner), self._at(end))
            row.starts.append(member.start)
            row.shapes.append(Shape.of(member))
            row.keys.extend(keys[n : n + 1])
            row.values.append(member.node.value)
            if n and (cut := self._open.pop((row.starts[-2], member.start), None)):
                if _state(node, row, -2) != _state(cut.parent, cut.row, 0):
                    raise _ReadDifferently
                row.fill(cut.row)
        return row


def _state(parent: Node, row: _Row, first: int) -> object:
    """Return what shows the state of the parser at a member of a row, and at its last one."""
    keys = row.keys and (row.keys[first], row.keys[-1])
    last = row.shapes[-1].label_end, row.shapes[-1].scope  # its value may have changed
    return parent.is_flow, parent.is_stream, keys, row.shapes[first], row.values[first], last


def _has_duplicates(keys: Sequence[str]) -> bool:
    """Whether a key is there twice, or was: its number (`numbered`) depends on all other keys."""
    return len({*keys}) < len(keys) or "\0" in "".join(keys)
