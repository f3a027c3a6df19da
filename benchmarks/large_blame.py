"""Blame each line of a large JSON file and of a large table, beside git.

Most commits add, edit or delete up to five records, and every fiftieth edits a tenth of them. No
commit sorts or reformats the file, which would take pyvcs longer. In the table, pyvcs also looks
for rows that have moved.
"""

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from random import Random
from typing import Any

from long_history import import_into_git
from measure import Row, Scale, check, measure_command_floor, run
from sample_data import WORDS, record

COMMITS = 200
MAX_EDITS = 5
"""How many records one commit adds, edits or deletes, at most."""

BULK_EVERY = 50
"""So often, a commit edits a tenth of all records instead."""

Record = dict[str, Any]


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure `blame` of both files, each in a history of its own."""
    return [
        _measure(folder / "json", scale, "items.json", _as_json, records=8_000),
        _measure(folder / "csv", scale, "items.csv", _as_csv, records=40_000),
    ]


def _measure(
    folder: Path, scale: Scale, name: str, write: Callable[[list[Record]], str], *, records: int
) -> Row:
    commits = scale.size(COMMITS)
    versions = ({name: write(each).encode()} for each in _versions(scale.size(records), commits))
    folder.mkdir()
    import_into_git(folder / "hub.git", versions)
    run(folder, "git", "-C", "hub.git", "repack", "-adfq")  # as on a git host
    trees = {program: folder / program for program in ("pyvcs", "git")}
    for program, tree in trees.items():
        run(folder, program, "clone", "-q", (folder / "hub.git").as_uri(), tree)

    megabytes = (trees["git"] / name).stat().st_size / 1e6
    kind = Path(name).suffix.removeprefix(".").upper()
    row = Row(f"blame {megabytes:.2g} MB of {kind}, {commits} versions")
    for _ in scale.runs(3):
        with row.cpu_time("pyvcs"):
            of_pyvcs = run(trees["pyvcs"], "pyvcs", "blame", name)
        with row.cpu_time("git"):
            of_git = run(trees["git"], "git", "blame", "--root", name)
        check(
            _commits_of_names(of_pyvcs) == _commits_of_names(of_git),
            f"{row.work}: pyvcs and git name different commits",
        )
        measure_command_floor(row)
    return row


def _versions(count: int, commits: int) -> Iterator[list[Record]]:
    """Yield the same list again and again, each time after the edits of one more commit."""
    random = Random(1)
    records = [record(number) for number in range(count)]

    def rename(each: Record) -> None:
        each["name"] = f"thing {' '.join(random.choices(WORDS, k=3))}"

    for commit in range(1, commits + 1):
        yield records
        if commit % BULK_EVERY == BULK_EVERY // 2:
            for each in random.sample(records, len(records) // 10):
                rename(each)
            continue
        for _ in range(random.randint(1, MAX_EDITS)):
            index = random.randrange(len(records))
            match random.choice(["add", "add", "edit", "edit", "delete"]):
                case "add":
                    records.insert(index, record(count))
                    count += 1
                case "edit":
                    rename(records[index])
                case "delete":
                    del records[index]


def _as_json(records: list[Record]) -> str:
    return json.dumps(records, indent=2) + "\n"


def _as_csv(records: list[Record]) -> str:
    rows = (f"{r['id']},{r['name']},{r['price']},{' '.join(r['tags'])}\n" for r in records)
    return "id,name,price,tags\n" + "".join(rows)


def _commits_of_names(blame: str) -> list[str]:
    """Return the short id of the commit for each line with a record's name.

    These lines are unique. For a line such as "}", two correct diffs may disagree.
    """
    commits = [line[:7] for line in blame.splitlines() if "thing " in line]
    check(bool(commits), "blame printed no names")
    return commits
