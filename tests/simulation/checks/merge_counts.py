"""Count the merges of each format. A run without faults says little about code it never reached."""

from __future__ import annotations

from collections import Counter
from pathlib import PurePath
from typing import NamedTuple

from simulation.contents import is_document, is_table
from simulation.versions import Version, Versions, merge_bases

FORMATS = ("text", "binary", "json", "yaml", "toml", "table without a key", "table with a key")


class FileMerge(NamedTuple):
    """The merge of a file that both sides have changed, in different ways."""

    format: str
    had_open_conflict: bool


def count_merges(versions: Versions) -> Counter[FileMerge]:
    """Count the files that both parents of a merge commit have changed.

    This is a lower bound. It skips renamed files, merges of more than two heads, and merges that
    leave no merge commit, as in a rebase. Several merges of the same two texts count once.
    """
    merges: dict[frozenset[str], FileMerge] = {}
    for oid, commit in versions.commits.items():
        if len(commit.parents) != 2:
            continue
        ours, theirs = (versions[parent] for parent in commit.parents)
        bases = merge_bases(versions, *commit.parents)
        for path in sorted(ours.ordinary.keys() & theirs.ordinary.keys()):
            texts = frozenset({ours.text(path), theirs.text(path)})
            if len(texts) == 2 and texts.isdisjoint(base.text(path) for base in bases):
                was_open = path in ours.paths_in_conflict | theirs.paths_in_conflict
                merges[texts] = FileMerge(_format_of(path, versions[oid]), was_open)
    return Counter(merges.values())


def _format_of(path: str, version: Version) -> str:
    if is_table(path):
        return "table with a key" if version.declares_key else "table without a key"
    if is_document(path):
        return PurePath(path).suffix.removeprefix(".")
    return "binary" if path.endswith((".bin", ".link")) else "text"
