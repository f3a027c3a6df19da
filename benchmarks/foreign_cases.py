"""Run the merge cases in the tests of other programs, from copies that you downloaded.

Usage: python benchmarks/foreign_cases.py FOLDER...

A FOLDER contains xdiff or adiff (node packages with `test/3-way.js` or `test/test.js`), or
JSONTestSuite (`test_parsing/*.json`). For the node packages, the test files run in node with a stub
instead of the package, which records the expected results of merges. These are then compared with
ours. Missing folders are skipped, and so are the node packages if node is not installed.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pyvcs.errors import NotJson
from pyvcs.merge import ABSENT, merge_json
from pyvcs.merge.json.value import parse_json

RECORDER = """
const Module = require('module'), load = Module._load, cases = [];
const same = (merged, expected) => {
  if (merged && merged.sides) cases.push([merged.sides, expected]);
};
const assert = {deepEqual: same, equal() {}, end() {}};
const stub = {
  diff3: (ours, base, theirs) => ({sides: [base, ours, theirs]}),
  patch: (_, changes) => changes, diff: () => ({}),
};
Module._load = (name, ...rest) =>
  name === 'assert' ? assert
  : name === 'tape' ? (_, test) => test(assert)
  : /^\\.\\.\\/?$/.test(name) ? stub
  : name === 'es5-shim' ? {}
  : load(name, ...rest);
console.log = () => {};
require(process.argv[1]);
process.stdout.write(JSON.stringify(cases));
"""


def main() -> None:
    """Print how many results are equal, and each case that differs."""
    folders = sys.argv[1:] if Path(sys.argv[0]).name == Path(__file__).name else []
    if not folders:
        print("no folder given: see the head of this file")
    for folder in map(Path, folders):
        tests = [folder / "test" / name for name in ("3-way.js", "test.js")]
        if not folder.is_dir():
            print(f"skipped: {folder} does not exist")
        elif (folder / "test_parsing").is_dir():
            print_parsing(folder / "test_parsing")
        elif not any(test.exists() for test in tests):
            print(f"skipped: {folder} has no known tests")
        elif shutil.which("node") is None:
            print(f"skipped: {folder} needs Node.js")
        else:
            for test in tests:
                if test.exists():
                    print_merges(test)


def print_merges(test: Path) -> None:
    """Compare our merges with those that a test file expects."""
    command = ["node", "-e", RECORDER, str(test.resolve())]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    counts: Counter[str] = Counter()
    for sides, expected in json.loads(done.stdout):
        base, ours, theirs = (ABSENT if side is None else side for side in sides)
        merged = merge_json(base=base, ours=ours, theirs=theirs)
        kind = (
            "conflict" if merged.conflicts else "equal" if merged.value == expected else "different"
        )
        counts[kind] += 1
        if kind != "equal":
            found = [str(each.kind) for each in merged.conflicts] or merged.value
            print(f"  {kind}: {shown(sides)} gives {shown(expected)} there, {shown(found)} here")
    print(f"{test}: {dict(counts)}")


def print_parsing(folder: Path) -> None:
    """Compare how we parse valid texts (y), invalid ones (n), and unclear ones (i)."""
    counts: Counter[str] = Counter()
    for name, is_read in parsed(folder):
        counts[f"{name[0]} {'read' if is_read else 'refused'}"] += 1
        if (name[0], is_read) in (("y", False), ("n", True)):
            print(f"  {name} is {'read' if is_read else 'refused'}")
    print(f"{folder}: {dict(sorted(counts.items()))}")


def parsed(folder: Path) -> Iterator[tuple[str, bool]]:
    """Yield the name of each text, and whether we accept it."""
    for path in sorted(folder.glob("*.json")):
        try:
            parse_json(path.read_bytes())
        except NotJson:
            yield path.name, False
        else:
            yield path.name, True


def shown(value: Any) -> str:
    """Return a value on one line."""
    return json.dumps(value)


if __name__ == "__main__":
    main()
