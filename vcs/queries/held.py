"""List the files that wait for a newer version."""

from __future__ import annotations

from pyvcs.replica import Replica
from pyvcs.worktree.obstacles import Obstacle, find_obstacles
from pyvcs.worktree.plan_checkout import base_differences


def held_files(replica: Replica) -> dict[bytes, str]:
    """Return the held paths in order, each with the reason why it is not updated."""
    cache = replica.stat_cache(replica.refs.position.commit)
    waiting = base_differences(replica.store, cache, cache.commit, {}).found
    obstacles = find_obstacles(replica.worktree, cache, waiting)
    return {path: obstacles.get(path, Obstacle.OTHER).value for path in sorted(cache.held)}
