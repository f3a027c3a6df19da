"""Merge a large CSV file, beside `git merge-file` and daff.

Separate edits merge by lines. If they are in adjacent rows, git only reports conflicts, while pyvcs
and daff merge them. daff (https://github.com/paulfitz/daff) does more work, because it compares
cells. It is the Python version from PyPI, and runs only once. In the third row, the sides edit
different cells of the same rows, and both programs are told the key.
"""

from collections.abc import Iterable
from pathlib import Path
from random import Random

from measure import Row, Scale, check, run
from sample_data import record

FILES = "ours.csv", "base.csv", "theirs.csv"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure edits whose lines merge, and edits that need a merge by rows or by cells."""
    return [
        merge(folder, scale, are_adjacent=False),
        merge(folder, scale, are_adjacent=True),
        merge_by_key(folder, scale),
    ]


def merge(folder: Path, scale: Scale, *, are_adjacent: bool) -> Row:
    """Merge a table in which each side changed the price in one of a thousand rows."""
    count = scale.size(100_000)
    ours = set(Random(1).sample(range(0, count, 10), count // 1000))
    theirs = {number + (1 if are_adjacent else 5) for number in ours}
    (folder / "base.csv").write_text(_table(count, edited=set()))
    (folder / "ours.csv").write_text(_table(count, edited=ours))
    (folder / "theirs.csv").write_text(_table(count, edited=theirs))
    expected = _table(count, edited=ours | theirs)
    git_conflicts = len(ours) if are_adjacent else 0

    row = Row(f"merge {count:,} rows of CSV, {'adjacent' if are_adjacent else 'separate'} edits")
    for _ in scale.runs(3):
        merged = row.cpu_time_and_memory("pyvcs", folder, "pyvcs", "merge-file", *FILES)
        check(merged == expected, "pyvcs merged the table wrongly")
        with row.cpu_time("git"):  # Its exit code is the number of conflicts.
            merged = run(folder, "git", "merge-file", "--stdout", *FILES, exit_code=git_conflicts)
        check(are_adjacent or merged == expected, "git merged the table wrongly")
    # daff runs only once, because it takes long.
    command = "daff", "merge", "base.csv", "ours.csv", "theirs.csv"
    merged = row.cpu_time_and_memory("daff", folder, *command)
    check(merged == expected, "daff merged the table wrongly")
    return row


def merge_by_key(folder: Path, scale: Scale) -> Row:
    """Merge a table in which the sides changed the price and the name of the same rows."""
    count = scale.size(100_000)
    rows = set(Random(1).sample(range(count), count // 1000))
    (folder / "base.csv").write_text(_table(count, edited=set()))
    (folder / "ours.csv").write_text(_table(count, edited=rows))
    (folder / "theirs.csv").write_text(_table(count, edited=set(), renamed=rows))
    expected = _table(count, edited=rows, renamed=rows)

    row = Row(f"merge {count:,} rows of CSV by a key, edits of the same rows")
    for _ in scale.runs(3):
        merged = row.cpu_time_and_memory(
            "pyvcs", folder, "pyvcs", "merge-file", "--key", "=id", *FILES
        )
        check(merged == expected, "pyvcs merged the table wrongly")
    command = "daff", "merge", "--id", "id", "base.csv", "ours.csv", "theirs.csv"
    merged = row.cpu_time_and_memory("daff", folder, *command)
    check(merged == expected, "daff merged the table wrongly")
    return row


def _table(count: int, *, edited: set[int], renamed: Iterable[int] = ()) -> str:
    records = [record(number) for number in range(count)]
    for number in edited:
        records[number]["price"] += 1
    for number in renamed:
        records[number]["name"] += " (new)"
    rows = ("{id},{name},{price},{tags[0]},{size[w]}\n".format_map(fields) for fields in records)
    return "id,name,price,tag,width\n" + "".join(rows)
