"""Run programs, and record their CPU time, their peak memory and the space that they take."""

import ctypes
import os
import resource
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

MIB = 1024 * 1024
QUICK_DIVISOR = 50
POLL_SECONDS = 0.25
TIMEOUT_SECONDS = 300

IMPORT_CLICK = "`import click`"
THREE_PARSES = "three parses"
SQLITE = "SQLite"
FLOORS = (IMPORT_CLICK, THREE_PARSES, SQLITE)
"""A row records these like programs, but they only do a part of the work."""


class BenchmarkFailed(Exception):
    """A program failed, or did not do the work."""


@dataclass
class Row:
    """The measurements of one piece of work: for each program, a value from each run."""

    work: str
    unit: str = "ms"
    values: dict[str, list[float]] = field(default_factory=dict)
    peak_mib: dict[str, float] = field(default_factory=dict)

    def add(self, program: str, value: float) -> None:
        """Record the result of one run, in the unit of this row."""
        self.values.setdefault(program, []).append(value)

    @contextmanager
    def cpu_time(self, program: str, *, daemons: Sequence[int] = ()) -> Iterator[None]:
        """Record the CPU time of all processes that run to their end within the block.

        `daemons` are the ids of processes that keep running. Their work in the block counts, too.
        """
        before = _cpu_ms_of_children() + cpu_ms_of_daemons(daemons)
        yield
        after = _cpu_ms_of_children() + cpu_ms_of_daemons(daemons)
        self.add(program, after - before)

    def cpu_time_and_memory(
        self, program: str, folder: Path, *command: str | Path, exit_code: int = 0
    ) -> str:
        """Run a command, record its CPU time and peak memory, and return its output."""
        # A process inherits the peak of its parent, so the small GNU time has to start it.
        with tempfile.NamedTemporaryFile("r") as report, self.cpu_time(program):
            gnu_time = ["time", "--quiet", "--format=%M", f"--output={report.name}"]
            output = run(folder, *gnu_time, *command, exit_code=exit_code)
            peak_mib = int(report.read()) / 1024
        self.peak_mib[program] = max(peak_mib, self.peak_mib.get(program, 0))
        return output


@dataclass(frozen=True)
class Scale:
    """How much work to do. A quick run only tests the benchmarks themselves."""

    is_quick: bool

    def size(self, full_size: int) -> int:
        """Return how many files, commits or records to use."""
        if self.is_quick:
            return max(2, full_size // QUICK_DIVISOR)
        return full_size

    def runs(self, count: int) -> range:
        """Return the numbers of the runs of one measurement."""
        return range(1 if self.is_quick else count)


def check(holds: bool, problem: str) -> None:
    """Raise BenchmarkFailed with `problem` unless the condition holds."""
    if not holds:
        raise BenchmarkFailed(problem)


def run(folder: Path, *command: str | Path, exit_code: int = 0) -> str:
    """Run a command in `folder`, and return its output.

    Raises BenchmarkFailed unless it ends with `exit_code`.
    """
    result = subprocess.run(
        command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    words = " ".join(str(word) for word in command)
    check(
        result.returncode == exit_code,
        f"`{words}` exited with {result.returncode}\n{result.stderr}",
    )
    return result.stdout


def measure_command_floor(*rows: Row) -> None:
    """Add to each row the time of a Python that only imports click, as each command must."""
    for row in rows:
        with row.cpu_time(IMPORT_CLICK):
            run(Path.home(), sys.executable, "-c", "import click")


def python_program(name: str) -> list[str | Path]:
    """Return the command that runs a file of the folder `programs`."""
    return [sys.executable, Path(__file__).parent / "programs" / name]


@contextmanager
def daemon(folder: Path, *command: str | Path) -> Iterator[int]:
    """Keep a command running during the block, and yield its process id."""
    with tempfile.TemporaryFile("w+") as log:
        process = subprocess.Popen(command, cwd=folder, stdout=log, stderr=log)
        try:
            yield process.pid
        except BenchmarkFailed as error:
            log.seek(0)
            raise BenchmarkFailed(f"{error}\nThe log of {command[0]}:\n{log.read()}") from error
        finally:
            process.terminate()
            process.wait()


def free_port() -> int:
    """Return a port on loopback that no program uses now."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def wait_until(condition: Callable[[], bool], problem: str) -> None:
    """Wait for a condition. Raises BenchmarkFailed with `problem` after a timeout."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        check(time.monotonic() < deadline, problem)
        time.sleep(POLL_SECONDS)


def size_in_kib(folder: Path) -> float:
    """Return the total length of all files below `folder`."""
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file()) / 1024


def cpu_ms_of_daemons(process_ids: Sequence[int]) -> float:
    """Return the CPU time that running processes have used so far, with all their descendants."""
    processes = _all_processes()
    for process_id in process_ids:
        is_running = process_id in processes and not processes[process_id].has_ended
        check(is_running, f"process {process_id} has ended")

    def cpu_ms_of_tree(root: int) -> float:
        children = [child for child, process in processes.items() if process.parent == root]
        cpu_ms = _own_cpu_ms(root) + processes[root].cpu_ms_of_ended_children
        return cpu_ms + sum(cpu_ms_of_tree(child) for child in children)

    return sum(cpu_ms_of_tree(process_id) for process_id in process_ids)


@dataclass(frozen=True)
class _Process:
    parent: int
    has_ended: bool
    cpu_ms_of_ended_children: float


def _all_processes() -> dict[int, _Process]:
    """Return the processes of this machine by their ids. `man 5 proc` describes the fields."""
    processes = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # It has just ended, or it is hidden from us.
            state, parent, *fields = (folder / "stat").read_bytes().rpartition(b")")[2].split()
            user_ticks, system_ticks = map(int, fields[11:13])
            cpu_ms = 1000 * (user_ticks + system_ticks) / os.sysconf("SC_CLK_TCK")
            processes[int(folder.name)] = _Process(
                parent=int(parent), has_ended=state == b"Z", cpu_ms_of_ended_children=cpu_ms
            )
    return processes


def _own_cpu_ms(process_id: int) -> float:
    """Return the CPU time of a process without its children, or 0 if it has just ended."""
    clock = ctypes.c_int()  # /proc only counts in steps of 10 ms
    error = ctypes.CDLL(None).clock_getcpuclockid(process_id, ctypes.byref(clock))
    return 0 if error else 1000 * time.clock_gettime(clock.value)


def _cpu_ms_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)
