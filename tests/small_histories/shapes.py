"""The shapes: each is a file, and the edits that a person can make in it."""

import json
import re
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from random import Random
from typing import Any

Files = Mapping[bytes, bytes]
Tokens = frozenset[str]

GONE = "gone"
"""The token that stands for the deletion of a `Cell`."""

MAX_WRITERS = 8
"""A file has a slot for each writer, where an edit conflicts with nothing."""


def token_list(content: bytes) -> list[str]:
    return re.findall(r"T\d+", content.decode())


def tokens(*contents: bytes) -> Tokens:
    return Tokens(token for content in contents for token in token_list(content))


@dataclass(frozen=True)
class Edit:
    """A new content for the file. An empty one deletes it."""

    name: str
    content: bytes
    is_deletion: bool = False


@dataclass(frozen=True)
class Shape(ABC):
    """A file with its `first` content, and the `driver` that a rule gives it, if any."""

    path: bytes
    first: bytes
    driver: str | None = None

    def first_files(self) -> Files:
        """Return the files of the root commit."""
        if self.driver is None:
            return {self.path: self.first}
        rules = f'version = 1\n[[file]]\npath = "{self.path.decode()}"\ndriver = "{self.driver}"\n'
        return {self.path: self.first, b".pyvcs.toml": rules.encode()}

    @abstractmethod
    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        """Yield the edits that write a new token, or delete. With `core`, yield fewer."""

    def read(self, content: bytes) -> Tokens:
        """Return the tokens that a file or a side stands for."""
        return tokens(content)

    def choices(self, sides: Sequence[bytes]) -> Sequence[bytes]:
        """Return what a person may resolve a conflict with."""
        return sides

    def edited_elsewhere(self, files: Files, *, writer: int, number: int) -> Files:
        """Return the files after an edit that is far from all tokens."""
        content = re.sub(rb"e%d=\d+" % writer, b"e%d=%d" % (writer, number), files[self.path])
        return {**files, self.path: content}


class Cell(Shape):
    """A shape that shows one token at a time."""

    @abstractmethod
    def put(self, content: bytes, token: str) -> bytes:
        """Return the content with another token, which may be GONE."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        yield Edit(f"write {token}", self.put(content, token))
        if not core and tokens(content):
            yield Edit("delete", self.put(content, GONE), is_deletion=True)

    def read(self, content: bytes) -> Tokens:
        return tokens(content) or Tokens([GONE])


class Value(Cell):
    """One member of a document."""

    def put(self, content: bytes, token: str) -> bytes:
        rest = {key: value for key, value in json.loads(content).items() if key != "v"}
        return json.dumps(rest if token == GONE else {"v": token, **rest}).encode()


class Line(Cell):
    """One line of a text."""

    def put(self, content: bytes, token: str) -> bytes:
        return _with_lines(content, [] if token == GONE else [token])


class WholeFile(Cell):
    """A file that is deleted with its token, which gives conflicts of the kind modify/delete."""

    def put(self, content: bytes, token: str) -> bytes:
        return b"" if token == GONE else self.first.replace(b"T500", token.encode())

    def edited_elsewhere(self, files: Files, *, writer: int, number: int) -> Files:
        return {**files, b"other%d" % writer: b"%d" % number}


class Lines(Shape):
    """Two neighbouring lines, so that conflicts have different extents."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        lines = _lines_in(content)
        yield Edit(f"first {token}", _with_lines(content, [token, *lines[1:]]))
        yield Edit(f"second {token}", _with_lines(content, [*lines[:1], token, *lines[2:]]))
        if lines and not core:
            yield Edit("delete first", _with_lines(content, lines[1:]), is_deletion=True)


class Notes(Shape):
    """A text to which people append lines. They may resolve a conflict with all its sides."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        lines = _lines_in(content)
        yield Edit(f"append {token}", _with_lines(content, [*lines, token]))
        if not core:
            yield Edit(f"last {token}", _with_lines(content, [*lines[:-1], token]))

    def choices(self, sides: Sequence[bytes]) -> Sequence[bytes]:
        return [*sides, b"".join(sides)]


class Prose(Shape):
    """A text in which any line is replaced, inserted or deleted."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        lines = _lines_in(content)
        for at in range(len(lines) + 1):
            longer = [*lines[:at], token, *lines[at:]]
            yield Edit(f"insert {token} at {at}", _with_lines(content, longer))
        for at, old in enumerate(lines):
            above, below = lines[:at], lines[at + 1 :]
            yield Edit(f"{token} for {old}", _with_lines(content, [*above, token, *below]))
            yield Edit(f"delete {old}", _with_lines(content, above + below), is_deletion=True)


class Sentences(Shape):
    """Two sentences in one line, which merge if people change different ones."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        [line] = _lines_in(content)
        first, *rest = line.split(" ")
        yield Edit(f"first {token}", _with_lines(content, [" ".join([f"{token}.", *rest])]))
        yield Edit(f"rest {token}", _with_lines(content, [f"{first} {token}."]))
        if not core:
            yield Edit(f"append {token}", _with_lines(content, [f"{line} {token}."]))


class Outline(Shape):
    """Headings, items and sub-items, so that a conflict can span lines that nobody changed."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        lines = _lines_in(content)
        above, last = lines[:-1], lines[-1:]
        yield Edit(f"item {token}", _with_lines(content, [*lines, f"- {token}"]))
        yield Edit(f"heading {token}", _with_lines(content, [*above, f"# {token}", *last]))
        if not core:
            yield Edit(f"sub-item {token}", _with_lines(content, [*lines, f"  - {token}"]))
            if lines:
                yield Edit("delete last", _with_lines(content, above), is_deletion=True)


class Records(Shape):
    """Two members of a record, and its deletion, so that conflicts nest."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        document = json.loads(content)
        card, *rest = document["cards"]

        def with_cards(*cards: object) -> bytes:
            return json.dumps({**document, "cards": cards}).encode()

        if not core or not rest:
            yield Edit(f"add {token}", with_cards(card, *rest, {"id": token}))
        if card["id"] == "k":
            yield Edit(f"a {token}", with_cards({**card, "a": token}, *rest))
            yield Edit("delete record", with_cards(*rest), is_deletion=True)
            if not core:
                yield Edit(f"b {token}", with_cards({**card, "b": token}, *rest))


class Tags(Shape):
    """A list of plain values, whose conflicts can be about one item, or about the whole list."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        document = json.loads(content)
        tags = document["v"]

        def with_tags(*new: str) -> bytes:
            return json.dumps({**document, "v": new}).encode()

        for at, old in enumerate(tags):
            before, after = tags[:at], tags[at + 1 :]
            yield Edit(f"{token} for {old}", with_tags(*before, token, *after))
            two = [token, f"{token}0"]
            yield Edit(f"{'+'.join(two)} for {old}", with_tags(*before, *two, *after))


class LongString(Shape):
    """A string with several lines, which merges if people change different ones."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        document = json.loads(content)
        for old in token_list(content):
            changed = {**document, "v": document["v"].replace(old, token)}
            yield Edit(f"{token} for {old}", json.dumps(changed).encode())


class Nested(Shape):
    """Lists and objects without ids, so that addresses lead nowhere. The token seeds the edits."""

    def edits(self, content: bytes, token: str, *, core: bool) -> Iterator[Edit]:
        for turn, verb in enumerate(["delete", "insert", "set"]):
            random = Random(f"{token} {turn}")
            document = parent = json.loads(content)
            key: Any = "v"
            while parent[key] and not isinstance(parent[key], str) and random.random() < 0.85:
                parent = parent[key]
                key = random.choice([*parent] if isinstance(parent, dict) else range(len(parent)))
            new = random.choice([token, token, [token], {"a": token}])
            if verb == "delete" and parent is not document:
                del parent[key]
            elif verb == "insert" and isinstance(parent, list):
                parent.insert(key, new)
            else:
                parent[key] = new
            name = f"change to {json.dumps(document['v'])}"
            yield Edit(name, json.dumps(document).encode(), is_deletion=verb == "delete")


def _document(**members: object) -> bytes:
    slots = {f"s{writer}": f"e{writer}=0" for writer in range(MAX_WRITERS)}
    return json.dumps({**members, **slots}).encode()


def _text(*lines: str) -> bytes:
    slots = "".join(f"e{writer}=0\nfixed {writer}\n" for writer in range(MAX_WRITERS))
    return _with_lines(f"top\nend\n{slots}".encode(), lines)


def _lines_in(content: bytes) -> list[str]:
    """Return the lines between "top" and "end"."""
    return content.decode().partition("end\n")[0].splitlines()[1:]


def _with_lines(content: bytes, lines: Sequence[str]) -> bytes:
    return "\n".join(["top", *lines, "end\n"]).encode() + content.partition(b"end\n")[2]


_CARDS = [{"id": "k", "a": "T500", "b": "T501"}, {"id": "z"}]
_NESTED = [{"a": "T500", "b": ["T501", {"a": "T502"}]}, [{"a": "T503"}, "T504"]]

NARROW_SHAPES: dict[str, Shape] = {
    "value": Value(b"d.json", _document(v="T500")),
    "line": Line(b"t.txt", _text("T500")),
    "binary": WholeFile(b"b.bin", b"\0T500"),
    "textfile": WholeFile(b"t.txt", b"top\nT500\nend\n"),
    "jsonfile": WholeFile(b"d.json", b'{"v": "T500"}'),
    "lines": Lines(b"t.txt", _text("T500", "T501")),
    "notes": Notes(b"t.txt", _text("T500")),
    "records": Records(b"d.json", _document(cards=_CARDS)),
    "sentences": Sentences(b"n.md", _text("T500. T501."), driver="sentences"),
    "diary": Notes(b"n.md", _text("T500"), driver="sentences"),
    "outline": Outline(b"n.md", _text("# T500", "- T501", "- T502"), driver="sentences"),
}
"""The shapes with so few edits that all their histories can be tried."""

SHAPES: dict[str, Shape] = {
    **NARROW_SHAPES,
    "prose": Prose(b"t.txt", _text("T500", "T501", "T502", "T503")),
    "essay": Prose(b"n.md", _text("T500", "T501", "T502", "T503"), driver="sentences"),
    "tags": Tags(b"d.json", _document(v=["T500", "T501"])),
    "string": LongString(b"d.json", _document(v="T500\nand\nT501\n")),
    "nested": Nested(b"d.json", _document(v=_NESTED)),
}
