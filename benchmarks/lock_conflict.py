"""Merge a lock file with conflicts, look at the status, and take their side, beside git.

git parses nothing, and takes their whole file. pyvcs takes only the values in conflict.
"""

import shutil
from hashlib import sha256
from pathlib import Path

from measure import Row, Scale, check, measure_command_floor, run
from sample_data import Files, has_files, write_files

LOCK_FILE = "pnpm-lock.yaml"
CONFLICTS = 10
PACKAGE = """
  package{number}@1.0.0:
    resolution: {{integrity: sha256-{checksum}}}
    engines: {{node: '>=18'}}
    dependencies:
      package{dependency}: 1.0.0
"""
TAKE_THEIRS = {
    "pyvcs": [["resolve", "--theirs", LOCK_FILE]],
    "git": [["checkout", "--theirs", LOCK_FILE], ["add", LOCK_FILE]],
}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the three commands on a file in which both sides changed the same checksums."""
    size = scale.size(500_000)
    count = size // len(_package(1000, "base"))
    merge, status, resolve = (
        Row(f"{size // 1000} KB of YAML in conflict: `{command}`")
        for command in ("merge", "status", "resolve")
    )
    for program in TAKE_THEIRS:
        _create_branches(folder / program, program, count)
    theirs = _lock_file(count, "theirs")

    for _ in scale.runs(3):
        for program, commands in TAKE_THEIRS.items():
            tree = shutil.copytree(folder / program, folder / "copy")
            run(tree, program, "status")  # The copied files are not in the stat cache yet.
            with merge.cpu_time(program):
                run(tree, program, "merge", "theirs", exit_code=1)
            check("<<<<<<<" in (tree / LOCK_FILE).read_text(), f"{program} wrote no markers")
            with status.cpu_time(program):
                output = run(tree, program, "status")
            check(LOCK_FILE in output, f"the status of {program} lacks the lock file")
            with resolve.cpu_time(program):
                for arguments in commands:
                    run(tree, program, *arguments)
            check(has_files(tree, theirs), f"{program} did not take their side")
            shutil.rmtree(tree)
        measure_command_floor(merge, status, resolve)
    return [merge, status, resolve]


def _create_branches(tree: Path, program: str, count: int) -> None:
    def commit(side: str) -> None:
        write_files(tree, _lock_file(count, side))
        run(tree, program, "add", ".")
        run(tree, program, "commit", "-m", side)

    tree.mkdir()
    run(tree, program, "init")
    commit("base")
    run(tree, program, "switch", "-c", "theirs")
    commit("theirs")
    run(tree, program, "switch", "main")
    commit("ours")


def _lock_file(count: int, side: str) -> Files:
    edited = {count * index // CONFLICTS for index in range(CONFLICTS)}
    packages = (_package(number, side if number in edited else "base") for number in range(count))
    return {LOCK_FILE: ("lockfileVersion: '9.0'\n\npackages:\n" + "".join(packages)).encode()}


def _package(number: int, side: str) -> str:
    checksum = sha256(f"{number} {side}".encode()).hexdigest()
    return PACKAGE.format(number=number, checksum=checksum, dependency=number // 2)
