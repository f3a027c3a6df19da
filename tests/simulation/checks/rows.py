"""Count the merges by rows. Without any, a run with tables has only tested the merge by lines."""

from __future__ import annotations

from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.objects.oid import Oid
from simulation.contents import Tokens, is_table
from simulation.versions import Versions, ancestors


def count_row_merges(versions: Versions) -> int:
    """Count the tables that an automatic merge of two heads merged although their lines conflict.

    This is a lower bound: it skips merges that add a conflict, and those that leave no such commit.
    """
    return sum(
        _lines_conflict(versions, path, *commit.parents)
        for oid, commit in versions.commits.items()
        if commit.is_automatic and len(commit.parents) == 2
        for path in filter(is_table, versions[oid].ordinary)
        if _conflicts(versions, oid) <= _conflicts(versions, *commit.parents)
    )


def _conflicts(versions: Versions, *commits: Oid) -> set[Tokens]:
    return {question.in_sides for oid in commits for question in versions[oid].questions}


def _lines_conflict(versions: Versions, path: str, one: Oid, other: Oid) -> bool:
    """Return whether two commits have a single merge base, and a file of all three conflicts."""
    common = ancestors(versions, [one]) & ancestors(versions, [other])
    bases = common.difference(*(versions.commits[oid].parents for oid in common))
    if len(bases) != 1:
        return False
    base, ours, theirs = (versions[oid].text(path).splitlines() for oid in (*bases, one, other))
    merged = diff3_as_git(base=base, ours=ours, theirs=theirs)
    return all((base, ours, theirs)) and not merged.is_clean
