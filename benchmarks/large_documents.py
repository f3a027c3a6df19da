"""Merge large documents with a few edits.

The records are very regular. `git merge-file` only compares lines. `git-json-merge` parses all
versions, as pyvcs does, but it formats the result anew, so only its value is checked. It is from
https://github.com/jonatanpedersen/git-json-merge.
"""

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import Any

from measure import THREE_PARSES, Row, Scale, check, python_program
from sample_data import record

Records = list[dict[str, Any]]

YAML_RECORD = """\
{id}:
  name: {name}
  price: {price}
  tags:
    - {tags[0]}
    - {tags[1]}
  size:
    w: {size[w]}
    h: {size[h]}
"""
TOML_RECORD = """\
[{id}]
name = "{name}"
price = {price}
tags = ["{tags[0]}", "{tags[1]}"]
size = {{ w = {size[w]}, h = {size[h]} }}

"""


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure each format. The merges of YAML and TOML take long, so they run only once."""
    return [
        merge(folder, scale, "json", _as_json, runs=3),
        merge(folder, scale, "yaml", _as_yaml, runs=1),
        merge(folder, scale, "toml", _as_toml, runs=1),
    ]


def merge(
    folder: Path, scale: Scale, suffix: str, as_text: Callable[[Records], str], *, runs: int
) -> Row:
    """Merge a document in which each side changed the price of one in a thousand records."""
    size = scale.size(5_000_000)
    typical_record = as_text([record(10_000)])
    count = size // len(typical_record)
    edits_of_a_side = max(1, count // 1000)
    edited = Random(1).sample(range(count), 2 * edits_of_a_side)

    base = folder / f"base.{suffix}"
    ours = folder / f"ours.{suffix}"
    theirs = folder / f"theirs.{suffix}"
    base.write_text(as_text(_records(count, edited=[])))
    ours.write_text(as_text(_records(count, edited=edited[:edits_of_a_side])))
    theirs.write_text(as_text(_records(count, edited=edited[edits_of_a_side:])))
    expected = as_text(_records(count, edited=edited))

    row = Row(f"merge {size / 1e6:g} MB of {suffix.upper()}")
    commands = {
        "pyvcs": ["pyvcs", "merge-file", ours.name, base.name, theirs.name],
        "git": ["git", "merge-file", "--stdout", ours.name, base.name, theirs.name],
    }
    for _ in scale.runs(runs):
        for program, command in commands.items():
            merged = row.cpu_time_and_memory(program, folder, *command)
            check(merged == expected, f"{program} merged {ours.name} wrongly")
        if suffix == "json":
            result = folder / "result.json"
            shutil.copy(ours, result)  # It overwrites our version.
            row.cpu_time_and_memory(
                "git-json-merge", folder, "git-json-merge", result, base, theirs
            )
            is_right = json.loads(result.read_text()) == json.loads(expected)
            check(is_right, f"git-json-merge merged {ours.name} wrongly")
    # The floor runs only once, because PyYAML takes very long.
    row.cpu_time_and_memory(THREE_PARSES, folder, *python_program("parse_versions.py"), suffix, "1")
    return row


def _records(count: int, *, edited: list[int]) -> Records:
    records = [record(number) for number in range(count)]
    for number in edited:
        records[number]["price"] += 1
    return records


def _as_json(records: Records) -> str:
    return json.dumps({fields["id"]: fields for fields in records}, indent=2) + "\n"


def _as_yaml(records: Records) -> str:
    return "".join(YAML_RECORD.format_map(fields) for fields in records)


def _as_toml(records: Records) -> str:
    return "".join(TOML_RECORD.format_map(fields) for fields in records)
