"""The size of a document's history compared with git, with and without a gc."""

from __future__ import annotations

import json
import os
import random
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from timing import PYVCS, QUICK, Times, row, run

from pyvcs.objects.commit import Identity
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.replica import Replica

EDITS = (50,) if QUICK else (1_000, 10_000)
ADA = Identity("Ada", "ada@example.org")


def megabytes(folder: Path) -> float:
    """Return the size of the packs and other objects in a folder."""
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file()) / 1e6


def sizes(label: str, ours: float, git: float, goal: float | None = None) -> None:
    """Add a row with sizes."""
    found = {"pyvcs": Times(wall=[ours]), "git": Times(wall=[git])}
    row(label, found, goal, unit="MB")


def versions(edits: int) -> Iterator[bytes]:
    """Yield versions of a document of about 130 KB. One value changes each time."""
    rng = random.Random(1)
    keys = [f"{number:04}" for number in range(1300)]
    rows = {key: {"name": rng.randbytes(20).hex(), "value": rng.random()} for key in keys}
    for _ in range(edits):
        rows[rng.choice(keys)]["value"] = rng.random()
        yield json.dumps(rows, indent=1).encode()


def document(root: Path, edits: int) -> None:
    """Commit the same edits of a document with both programs, one by one."""
    ours = Replica.init(os.fspath(root / "pyvcs"), bare=True)
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", root / "git"], check=True)
    command = ["git", "-C", os.fspath(root / "git"), "fast-import", "--quiet"]
    with subprocess.Popen(command, stdin=subprocess.PIPE) as git:
        assert git.stdin is not None
        for number, content in enumerate(versions(edits)):
            commit_changes(ours, "edit", {"data.json": content}, author=ADA)
            head = b"commit refs/heads/main\ncommitter A <a> %d +0000\ndata 4\nedit\n" % number
            git.stdin.write(head + b"M 100644 inline data.json\ndata %d\n" % len(content))
            git.stdin.write(content + b"\n")
    if git.returncode:
        raise RuntimeError(f"git fast-import exited with {git.returncode}")
    run(["git", "gc", "-q"], root / "git")
    git_size = megabytes(root / "git" / "objects")
    sizes(f"document, {edits:,} edits", megabytes(root / "pyvcs" / "objects"), git_size, 2.0)
    run([*PYVCS, "gc"], root / "pyvcs")
    after = megabytes(root / "pyvcs" / "objects")
    sizes(f"document, {edits:,} edits, after gc", after, git_size, 1.0)


def main() -> None:
    """Measure short and long histories of the document."""
    for edits in EDITS:
        with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
            document(Path(name), edits)


if __name__ == "__main__":
    main()
