"""Read and write the files of a run, without any code of pyvcs: tokens, markers, documents."""

import json
import re
import tomllib
from collections import Counter
from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Any, NamedTuple

import yaml

from pyvcs.objects.kind import Mode

TOKEN = re.compile(r"t\d+q")
MARKER = re.compile(r"^(<{7,}|>{7,}|\|{7,}|'?={7,})( |$)", re.MULTILINE)
"""In a table, the middle marker begins with an apostrophe, and has a label."""
BLOCK = re.compile(
    r"^<{7,}.*\n(?P<upper>(?s:.*?))"
    r"(?:^\|{7,}(?P<base_label>.*)\n(?P<base>(?s:.*?)))?"
    r"^(?:={7,}|'={7,} .*)\n(?P<lower>(?s:.*?))"
    r"^>{7,}.*\n",
    re.MULTILINE,
)
_BASE_LINES = re.compile(r"^\|{7,}.*?^(?='?={7,})", re.MULTILINE | re.DOTALL)

RULES, COUNTER = ".pyvcs.toml", "counter.json"
"""The files of the merge rules and of a counter. No step moves or removes them."""

KEY_RULE = 'version = 1\n[[file]]\npath = "*.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
"""The rules that declare the key of all tables."""

Tokens = frozenset[str]

Row = dict[str, str]
"""The filled cells of a row by their column, or a list item in that form. Each has an "id"."""

ID_FIELDS = ("id", "sku")
"""The fields that identify a record, and that no step edits. pyvcs doesn't know that of a `sku`."""

WORDS, STOCK = "words", "stock"
"""The keys of a list of distinct strings, and of a list of records with a `sku` but no id."""


class File(NamedTuple):
    """A file, or a symlink with its target as `text`. Binary files have a NUL."""

    text: str
    mode: Mode = Mode.FILE


Files = dict[str, File]


def tokens(*values: object) -> Tokens:
    """Return the tokens in texts, files or values of documents."""
    texts = (each if isinstance(each, str) else repr(each) for each in values)
    return frozenset(token for text in texts for token in TOKEN.findall(text))


def token_counts(text: str) -> Counter[str]:
    """Return how often a text has each token. Between markers, it counts at most once."""
    between_markers = tokens(*(block["upper"] + block["lower"] for block in BLOCK.finditer(text)))
    outside: Counter[str] = Counter(TOKEN.findall(BLOCK.sub("", text)))
    return outside | Counter(between_markers)


def without_base(text: str) -> str:
    """Return a text without the lines of the base between its markers."""
    return _BASE_LINES.sub("", text) if "|" in text else text


def is_document(path: str) -> bool:
    return path.endswith((".json", ".yaml", ".toml")) and path != RULES


def is_table(path: str) -> bool:
    return path.endswith(".csv")


def cells_in(text: str) -> list[list[str]]:
    """Return the cells in each line of a table. No cell has a comma or quotes."""
    return [line.split(",") for line in text.splitlines()]


def table_of(lines: Iterable[Iterable[str]]) -> str:
    """Return the text of a table with these cells."""
    return "".join(",".join(cells) + "\n" for cells in lines)


def has_header(text: str) -> bool:
    """Return whether some line of a text is the header of a table."""
    return any("id" in cells for cells in cells_in(text))


def header_in(text: str) -> list[str]:
    """Return the names of the columns, or none if they are between markers."""
    first, *_ = cells_in(BLOCK.sub("", text)) or [[]]
    return first if "id" in first else []


def column_of(name: str) -> str:
    """Return what a column was first called. A renamed `note` has a name like `note-1201`."""
    return name.partition("-")[0]


def rows_in(text: str) -> list[Row]:
    """Return the rows of a table, except those between markers."""
    columns = list(map(column_of, header_in(text)))
    rows = (_row(columns, cells) for cells in cells_in(BLOCK.sub("", text))[1:])
    return [row for row in rows if "id" in row]


def _row(columns: list[str], cells: list[str]) -> Row:
    """Return the cells by column. If a column was kept beside its renamed form, both count."""
    row: Row = {}
    for column, cell in zip(columns, cells, strict=False):
        if cell:
            row[column] = " ".join(sorted([row[column], cell])) if column in row else cell
    return row


def lists_in(document: Any) -> dict[str, list[Row]]:
    """Return the items of WORDS and STOCK as rows, by these keys. Most documents have neither."""
    if not isinstance(document, dict) or STOCK not in document:
        return {}
    words = (word.rpartition("=") for word in document[WORDS])
    return {
        WORDS: [{"id": token, "label": label} for label, _, token in words],
        STOCK: [{"id": record["sku"], **record} for record in document[STOCK]],
    }


@lru_cache(maxsize=1024)
def parse(path: str, text: str) -> Any:
    """Return the value of a document, or None if it is invalid. Copy it before you change it."""
    try:
        if path.endswith(".json"):
            return json.loads(text, object_pairs_hook=_without_duplicates)
        return tomllib.loads(text) if path.endswith(".toml") else yaml.load(text, _StrictLoader)
    except ValueError, yaml.YAMLError:
        return None


def dump(path: str, value: Any) -> str:
    """Return the text of a document. TOML must have the shape of `edits.new_records`."""
    if path.endswith(".json"):
        return json.dumps(value, indent=1) + "\n"
    if path.endswith(".yaml"):
        return yaml.dump(value, Dumper=yaml.CSafeDumper, sort_keys=False)
    lines = [f"tags = {json.dumps(value['tags'])}", "", "[map]", *_members(value["map"])]
    for item in value["items"]:
        lines += ["", "[[items]]", *_members(item)]
    return "\n".join(lines) + "\n"


def value_at(value: Any, pointer: str) -> Any:
    """Return the value at a JSON pointer, or None if there is none."""
    try:
        for step in pointer.split("/")[1:]:
            value = value[int(step) if isinstance(value, list) else step]
    except LookupError, TypeError, ValueError:
        return None
    return value


def all_values(value: Any) -> Iterator[Any]:
    """Yield a value and all values inside it."""
    yield value
    if isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from all_values(inner)


def records_in(document: Any) -> dict[str, Any]:
    """Return the objects with an id at any depth of a document, by their id."""
    objects = (value for value in all_values(document) if isinstance(value, dict))
    return {record[field]: record for record in objects for field in ID_FIELDS if field in record}


def _members(table: dict[str, str]) -> list[str]:
    return [f"{key} = {json.dumps(value)}" for key, value in table.items()]


def _without_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    if len(dict(pairs)) != len(pairs):
        raise ValueError("a key twice")
    return dict(pairs)


class _StrictLoader(yaml.CSafeLoader):
    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> Any:
        _without_duplicates([(str(key.value), None) for key, _ in node.value])
        return super().construct_mapping(node, deep)
