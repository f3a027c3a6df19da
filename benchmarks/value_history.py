"""List the changes of one value in a repository where others save all the time, beside git.

Each commit edits one of many small documents. One in a hundred edits ours, and half of those
change its price. git doesn't parse the document, but searches its diffs for the price's line.

The command is the first one in a new clone, so pyvcs has no cache, and git no commit graph. For
the later `Repository.history`, the program is already running, and others have saved since its
last call. git starts anew, but has a commit graph with changed paths, whose update doesn't count.
"""

import json
import shutil
import time
from collections.abc import Iterator
from pathlib import Path
from random import Random

from long_history import import_into_git
from measure import Row, Scale, check, measure_command_floor, run
from sample_data import Files, record

from pyvcs import Repository

DOCUMENTS = 1_000
FOLDERS = 32
OURS = "0/0.json"
COMMITS_PER_OWN_EDIT = 100
SAVES_BETWEEN_CALLS = 20

LOG = {
    "pyvcs": ("pyvcs", "log", "--format=%s", "--pointer", "/price", OURS),
    "git": ("git", "log", "--format=%s", "--unified=0", "-G", '"price":', "--", OURS),
}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the command in a new clone, and then a program that repeats the query."""
    count = scale.size(20_000)
    hub = folder / "hub.git"
    import_into_git(hub, _commits(count))
    run(folder, "pyvcs", "clone", "-q", hub.as_uri(), "pyvcs")
    run(folder, "git", "clone", "-q", "--no-local", hub, "git")
    expected = [f"Edit {n}" for n in reversed(range(0, count, 2 * COMMITS_PER_OWN_EDIT))]

    first = Row(f"`log --pointer` among {count:,} commits")
    for _ in scale.runs(3):
        for program, command in LOG.items():
            clone = shutil.copytree(folder / program, folder / "copy")
            with first.cpu_time(program):
                output = run(clone, *command)
            check(_edits_in(output) == expected, f"{program} lists other commits")
            shutil.rmtree(clone)
        measure_command_floor(first)

    later = Row(f"a later `Repository.history` of a value among {count:,} commits")
    with Repository.open(folder / "pyvcs") as repository:
        list(repository.history(OURS, "/price"))
        for number in scale.runs(3):
            for other in range(1, 1 + SAVES_BETWEEN_CALLS):
                content = _document(other, name=f"saved {number}")
                repository.save({_path(other): content}, "Save", onto="main")
            run(folder / "pyvcs", "pyvcs", "push", "-q")
            run(folder / "git", "git", "pull", "-q", "--ff-only")
            run(folder / "git", "git", "commit-graph", "write", "--reachable", "--changed-paths")
            started = time.process_time()
            listed = [commit.message for commit, _ in repository.history(OURS, "/price")]
            later.add("pyvcs", 1000 * (time.process_time() - started))
            check([each.strip() for each in listed] == expected, "pyvcs lists other commits")
            with later.cpu_time("git"):
                output = run(folder / "git", *LOG["git"])
            check(_edits_in(output) == expected, "git lists other commits")
    return [first, later]


def _edits_in(output: str) -> list[str]:
    """Return the subjects of a log, without the old and new values that follow each."""
    return [line for line in output.splitlines() if line.startswith("Edit ")]


def _commits(count: int) -> Iterator[Files]:
    random = Random(1)
    yield {_path(number): _document(number) for number in range(DOCUMENTS)}
    for edit in range(1, count):
        if edit % COMMITS_PER_OWN_EDIT == 0:
            price = edit // (2 * COMMITS_PER_OWN_EDIT)
            yield {OURS: _document(0, name=f"edit {edit}", price=price)}
        else:
            number = random.randrange(1, DOCUMENTS)
            yield {_path(number): _document(number, name=f"edit {edit}")}


def _path(number: int) -> str:
    return f"{number % FOLDERS}/{number}.json"


def _document(number: int, **fields: object) -> bytes:
    return json.dumps(record(number) | fields, indent=2).encode()
