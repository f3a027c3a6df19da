"""Merge JSON records from Python, beside nbdime, Loro and dictdiffer.

Each side changes the price of one in a hundred records, and at least one. Ours also appends a
record, and theirs deletes the first. Loro has recorded these edits beforehand, which is not
measured. The others have to find them.

nbdime takes seconds to load. The warm row leaves out all loading of code, but still reads the three
files.
"""

import json
import time
from contextlib import chdir
from copy import deepcopy
from pathlib import Path
from typing import Any

from loro import ExportMode, LoroDoc, LoroList, LoroMap
from measure import THREE_PARSES, Row, Scale, check, python_program, run
from programs.merge_records import MERGE_WITH
from sample_data import record

VERSIONS = ("base.json", "ours.json", "theirs.json")
OUR_PRICE = 1001
THEIR_PRICE = 1002


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure many small merges, and a few larger ones."""
    return [
        merge_list(folder, scale, records=10, merges=scale.size(1_000)),
        merge_list(folder, scale, records=scale.size(1_000), merges=scale.size(10)),
        merge_dict(folder, scale, records=10, merges=scale.size(1_000)),
        merge_dict(folder, scale, records=scale.size(1_000), merges=scale.size(10)),
        merge_warm(folder, scale, records=10, merges=scale.size(1_000)),
    ]


def merge_list(folder: Path, scale: Scale, *, records: int, merges: int) -> Row:
    """Merge a list of records. dictdiffer can't do this, since it matches items by position."""
    row = Row(f"merge {records:,} JSON records, {merges:,} times")
    expected = _write_versions(folder, records)
    for _ in scale.runs(3):
        _measure(row, folder, ["pyvcs", "nbdime", "Loro"], merges, expected)
    return row


def merge_dict(folder: Path, scale: Scale, *, records: int, merges: int) -> Row:
    """Merge the same records in a dict, with their ids as keys."""
    row = Row(f"merge {records:,} JSON records in a dict, {merges:,} times")
    expected = _by_id(_write_versions(folder, records))
    for name in VERSIONS:
        path = folder / name
        path.write_text(json.dumps(_by_id(json.loads(path.read_text()))))
    for _ in scale.runs(3):
        _measure(row, folder, ["pyvcs", "dictdiffer"], merges, expected)
    return row


def merge_warm(folder: Path, scale: Scale, *, records: int, merges: int) -> Row:
    """Measure one merge in a program that has merged before, as a web app would have."""
    row = Row(f"a warm `merge_json` of {records:,} JSON records", unit="µs")
    expected = _write_versions(folder, records)
    with chdir(folder):
        for _ in scale.runs(3):
            for library in ("pyvcs", "nbdime", "Loro"):
                merge = MERGE_WITH[library]
                check(merge() == expected, f"{library} merged the records wrongly")
                started = time.process_time()
                for _ in range(merges):
                    merge()
                row.add(library, 1_000_000 * (time.process_time() - started) / merges)
    return row


def _measure(row: Row, folder: Path, libraries: list[str], merges: int, expected: object) -> None:
    """Start a program for each library, which loads and merges the versions `merges` times."""
    for library in libraries:
        with row.cpu_time(library):
            output = run(folder, *python_program("merge_records.py"), library, str(merges))
        check(json.loads(output) == expected, f"{library} merged the records wrongly")
    with row.cpu_time(THREE_PARSES):
        run(folder, *python_program("parse_versions.py"), "json", str(merges))


def _by_id(records: list[Any]) -> dict[str, Any]:
    return {fields["id"]: fields for fields in records}


def _write_versions(folder: Path, count: int) -> list[Any]:
    """Write the versions as JSON and in Loro's format, and return the correct merge."""
    records = [record(number) for number in range(count)]
    expected = [*deepcopy(records), record(count)]
    base = LoroDoc()
    for index, fields in enumerate(records):
        _insert(base.get_list("records"), index, fields)
    base.commit()

    ours = base.fork()
    for index in range(3, count, 100):
        ours.get_list("records").get(index).container.insert("price", OUR_PRICE)
        expected[index]["price"] = OUR_PRICE
    _insert(ours.get_list("records"), count, record(count))

    theirs = base.fork()
    for index in range(6, count, 100):
        theirs.get_list("records").get(index).container.insert("price", THEIR_PRICE)
        expected[index]["price"] = THEIR_PRICE
    theirs.get_list("records").delete(0, 1)
    del expected[0]

    for side, document in {"base": base, "ours": ours, "theirs": theirs}.items():
        text = json.dumps(document.get_deep_value()["records"], sort_keys=True)
        (folder / f"{side}.json").write_text(text)
    (folder / "ours.loro").write_bytes(ours.export(ExportMode.Snapshot()))
    (folder / "theirs.loro").write_bytes(theirs.export(ExportMode.Updates(base.oplog_vv)))
    return expected


def _insert(parent: LoroList | LoroMap, key: int | str, value: object) -> None:
    """Insert a JSON value as nested containers, so that Loro can merge each part of it."""
    if isinstance(value, dict):
        container = parent.insert_container(key, LoroMap())
        for name, member in value.items():
            _insert(container, name, member)
    elif isinstance(value, list):
        container = parent.insert_container(key, LoroList())
        for index, item in enumerate(value):
            _insert(container, index, item)
    else:
        parent.insert(key, value)
