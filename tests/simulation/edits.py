"""Make new files, and change them at random. Whatever is written is a new token."""

from collections.abc import Sequence
from copy import deepcopy
from random import Random
from typing import Any, Literal

from pyvcs.objects.kind import Mode
from simulation.contents import (
    BLOCK,
    MARKER,
    STOCK,
    WORDS,
    File,
    cells_in,
    column_of,
    dump,
    has_header,
    header_in,
    is_document,
    is_table,
    parse,
    table_of,
    without_base,
)

Shape = Literal["records", "nested", "lists"]
"""What new documents have: records with ids, nested values of any kind, or lists without ids."""

FIELDS = ("a", "b", "c")
"""The fields that people edit in a record without an id."""

_HEADER = ("id", "owner", "note", "state")


class Editor:
    """The edits of one step. Its tokens stay the same if shrinking drops other steps.

    `focus` is the share of edits that set the same field of a record, so that they often conflict.
    """

    def __init__(self, random: Random, step: int, *, shape: Shape, focus: float) -> None:
        self._random, self._shape, self._focus = random, shape, focus
        self._last = step * 1000

    def token(self) -> str:
        self._last += 1
        return f"t{self._last:04}q"  # long enough not to be in a hash by chance

    def label(self) -> str:
        """Return a new string that is no token, so two items may share it."""
        return self.token().upper()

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
            return File(dump(path, self._new_document(path)))
        if is_table(path):
            return File(table_of([_HEADER, *(self._new_row(_HEADER) for _ in range(8))]))
        lines = "".join(self._line() for _ in range(8))
        return File("\0\n" + lines if path.endswith(".bin") else lines)

    def edited(self, path: str, file: File) -> File:
        """Return a file after one edit."""
        if file.mode is Mode.SYMLINK:
            return File(self.token(), Mode.SYMLINK)
        if MARKER.search(file.text):
            return File(self._edited_markers(path, file.text), file.mode)
        if is_table(path):
            return File(self._edited_table(file.text), file.mode)
        if not is_document(path):
            return File(self._edited_text(file.text), file.mode)
        value = deepcopy(parse(path, file.text))
        self.edit_value(value)
        return File(dump(path, value), file.mode)

    def edit_value(self, value: Any) -> None:
        """Change the value of a document in place."""
        if "tags" in value:
            self._edit_records(value)
        elif STOCK in value:
            self.edit_list(value, self._random.choice([WORDS, STOCK]))
        else:
            self._edit_tree(value)

    def _line(self) -> str:
        """Return a new line for a note. Some are headings or sub-items."""
        prefix = self._random.choice(["", "", "", "# ", "  "])
        return f"{prefix}line {self.token()}\n"

    def _edited_text(self, text: str) -> str:
        how = self._random.random()
        lines = text.splitlines(keepends=True)
        at = self._random.randint(text.startswith("\0"), len(lines))
        lines[at : at + (how > 0.65)] = [self._line()] * (how < 0.9)
        return "".join(lines)

    def _new_row(self, header: Sequence[str]) -> list[str]:
        state = self._random.choice(["open", "done"])
        return [state if column_of(name) == "state" else self.token() for name in header]

    def _edited_table(self, text: str) -> str:
        """Append, insert, edit, delete or move a row, or sort all rows."""
        random, how = self._random, self._random.random()
        header, *rows = cells_in(text) or [list(_HEADER)]
        if how < 0.3 or not rows:
            return table_of([header, *rows, self._new_row(header)])
        at = random.randrange(len(rows))
        if how < 0.4:
            rows.insert(at, self._new_row(header))
        elif how < 0.7:
            editable = [name for name in header if column_of(name) not in ("id", "state")]
            rows[at][header.index(random.choice(editable))] = self.token()
        elif how < 0.9:
            del rows[at]
        elif how < 0.96:
            rows.insert(random.randrange(len(rows)), rows.pop(at))
        else:
            rows.sort(reverse=random.random() < 0.5)
        return table_of([header, *rows])

    def with_other_columns(self, text: str) -> str:
        """Add, rename, move or remove a column. Most people leave the `id` in front."""
        random, how = self._random, self._random.random()
        columns = [list(cells) for cells in zip(*cells_in(text), strict=True)]
        column = random.choice([cells for cells in columns if cells[0] != "id"])
        name = self.label().strip("TQ")
        position = random.randint(1, len(columns)) if random.random() < 0.9 else 0
        if how < 0.3 or len(columns) < len(_HEADER):
            columns.insert(position, [f"c{name}", *(self.token() for _ in column[1:])])
        elif how < 0.55:
            column[0] = f"{column_of(column[0])}-{name}"
        elif how < 0.8:
            columns.remove(column)
            columns.insert(position, column)
        else:
            columns.remove(column)
        return table_of(zip(*columns, strict=True))

    def _edited_markers(self, path: str, text: str) -> str:
        """Keep one side or both and delete the markers, or write below them or between them."""
        how = self._random.random()
        has_two_headers = any(has_header(block[0]) for block in BLOCK.finditer(text))
        if how < 0.4 or is_document(path) or has_two_headers:
            side = self._random.choice(["upper", "lower"])
            return BLOCK.sub(lambda block: block[side], text)
        if how < 0.5:
            return text + self._line_in(path, text)
        if how < 0.7:
            block = self._random.choice(list(BLOCK.finditer(text)))
            at = block.end(self._random.choice(["upper", "lower"]))
            return text[:at] + self._line_in(path, text) + text[at:]
        lines = without_base(text).splitlines(keepends=True)
        kept = [line for line in lines if not MARKER.match(line)]
        if is_table(path) and how < 0.95:  # Most people notice that two rows have the same id.
            at = header_in(text).index("id")
            return table_of({row[at]: row for row in cells_in("".join(kept))}.values())
        return "".join(dict.fromkeys(kept))

    def _line_in(self, path: str, text: str) -> str:
        return table_of([self._new_row(header_in(text))]) if is_table(path) else self._line()

    def _new_document(self, path: str) -> dict[str, Any]:
        if self._shape == "records" or path.endswith(".toml"):
            return self.new_records()
        if self._shape == "nested":
            return self._new_tree()
        return {key: [self.new_item(key) for _ in range(4)] for key in (WORDS, STOCK)}

    def new_item(self, key: str, label: str | None = None) -> Any:
        """Return an item for WORDS or STOCK. Two with the same `label` look like one thing."""
        if key == WORDS:
            return f"{label}={self.token()}" if label else self.token()
        names = {"sku": self.token(), "label": label or self.label()}
        return names | {field: self.token() for field in FIELDS}

    def edit_list(self, value: Any, key: str) -> None:
        """Append, insert, edit, delete or move an item in WORDS or STOCK of a document."""
        random, how = self._random, self._random.random()
        items = value[key]
        if random.random() < 0.5 or not items:
            items.append(self.new_item(key))
            return
        at = random.randrange(len(items))
        if how < 0.35:
            items.insert(at, self.new_item(key))
        elif how < 0.65 and key == STOCK:
            items[at][random.choice(FIELDS)] = self.token()
        elif how < 0.65:
            items[at] = self.token()
        elif how < 0.93:
            del items[at]
        else:
            items.insert(random.randrange(len(items)), items.pop(at))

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
