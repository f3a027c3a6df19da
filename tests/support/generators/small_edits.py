"""Three versions of a small file in each format, whose changes are close enough to need guesses."""

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any

from pyvcs.merge import Merged, merge_file
from support.pins.pinned_writers import write_ini, write_json, write_jsonl, write_toml, write_yaml

type Record = dict[str, Any]

WORDS = ("alder", "birch", "cedar", "elm", "fir", "hazel", "larch", "maple", "oak", "pine", "yew")
CHANGES = ("edit", "edit", "add", "add", "replace", "rename", "move", "delete")
LIST_RULES: Sequence[Record] = (
    *[{}] * 5,
    {"identity": "tree"},
    {"identity": "tree", "order": "appended"},
    {"identity": "tree", "order": "appended", "moves": True},
    {"order": "appended"},
    {"order": "free"},
    {"order": "sorted", "sort-by": "tree"},
    {"ordered": True},
)


@dataclass(frozen=True)
class FileCase:
    """The versions of a file, and the `rule` for its list or table, which is at `pointer`."""

    name: str
    texts: Sequence[str]
    pointer: str
    rule: Record

    def merge(self, **more: bool) -> Merged[bytes]:
        """Merge the file. `more` are further keys of its rule, such as `strict`."""
        base, ours, theirs = map(str.encode, self.texts)
        rules = {self.pointer: self.rule | more} if self.rule or more else None
        return merge_file(self.name, base=base, ours=ours, theirs=theirs, rules=rules)


def _record(random: Random, word: str) -> Record:
    return {"tree": word, "site": f"{word} lane", "size": random.randint(1, 3), "owner": "none"}


def _edited(
    random: Random, base: list[Record], writer: str, changes: Sequence[str]
) -> list[Record]:
    """Return the records after one or two of some kinds of `changes`."""
    records = list(base)
    for _ in range(random.randint(1, 2)):
        index = random.choice([random.randrange(len(records)), len(records) - 1])
        unused = [word for word in WORDS if all(word != each["tree"] for each in base + records)]
        new = _record(random, random.choice(unused))
        match random.choice(changes):
            case "edit":
                edits: list[Record] = [{"size": random.randint(4, 9)}, {"owner": writer}]
                records[index] = records[index] | random.choice(edits)
            case "add":
                records.insert(index + 1, new)
            case "replace":
                records[index] = new
            case "rename":
                records[index] = records[index] | {"tree": new["tree"]}
            case "move":
                records.insert(random.randrange(len(records)), records.pop(index))
            case "delete" if len(records) > 1:
                del records[index]
    return records


def _versions(random: Random) -> list[list[Record]]:
    base = [_record(random, word) for word in random.sample(WORDS, random.randint(1, 5))]
    # With few kinds of changes, the sides often do the same kind of thing.
    changes = random.sample(CHANGES, random.choice([1, 2, 3, len(CHANGES)]))
    return [base, _edited(random, base, "ann", changes), _edited(random, base, "bob", changes)]


def _with_id(record: Record) -> Record:
    return {"id": record["tree"], **record}


_ITEMS: Sequence[Callable[[Record], Any]] = (
    dict,
    _with_id,
    lambda record: record["tree"],
    lambda record: record["tree"],
    lambda record: f"{record['tree']}=={record['size']}",
    lambda record: WORDS.index(record["tree"]),
    lambda record: list(record.values()),
)


def _document(name: str, write: Callable[[Any, int], str], random: Random) -> FileCase:
    rule = random.choice(LIST_RULES)
    has_field = "identity" in rule or "sort-by" in rule
    item = random.choice(_ITEMS[:2] if has_field else _ITEMS)
    versions = _versions(random)
    if random.random() < 0.25:  # A migration: either only ours has a field, or only ours lacks it.
        for index in random.choice([[1], [0, 2]]):
            versions[index] = [record | {"age": 1} for record in versions[index]]
    lists = [list(map(item, records)) for records in versions]
    if write is write_jsonl:
        return FileCase(name, [write(items, 0) for items in lists], "", rule)
    style = random.randrange(6)
    return FileCase(name, [write({"trees": items}, style) for items in lists], "/trees", rule)


def _ini(random: Random) -> FileCase:
    values = ({each["tree"]: each for each in records} for records in _versions(random))
    return FileCase("a.ini", [write_ini(value, 0) for value in values], "", {})


def _notebook(random: Random) -> FileCase:
    has_ids = random.choice([True, False])

    def cell(record: Record) -> Record:
        source = "\n".join(f"{key} = {value!r}" for key, value in record.items())
        cell_id = {"id": record["site"].split()[0]} if has_ids else {}
        return {"cell_type": "markdown", **cell_id, "source": source.splitlines(keepends=True)}

    values = ({"cells": list(map(cell, records)), "nbformat": 4} for records in _versions(random))
    return FileCase("a.ipynb", [json.dumps(value, indent=1) for value in values], "", {})


def _lock_of_values(random: Random) -> FileCase:
    def text(records: list[Record]) -> str:
        packages = [{"name": each["tree"], "version": f"{each['size']}.0"} for each in records]
        return write_json({"packages": packages}, 0)

    return FileCase("composer.lock", list(map(text, _versions(random))), "", {})


def _text(name: str, paragraph: str, random: Random) -> FileCase:
    texts = ("".join(map(paragraph.format_map, records)) for records in _versions(random))
    return FileCase(name, list(texts), "", {})


def _table(name: str, key: Record, random: Random) -> FileCase:
    delimiter = "\t" if name.endswith(".tsv") else ","
    old = ["tree", "site", "size", "owner"]
    changes = [old, old, old, old, [*old, "note"], old[:3], ["tree", "size", "site", "owner"]]
    headers = [old, random.choice(changes), random.choice(changes)]

    def text(columns: list[str], records: list[Record], fraction: str) -> str:
        records = [each | {"size": f"{each['size']}{fraction}"} for each in records]
        rows = [[str(each.get(column, "checked")) for column in columns] for each in records]
        return "".join(delimiter.join(row) + "\n" for row in [columns, *rows])

    order = random.choice([{}, {}, {"order": "appended"}, {"order": "free"}])
    versions = _versions(random)
    fractions = random.choice([("", "", ""), (".50", ".5", ".50")])  # A spreadsheet saved ours.
    return FileCase(name, list(map(text, headers, versions, fractions)), "", key | order)


DOCUMENTS: dict[str, Callable[[Random], FileCase]] = {
    "json": partial(_document, "a.json", write_json),
    "jsonl": partial(_document, "a.jsonl", write_jsonl),
    "yaml": partial(_document, "a.yaml", write_yaml),
    "toml": partial(_document, "a.toml", write_toml),
    "ini": _ini,
    "notebook": _notebook,
    "composer.lock": _lock_of_values,
}
TABLES: dict[str, Callable[[Random], FileCase]] = {
    "csv": partial(_table, "a.csv", {}),
    "tsv": partial(_table, "a.tsv", {}),
    "csv with a key": partial(_table, "a.csv", {"identity": "tree"}),
    "tsv with a key": partial(_table, "a.tsv", {"identity": "tree"}),
}
TEXTS: dict[str, Callable[[Random], FileCase]] = {
    "Cargo.lock": partial(
        _text, "Cargo.lock", '\n[[package]]\nname = "{tree}"\nversion = "{size}.0.0"\n'
    ),
    "text": partial(_text, "a.txt", "{tree} is {size} metres high\nand belongs to {owner}\n"),
}
FORMATS = DOCUMENTS | TABLES | TEXTS
