"""List the held files, each with the reason why it can't be updated.

A held file has kept its old version while the rest of the working tree moved to a newer commit, for
example because a program has it open. choose_held.py decides which files are held.
"""

import os
import shutil

from pyvcs.paths.path_text import in_quotes, some_of
from pyvcs.replica import Replica
from pyvcs.worktree.held_files import WorktreeBase, base_differences, new_sizes
from pyvcs.worktree.ignore_rules import committed_ignore
from pyvcs.worktree.obstacles import Obstacle, find_obstacles


def held_files(replica: Replica) -> dict[bytes, str]:
    """Return the files that a sync had to leave at an old version, sorted, each with the reason."""
    cache = replica.stat_cache(replica.refs.position.commit)
    waiting = base_differences(replica.store, cache.base, WorktreeBase(cache.commit, {})).found
    rules = committed_ignore(replica.store, cache.commit)
    obstacles = find_obstacles(replica.worktree, cache, waiting, rules)
    for path, size in new_sizes(replica.store, waiting).items():
        if size > shutil.disk_usage(os.fsdecode(replica.worktree.root)).free:
            obstacles.setdefault(path, Obstacle.NO_SPACE)
    return {path: obstacles.get(path, Obstacle.OTHER).value for path in sorted(cache.held)}


def held_warning(replica: Replica) -> str:
    """Return a warning that lists the files not updated yet, and why. At least one must exist."""
    names = [f"{in_quotes(path)} ({reason})" for path, reason in held_files(replica).items()]
    return f"not updated yet: {some_of(names)}"
