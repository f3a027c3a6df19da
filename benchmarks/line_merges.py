"""Merge lines from Python with `diff3`, beside merge3. Each side edits one line in a hundred.

All lines are distinct. merge3 uses its default matcher, which is difflib's.
"""

from pathlib import Path
from random import Random

from measure import Row, Scale, check, python_program, run
from sample_data import text_line


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Measure many small merges, and a few larger ones."""
    return [
        merge(folder, scale, lines=100, merges=scale.size(1_000)),
        merge(folder, scale, lines=scale.size(10_000), merges=scale.size(10)),
    ]


def merge(folder: Path, scale: Scale, *, lines: int, merges: int) -> Row:
    """Start a program for each library, which loads and merges the versions `merges` times."""
    edited = Random(1).sample(range(0, lines, 2), 2 * (lines // 100))  # Neighbours would conflict.
    (folder / "base.txt").write_text(_text(lines, edited=[]))
    (folder / "ours.txt").write_text(_text(lines, edited=edited[0::2]))
    (folder / "theirs.txt").write_text(_text(lines, edited=edited[1::2]))
    expected = _text(lines, edited=edited)

    row = Row(f"`diff3` of {lines:,} lines, {merges:,} times")
    for _ in scale.runs(3):
        for library in ("pyvcs", "merge3"):
            with row.cpu_time(library):
                output = run(folder, *python_program("merge_lines.py"), library, str(merges))
            check(output == expected, f"{library} merged the lines wrongly")
    return row


def _text(count: int, *, edited: list[int]) -> str:
    random = Random(1)
    lines = [text_line(random).decode() for _ in range(count)]
    for number in edited:
        lines[number] = lines[number].upper()
    return "".join(lines)
