"""Write the measurements as Markdown: first the ratios, then the conditions and all figures."""

import os
import platform
import shutil
import sqlite3
import sys
import tempfile
from datetime import date
from importlib.metadata import version
from pathlib import Path
from statistics import mean, median

from measure import FLOORS, Row, run

PROGRAMS = ("git", "rclone", "syncthing", "minio")
LIBRARIES = (
    "mercurial",
    "dulwich",
    "merge3",
    "dictdiffer",
    "nbdime",
    "loro",
    "pygit2",
    "daff",
    "jsonpatch",
)

PAGE = """\
# Results

A ratio is the time or space of pyvcs, divided by that of the other program.
Less is better: **bold** shows where pyvcs loses.
The last column divides by a [floor](README.md#floors) instead:
only starting Python, parsing, or adding a row to a table.

{ratios}

## This run

`make bench` wrote this page. See [what it measures](README.md).

{conditions}

## All figures

{figures}
"""


def results_page(rows: list[Row], conditions: list[str]) -> str:
    """Return the text of RESULTS.md."""
    return PAGE.format(
        ratios=ratio_table(rows),
        conditions="\n".join(f"- {line}" for line in conditions),
        figures=_figure_table(rows),
    )


def ratio_table(rows: list[Row]) -> str:
    """Return a table with a line for each piece of work, which compares the medians."""
    lines = ["| work | pyvcs | ratios | floor |", "| --- | --- | --- | --- |"]
    for row in rows:
        cost = f"{_rounded(median(row.values['pyvcs']))} {row.unit}"
        if row.peak_mib:
            cost += f", {row.peak_mib['pyvcs']:.0f} MiB of memory"
        ratios = [_ratio(row, name) for name in row.values if name not in ("pyvcs", *FLOORS)]
        floors = [_ratio(row, name) for name in row.values if name in FLOORS]
        lines.append(f"| {row.work} | {cost} | {', '.join(ratios)} | {', '.join(floors)} |")
    return "\n".join(lines)


def describe_versions() -> list[str]:
    """Return lines that name the date, the machine, and the version of each program."""
    here = Path(__file__).parent
    commit = run(here, "sh", "-c", "git rev-parse --short HEAD || echo unknown").strip()
    file_system = run(here, "df", "--output=fstype", tempfile.gettempdir()).split()[-1]
    installed = filter(shutil.which, PROGRAMS)
    return [
        f"{date.today()}, pyvcs at commit {commit}",
        f"pyvcs and its Python peers ran on `{Path(sys.executable).resolve()}`: {sys.version}",
        f"Linux on {platform.machine()}, {os.cpu_count()} cores, data on {file_system}",
        *(run(here, program, "--version").splitlines()[0] for program in installed),
        f"SQLite {sqlite3.sqlite_version}",
        ", ".join(f"{library} {version(library)}" for library in LIBRARIES),
    ]


def describe_effort(elapsed_seconds: float, loads: list[float]) -> list[str]:
    """Return lines that say how long the run took, and how busy the machine was."""
    times = os.times()
    cpu_seconds = times.user + times.system + times.children_user + times.children_system
    lines = [
        f"The run took {elapsed_seconds / 60:.1f} minutes, including the setup of its data.",
        f"It used {cpu_seconds / 60:.1f} minutes of CPU time.",
        f"The load average was {mean(loads):.1f}, between {min(loads):.1f} and {max(loads):.1f}.",
    ]
    cores = os.cpu_count() or 1
    if mean(loads) > cores:
        lines.append("**The machine was busy** with other work: all figures are rough.")
    return lines


def _ratio(row: Row, peer: str) -> str:
    ratio = median(row.values["pyvcs"]) / median(row.values[peer])
    text = f"{_rounded(ratio)} x {peer}"
    is_loss = ratio > 1 and peer not in FLOORS
    return f"**{text}**" if is_loss else text


def _figure_table(rows: list[Row]) -> str:
    lines = [
        "| work | program | median | each run | peak memory |",
        "| --- | --- | --- | --- | --- |",
    ]
    for row in rows:
        for program, values in row.values.items():
            work = row.work if program == "pyvcs" else ""
            cost = f"{_rounded(median(values))} {row.unit}"
            runs = "; ".join(_rounded(value) for value in values)
            memory = f"{row.peak_mib[program]:.0f} MiB" if program in row.peak_mib else ""
            lines.append(f"| {work} | {program} | {cost} | {runs} | {memory} |")
    return "\n".join(lines)


def _rounded(value: float) -> str:
    if value >= 10:
        return f"{value:,.0f}"
    if value >= 1:
        return f"{value:.1f}"
    return f"{value:#.2g}"  # never 0.00, which has no place on the axis of the chart
