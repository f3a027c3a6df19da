"""Move and check a history with wide folders and many merges, beside git.

The history is generated. `BENCH_HISTORY=FOLDER make bench W=large_history` takes the current branch
of a git repository instead, which it only reads. Times are CPU times of whole processes.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from large_sync import catch_up, clone_by_path, serve_clone
from packs import megabytes, sizes
from timing import ENVIRONMENT, LONG, PYVCS, QUICK, Contestant, cpu_times, in_turn, row, run
from wide_history import write_wide_history

COMMITS = 200 if QUICK else 4_000
NEW = 8
"""Commits in a small import."""


@dataclass(frozen=True)
class Pair:
    """One history in two bare repositories, `git` and `pyvcs`, in the folder `root`.

    A measurement leaves both as they are, and changes only copies.
    """

    name: str
    root: Path

    @property
    def git(self) -> Path:
        """The repository of git."""
        return self.root / "git"

    @property
    def ours(self) -> Path:
        """The repository of pyvcs."""
        return self.root / "pyvcs"

    def ask_git(self, *words: str) -> str:
        """Return what a git command prints."""
        return subprocess.check_output(
            ["git", *words], cwd=self.git, env=ENVIRONMENT, text=True
        ).strip()

    def remove(self, name: str) -> None:
        """Remove a folder in `root`, if it exists."""
        shutil.rmtree(self.root / name, ignore_errors=True)

    def copy(self, source: str, target: str) -> None:
        """Replace a folder in `root` by a copy of another one."""
        self.remove(target)
        shutil.copytree(self.root / source, self.root / target)

    def compare(
        self,
        work: str,
        *,
        ours: Sequence[str],
        git: Sequence[str],
        before: Callable[[], object] = lambda: None,
        runs: int = 1,
        goal: float | None = None,
    ) -> None:
        """Add a row with the CPU time of a command of each program, which runs in `root`."""
        contestants = [
            Contestant("git", self.root, [["git", *git]], before),
            Contestant("pyvcs", self.root, [[*PYVCS, *ours]], before),
        ]
        found = cpu_times(in_turn(contestants, runs))
        row(f"{self.name}: {work}", {name: found[name] for name in ("pyvcs", "git")}, goal)


def import_all(pair: Pair) -> None:
    """Measure the import that creates our repository, beside a clone, and the space of both."""

    def begin() -> None:
        pair.remove("pyvcs")
        run([*PYVCS, "init", "--bare", "pyvcs"], pair.root)

    pair.compare(
        "import; git clone",
        ours=["git", "import", "git", "pyvcs"],
        git=["clone", "--bare", "--no-local", "git", "copy"],
        before=begin,
    )
    sizes(f"{pair.name}: space", megabytes(pair.ours / "objects"), megabytes(pair.git / "objects"))


def export_all(pair: Pair) -> None:
    """Measure an export, beside git when it packs the same history from scratch."""
    pair.copy("git", "copy")
    pair.compare(
        "export; git repack -adf",
        ours=["-C", "pyvcs", "git", "export", "../exported"],
        git=["-C", "copy", "repack", "-a", "-d", "-f", "--no-write-bitmap-index"],
    )


def fsck(pair: Pair) -> None:
    """Measure a check of all objects."""
    pair.compare("fsck", ours=["-C", "pyvcs", "fsck"], git=["-C", "git", "fsck"], goal=1.0)


def show_by_git_id(pair: Pair) -> None:
    """Measure `show` of an old commit, by its hash in git."""
    commits = pair.ask_git("rev-list", "--no-merges", "HEAD").split()
    show = ["show", commits[len(commits) // 2][:12]]
    pair.compare(
        "show, by git's id", ours=["-C", "pyvcs", *show], git=["-C", "git", *show], runs=LONG
    )


def import_few(pair: Pair) -> None:
    """Measure an import of a few new commits, beside a fetch."""
    tip = pair.ask_git("rev-parse", "HEAD")
    pair.copy("git", "newer")
    newer = f"--git-dir={pair.root / 'newer'}"
    for number in range(1, NEW + 1):  # each undoes a commit
        tip = pair.ask_git(newer, "commit-tree", "-p", tip, "-m", "undo", f"HEAD~{number}^{{tree}}")
    pair.ask_git(newer, "update-ref", "HEAD", tip)

    def restore() -> None:
        pair.copy("pyvcs", "pyvcs copy")
        pair.copy("git", "copy")

    pair.compare(
        f"import of {NEW} commits; git fetch",
        ours=["git", "import", "newer", "pyvcs copy"],
        git=["-C", "copy", "fetch", "../newer", "refs/heads/*:refs/heads/*"],
        before=restore,
        runs=LONG,
    )


MEASUREMENTS: list[Callable[[Pair], None]] = [
    export_all,
    fsck,
    show_by_git_id,
    import_few,
    serve_clone,
    clone_by_path,
    catch_up,
]
"""What follows the import. Each may create folders in `root`, which are removed afterwards."""


def create_git(root: Path) -> Pair:
    """Create the repository of git, as a clone has it."""
    named = os.environ.get("BENCH_HISTORY")
    source = Path(named).expanduser().absolute() if named else root / "wide"
    if not named:
        write_wide_history(source, COMMITS)
    run(["git", "clone", "--bare", "--no-local", "--single-branch", os.fspath(source), "git"], root)
    return Pair(source.stem, root)


def main() -> None:
    """Run all measurements."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
        pair = create_git(Path(name))
        for measure in (import_all, *MEASUREMENTS):
            measure(pair)
            for folder in {*pair.root.iterdir()} - {pair.git, pair.ours}:
                shutil.rmtree(folder)


if __name__ == "__main__":
    main()
