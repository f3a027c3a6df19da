"""Expand quoted patterns, such as `'*.csv'`, for the operations that take a list of paths.

Naming a file can be consent, for example to commit a secret, or to delete an untracked file. So a
pattern stands only for those files that the command would also take from a folder.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.paths import has_wildcards
from pyvcs.queries.commit_files import selected_files
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.queries.taken_changes import taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import skipped_summaries


def expand(
    replica: Replica, paths: Sequence[bytes], files: Collection[bytes], *commits: Oid | None
) -> list[bytes]:
    """Replace each pattern among `paths` by the `files` that match it.

    A pattern without a match stays, so that the operation reports it like any unknown path, and
    doesn't take an empty list for all files. For `commits`, see `parse_pathspec`.
    """
    expanded = []
    for path in paths:
        pathspec = parse_pathspec(replica, [path], *commits)
        matches = filter(pathspec.selects, files) if pathspec.patterns else ()
        # Operations handle a conflict file together with the file that it belongs to.
        expanded += sorted(file for file in matches if not parse_conflict_name(file)) or [path]
    return list(dict.fromkeys(expanded))


def expand_tracked(replica: Replica, paths: Sequence[bytes], *commits: Oid | None) -> list[bytes]:
    """Replace each pattern by the files of `commits` that match it."""
    if not any(map(has_wildcards, paths)):
        return list(paths)
    return expand(replica, paths, set(_files_in(replica, commits)), *commits)


def expand_to_record(
    replica: Replica, paths: Sequence[bytes], *commits: Oid | None, new_files: bool
) -> list[bytes]:
    """Replace each pattern by the files that `add`, `commit` or `stash` may take for it.

    These are the files of the index and of `commits`, and with `new_files` the untracked ones.
    Files that commits skip, such as a new secret, are left out with a warning.
    """
    pathspec = parse_pathspec(replica, list(filter(has_wildcards, paths)))
    if not pathspec.patterns:
        return list(paths)
    index = replica.refs.index
    changes, skipped = taken_changes(replica, WorktreeScan(replica, index))
    files = set(_files_in(replica, (index, *commits)))
    if new_files:
        files.update(skipped, (change.path for change in changes))
    left_out = filter(pathspec.selects, files.intersection(skipped).difference(paths))
    for summary in skipped_summaries({path: skipped[path] for path in sorted(left_out)}):
        replica.warn(f"left out: {summary}")
    return expand(replica, paths, files.difference(skipped))


def _files_in(replica: Replica, commits: Iterable[Oid | None]) -> Iterator[bytes]:
    for commit in set(filter(None, commits)):
        yield from (path for path, _ in selected_files(replica, commit, ()))
