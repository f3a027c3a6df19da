"""Three-way merges of text, compared with `git merge-file`, GNU diff3 and merge3 from PyPI.

pyvcs, git and GNU diff3 are whole processes that read files. `library` (that of pyvcs) and merge3
(if installed) run in this process, from bytes to bytes. Runs alternate, and the table shows medians
in ms. Each side changes half of the changed lines. Blank lines and braces repeat, as in code. Some
merges also have a conflict in the middle.
"""

from __future__ import annotations

import importlib.util
import random
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from time import perf_counter

from timing import QUICK, Times, row

from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.text.merge_text import merge_text

SIZES = (1_000,) if QUICK else (1_000, 10_000, 100_000)
SHARES = (0.01, 0.2)
TURNS = 9
Sides = tuple[bytes, bytes, bytes]


def drawn(size: int, share: float, rng: random.Random) -> Sides:
    """Return base, ours and theirs. The sides never change neighbouring lines."""
    base = [rng.choice(("\n", "    }\n")) if n % 5 == 0 else f"line {n}\n" for n in range(size)]
    ours, theirs = list(base), list(base)
    places = rng.sample(range(0, size, 3), int(size * share))
    for n, place in enumerate(places):
        side = (ours, theirs)[n % 2]
        new = f"new {n}\n"
        side[place] = rng.choice((new, "", side[place] + new))
    b, o, t = ("".join(lines).encode() for lines in (base, ours, theirs))
    return b, o, t


def in_conflict(sides: Sides, size: int) -> Sides:
    """Return the same texts with a conflict in the middle."""
    base, ours, theirs = sides
    middle = next(line for n in range(size // 2, size) if (line := b"line %d\n" % n) in ours)
    return base, ours.replace(middle, b"ours\n"), theirs.replace(middle, b"theirs\n")


def workers(sides: Sides, folder: Path) -> dict[str, Callable[[], object]]:
    """Return the functions to measure, by name."""
    base, ours, theirs = sides
    for name, content in zip(("base", "ours", "theirs"), sides, strict=True):
        (folder / name).write_bytes(content)
    found: dict[str, Callable[[], object]] = {
        "library": lambda: merge_text(base=base, ours=ours, theirs=theirs)
    }
    command = [sys.executable, "-m", "pyvcs", "merge-file", "--type", "text"]
    lines = {
        "pyvcs": [*command, "base", "ours", "theirs"],
        "git": ["git", "merge-file", "-p", "ours", "base", "theirs"],
        "diff3": ["diff3", "-m", "-E", "ours", "base", "theirs"],
    }
    for name, line in lines.items():
        if shutil.which(line[0]):
            found[name] = partial(
                subprocess.run, line, cwd=folder, capture_output=True, check=False
            )
    if importlib.util.find_spec("merge3") and base.count(b"\n") < 50_000:  # else it takes minutes
        import merge3  # type: ignore[import-not-found,import-untyped,unused-ignore]

        found["merge3"] = lambda: b"".join(merge3.Merge3(*map(split_lines, sides)).merge_lines())
    return found


def main() -> None:
    """Measure all sizes, with and without a conflict."""
    for size in SIZES:
        for share in SHARES:
            sides, what = drawn(size, share, random.Random(1)), f"{size:,} lines, {share:.0%}"
            row(f"text merge, {what}", measured(sides))
            row(f"text merge, {what}, a conflict", measured(in_conflict(sides, size)))


def measured(sides: Sides) -> dict[str, Times]:
    """Return the times of a merge, by name."""
    with tempfile.TemporaryDirectory() as folder:
        work = workers(sides, Path(folder))
        times = {name: Times() for name in work}
        for _ in range(TURNS):
            for name, act in work.items():
                start = perf_counter()
                act()
                times[name].wall.append(1000 * (perf_counter() - start))
    return times
