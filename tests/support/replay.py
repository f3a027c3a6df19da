"""Replay the merges of a git repository beside `git merge-file`: `make replay REPO=PATH`.

This takes each JSON, YAML, TOML and Markdown file that both parents of a merge changed, if they
have one merge base. Markdown merges twice: by lines, and by sentences, as in a watched folder.

A clean result is *as committed* if it has the bytes or the values that people committed. If it is
neither that nor git's result, it *differs*, and you have to read it: people also edit while they
merge. pyvcs is *worse* if it stops where git is clean. With `KEEP=FOLDER`, you get all versions of
the files that differ or are worse.
"""

# ruff: noqa: T201

from __future__ import annotations

import json
import subprocess
import sys
import tomllib
from argparse import ArgumentParser
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import quote

import yaml

from pyvcs.merge.driver import merge_versions
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merged_file import MergedFile

COLUMNS = ("files", "git stops", "both stop", "as git", "as committed", "differs", "worse")

_FORMATS = {b"json": "JSON", b"yaml": "YAML", b"yml": "YAML", b"toml": "TOML", b"md": "Markdown"}
_PARSERS: dict[str, Callable[[str], object]] = {
    "JSON": json.loads,
    "YAML": lambda text: list(yaml.safe_load_all(text)),
    "TOML": tomllib.loads,
}


@dataclass(frozen=True)
class RealMerge:
    """The versions of one file in a merge commit."""

    commit: str
    path: bytes
    base: bytes
    ours: bytes
    theirs: bytes
    committed: bytes

    @property
    def format(self) -> str:
        return _FORMATS[self.path.rpartition(b".")[2]]

    @property
    def sides(self) -> dict[str, bytes]:
        return {"base": self.base, "ours": self.ours, "theirs": self.theirs}


def _git(folder: Path, *words: str | bytes) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(["git", "-C", folder, *words], capture_output=True, check=False)


def _modified(repo: Path, before: bytes, after: bytes) -> set[bytes]:
    options = "-r", "-z", "--name-only", "--diff-filter=M"
    patterns = [b"*." + suffix for suffix in _FORMATS]
    listing = _git(repo, "diff-tree", *options, before, after, "--", *patterns).stdout
    return set(listing.split(b"\0")[:-1])


def _real_merges(repo: Path) -> Iterator[RealMerge]:
    """Yield the files whose three versions differ, unless the merge removed them."""
    merges = _git(repo, "rev-list", "--parents", "--min-parents=2", "--max-parents=2", "HEAD")
    if merges.returncode:
        sys.exit(merges.stderr.decode(errors="replace").strip())
    for commit, ours, theirs in map(bytes.split, merges.stdout.splitlines()):
        bases = _git(repo, "merge-base", "--all", ours, theirs).stdout.split()
        if len(bases) != 1 or bases[0] in (ours, theirs):
            continue
        [base] = bases
        for path in sorted(_modified(repo, base, ours) & _modified(repo, base, theirs)):
            names = (version + b":" + path for version in (base, ours, theirs, commit))
            blobs = [_git(repo, "cat-file", "blob", name) for name in names]
            merge = RealMerge(commit.decode(), path, *(blob.stdout for blob in blobs))
            is_complete = not any(blob.returncode for blob in blobs)
            if is_complete and len(set(merge.sides.values())) == 3:
                yield merge


def _write(folder: Path, files: dict[str, bytes]) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for name, content in files.items():
        (folder / name).write_bytes(content)


def _by_git(merge: RealMerge) -> bytes | None:
    """Return git's result, or None if it stops."""
    with TemporaryDirectory() as folder:
        _write(Path(folder), merge.sides)
        done = _git(Path(folder), "merge-file", "-p", "ours", "base", "theirs")
    return None if done.returncode else done.stdout


def _by_pyvcs(merge: RealMerge) -> dict[str, MergedFile]:
    """Return the result for each row of the table that a file counts in."""
    rows: dict[str, FileRules | None] = {merge.format: None}
    if merge.format == "Markdown":
        rows["sentences"] = FileRules(driver="sentences")
    return {
        row: merge_versions(
            merge.path, base=merge.base, ours=merge.ours, theirs=merge.theirs, rules=rules
        )
        for row, rules in rows.items()
    }


def _are_equal(file_format: str, one: bytes, other: bytes) -> bool:
    parse = _PARSERS.get(file_format, str)
    try:
        return one == other or parse(one.decode()) == parse(other.decode())
    except (ValueError, yaml.YAMLError):
        return False


def _verdict(merge: RealMerge, merged: MergedFile, by_git: bytes | None) -> str:
    if not merged.is_clean:
        return "both stop" if by_git is None else "worse"
    if by_git is not None and _are_equal(merge.format, merged.content, by_git):
        return "as git"
    return (
        "as committed" if _are_equal(merge.format, merged.content, merge.committed) else "differs"
    )


def replay(repo: Path, keep: Path | None = None) -> dict[str, Counter[str]]:
    """Return the counts of each format by COLUMNS."""
    rows: dict[str, Counter[str]] = defaultdict(Counter)
    for merge in _real_merges(repo):
        by_git = _by_git(merge)
        for row, merged in _by_pyvcs(merge).items():
            verdict = _verdict(merge, merged, by_git)
            rows[row].update(["files", verdict])
            if by_git is None:
                rows[row]["git stops"] += 1
            if keep and verdict in ("differs", "worse"):
                name = f"{verdict}-{row}-{merge.commit[:10]}-{quote(merge.path, safe='')[-200:]}"
                results = {"committed": merge.committed, "pyvcs": merged.content}
                _write(keep / name, merge.sides | results)
    return rows


def main() -> None:
    parser = ArgumentParser(description=__doc__)
    parser.add_argument("repo", type=Path)
    parser.add_argument("--keep", type=Path)
    rows = replay(**vars(parser.parse_args()))
    print(" " * 9, *COLUMNS, sep=" | ")
    for row, counts in sorted(rows.items()):
        print(f"{row:9}", *(f"{counts[column]:{len(column)}}" for column in COLUMNS), sep=" | ")


if __name__ == "__main__":
    main()
