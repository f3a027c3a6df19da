"""Many writers on one branch of a server, compared with `git daemon`.

Each writer is a process that changes its own file, commits, and syncs. With git, it pulls and
pushes until the push is accepted. `CPU` is the CPU time of the server and its child processes for
each sync. Server and writers run on the same machine, so syncs per second depend on its load, but
the CPU time hardly does. At the end, every edit must exist. `BENCH_SECONDS` sets the duration of
each row.
"""

from __future__ import annotations

import multiprocessing
import os
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from timing import ENVIRONMENT, PYVCS, QUICK

from pyvcs.objects.commit import Identity
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync

WRITERS = (1, 5) if QUICK else (1, 10, 50)
SECONDS = float(os.environ.get("BENCH_SECONDS") or (3 if QUICK else 20))
_STAT_TIMES = slice(11, 15)
"""Fields after the name in /proc/PID/stat: user and system time, of the process and its
children."""


@dataclass(frozen=True)
class Served:
    """A running server: its process, its URL, and a token if needed."""

    process: subprocess.Popen[str]
    url: str
    token: str = ""

    def cpu_seconds(self) -> float:
        """Return the CPU time that the server has used."""
        fields = self._read("stat").rpartition(")")[2].split()
        return sum(map(int, fields[_STAT_TIMES])) / os.sysconf("SC_CLK_TCK")

    def peak_mib(self) -> int:
        """Return the peak memory of the process."""
        return int(self._read("status").partition("VmHWM:")[2].split()[0]) // 1024

    def _read(self, name: str) -> str:
        return Path(f"/proc/{self.process.pid}/{name}").read_text(encoding="utf-8")


@contextmanager
def serve_pyvcs(folder: Path) -> Iterator[Served]:
    """Serve a new repository with a file for each writer."""
    replica = Replica.init(folder, bare=True)
    commit_changes(replica, "start", {f"{n}.txt": b"0\n" for n in range(max(WRITERS))})
    add = [*PYVCS, "-C", os.fspath(folder), "token", "add", "writers"]
    token = subprocess.run(add, capture_output=True, text=True, check=True).stdout.strip()
    with serving(folder, "--max-rate", "1000000") as served:
        yield replace(served, token=token)


@contextmanager
def serving(folder: Path, *options: str) -> Iterator[Served]:
    """Serve a repository over HTTP."""
    with _running([*PYVCS, "serve", "--http", "127.0.0.1:0", *options, folder]) as process:
        assert process.stdout is not None
        yield Served(process, process.stdout.readline().strip())


@contextmanager
def serve_git(folder: Path) -> Iterator[Served]:
    """Serve the same files with `git daemon`."""
    start, bare = folder / "start", folder / "served"
    subprocess.run(["git", "init", "-q", "-b", "main", start], check=True)
    for number in range(max(WRITERS)):
        (start / f"{number}.txt").write_text("0\n")
    run_git(start, "add", ".")
    run_git(start, "commit", "-qm", "start")
    run_git(folder, "clone", "-q", "--bare", start, bare)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    path = subprocess.run(["git", "--exec-path"], capture_output=True, text=True, check=True).stdout
    options = ["--export-all", "--enable=receive-pack", "--reuseaddr", "--listen=127.0.0.1"]
    daemon = Path(path.strip()) / "git-daemon"
    with _running([daemon, *options, f"--port={port}", f"--base-path={folder}", folder]) as process:
        while not _listens(port):
            time.sleep(0.01)
        yield Served(process, f"git://127.0.0.1:{port}/served")


@contextmanager
def _running(command: list[Any]) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
    ) as process:
        try:
            yield process
        finally:
            process.terminate()


def _listens(port: int) -> bool:
    with suppress(OSError), socket.create_connection(("127.0.0.1", port)):
        return True
    return False


def run_git(folder: Path, *words: str | Path, check: bool = True) -> bool:
    """Run git in a folder; return whether it succeeded."""
    command = ["git", "-C", folder, *words]
    return subprocess.run(command, capture_output=True, check=check).returncode == 0


def pyvcs_writer(url: str, token: str, me: int, _folder: Path) -> Callable[[int], None]:
    """Return a function that makes one edit and syncs it."""
    author = Identity(f"writer {me}", "")
    replica = Replica.in_memory()
    sync(replica, url, token=token)

    def write(number: int) -> None:
        changes = {f"{me}.txt": b"%d\n" % number}
        commit_changes(replica, f"edit {number}", changes, author=author)
        sync(replica, url, token=token)

    return write


def git_writer(url: str, _token: str, me: int, folder: Path) -> Callable[[int], None]:
    """Return the same function for git."""
    clone = folder / f"clone-{me}"
    run_git(folder, "clone", "-q", url, clone)

    def write(number: int) -> None:
        (clone / f"{me}.txt").write_text(f"{number}\n")
        run_git(clone, "commit", "-qam", f"edit {number}")
        run_git(clone, "pull", "-q", "--no-rebase", "--no-edit")
        while not run_git(clone, "push", "-q", check=False):
            run_git(clone, "pull", "-q", "--no-rebase", "--no-edit")

    return write


def work(writer: Any, arguments: tuple[Any, ...], start: Any, results: Any) -> None:
    """Edit and sync in a separate process until the time is over."""
    write = writer(*arguments)
    start.wait()
    took: list[float] = []
    end, errors = time.monotonic() + SECONDS, 0
    while time.monotonic() < end:
        begun = time.monotonic()
        try:
            write(len(took) + errors + 1)
            took.append(time.monotonic() - begun)
        except Exception:  # noqa: BLE001 - they are counted
            errors += 1
    results.put((took, errors))


def measure(name: str, serve: Any, writer: Any, writers: int) -> None:
    """Run writers on a new server, and print a row."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as place, serve(Path(place)) as served:
        results: Any = multiprocessing.Queue()
        start = multiprocessing.Barrier(writers + 1)
        arguments = [(served.url, served.token, me, Path(place)) for me in range(writers)]
        processes = [
            multiprocessing.Process(target=work, args=(writer, each, start, results))
            for each in arguments
        ]
        for process in processes:
            process.start()
        start.wait()
        cpu, begun = served.cpu_seconds(), time.monotonic()
        found = [results.get() for _ in processes]
        seconds, cpu = time.monotonic() - begun, served.cpu_seconds() - cpu
        for process in processes:
            process.join()
        took = sorted(each for some, _ in found for each in some)
        errors = sum(count for _, count in found)
        print(
            f"{name:11}{writers:8}{len(took) / seconds:10.1f}{took[len(took) // 2]:10.2f}"
            f"{took[len(took) * 99 // 100]:8.2f}{1000 * cpu / len(took):9.1f}{errors:8}"
            f"{served.peak_mib():6}",
            flush=True,
        )
        if serve is serve_pyvcs and not errors:
            check_edits(served, len(took))


def check_edits(served: Served, edits: int) -> None:
    """Raise an error unless every edit is on the server, by the counters of the writers."""
    there = Replica.in_memory()
    sync(there, served.url, token=served.token)
    found = sum(int(read_file(there, "main", f"{n}.txt")) for n in range(max(WRITERS)))
    if found != edits:
        raise AssertionError(f"{found} of {edits} edits are on the server")


def main() -> None:
    """Measure both servers in turn."""
    os.environ.update(ENVIRONMENT)
    print("server      writers   syncs/s  median s   p99 s   CPU ms  errors   MiB")
    for writers in WRITERS:
        measure("pyvcs", serve_pyvcs, pyvcs_writer, writers)
        measure("git daemon", serve_git, git_writer, writers)


if __name__ == "__main__":
    main()
