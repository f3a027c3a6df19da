"""Bring files from a laptop to a desktop, beside git, rclone and Syncthing.

Two folders play the machines, and the CPU time of both counts. pyvcs, git and rclone go through a
third folder, the stick, and start anew for each sync. Two Syncthings talk to each other directly.
They keep running, and their start is not measured.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from measure import Row, Scale, check, run, wait_until
from sample_data import Files, has_files, text_files, write_files
from syncthing import syncthing_pair

FIRST_FILE = {"hello.txt": b"The machines know each other.\n"}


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
            pyvcs -C laptop commit -m hello
            pyvcs -C laptop sync ../stick
            pyvcs clone stick desktop
        """,
        sync="""
            pyvcs -C laptop commit -qm edit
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
    first_sync = Row(f"sync {len(files):,} new files")
    edit = Row(f"sync an edit in 1 of {len(files):,} files")
    for program, scripts in SCRIPTS.items():
        write_files(folder / program / "laptop", FIRST_FILE)
        run(folder / program, "sh", "-ec", scripts.connect)
    write_files(folder / "Syncthing/laptop", FIRST_FILE)

    with syncthing_pair(folder / "Syncthing") as daemons:
        _wait_for_syncthing(folder, FIRST_FILE)
        _measure_sync(first_sync, folder, files, daemons)
        for number in scale.runs(5):
            path = list(files)[number]
            _measure_sync(edit, folder, {path: files[path] + b"one more line\n"}, daemons)
    return [first_sync, edit]


def _measure_sync(row: Row, folder: Path, changes: Files, daemons: Sequence[int]) -> None:
    for program, scripts in SCRIPTS.items():
        write_files(folder / program / "laptop", changes)
        with row.cpu_time(program):
            run(folder / program, "sh", "-ec", scripts.sync)
        check(has_files(folder / program / "desktop", changes), f"{program} did not sync all files")
    with row.cpu_time("Syncthing", daemons=daemons):
        write_files(folder / "Syncthing/laptop", changes)
        _wait_for_syncthing(folder, changes)


def _wait_for_syncthing(folder: Path, files: Files) -> None:
    desktop = folder / "Syncthing/desktop"
    wait_until(lambda: has_files(desktop, files), "Syncthing did not sync all files")
