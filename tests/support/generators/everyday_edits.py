"""Draw a small table or document, and two sides that each make one or two everyday edits.

Both sides tend to work on the same row or item, so that git often stops. Ids never change.
"""

import json
import re
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass
from random import Random
from typing import Any

type Record = dict[str, str]


@dataclass(frozen=True)
class DrawnMerge:
    """The name of a file, its base, ours and theirs, and the rule for the list at `pointer`."""

    name: str
    texts: tuple[str, ...]
    pointer: str
    rule: dict[str, str]


def _word(random: Random) -> str:
    return "".join(random.choices("abdeiklmnorstu", k=8))


def _cell(random: Random, column: str) -> str:
    if column.lower() == "price":
        return f"{random.randint(1, 60)}{random.choice(['', '.10', '.50', '.25'])}"
    return random.choice(["", "ok", _word(random)]) if column == "note" else _word(random)


def _record(random: Random, columns: list[str]) -> Record:
    return {column: _cell(random, column) for column in columns}


def _saved(cell: str) -> str:
    """Return a cell as pandas writes it: 3.1 for 3.10, and 3.0 for 3."""
    return str(float(cell)) if cell[:1].isdigit() else cell


def _edit_rows(random: Random, rows: list[Record], columns: list[str], favourite: int) -> None:
    index = min(favourite, len(rows) - 1) if random.random() < 0.6 else random.randrange(len(rows))
    column = random.choice([name for name in columns if name != "id"])
    match random.choice(["edit", "edit", "save", "insert", "append", "delete", "move", "sort"]):
        case "edit":
            rows[index][column] = _cell(random, column)
        case "save":
            rows[:] = [{name: _saved(cell) for name, cell in row.items()} for row in rows]
        case "insert":
            rows.insert(index, _record(random, columns))
        case "append":
            rows.append(_record(random, columns))
        case "delete":
            del rows[index]
        case "move":
            rows.insert(random.randrange(len(rows)), rows.pop(index))
        case "sort":
            rows.sort(key=lambda row: row[column])


def _edit_columns(random: Random, rows: list[Record], columns: list[str]) -> None:
    old = random.choice([name for name in columns if name != "id"])
    match random.choice(["move", "move", "drop", "add", "rename"]):
        case "move":
            columns.remove(old)
            columns.insert(random.randint(0, len(columns)), old)
        case "drop" if len(columns) > 2:
            columns.remove(old)
        case "add":
            columns.insert(random.randint(1, len(columns)), new := _word(random))
            for row in rows:
                row[new] = _word(random)
        case "rename":
            columns[columns.index(old)] = old.upper()
            for row in rows:
                row[old.upper()] = row[old]


def _rule(random: Random, *, may_have_key: bool) -> dict[str, str]:
    key = {"identity": "id"} if may_have_key and random.random() < 0.4 else {}
    return key | ({"order": "free"} if random.random() < 0.2 else {})


def drawn_table(random: Random) -> DrawnMerge:
    """Draw the merge of a table, which may have a title above its header."""
    names = ["id", *random.sample(["who", "price", "note"], random.randint(2, 3))]
    base = [_record(random, names) for _ in range(random.randint(3, 6))]
    title = random.choice(["", "", "", "", "Staff{commas}\n", "# as of May, 2026\n"])
    favourite = random.randrange(len(base))

    def after(edits: int) -> str:
        rows, columns = deepcopy(base), list(names)
        for _ in range(edits):
            if random.random() < 0.3:
                _edit_columns(random, rows, columns)
            else:
                _edit_rows(random, rows, columns, favourite)
        lines = [columns, *([row[column] for column in columns] for row in rows)]
        body = "".join(",".join(cells) + "\n" for cells in lines)
        return title.format(commas="," * (len(columns) - 1)) + body

    texts = after(0), after(random.randint(1, 2)), after(random.randint(1, 2))
    return DrawnMerge("a.csv", texts, "", _rule(random, may_have_key=not title))


def drawn_document(random: Random) -> DrawnMerge:
    """Draw the merge of a document with a list of records, a list of strings, or a map."""
    fields = ["id", "who", "price"]
    base = [_record(random, fields) for _ in range(random.randint(3, 6))]
    shape, syntax = (
        random.choice(["records", "records", "strings", "map"]),
        random.choice(_SYNTAXES),
    )
    favourite = random.randrange(len(base))

    def after(edits: int) -> str:
        rows = deepcopy(base)
        for _ in range(edits):
            _edit_rows(random, rows, fields, favourite)
        shapes = {
            "records": rows,
            "strings": [row["who"] for row in rows],
            "map": {row["id"]: row["price"] for row in rows},
        }
        return re.sub(r'"([\d.]+)"', r"\1", _WRITERS[syntax](shapes[shape]))

    texts = after(0), after(random.randint(1, 2)), after(random.randint(1, 2))
    rule = {} if shape == "map" else _rule(random, may_have_key=shape == "records")
    return DrawnMerge(f"a.{syntax}", texts, "/items", rule)


def _json(items: Any) -> str:
    return json.dumps({"items": items}, indent=1) + "\n"


def _yaml(items: Any) -> str:
    def block(value: Any, indent: str) -> str:
        if isinstance(value, str):
            return f"{value}\n"
        return indent.join(f"{key}: {member}\n" for key, member in value.items())

    if isinstance(items, dict):
        return "items:\n  " + block(items, "  ")
    return "items:\n" + "".join(f"  - {block(item, '    ')}" for item in items)


def _toml(items: Any) -> str:
    def pairs(table: Record) -> str:
        return "".join(f'{key} = "{value}"\n' for key, value in table.items())

    if isinstance(items, dict):
        return f"[items]\n{pairs(items)}"
    if isinstance(items[0], dict):
        return "\n".join(f"[[items]]\n{pairs(record)}" for record in items)
    return "items = [\n" + "".join(f'  "{item}",\n' for item in items) + "]\n"


_WRITERS: dict[str, Callable[[Any], str]] = {"json": _json, "yaml": _yaml, "toml": _toml}
_SYNTAXES = list(_WRITERS)
