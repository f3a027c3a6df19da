"""Clone a git repository, and push and pull single commits: beside git, and beside a pyvcs hub.

The host and the hub are folders on this machine, and their work counts. pyvcs converts each commit,
and keeps git's form of the history beside its own.
"""

import shutil
from pathlib import Path

from long_history import FILES, write_git_history
from measure import Row, Scale, check, run, size_in_kib
from sample_data import text_files

WITH_HUB = "pyvcs with a hub"


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure with a host on this machine, so that its work counts for both programs."""
    commits = scale.size(5_000)
    host = folder / "host.git"
    write_git_history(host, text_files(FILES), commits)
    run(host, "git", "repack", "-adf")  # fast-import finds few deltas
    clone = Row(f"clone {commits:,} commits from a git host")
    space = Row(f"space for {commits:,} commits from a git host", unit="KiB")
    push = Row("push 1 commit to a git host")
    pull = Row("pull 1 commit from a git host")

    for _ in scale.runs(3):
        for program in ("pyvcs", "git"):
            shutil.rmtree(folder / program, ignore_errors=True)
            clone.cpu_time_and_memory(program, folder, program, "clone", host.as_uri(), program)
            space.add(program, size_in_kib(folder / program / f".{program}"))
            log = run(folder / program, program, "log", "--oneline")
            check(len(log.splitlines()) == commits, f"the clone of {program} lacks commits")

    run(folder, "pyvcs", "clone", "--bare", "pyvcs", "hub")
    for name in ("writer", "reader"):
        run(folder, "pyvcs", "clone", "hub", name)
    for number in scale.runs(5):
        _push(push, "pyvcs", folder / "pyvcs", f"a{number}")
        _pull(pull, "git", folder / "git", f"a{number}")
        _push(push, "git", folder / "git", f"b{number}")
        _pull(pull, "pyvcs", folder / "pyvcs", f"b{number}")
        _push(push, WITH_HUB, folder / "writer", f"c{number}")
        _pull(pull, WITH_HUB, folder / "reader", f"c{number}")
    return [clone, space, push, pull]


def _push(row: Row, label: str, clone: Path, new_file: str) -> None:
    program = "pyvcs" if label == WITH_HUB else label
    (clone / new_file).write_text(new_file)
    run(clone, program, "add", new_file)
    run(clone, program, "commit", "-m", f"Add {new_file}")
    row.cpu_time_and_memory(label, clone, program, "push")


def _pull(row: Row, label: str, clone: Path, new_file: str) -> None:
    program = "pyvcs" if label == WITH_HUB else label
    row.cpu_time_and_memory(label, clone, program, "pull")
    check((clone / new_file).exists(), f"{label} did not pull {new_file}")
