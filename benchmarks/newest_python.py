"""`status` and `commit` on the newest Python, where pyvcs imports lazily, beside Mercurial."""

from __future__ import annotations

import os
from pathlib import Path
from unittest.mock import patch

from commands import MERCURIAL, PYVCS, status_and_commit
from measure import IMPORT_CLICK, Row, Scale, run
from sample_data import text_files, write_files

PROGRAMS = Path(__file__).parents[1] / "build/newest/bin"
"""`make bench` installs pyvcs and Mercurial here."""

TOOLS = (PYVCS, MERCURIAL)


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the same work as `commands` does, with the programs of the newest Python."""
    files = text_files(scale.size(10_000))
    with patch.dict(os.environ, PATH=f"{PROGRAMS}{os.pathsep}{os.environ['PATH']}"):
        for tool in TOOLS:
            write_files(folder / tool.name, files)
            for command in (tool.init, tool.commit_new_files, tool.gc):
                run(folder / tool.name, "sh", "-c", command)
        rows = status_and_commit(folder, scale, files, TOOLS)
    python = run(folder, PROGRAMS / "python", "--version").strip()
    for row in rows:
        del row.values[IMPORT_CLICK]  # That floor ran on the other Python.
        row.work += f", on {python}"
    return rows
