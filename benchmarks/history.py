"""Clone and read a history that grew commit by commit, beside git.

git clones with `--no-local`, so that it verifies each object, as pyvcs does. Before `gc`, git has
many loose objects. The space counts all of pyvcs's repository, and only the objects of git's.
"""

import shutil
from pathlib import Path
from random import Random

from measure import Row, Scale, check, measure_command_floor, run, size_in_kib
from sample_data import Files, has_files, text_files, text_line, write_files

from pyvcs import Repository

PROGRAMS = ("pyvcs", "git")
STORES = {"pyvcs": "pyvcs", "git": "git/.git/objects"}
CLONE_COMMANDS = {
    "pyvcs": ["pyvcs", "clone", "-q"],
    "git": ["git", "clone", "-q", "--no-local"],  # or git would link the files, and verify nothing
}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the history as it has grown, and again after a gc."""
    commits = scale.size(5_000)
    files = grow_histories(folder, commits)
    clone_as_grown = Row(f"clone {commits:,} commits")
    clone_after_gc = Row(f"clone {commits:,} commits, after `gc`")
    log = Row(f"log of {commits:,} commits")
    space = Row(f"space for {commits:,} commits, after `gc`", unit="KiB")

    for _ in scale.runs(3):
        for program in PROGRAMS:
            _measure_clone(clone_as_grown, program, folder, files, commits)
    for program in PROGRAMS:
        run(folder / program, program, "gc")
        space.add(program, size_in_kib(folder / STORES[program]))
    for _ in scale.runs(3):
        for program in PROGRAMS:
            _measure_clone(clone_after_gc, program, folder, files, commits)
            with log.cpu_time(program):
                _check_log(program, folder / program, commits)
        measure_command_floor(clone_as_grown, clone_after_gc, log)
    return [clone_as_grown, clone_after_gc, log, space]


def grow_histories(folder: Path, commits: int) -> Files:
    """Make the same commits in pyvcs and in git, and return the files of the last one.

    Each commit changes one line in one of 500 files. Both programs repack when they see fit.
    """
    random = Random(1)
    files = text_files(500)
    repository = Repository.init(folder / "pyvcs", bare=True)
    repository.save(files, "add")
    git_tree = folder / "git"
    write_files(git_tree, files)
    run(git_tree, "git", "init")
    run(git_tree, "git", "add", ".")
    run(git_tree, "git", "commit", "-qm", "add")

    for path in random.choices(list(files), k=commits - 1):
        lines = files[path].splitlines(keepends=True)
        lines[random.randrange(len(lines))] = text_line(random)
        files[path] = b"".join(lines)
        repository.save({path: files[path]}, f"Edit {path}", onto="main")
        (git_tree / path).write_bytes(files[path])
        run(git_tree, "git", "commit", "-qam", f"Edit {path}")
    return files


def _measure_clone(row: Row, program: str, folder: Path, files: Files, commits: int) -> None:
    clone = folder / "clone"
    with row.cpu_time(program):
        run(folder, *CLONE_COMMANDS[program], folder / program, clone)
    check(has_files(clone, files), f"the clone of {program} has wrong files")
    _check_log(program, clone, commits)
    shutil.rmtree(clone)


def _check_log(program: str, repository: Path, commits: int) -> None:
    lines = run(repository, program, "log", "--oneline").splitlines()
    check(len(lines) == commits, f"{program} lists {len(lines)} of {commits} commits")
