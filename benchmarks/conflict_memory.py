"""A conflict in a large text file that both sides have edited in many commits, beside git.

pyvcs reads the earlier versions to find out who wrote each side, and must not keep them all. git
reads only three versions. Each program runs once.
"""

from pathlib import Path
from random import Random

from measure import Row, Scale, check, measure_command_floor, run
from sample_data import text_line, write_files

PROGRAMS = ("pyvcs", "git")
FILE = "notes.txt"
SIDES = ("main", "topic")


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure the CPU time and the peak memory of the merge."""
    size = scale.size(2_000_000)
    commits = scale.size(30)
    work = f"a conflict in {size / 1e6:g} MB of text, {commits} commits a side"
    time = Row(work)
    memory = Row(f"memory for {work}", unit="MiB")
    for program in PROGRAMS:
        tree = folder / program
        _create_branches(tree, program, _lines(size), commits)
        time.cpu_time_and_memory(program, tree, program, "merge", "topic", exit_code=1)
        memory.add(program, time.peak_mib[program])
        merged = (tree / FILE).read_text()
        check(merged.count("<<<<<<<") == 1, f"{program} does not show one conflict")
        check(merged.count("edited on") == len(SIDES) * commits, f"{program} lost an edit")
    measure_command_floor(time)
    return [time, memory]


def _lines(size: int) -> list[bytes]:
    """Return lines with about `size` bytes in all."""
    random = Random(1)
    lines = []
    while size > 0:
        lines.append(text_line(random))
        size -= len(lines[-1])
    return lines


def _create_branches(tree: Path, program: str, base: list[bytes], commits: int) -> None:
    """Let the first commit of each side edit the first line, and later ones lines of their own."""

    def commit(lines: list[bytes]) -> None:
        write_files(tree, {FILE: b"".join(lines)})
        run(tree, program, "add", FILE)
        run(tree, program, "commit", "-qm", "edit")

    run(tree.parent, program, "init", tree)
    commit(base)
    run(tree, program, "branch", "topic")
    for offset, side in enumerate(SIDES):
        run(tree, program, "switch", side)
        lines = list(base)
        for number in range(commits):
            position = 20 * number + 10 * offset if number else 0
            lines[position] = f"line {position}, edited on {side}\n".encode()
            commit(lines)
    run(tree, program, "switch", "main")
