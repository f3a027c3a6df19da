"""Writers that all commit at the same time and then sync with a hub, beside git.

Each writer changes its own document. git pulls, merges two heads and pushes; pyvcs merges the heads
of all writers. Syncing with random peers costs more.
"""

import json
from pathlib import Path

from measure import Row, Scale, check, run
from sample_data import write_files

PROGRAMS = ("pyvcs", "git")
COMMIT = {"pyvcs": "pyvcs commit -Am edit", "git": "git add . && git commit -m edit"}
SYNC = {"pyvcs": "pyvcs sync", "git": "git pull --no-rebase --no-edit && git push"}
CLONE = {"pyvcs": ("pyvcs", "clone"), "git": ("git", "clone", "--no-local")}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the rounds of the writers, and then the clone of a newcomer."""
    writers = [f"writer-{number}" for number in range(scale.size(20))]
    rounds = scale.size(5)
    for program in PROGRAMS:
        _create_hub_and_clones(folder / program, program, writers)

    one_round = Row(f"{len(writers)} writers each commit, and then sync with a hub")
    for version in range(1, rounds + 1):
        for program in PROGRAMS:
            with one_round.cpu_time(program):
                _commit_and_sync(folder / program, program, writers, version)

    clone = Row(f"clone after {rounds} rounds of {len(writers)} writers")
    for number in scale.runs(3):
        for program in PROGRAMS:
            newcomer = folder / program / f"newcomer-{number}"
            with clone.cpu_time(program):
                run(folder / program, *CLONE[program], "hub", newcomer)
            files = {path.name: path.read_bytes() for path in newcomer.glob("*.json")}
            check(files == _documents(writers, rounds), f"{program} lost an edit")
    return [one_round, clone]


def _documents(writers: list[str], version: int) -> dict[str, bytes]:
    return {
        f"{writer}.json": json.dumps({"writer": writer, "version": version}).encode()
        for writer in writers
    }


def _create_hub_and_clones(folder: Path, program: str, writers: list[str]) -> None:
    write_files(folder / "first", _documents(writers, version=0))
    run(folder / "first", program, "init")
    run(folder / "first", "sh", "-c", COMMIT[program])
    run(folder, *CLONE[program], "--bare", "first", "hub")
    for writer in writers:
        run(folder, *CLONE[program], "hub", writer)


def _commit_and_sync(folder: Path, program: str, writers: list[str], version: int) -> None:
    for writer in writers:
        write_files(folder / writer, _documents([writer], version))
        run(folder / writer, "sh", "-c", COMMIT[program])
    for writer in writers:
        run(folder / writer, "sh", "-c", SYNC[program])
