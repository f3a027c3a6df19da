"""Report the conflicts of a merge, sync, pick or stash, in the same words for all of them."""

from __future__ import annotations

from collections.abc import Collection

from pyvcs.cli.format.conflict_hints import conflict_hints
from pyvcs.cli.format.text import conflict_lines, refresh_hints
from pyvcs.cli.output import info, write, write_warning
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.path_text import some_paths
from pyvcs.replica import Replica

STOPPED = "Stopped at a conflict; nothing is committed yet"


def report_conflicts(
    replica: Replica,
    conflicts: Collection[OpenConflict],
    *,
    commit: Oid | None,
    marked: Collection[bytes] = (),
    lock_files: Collection[bytes] = (),
    advise: bool = True,
) -> None:
    """Print a line for each file in conflict, the `marked` files, and what to do next.

    The history of `commit` tells who wrote a file and its copy. `lock_files` were merged without
    a conflict, but need their package manager, too.
    """
    for line in conflict_lines(replica, conflicts, commit):
        write_warning(f"Conflict: {line}")
    if marked:
        write(f"Wrote markers into {some_paths(marked)}")
    if advise:
        in_conflict = {conflict.path for conflict in conflicts}
        lock_hints = refresh_hints(sorted(in_conflict.union(lock_files)), in_conflict)
        for line in conflict_hints(replica, conflicts, then=lock_hints):
            info(line)


def merged_edits_line(paths: Collection[bytes], conflict_files: Collection[bytes]) -> str:
    """Return where the uncommitted edits of some files are, after a merge with new commits."""
    if not conflict_files:
        return f"your edits are kept, merged with what came in: {some_paths(paths)}"
    in_conflict = sorted({subject_of(path) for path in conflict_files})
    return (
        f"your edits met a conflict: those that are no longer in {some_paths(in_conflict)}"
        f" are in {some_paths(conflict_files)}"
    )


def lock_files_to_update(replica: Replica, commit: Oid, faulty: Collection[bytes]) -> set[bytes]:
    """Return the lock files that a commit has merged, except the `faulty`, which had a warning."""
    if len(replica.store.commit(commit).parents) < 2:
        return set()
    from pyvcs.conflicts.check_merge import merged_lock_files  # Most syncs merge nothing.

    return set(merged_lock_files(replica, commit)).difference(faulty)
