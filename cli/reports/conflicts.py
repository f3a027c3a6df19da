"""Report the conflicts of a merge, sync, pick or stash, in the same words for all of them.

A stop lists its conflicts, and ends with one hint: what to do next.
"""

from collections.abc import Collection
from itertools import islice

import click

from pyvcs.cli.format.text import conflict_lines, refresh_hints
from pyvcs.cli.output import info, write, write_warning
from pyvcs.cli.session import Session
from pyvcs.conflicts.ours.our_side import whose_versions
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import some_paths
from pyvcs.replica import Replica
lazy from pyvcs.cli.format.conflict_hints import conflict_hint
lazy from pyvcs.cli.format.suggestion import MAX_SUGGESTIONS, location_text, suggested_line
lazy from pyvcs.conflicts.check_merge import merged_lock_files
lazy from pyvcs.conflicts.describe import suggestions_for

STOPPED = "Stopped at a conflict; nothing is committed yet"


def report_conflicts(
    replica: Replica,
    conflicts: Collection[OpenConflict],
    *,
    commit: Oid | None,
    marked: Collection[bytes] = (),
    lock_files: Collection[bytes] = (),
) -> None:
    """List the conflicts, and say what to do next. Print nothing after this."""
    list_conflicts(replica, conflicts, commit=commit, marked=marked)
    print_next_step(replica, conflicts, lock_files=lock_files)


def list_conflicts(
    replica: Replica,
    conflicts: Collection[OpenConflict],
    *,
    commit: Oid | None,
    marked: Collection[bytes],
) -> None:
    """Print a line for each file in conflict, and the `marked` files.

    The history of `commit` tells who wrote a file and its copy.
    """
    for line in conflict_lines(replica, conflicts, commit):
        write_warning(f"Conflict: {line}")
    if marked:
        write(f"Wrote markers into {some_paths(marked)}")


def print_next_step(
    replica: Replica, conflicts: Collection[OpenConflict], *, lock_files: Collection[bytes]
) -> None:
    """Print what you need to know to resolve conflicts, and then one hint.

    `lock_files` were merged, so they need their package manager even without a conflict.
    """
    session: Session = click.get_current_context().obj
    session.note_assumptions()  # At the end of the command, they would follow the hint.
    merged_cleanly = sorted(set(lock_files) - {conflict.path for conflict in conflicts})
    for line in refresh_hints(merged_cleanly, label="note" if conflicts else "hint"):
        info(line)
    if not conflicts or not replica.has_worktree:
        return
    if replica.refs.merging is not None:  # Unlike in git, the file may have their version.
        for sentence in whose_versions(replica, conflicts).values():
            info(f"note: {sentence}")
    # A suggestion may take a merge of values, so only those that we print are worked out.
    suggestions = suggestions_for(replica, list(islice(conflicts, MAX_SUGGESTIONS)))
    for conflict, suggestion in suggestions.items():
        info(suggested_line(location_text(conflict.path, conflict.pointer), suggestion))
    info(conflict_hint(replica, conflicts, suggestions))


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
    return set(merged_lock_files(replica, commit)).difference(faulty)
