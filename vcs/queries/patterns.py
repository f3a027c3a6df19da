"""Expand quoted patterns, such as `'*.csv'`, for the operations that take a list of paths.

Naming a file can be consent, for example to commit a secret, or to delete an untracked file. So a
pattern stands only for those files that the command would also take from a folder. So does a
`*` that the shell has expanded, as far as we can recognize it.
"""

import os
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress

from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.oid import Oid
from pyvcs.paths.tree_paths import base_name, folder_of, has_wildcards
from pyvcs.queries.commit_files import selected_files
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.queries.taken_changes import taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import skipped_summaries
from pyvcs.worktree.worktree import Worktree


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
    if not any(map(has_wildcards, paths)):
        return list(paths)
    pathspec = parse_pathspec(replica, list(filter(has_wildcards, paths)))
    if not pathspec.patterns:
        return list(paths)
    index = replica.refs.index
    changes, skipped, _ = taken_changes(replica, WorktreeScan(replica, index))
    files = set(_files_in(replica, (index, *commits)))
    if new_files:
        files.update(skipped, (change.path for change in changes))
    left_out = filter(pathspec.selects, files.intersection(skipped).difference(paths))
    for summary in skipped_summaries({path: skipped[path] for path in sorted(left_out)}):
        replica.warn(f"left out: {summary}")
    return expand(replica, paths, files.difference(skipped))


def expanded_by_shell(replica: Replica, typed: Collection[bytes]) -> set[bytes]:
    """Return the new paths among `typed` that seem to come from a shell's `*`.

    That is so if all visible entries of their folder were typed.
    A single path never counts, or you couldn't name a file that is alone in its folder.
    """
    by_folder: dict[bytes, set[bytes]] = {}
    for path in typed:
        if path and _is_visible(base_name(path)):
            by_folder.setdefault(folder_of(path), set()).add(path)
    expanded: set[bytes] = set()
    for folder, paths in by_folder.items():
        if len(paths) > 1 and _are_all_visible_entries(replica.worktree, folder, paths):
            expanded |= paths
    if not expanded:
        return expanded
    tracked = replica.stat_cache(replica.refs.index)
    return {path for path in expanded if not (tracked.get(path) or tracked.holds_folder(path))}


def _are_all_visible_entries(worktree: Worktree, folder: bytes, paths: Iterable[bytes]) -> bool:
    with suppress(OSError):  # The folder may be deleted.
        listed = filter(_is_visible, os.listdir(worktree.absolute(folder)))
        names = {worktree.spelling(base_name(path)) for path in paths}
        return names == set(map(worktree.spelling, listed))
    return False


def _is_visible(name: bytes) -> bool:
    return not name.startswith(b".")


def _files_in(replica: Replica, commits: Iterable[Oid | None]) -> Iterator[bytes]:
    for commit in set(filter(None, commits)):
        yield from (path for path, _ in selected_files(replica, commit, ()))
