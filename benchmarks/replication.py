"""Bring files from a laptop to a desktop, beside git, rclone and Syncthing.

Two folders play the machines, and the CPU time of both counts. The commands of pyvcs, git and
rclone go through a third folder, the stick, and start anew for each sync.

Syncthing keeps running, so it is compared with a running `pyvcs watch`. The start of these daemons
is not measured. Two watchers go through a stick, and two Syncthings talk to each other directly.

The daemons of both folders count, from the change until it has arrived. Both programs wait for
about a second after a change: that is the default of `watch`, while Syncthing's would be ten.
rclone and Syncthing keep no history.
"""

import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path

from measure import Row, Scale, check, daemon, run, wait_until
from sample_data import Files, has_files, text_files, write_files
from syncthing import syncthings

FIRST_FILE = {"hello.txt": b"The machines know each other.\n"}
FIRST_EDIT = {"hello.txt": b"The machines know each other, and notice edits.\n"}

REST_MS = 3_000
"""How long the daemons get to finish their work after an edit has arrived."""

WATCH = ["pyvcs", "watch", "../stick"]


@dataclass(frozen=True)
class Scripts:
    """The shell scripts that connect the two machines, and that bring changes to the desktop."""

    connect: str
    sync: str


SCRIPTS = {
    "pyvcs": Scripts(
        connect="""
            pyvcs init --folder stick
            pyvcs init laptop
            pyvcs -C laptop commit -Am hello
            pyvcs -C laptop sync ../stick
            pyvcs clone stick desktop
        """,
        sync="""
            pyvcs -C laptop commit -qAm edit
            pyvcs -C laptop sync -q ../stick
            pyvcs -C desktop sync -q
        """,
    ),
    "git": Scripts(
        connect="""
            git init --bare stick
            git init laptop
            git -C laptop add .
            git -C laptop commit -m hello
            git -C laptop push ../stick main
            git clone stick desktop
        """,
        sync="""
            git -C laptop add .
            git -C laptop commit -qm edit
            git -C laptop push -q ../stick main
            git -C desktop pull -q
        """,
    ),
    "rclone": Scripts(
        connect="rclone sync laptop stick; rclone sync stick desktop",
        sync="rclone sync laptop stick; rclone sync stick desktop",
    ),
}


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the first sync of many files, and then the syncs of single edits."""
    files = text_files(scale.size(2_000))
    edited_paths = [list(files)[number] for number in scale.runs(5)]
    edits = [{path: files[path] + b"one more line\n"} for path in edited_paths]
    return [
        *with_commands(folder / "commands", files, edits),
        *with_daemons(folder / "daemons", files, edits),
    ]


def watched_edit(folder: Path, scale: Scale) -> list[Row]:
    """Measure single edits in a large folder, with a pause after each.

    The daemons count until three seconds after the arrival.
    """
    files = text_files(scale.size(20_000))
    cost = Row(f"a watched edit in 1 of {len(files):,} files")
    delay = Row(f"{cost.work}, elapsed time")
    for program, start_pair in {"pyvcs": _watcher_pair, "Syncthing": _syncthing_pair}.items():
        machines = folder / program
        write_files(machines / "laptop", files)
        with start_pair(machines) as daemons:
            _wait_for_arrival(machines, files)
            for warm_up in (FIRST_FILE, FIRST_EDIT):
                _change_and_wait(machines, warm_up)
                time.sleep(scale.size(REST_MS) / 1000)
            for number in scale.runs(5):
                path = list(files)[number]
                with cost.cpu_time(program, daemons=daemons):
                    start = time.monotonic()
                    _change_and_wait(machines, {path: files[path] + b"one more line\n"})
                    delay.add(program, 1000 * (time.monotonic() - start))
                    time.sleep(scale.size(REST_MS) / 1000)
    return [cost, delay]


def with_commands(folder: Path, files: Files, edits: list[Files]) -> list[Row]:
    """Run the commands of each program after each change."""
    first_sync, later_sync = _rows(files)
    for program, scripts in SCRIPTS.items():
        write_files(folder / program / "laptop", FIRST_FILE)
        run(folder / program, "sh", "-ec", scripts.connect)
    _measure_commands(first_sync, folder, files)
    for edit in edits:
        _measure_commands(later_sync, folder, edit)
    return [first_sync, later_sync]


def with_daemons(folder: Path, files: Files, edits: list[Files]) -> list[Row]:
    """Let the daemons of each program notice the changes, and count until these have arrived.

    Each change follows as soon as the last one has arrived. So what a daemon does afterwards, such
    as scanning the files that it wrote, counts for the next change.
    """
    first_sync, later_sync = _rows(files, suffix=", with `watch`")
    for program, start_pair in {"pyvcs": _watcher_pair, "Syncthing": _syncthing_pair}.items():
        machines = folder / program
        write_files(machines / "laptop", FIRST_FILE)
        with start_pair(machines) as daemons:
            _wait_for_arrival(machines, FIRST_FILE)
            _change_and_wait(machines, FIRST_EDIT)  # Now both daemons are surely running.
            with first_sync.cpu_time(program, daemons=daemons):
                _change_and_wait(machines, files)
            for edit in edits:
                with later_sync.cpu_time(program, daemons=daemons):
                    _change_and_wait(machines, edit)
    return [first_sync, later_sync]


def _rows(files: Files, suffix: str = "") -> tuple[Row, Row]:
    return (
        Row(f"sync {len(files):,} new files{suffix}"),
        Row(f"sync an edit in 1 of {len(files):,} files{suffix}"),
    )


def _measure_commands(row: Row, folder: Path, changes: Files) -> None:
    for program, scripts in SCRIPTS.items():
        write_files(folder / program / "laptop", changes)
        with row.cpu_time(program):
            run(folder / program, "sh", "-ec", scripts.sync)
        check(has_files(folder / program / "desktop", changes), f"{program} did not sync all files")


@contextmanager
def _watcher_pair(folder: Path) -> Iterator[list[int]]:
    """Keep `laptop` and `desktop` in `folder` in sync, and yield the ids of both processes."""
    run(folder, "sh", "-ec", SCRIPTS["pyvcs"].connect)
    with (
        daemon(folder / "laptop", *WATCH) as laptop_process,
        daemon(folder / "desktop", *WATCH) as desktop_process,
    ):
        yield [laptop_process, desktop_process]


def _syncthing_pair(folder: Path) -> AbstractContextManager[list[int]]:
    return syncthings([folder / "laptop", folder / "desktop"])


def _change_and_wait(machines: Path, changes: Files) -> None:
    write_files(machines / "laptop", changes)
    _wait_for_arrival(machines, changes)


def _wait_for_arrival(machines: Path, files: Files) -> None:
    problem = f"{machines.name} did not sync all files"
    wait_until(lambda: has_files(machines / "desktop", files), problem)
