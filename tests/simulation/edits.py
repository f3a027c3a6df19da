"""Make new files, and change them at random. Whatever is written is a new token."""

from __future__ import annotations

from copy import deepcopy
from random import Random
from typing import Any

from pyvcs.objects.kind import Mode
from simulation.contents import (
    BLOCK,
    MARKER,
    TOKEN,
    File,
    dump,
    is_document,
    is_table,
    parse,
    without_base,
)

_HEADER = "id,owner,note,state\n"


class Editor:
    """The edits of one step. Its tokens stay the same if shrinking drops other steps.

    Documents have records, or nested values of any shape if `is_nested`. `focus` is the share of
    edits that set the same field of a record, so that they often conflict.
    """

    def __init__(self, random: Random, step: int, *, is_nested: bool, focus: float) -> None:
        self._random, self._is_nested, self._focus = random, is_nested, focus
        self._last = step * 1000

    def token(self) -> str:
        self._last += 1
        return f"t{self._last:04}q"  # long enough not to be in a hash by chance

    def mark(self) -> str:
        """Return a new mark for a private file."""
        return self.token().replace("t", "p")

    def secret(self) -> str:
        """Return a new secret, for a filter to remove."""
        return self.token().replace("t", "s").replace("q", "z")

    def new_file(self, path: str) -> File:
        """Return a file of the kind that its name says."""
        if path.endswith(".link"):
            return File(self.token(), Mode.SYMLINK)
        if is_document(path):
            nested = self._is_nested and not path.endswith(".toml")
            return File(dump(path, self._new_tree() if nested else self.new_records()))
        lines = "".join(self.line(path) for _ in range(8))
        if is_table(path):
            return File(_HEADER + lines)
        return File("\0\n" + lines if path.endswith(".bin") else lines)

    def edited(self, path: str, file: File) -> File:
        """Return a file after one edit."""
        if file.mode is Mode.SYMLINK:
            return File(self.token(), Mode.SYMLINK)
        if MARKER.search(file.text):
            return File(self._edited_markers(path, file.text), file.mode)
        if is_table(path):
            return File(self._edited_table(path, file.text), file.mode)
        if not is_document(path):
            return File(self._edited_text(path, file.text), file.mode)
        value = deepcopy(parse(path, file.text))
        self.edit_value(value)
        return File(dump(path, value), file.mode)

    def edit_value(self, value: Any) -> None:
        """Change the value of a document in place."""
        if "tags" in value:
            self._edit_records(value)
        else:
            self._edit_tree(value)

    def line(self, path: str) -> str:
        """Return a new line for a file. In a note, some are headings or sub-items."""
        if is_table(path):
            state = self._random.choice(["open", "done"])
            return f"{self.token()},{self.token()},{self.token()},{state}\n"
        prefix = self._random.choice(["", "", "", "# ", "  "])
        return f"{prefix}line {self.token()}\n"

    def _edited_text(self, path: str, text: str) -> str:
        how = self._random.random()
        lines = text.splitlines(keepends=True)
        at = self._random.randint(text.startswith("\0"), len(lines))
        lines[at : at + (how > 0.65)] = [self.line(path)] * (how < 0.9)
        return "".join(lines)

    def _edited_table(self, path: str, text: str) -> str:
        """Append, insert, edit, delete or move a row, or sort all rows."""
        random, how = self._random, self._random.random()
        header, *rows = text.splitlines(keepends=True) or [_HEADER]
        if how < 0.3 or not rows:
            return "".join([header, *rows, self.line(path)])
        at = random.randrange(len(rows))
        if how < 0.4:
            rows.insert(at, self.line(path))
        elif how < 0.7:
            _row_id, *cells = TOKEN.findall(rows[at])
            rows[at] = rows[at].replace(random.choice(cells), self.token())
        elif how < 0.9:
            del rows[at]
        elif how < 0.96:
            rows.insert(random.randrange(len(rows)), rows.pop(at))
        else:
            rows.sort(reverse=random.random() < 0.5)
        return "".join([header, *rows])

    def _edited_markers(self, path: str, text: str) -> str:
        """Keep one side or both and delete the markers, or write below them or between them."""
        how = self._random.random()
        if how < 0.4 or is_document(path):
            side = self._random.choice(["upper", "lower"])
            return BLOCK.sub(lambda block: block[side], text)
        if how < 0.5:
            return text + self.line(path)
        if how < 0.7:
            block = self._random.choice(list(BLOCK.finditer(text)))
            at = block.end(self._random.choice(["upper", "lower"]))
            return text[:at] + self.line(path) + text[at:]
        lines = without_base(text).splitlines(keepends=True)
        kept = [line for line in lines if not MARKER.match(line)]
        if is_table(path) and how < 0.95:  # Most people notice that two rows have the same id.
            return "".join({row.partition(",")[0]: row for row in kept}.values())
        return "".join(dict.fromkeys(kept))

    def new_records(self) -> dict[str, Any]:
        """Return a list of strings, an object, and a list of records with ids."""
        return {
            "tags": [self.token(), self.token()],
            "map": {"k0": self.token(), "k1": self.token()},
            "items": [{"id": self.token(), "v": self.token()} for _ in range(2)],
        }

    def _edit_records(self, value: Any) -> None:
        random, how = self._random, self._random.randrange(10)
        for key, empty in (("map", dict), ("items", list)):  # TOML leaves out what is empty
            if key not in value:
                value[key] = empty()
        tags, table, items = value["tags"], value["map"], value["items"]
        if items and random.random() < self._focus:
            random.choice(items)["v"] = self.token()
        elif how < 2:
            tags.insert(random.randint(0, len(tags)), self.token())
        elif how < 5:
            table[f"k{random.randrange(8)}"] = self.token()
        elif how < 7 or not items:
            items.insert(random.randint(0, len(items)), {"id": self.token(), "v": self.token()})
        elif how == 7:
            random.choice(items)[random.choice("vw")] = self.token()
        elif how == 8:
            items.insert(random.randrange(len(items)), items.pop(random.randrange(len(items))))
        elif container := random.choice([tags, table, items]):
            del container[random.choice(_steps(container))]

    def _new_tree(self) -> dict[str, Any]:
        return {"a": [self._new(2) for _ in range(3)], "b": self._new(3), "c": self._new(0)}

    def _new(self, depth: int) -> Any:
        how, size = self._random.random(), self._random.randint(1, 3)
        if depth <= 0 or how < 0.4:
            return self.token()
        if how < 0.7:
            named = {"id": self.token()} if how < 0.6 else {}
            return {key: self._new(depth - 1) for key in "abc"[:size]} | named
        return [self._new(depth - 1) for _ in range(size)]

    def _edit_tree(self, value: Any) -> None:
        random, how = self._random, self._random.random()
        step = random.choice(_steps(value) or [None])
        if step is not None and isinstance(value[step], dict | list) and random.random() < 0.8:
            self._edit_tree(value[step])
        elif (step is None or how < 0.3) and isinstance(value, list):
            value.insert(random.randint(0, len(value)), self._new(2))
        elif step is None or how < 0.3:
            value[random.choice("abcd")] = self._new(2)
        elif how < 0.42:
            del value[step]
        elif how < 0.6 and isinstance(value, list):
            value.insert(random.randrange(len(value)), value.pop(step))
        else:
            value[step] = self._new(1)


def _steps(value: Any) -> list[Any]:
    """Return the indices of a list, or the keys of an object except its id."""
    return [*range(len(value))] if isinstance(value, list) else [k for k in value if k != "id"]
