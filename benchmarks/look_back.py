"""Real histories, beside git: sizes, a clone over HTTP, looking back, and gc.

Needs a folder with git repositories: `BENCH_HISTORIES=DIR make bench W=look_back`. Times are CPU
times of whole processes.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from functools import partial
from pathlib import Path, PurePosixPath

from packs import megabytes, sizes
from sync import fetch_git
from timing import LONG, PYVCS, Contestant, Times, cpu_times, in_turn, row, run

from pyvcs.replica import Replica
from pyvcs.sync.client import Client
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transports.http import HttpTransport

REPACK = ["git", "repack", "-a", "-d", "-f", "-q"]


def said(repository: Path, *words: str) -> list[str]:
    """The lines that git prints."""
    command = ["git", "-C", os.fspath(repository), *words]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()


def busiest_file(repository: Path, older: str) -> str:
    """The file that the last 2,000 commits changed most often, and that both commits have."""
    both = (said(repository, "ls-tree", "-r", "--name-only", rev) for rev in (older, "HEAD"))
    here = set.intersection(*map(set, both))
    changed = said(repository, "log", "-n", "2000", "--format=", "--name-only")
    return Counter(path for path in changed if path in here).most_common(1)[0][0]


def look_back(folder: Path, git: Path) -> None:
    """Ask both programs about the past. Git has the history as it was given to us."""
    tags = said(git, "tag", "--merged", "HEAD", "--sort=creatordate")
    older, newer = (tags[len(tags) * 3 // 4], tags[-1]) if tags else ("HEAD~100", "HEAD")
    path = busiest_file(git, older)
    text = PurePosixPath(path).stem
    log = ("log", "--oneline")
    diff, stat = ["diff", older, newer, "--stat"], [*log, "--stat", "-n", "1000"]
    rows: dict[str, tuple[list[str], list[str]]] = {
        "an old file": (["cat", f"{older}:{path}"], ["show", f"{older}:{path}"]),
        f"log -- {path}": ([*log, "--", path], [*log, "--follow", "--", path]),
        f"log -S {text}": ([*log, "-S", text], [*log, "-S", text]),
        f"grep {text}": (["grep", "HEAD", text], ["grep", text, "HEAD"]),
        f"blame {path}": (["blame", path], ["blame", path]),
        f"diff {older} {newer} --stat": (diff, diff),
        "log --stat -n 1000": (stat, stat),
    }
    for command, (ours, theirs) in rows.items():
        found = beside([ours, theirs], folder, git)
        row(f"{git.stem}: {command}"[:45], cpu_times(found))


def beside(commands: list[list[str]], folder: Path, git: Path) -> dict[str, Times]:
    """The same question to both programs, in turn."""
    ours, theirs = commands
    return in_turn(
        [
            Contestant("pyvcs", folder, [[*PYVCS, *ours]]),
            Contestant("git", git, [["git", "--no-pager", *theirs]]),
        ]
    )


def clone_bytes(root: Path, name: str) -> None:
    """Clone both over the network. Git uses a pipe: over HTTP, it sends the same and headers."""
    command = [*PYVCS, "serve", "--http", "127.0.0.1:0", "--public-read", os.fspath(root / "pyvcs")]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
    ) as server:
        assert server.stdout is not None
        here = Replica.init(os.fspath(root / "clone"), bare=True)
        with HttpTransport(server.stdout.readline().strip(), None) as transport:
            client = Client(here, transport, SyncOptions(push=False))
            client.run()
        server.terminate()
    git = root / "git-clone"
    run(["git", "init", "-q", "--bare", os.fspath(git)], root)
    run(["git", "remote", "add", "origin", os.fspath(root / "git")], git)
    received = fetch_git(git, root)[1]
    sizes(f"{name}: clone over HTTP", client.session.received_bytes / 1e6, received / 1e6, 1.1)


def put_back(root: Path, name: str) -> None:
    """Restore a repository to its state before a gc."""
    shutil.rmtree(root / name, ignore_errors=True)
    shutil.copytree(root / f"{name} before", root / name)


def gc(root: Path, name: str) -> None:
    """Measure a gc without new objects, then one from scratch."""
    contestants = [
        Contestant("pyvcs", root / "pyvcs", [[*PYVCS, "gc"]]),
        Contestant("git", root / "git", [["git", "gc", "-q"]]),
    ]
    found = cpu_times(in_turn(contestants, LONG))
    row(f"{name}: gc with nothing new", found)
    # A plain folder has the order of the commits, like a repository before its first gc.
    run([*PYVCS, "init", "--folder", "stick"], root)
    run([*PYVCS, "sync", "../stick"], root / "pyvcs")
    run([*PYVCS, "clone", "--bare", "stick", "pyvcs before"], root)
    shutil.copytree(root / "git", root / "git before")
    contestants = [
        Contestant("pyvcs", root / "pyvcs", [[*PYVCS, "gc"]], partial(put_back, root, "pyvcs")),
        Contestant("git", root / "git", [REPACK], partial(put_back, root, "git")),
    ]
    found = cpu_times(in_turn(contestants, LONG))
    row(f"{name}: gc from scratch", found, 2.0)


def measure(root: Path, source: Path) -> None:
    """Measure one history."""
    name = source.stem
    run(["git", "clone", "-q", "--bare", "--no-local", os.fspath(source), "git"], root)
    run(["git", "gc", "-q"], root / "git")
    run([*PYVCS, "git", "import", "git", "pyvcs"], root)
    ours, git = (megabytes(root / each) for each in ("pyvcs/.pyvcs/objects", "git/objects"))
    sizes(f"{name}: after gc", ours, git, 1.0)
    clone_bytes(root, name)
    look_back(root / "pyvcs", source)
    gc(root, name)


def main() -> None:
    """Measure all histories in the folder."""
    folder = os.environ.get("BENCH_HISTORIES")
    if not folder:
        sys.exit(
            "name a folder with git repositories: BENCH_HISTORIES=FOLDER make bench W=look_back"
        )
    for source in sorted(filter(Path.is_dir, Path(folder).expanduser().absolute().iterdir())):
        with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
            measure(Path(name), source)


if __name__ == "__main__":
    main()
