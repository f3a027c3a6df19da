"""Merge the texts in the current folder, and print the result: merge_lines.py LIBRARY TIMES.

Each function imports its own library, so that a process doesn't pay for loading the other.
"""

import sys
from pathlib import Path


def merge_with_pyvcs() -> list[str]:
    """Return the lines that `diff3` merges."""
    from pyvcs.merge import diff3

    return diff3(base=_read("base"), ours=_read("ours"), theirs=_read("theirs")).shown


def merge_with_merge3() -> list[str]:
    """Return the lines that merge3 merges with its default matcher."""
    from merge3 import Merge3

    return list(Merge3(_read("base"), _read("ours"), _read("theirs")).merge_lines())


def _read(side: str) -> list[str]:
    return Path(f"{side}.txt").read_text().splitlines(keepends=True)


MERGE_WITH = {"pyvcs": merge_with_pyvcs, "merge3": merge_with_merge3}

if __name__ == "__main__":
    library, times = sys.argv[1:]
    for _ in range(int(times)):
        merged = MERGE_WITH[library]()
    print("".join(merged), end="")
