"""Replay the merges of a git repository beside `git merge-file`: `make replay REPO=PATH`.

This takes each text file that both parents of a merge changed, if they have one merge base.
Markdown merges twice: by lines, and by sentences, as in a watched folder.

The first table counts files. A clean result is *as committed* if it has the bytes or the values
that people committed. If it is neither that nor git's result, it *differs*, and you have to read
it: people also edit while they merge. pyvcs is *worse* if it stops where git is clean.

The other tables count the conflicts of the files at which pyvcs stops, by format and by the name of
their suggestion. A suggestion is *as committed* if people have its value at its pointer.

With `KEEP=FOLDER`, you get all versions of the files that differ or are worse, and each suggestion
that differs. Large files take a while, so `MERGES=N` replays only the newest N merge commits.

With `LIST=FILE`, it replays a sample of several repositories, as in benchmarks/samples/. A line has
a repository, a merge commit, its base and a path. PATH then has each clone as OWNER/NAME.
"""

# ruff: noqa: T201

import json
import subprocess
import sys
import tomllib
from argparse import ArgumentParser
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from pprint import pformat
from tempfile import TemporaryDirectory
from urllib.parse import quote

import yaml

from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.file_format import format_of, is_binary, is_lock_file
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import BUILTIN, rules_for_path
from pyvcs.merge.suggestions.checks import with_checks
from pyvcs.merge.suggestions.suggest_file import accept_suggestions, with_suggestions

FILE_COLUMNS = ("files", "git stops", "both stop", "as git", "as committed", "differs", "worse")
CONFLICT_COLUMNS = ("conflicts", "no suggestion", "as committed", "differs")

_DATA = {"json": "JSON", "yaml": "YAML", "toml": "TOML", "table": "tables"}
_CODE = frozenset(
    b"c cc cpp cs elm go h hpp java js jsx kt mjs mts php py rb rs sh swift ts tsx vue".split()
)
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
        """The row in which the file counts."""
        suffix = self.path.rpartition(b".")[2]
        if is_lock_file(self.path):
            return "lock files"
        if suffix in _CODE:
            return "code"
        if suffix == b"md":
            return "Markdown"
        return _DATA.get(format_of(self.path) or "", "other")

    @property
    def sides(self) -> dict[str, bytes]:
        return {"base": self.base, "ours": self.ours, "theirs": self.theirs}


def _git(folder: Path, *words: str | bytes) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(["git", "-C", folder, *words], capture_output=True, check=False)


def _modified(repo: Path, before: bytes, after: bytes) -> set[bytes]:
    options = "-r", "-z", "--name-only", "--diff-filter=M"
    listing = _git(repo, "diff-tree", *options, before, after).stdout
    return set(listing.split(b"\0")[:-1])


def _read_merge(repo: Path, commit: bytes, base: bytes, path: bytes) -> RealMerge | None:
    """Return the four versions of a file, or None if one of them is missing."""
    names = (version + b":" + path for version in (base, commit + b"^1", commit + b"^2", commit))
    blobs = [_git(repo, "cat-file", "blob", name) for name in names]
    if any(blob.returncode for blob in blobs):
        return None
    return RealMerge(commit.decode(), path, *(blob.stdout for blob in blobs))


def merges_of_repository(repo: Path, newest: int | None = None) -> Iterator[RealMerge]:
    """Yield the text files whose three versions differ, unless the merge removed them."""
    merges = _git(repo, "rev-list", "--parents", "--min-parents=2", "--max-parents=2", "HEAD")
    if merges.returncode:
        sys.exit(merges.stderr.decode(errors="replace").strip())
    for commit, ours, theirs in map(bytes.split, merges.stdout.splitlines()[:newest]):
        bases = _git(repo, "merge-base", "--all", ours, theirs).stdout.split()
        if len(bases) != 1 or bases[0] in (ours, theirs):
            continue
        [base] = bases
        for path in sorted(_modified(repo, base, ours) & _modified(repo, base, theirs)):
            merge = _read_merge(repo, commit, base, path)
            if merge is None or any(map(is_binary, [*merge.sides.values(), merge.committed])):
                continue
            if len(set(merge.sides.values())) == 3:
                yield merge


def merges_of_sample(sample: Path, clones: Path) -> Iterator[RealMerge]:
    """Yield the files that `sample` lists. Stop at a missing one, which would change the counts."""
    for number, line in enumerate(sample.read_bytes().splitlines(), 1):
        name, commit, base, path = line.split(b"\t")
        repo = clones / name.decode()
        merge = _read_merge(repo, commit, base, path)
        if merge is None:
            sys.exit(f"{sample}:{number}: {repo} lacks this merge; clone it with --mirror")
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
    rows = {merge.format: rules_for_path(BUILTIN, merge.path)}
    if merge.format == "Markdown":
        rows["sentences"] = FileRules(driver="sentences")
    return {row: _merge_and_suggest(merge, rules) for row, rules in rows.items()}


def _merge_and_suggest(merge: RealMerge, rules: FileRules) -> MergedFile:
    path, base, ours, theirs = merge.path, merge.base, merge.ours, merge.theirs
    merged = merge_versions(path, base=base, ours=ours, theirs=theirs, rules=rules)
    checked = with_checks(path, merged, ours=ours, theirs=theirs)
    return with_suggestions(path, checked)


def _are_equal(file_format: str, one: bytes, other: bytes) -> bool:
    parse = _PARSERS.get(file_format, str)
    try:
        return one == other or parse(one.decode()) == parse(other.decode())
    except ValueError, yaml.YAMLError:
        return False


def _verdict(merge: RealMerge, merged: MergedFile, by_git: bytes | None) -> str:
    if not merged.is_clean:
        return "both stop" if by_git is None else "worse"
    if by_git is not None and _are_equal(merge.format, merged.content, by_git):
        return "as git"
    return (
        "as committed" if _are_equal(merge.format, merged.content, merge.committed) else "differs"
    )


def _suggestion_verdicts(merge: RealMerge, merged: MergedFile) -> Iterator[str]:
    """Yield a verdict for each conflict of a file."""
    accepted, _ = accept_suggestions(merge.path, merged, like=(merge.ours, merge.theirs))
    for conflict in merged.conflicts:
        if conflict.suggestion is None:
            yield "no suggestion"
            continue
        if conflict.pointer is not None:
            is_committed = _has_committed_value(merge, accepted.content, conflict.pointer)
        else:
            is_committed = _are_equal(merge.format, accepted.content, merge.committed)
        yield "as committed" if is_committed else "differs"


def _has_committed_value(merge: RealMerge, content: bytes, pointer: str) -> bool:
    suggested = parse_if_valid(merge.path, content)
    committed = parse_if_valid(merge.path, merge.committed)
    if suggested is None or committed is None:
        return False
    return resolve_pointer(suggested.value, pointer) == resolve_pointer(committed.value, pointer)


def _describe(merged: MergedFile, index: int) -> bytes:
    """Return the sides and the suggestion of a conflict, for a person to read."""
    conflict = merged.conflicts[index]
    assert conflict.suggestion is not None
    parts = {"base": conflict.base, "ours": conflict.ours, "theirs": conflict.theirs}
    parts["suggested"] = conflict.suggestion.value
    parts["pointer"] = conflict.pointer
    return b"".join(_section(name, part) for name, part in parts.items())


def _section(name: str, part: object) -> bytes:
    text = part if isinstance(part, bytes) else pformat(part).encode()
    return b"@@ %s\n%s\n" % (name.encode(), text.removesuffix(b"\n"))


Table = dict[str, Counter[str]]
"""The counts of each row, by column."""


@dataclass
class Counts:
    """The files and the conflicts by format, and the conflicts by the name of their suggestion."""

    files: Table = field(default_factory=lambda: defaultdict(Counter))
    conflicts: Table = field(default_factory=lambda: defaultdict(Counter))
    suggestions: Table = field(default_factory=lambda: defaultdict(Counter))

    def add_file(self, row: str, verdict: str, *, git_stops: bool) -> None:
        self.files[row].update(["files", verdict])
        if git_stops:
            self.files[row]["git stops"] += 1

    def add_conflict(self, row: str, verdict: str, conflict: FileConflict) -> None:
        self.conflicts[row].update(["conflicts", verdict])
        if conflict.suggestion:
            self.suggestions[conflict.suggestion.name].update(["conflicts", verdict])


def replay(merges: Iterable[RealMerge], keep: Path | None = None) -> Counts:
    """Judge some merges. Write what a person should read into the folder `keep`."""
    counts = Counts()
    for merge in merges:
        by_git = _by_git(merge)
        for row, merged in _by_pyvcs(merge).items():
            verdict = _verdict(merge, merged, by_git)
            counts.add_file(row, verdict, git_stops=by_git is None)
            to_read = {}
            # The conflicts of Markdown count only once.
            verdicts = [] if row == "sentences" else _suggestion_verdicts(merge, merged)
            for index, of_suggestion in enumerate(verdicts):
                conflict = merged.conflicts[index]
                counts.add_conflict(row, of_suggestion, conflict)
                if conflict.suggestion and of_suggestion == "differs":
                    name = f"suggestion-{index + 1}-{conflict.suggestion.name}"
                    to_read[name] = _describe(merged, index)
            if keep and (to_read or verdict in ("differs", "worse")):
                name = f"{verdict}-{row}-{merge.commit[:10]}-{quote(merge.path, safe='')[-200:]}"
                results = {"committed": merge.committed, "pyvcs": merged.content}
                _write(keep / name.replace(" ", "-"), merge.sides | results | to_read)
    return counts


def _print_table(rows: Mapping[str, Counter[str]], columns: Sequence[str]) -> None:
    print(" " * 15, *columns, sep=" | ")
    for row, counts in sorted(rows.items()):
        print(f"{row:15}", *(f"{counts[column]:{len(column)}}" for column in columns), sep=" | ")
    print()


def main() -> None:
    parser = ArgumentParser(description=__doc__)
    parser.add_argument("repo", type=Path)
    parser.add_argument("--keep", type=Path)
    parser.add_argument("--newest", type=int)
    parser.add_argument("--list", type=Path)
    options = parser.parse_args()
    if options.list:
        merges = merges_of_sample(options.list, options.repo)
    else:
        merges = merges_of_repository(options.repo, options.newest)
    counts = replay(merges, options.keep)
    _print_table(counts.files, FILE_COLUMNS)
    _print_table(counts.conflicts, CONFLICT_COLUMNS)
    _print_table(counts.suggestions, ("conflicts", "as committed", "differs"))


if __name__ == "__main__":
    main()
