"""Merge a document of 5 MB with a few edits, beside `git merge-file`.

Each side changes the price of one in a thousand records. Times are CPU times of whole processes.
"""

from __future__ import annotations

import json
import random
import tempfile
from collections.abc import Callable
from pathlib import Path

from timing import LONG, PYVCS, QUICK, Contestant, cpu_times, in_turn, row

BYTES = 100_000 if QUICK else 5_000_000
MAX_MIB = 200


def as_yaml(n: int, price: int) -> str:
    """Return a record in YAML."""
    tags = f"  tags:\n    - t{n % 13}\n    - u{n % 7}\n"
    size = f"  size:\n    w: {n % 31}\n    h: {n % 17}\n"
    return f"item{n:07}:\n  name: thing {n}\n  price: {price}\n{tags}{size}"


def as_toml(n: int, price: int) -> str:
    """Return a record in TOML."""
    rest = f'tags = ["t{n % 13}", "u{n % 7}"]\nsize = {{ w = {n % 31}, h = {n % 17} }}\n'
    return f'[item{n:07}]\nname = "thing {n}"\nprice = {price}\n{rest}\n'


def as_json(n: int, price: int) -> str:
    """Return a record as a member of a JSON object, with a comma."""
    rest = {"tags": [f"t{n % 13}", f"u{n % 7}"], "size": {"w": n % 31, "h": n % 17}}
    record = {"name": f"thing {n}", "price": price, **rest}
    return json.dumps({f"item{n:07}": record}, indent=2)[2:-2] + ",\n"


FORMATS: dict[str, tuple[str, Callable[[int, int], str], str]] = {
    "yaml": ("", as_yaml, ""),
    "toml": ("", as_toml, ""),
    "json": ("{\n", as_json, '  "end": true\n}\n'),
}
"""The text before the records, how to write one, and the text after them."""


def write_versions(ending: str, folder: Path) -> None:
    """Write base, ours and theirs of a document."""
    head, record, tail = FORMATS[ending]
    count = BYTES // len(record(10_000, 100))
    edited = random.Random(1).sample(range(count), count // 500 + 2)
    for name, own in ("base", set()), ("ours", {*edited[::2]}), ("theirs", {*edited[1::2]}):
        records = "".join(record(n, n % 977 + (n in own)) for n in range(count))
        (folder / f"{name}.{ending}").write_bytes((head + records + tail).encode())


def main() -> None:
    """Measure each format."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for ending in FORMATS:
            write_versions(ending, folder)
            base, ours, theirs = (f"{side}.{ending}" for side in ("base", "ours", "theirs"))
            contestants = [
                Contestant("pyvcs", folder, [[*PYVCS, "merge-file", base, ours, theirs]]),
                Contestant("git", folder, [["git", "merge-file", "-p", ours, base, theirs]]),
            ]
            found = cpu_times(in_turn(contestants, LONG))
            goal = MAX_MIB if ending == "yaml" else None
            row(f"merge of {BYTES / 1e6:g} MB of {ending.upper()}", found, goal, of="peak")


if __name__ == "__main__":
    main()
