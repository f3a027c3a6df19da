"""Count the merges of each format. A run without faults says little about code it never reached."""

from collections import Counter
from pathlib import PurePath
from typing import NamedTuple

from pyvcs.objects.oid import Oid
from simulation.contents import STOCK, WORDS, is_document, is_table, tokens
from simulation.row_merges import RowMerge, ids_of, row_merges
from simulation.versions import Version, Versions, merge_bases

FORMATS = ("text", "binary", "json", "yaml", "toml", "table without a key", "table with a key")

_LISTS = {WORDS: "list of strings", STOCK: "list of records without ids"}
_WITH_A_DELETION = "list of strings, with a deletion"
_BY_CELLS_OR_COLUMNS = "table by cells or columns"
_BY_COLUMNS = "table by columns"

COMBINED = (
    _LISTS[WORDS],
    _WITH_A_DELETION,
    _LISTS[STOCK],
    _BY_CELLS_OR_COLUMNS,
    _BY_COLUMNS,
)
"""What only counts if the result shows changes of both sides that no conflict asks about."""


class FileMerge(NamedTuple):
    """The merge of a file or a list that both sides have changed, in different ways."""

    format: str
    had_open_conflict: bool


def count_merges(versions: Versions) -> Counter[FileMerge]:
    """Count the files that both parents of a merge commit have changed.

    This is a lower bound. It skips renamed files, merges of more than two heads, and merges that
    leave no merge commit, as in a rebase. Several merges of the same two texts count once.
    """
    merges: dict[frozenset[str], list[FileMerge]] = {}
    for oid, commit in versions.commits.items():
        if len(commit.parents) != 2:
            continue
        ours, theirs = (versions[parent] for parent in commit.parents)
        bases = merge_bases(versions, *commit.parents)
        for path in sorted(ours.ordinary.keys() & theirs.ordinary.keys()):
            texts = frozenset({ours.text(path), theirs.text(path)})
            if len(texts) == 2 and texts.isdisjoint(base.text(path) for base in bases):
                was_open = path in ours.paths_in_conflict | theirs.paths_in_conflict
                merges[texts] = [FileMerge(_format_of(path, versions[oid]), was_open)]
                merges[texts] += _combined_in(versions, oid, path)
    return Counter(merge for found in merges.values() for merge in found)


def _combined_in(versions: Versions, oid: Oid, path: str) -> list[FileMerge]:
    return [
        FileMerge(name, merge.stays_open)
        for merge in row_merges(versions, oid)
        if merge.location.path == path
        for name in _combined(merge)
    ]


def _combined(merge: RowMerge) -> list[str]:
    """Return those of COMBINED that apply. A table counts if whole rows would have conflicted."""
    if merge.location.key == WORDS and _has_deleted_beside_a_change(merge):
        return [_LISTS[WORDS], _WITH_A_DELETION]
    if key := merge.location.key:
        return [_LISTS[key]] if _shows_both_sides(merge, merge.ids) else []
    if merge.merged.declares_key or merge.asks_about_columns:
        return []
    if _has_rewritten_edited_rows(merge):
        return [_BY_CELLS_OR_COLUMNS, _BY_COLUMNS]
    has_merged_cells = any(_shows_both_sides(merge, {row_id}) for row_id in merge.unique_ids)
    return [_BY_CELLS_OR_COLUMNS] if has_merged_cells else []


def _shows_both_sides(merge: RowMerge, ids: set[str]) -> bool:
    """Return whether some of these rows have a new token of each side, and are in no conflict."""
    settled = ids - merge.ids_in(merge.asked)
    shown, ours, theirs, *bases = (
        tokens([row for row in rows if row["id"] in settled])
        for rows in (merge.result, *merge.inputs)
    )
    new = shown.difference(*bases)
    return bool(new - ours and new - theirs)


def _has_deleted_beside_a_change(merge: RowMerge) -> bool:
    """Return whether the result has a deletion of one side, and another change of the other.

    A string that was replaced counts as deleted. Changes that are in a conflict don't count.
    """
    ours, theirs, *_ = map(ids_of, merge.inputs)
    result = ids_of(merge.result)
    our_changes, their_changes = (
        ((side ^ other) & (result ^ other)) - merge.asked
        for side, other in ((ours, theirs), (theirs, ours))
    )
    return bool(our_changes and their_changes and (our_changes | their_changes) & merge.deleted_ids)


def _has_rewritten_edited_rows(merge: RowMerge) -> bool:
    """Return whether one side's columns change every line, while the other side wrote in a row."""
    ours, theirs, *bases = merge.columns
    if ours == theirs or any(base != bases[0] for base in bases):
        return False
    our_rows, their_rows, *old_rows = merge.inputs
    written = tokens(our_rows if theirs != bases[0] else their_rows) - tokens(*old_rows)
    return bool(written & tokens(merge.result) - merge.asked)


def _format_of(path: str, version: Version) -> str:
    if is_table(path):
        return "table with a key" if version.declares_key else "table without a key"
    if is_document(path):
        return PurePath(path).suffix.removeprefix(".")
    return "binary" if path.endswith((".bin", ".link")) else "text"
