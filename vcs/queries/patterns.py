"""Expand quoted patterns, such as `'*.csv'`, for the commands that change files.

Commands that only read call `matches_any` themselves. The others take a named file for consent: to
commit a secret, or to delete an untracked file. So a pattern stands only for those files that the
command would also take from a folder.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.paths import has_wildcards, is_within, matches_any
from pyvcs.queries.taken_changes import taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import skipped_summaries


def expand_tracked(replica: Replica, paths: Sequence[bytes], *commits: Oid | None) -> list[bytes]:
    """Replace each pattern by the files of `commits` that match it."""
    if not any(map(has_wildcards, paths)):
        return list(paths)
    return _expand(replica, paths, _files_in(replica, commits))


def expand_to_record(
    replica: Replica, paths: Sequence[bytes], *commits: Oid | None, new_files: bool
) -> list[bytes]:
    """Like `expand_tracked`, with the index and any `new_files`. Warns of what commits skip."""
    if not any(map(has_wildcards, paths)):
        return list(paths)
    index = replica.refs.index
    changes, skipped = taken_changes(replica, WorktreeScan(replica, index))
    files = _files_in(replica, (index, *commits))
    if new_files:
        files.update(change.path for change in changes)
    expanded = _expand(replica, paths, files - skipped.keys())
    patterns = set(filter(has_wildcards, paths))
    left = {path: skipped[path] for path in skipped.keys() - paths if matches_any(path, patterns)}
    for summary in skipped_summaries(left):
        replica.warn(f"left out: {summary}")
    return expanded


def _files_in(replica: Replica, commits: Collection[Oid | None]) -> set[bytes]:
    store = replica.store
    return {file.path for oid in set(commits) for file in commit_differences(store, None, oid)}


def _expand(replica: Replica, paths: Sequence[bytes], files: Collection[bytes]) -> list[bytes]:
    """A name that exists, such as `[id].tsx`, is no pattern. One without a match stays, too."""

    def matches(path: bytes) -> list[bytes]:
        if not (has_wildcards(path) and replica.worktree.is_free(path)):
            return []
        if any(is_within(file, path) for file in files):
            return []
        found = (file for file in files if matches_any(file, [path]))
        return sorted(file for file in found if not parse_conflict_name(file))

    return list(dict.fromkeys(file for path in paths for file in matches(path) or [path]))
