"""Compare a first commit of many small files, and everyday commands, with other programs.

All start with the same generated files and warm caches. Times are those of whole processes, for all
commands that a program needs.
"""

from __future__ import annotations

import tempfile
from functools import partial
from pathlib import Path

from programs import edit_one, first_commits, installed, make_files, size, tune, turns
from timing import QUICK, Contestant, Times, in_turn, row, run

FILES = 600 if QUICK else 10_000


def first_commit(root: Path, files: Path) -> None:
    """Measure the first commit of all files. The other functions use the repositories in `root`."""
    contestants = first_commits(root, files, installed(), turns)
    row(f"first commit, {FILES:,} small files", in_turn(contestants), 1.0)


def store_bytes(root: Path) -> None:
    """Measure the size of each store on disk; for git, also without packing."""
    folders = {"pyvcs": ".pyvcs", "git loose": ".git", "hg": ".hg", "brz": ".bzr"}
    sizes = {
        name: size(root / name.split()[0] / folder)
        for name, folder in folders.items()
        if (root / name.split()[0] / folder).exists()
    }
    fossil = root / "fossil" / ".store.fossil"
    if fossil.exists():
        sizes["fossil"] = fossil.stat().st_size
    run(["git", "gc", "-q"], root / "git")
    sizes["git"] = size(root / "git" / ".git")
    found = {name: Times(wall=[value / 1e6]) for name, value in sizes.items()}
    row(f"bytes in the store, {FILES:,} small files", found, 1.0, unit="MB")


def daily(root: Path) -> None:
    """Measure status and a small commit. These are short commands, so the goal is Mercurial."""
    there = {name: it for name, it in installed().items() if (root / name).exists()}
    goal = 1.0 if "hg" in there else None
    if "git tuned" in there:
        tune(root / "git tuned")
    status = [
        Contestant(name, root / name, [it.status], most=turns(name)) for name, it in there.items()
    ]
    row(f"status, {FILES:,} files, nothing changed", in_turn(status), goal, beside=["hg"])
    commit = [
        Contestant(name, root / name, it.again, partial(edit_one, root / name), turns(name))
        for name, it in there.items()
    ]
    row(f"commit of 1 of {FILES:,} files", in_turn(commit), goal, beside=["hg"])


def main() -> None:
    """Run all measurements."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
        top = Path(name)
        files = top / "files"
        make_files(files, FILES)
        root = top / "small"
        root.mkdir()
        first_commit(root, files)
        store_bytes(root)
        daily(root)


if __name__ == "__main__":
    main()
