"""List what ignore rules leave out of commits: `pyvcs status --ignored`."""

from collections.abc import Collection
from dataclasses import dataclass

from pyvcs.paths.tree_paths import is_within
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.replica import Replica
from pyvcs.worktree.ignore_rules import IgnoreRule, worktree_ignore
from pyvcs.worktree.stat_scan import compare


@dataclass(frozen=True, slots=True)
class IgnoredPath:
    """An untracked file or a whole folder, and the rule that ignores it."""

    path: bytes
    is_dir: bool
    rule: IgnoreRule


def ignored_paths(replica: Replica, paths: Collection[bytes] = ()) -> list[IgnoredPath]:
    """Return the topmost ignored paths, sorted: all, or those at, below or above `paths`."""
    ignore = worktree_ignore(replica.worktree)
    tracked = replica.stat_cache(replica.refs.position.commit)
    pathspec = parse_pathspec(replica, paths)
    found = []

    def is_asked_for(folder: bytes) -> bool:
        if pathspec.selects(folder) or any(is_within(path, folder) for path in paths):
            return True
        files = replica.worktree.all_files(folder) if pathspec.patterns else []
        return any(map(pathspec.selects, files))

    def enter(folder: bytes) -> bool:
        rule = ignore.rule_for(folder, is_dir=True)
        if rule is None or tracked.holds_folder(folder):
            return True
        if is_asked_for(folder):
            found.append(IgnoredPath(folder, is_dir=True, rule=rule))
        return False

    for path, row, _ in compare(replica.worktree, enter, tracked.packed()):
        if row is not None or tracked.tracks_subject_of(path) or not pathspec.selects(path):
            continue
        if rule := ignore.rule_for(path, is_dir=False):
            found.append(IgnoredPath(path, is_dir=False, rule=rule))
    return sorted(found, key=lambda ignored: ignored.path)
