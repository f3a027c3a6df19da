"""Merge, blame and log a JSON file of wide, nested records without ids, beside git.

git only compares lines, and blames the value's line with `-L`. pyvcs has to recognize each record
by its content. The blamed record is never edited. A commit that edits all records takes pyvcs much
longer.
"""

import json
import shutil
from pathlib import Path
from random import Random
from typing import Any

from measure import Row, Scale, check, measure_command_floor, run
from sample_data import WORDS

FILE = "places.json"
RECORDS = 300
LANGUAGES = 35
EDITS = 20
PROGRAMS = ("pyvcs", "git")
OLDEST_TITLE = "never edited"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the three commands on a history in which each commit edits one record."""
    edits = scale.size(EDITS)
    first_commits = {
        program: _create_history(folder / program, program, scale.size(RECORDS), edits)
        for program in PROGRAMS
    }
    text = (folder / "git" / FILE).read_text()
    line = 1 + text[: text.index(OLDEST_TITLE)].count("\n")
    blamed = {"pyvcs": "--pointer=/1/title", "git": f"-L{line},{line}"}
    merge, blame, log = (
        Row(f"{len(text) / 1e6:.1g} MB of records without ids: {work}")
        for work in ("`merge`, one conflict", "`blame --pointer`", f"`log -p -{edits}`")
    )

    for _ in scale.runs(3):
        for program in PROGRAMS:
            tree = shutil.copytree(folder / program, folder / "copy")
            run(tree, program, "status")  # The copied files are not in the stat cache yet.
            with blame.cpu_time(program):
                output = run(tree, program, "blame", blamed[program], FILE)
            check(first_commits[program][:7] in output, f"{program} blamed another commit")
            with log.cpu_time(program):
                output = run(tree, program, "log", "-p", f"-{edits}", "HEAD~1")
            has_all_edits = all(f'"edit {number}"' in output for number in range(edits))
            check(has_all_edits, f"the log of {program} lacks an edit")
            with merge.cpu_time(program):
                run(tree, program, "merge", "theirs", exit_code=1)
            conflicts = (tree / FILE).read_text().count("<<<<<<<")
            check(conflicts == 1, f"{program} marked {conflicts} conflicts")
            shutil.rmtree(tree)
        measure_command_floor(merge, blame, log)
    return [merge, blame, log]


def _create_history(tree: Path, program: str, count: int, edits: int) -> str:
    """Commit some edits, and then two branches that disagree. Return the first commit's id."""
    random = Random(1)
    records = [_record(random) for _ in range(count)]

    def commit(index: int, title: str) -> None:
        records[index]["title"] = title
        (tree / FILE).write_text(json.dumps(records, indent=2) + "\n")
        run(tree, program, "add", ".")
        run(tree, program, "commit", "-m", "Change a title")

    tree.mkdir()
    run(tree, program, "init")
    commit(1, OLDEST_TITLE)
    first_commit = run(tree, program, "rev-parse", "HEAD").strip()
    for number in range(edits):
        commit(random.randrange(2, count), f"edit {number}")
    run(tree, program, "switch", "-c", "theirs")
    commit(0, "theirs")
    run(tree, program, "switch", "main")
    commit(0, "ours")
    return first_commit


def _record(random: Random) -> dict[str, Any]:
    def words(count: int) -> str:
        return " ".join(random.choices(WORDS, k=count))

    return {
        "title": words(2),
        "region": random.choice(WORDS[:5]),
        "position": [random.randrange(90), random.randrange(180)],
        "translations": {
            f"language{number}": {"long": words(3), "short": words(1)}
            for number in range(LANGUAGES)
        },
    }
