"""Repeat real merges of JSON files, and compare with the versions that people committed.

Usage: python benchmarks/corpus.py [--cases FILE] [--text] [--by repo] [--list OUTCOME] [--only ID]

Reads one case per line, in the format of ../shared/corpus/README.md, from a text file that may be
compressed with lzma. Only counts cases in which all four versions are valid, and compares the
values of results with the committed version. A clean result is `doubled` if an object has a
duplicate key, and more often than any merged version, because the last value hides the others. With
`--text`, all cases merge as text, and are compared byte by byte. `--list` lists the cases of one
cell, such as `conflict/different`, with git's outcome first. The last table has the results after
accepting every suggestion.
"""

from __future__ import annotations

import argparse
import json
import lzma
import os
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from time import perf_counter
from typing import Any

from pyvcs.merge.driver import merge_file
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.suggestions.suggest_file import accept_suggestions, with_suggestions
from pyvcs.merge.text.conflict_markers import Labels

DEFAULT = Path(__file__).resolve().parents[2] / "shared" / "corpus" / "dev-json.jsonl.xz"
LABELS = Labels("base", "ours", "theirs")
OUTCOMES = ("equal", "different", "conflict", "doubled", "invalid")
SIDES = ("base", "ours", "theirs")


@dataclass(frozen=True, slots=True)
class Judged:
    """The outcome of one case with git, with pyvcs, and with its suggestions; and the seconds."""

    case: dict[str, Any]
    git: str
    ours: str
    suggested: str
    git_seconds: float
    seconds: float


def read_cases(path: Path) -> list[dict[str, Any]]:
    """Return the cases in a file."""
    opener = lzma.open if path.suffix == ".xz" else open
    with opener(path, "rt", encoding="utf-8") as file:
        return [json.loads(line) for line in file]


def git_merge(contents: Iterable[bytes]) -> tuple[bytes, bool]:
    """Return the result of `git merge-file`, and whether it is clean."""
    with tempfile.TemporaryDirectory() as folder:
        for name, content in zip(SIDES, contents, strict=True):
            Path(folder, name).write_bytes(content)
        done = subprocess.run(
            ["git", "merge-file", "-p", "ours", "base", "theirs"],
            cwd=folder,
            capture_output=True,
            check=False,
        )
    if done.returncode < 0 or done.returncode > 127:
        return done.stdout, False
    return done.stdout, done.returncode == 0


def outcome(content: bytes, clean: bool, case: dict[str, Any], *, text: bool) -> str:
    """Return one of OUTCOMES."""
    committed = case["merged"].encode()
    if not clean:
        return "conflict"
    if text:
        return "equal" if content == committed else "different"
    try:
        value, doubled = plain_value(content)
    except ValueError:
        return "invalid"
    if doubled > max(plain_value(case[side].encode())[1] for side in SIDES):
        return "doubled"
    return "equal" if value == plain_value(committed)[0] else "different"


def plain_value(content: bytes) -> tuple[str, int]:
    """Return the value of a JSON text in a canonical form, and its number of duplicate keys.

    This doesn't use the code of the merge.
    """
    repeated = 0

    def made(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        nonlocal repeated
        value = dict(pairs)
        repeated += len(pairs) - len(value)
        return value

    value = json.loads(content.decode("utf-8-sig"), object_pairs_hook=made)
    return json.dumps(value, sort_keys=True), repeated


def our_outcome(case: dict[str, Any], text: bool) -> tuple[str, str, float]:
    """Return the outcome with pyvcs, that with all suggestions, and the seconds of the merge."""
    path = case["path"].encode()
    base, ours, theirs = (case[side].encode() for side in SIDES)
    started = perf_counter()
    merged = merge_file(
        path,
        base=base,
        ours=ours,
        theirs=theirs,
        labels=LABELS,
        rules=FileRules(driver="text") if text else None,
    )
    seconds = perf_counter() - started
    merged = with_suggestions(path, merged, base=base, ours=ours, theirs=theirs)
    accepted, _ = accept_suggestions(path, merged, like=(ours, theirs))
    plain, suggested = (outcome(m.content, m.is_clean, case, text=text) for m in (merged, accepted))
    return plain, suggested, seconds


def git_outcome(case: dict[str, Any], text: bool) -> tuple[str, float]:
    """Return the outcome of a case with git, in a new process, and the seconds that it took."""
    started = perf_counter()
    content, clean = git_merge([case[side].encode() for side in SIDES])
    seconds = perf_counter() - started
    return outcome(content, clean, case, text=text), seconds


def judged(cases: list[dict[str, Any]], *, text: bool) -> Iterator[Judged]:
    """Merge all cases with both programs."""
    cores = os.cpu_count() or 1
    flags = [text] * len(cases)
    with ProcessPoolExecutor(cores) as pool:
        here = list(pool.map(our_outcome, cases, flags, chunksize=32))
    with ThreadPoolExecutor(cores) as threads:
        git = list(threads.map(git_outcome, cases, flags))
    for case, (ours, suggested, seconds), (theirs, git_seconds) in zip(
        cases, here, git, strict=True
    ):
        yield Judged(case, theirs, ours, suggested, git_seconds, seconds)


def print_table(title: str, found: list[Judged]) -> None:
    """Print git's outcomes as rows and ours as columns, with the share of each row."""
    cells = Counter((each.git, each.ours) for each in found)
    print(f"\n{title}: {len(found):,} cases")
    print(f"{'git, then pyvcs':<18}" + "".join(f"{name:>19}" for name in OUTCOMES) + f"{'all':>8}")
    for git in OUTCOMES:
        row = [cells[git, ours] for ours in OUTCOMES]
        if sum(row):
            shares = "".join(f"{n:>10,} ({100 * n / sum(row):5.1f}%)" for n in row)
            print(f"{git:<18}{shares}{sum(row):>8,}")
    totals = [sum(each.ours == name for each in found) for name in OUTCOMES]
    print(f"{'pyvcs, all':<18}" + "".join(f"{n:>10,} {'':8}" for n in totals))


def print_times(found: list[Judged]) -> None:
    """Print the total time of each program."""
    ours, git = sum(each.seconds for each in found), sum(each.git_seconds for each in found)
    print(f"\ntime: pyvcs {ours:.2f} s in process, git {git:.2f} s with a process a case")


def main() -> None:
    """Print the tables."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", type=Path, default=DEFAULT)
    parser.add_argument("--text", action="store_true")
    parser.add_argument("--by", choices=("class", "repo"), default="class")
    parser.add_argument("--list", metavar="GIT/OURS")
    parser.add_argument("--only", metavar="ID")
    options = parser.parse_args(sys.argv[1:] if sys.argv[0].endswith("corpus.py") else [])
    if not options.cases.exists():
        print(f"no cases at {options.cases}: give a file of them with --cases")
        return
    cases = [
        case
        for case in read_cases(options.cases)
        if (options.text or all(case["parses"])) and options.only in (None, case["id"])
    ]
    found = list(judged(cases, text=options.text))
    if options.list:
        for each in found:
            if f"{each.git}/{each.ours}" == options.list:
                print(each.case["id"], each.case["class"], each.case["repo"], each.case["path"])
        return
    for name in sorted({each.case[options.by] for each in found}):
        print_table(name, [each for each in found if each.case[options.by] == name])
    print_table("all", found)
    print_table(
        "all, with every suggestion accepted", [replace(e, ours=e.suggested) for e in found]
    )
    print_times(found)


if __name__ == "__main__":
    main()
