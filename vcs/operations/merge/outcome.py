"""The outcome of a merge, and the steps that complete it once the merge is committed.

branches.py and own_heads.py call these steps in the order of this file. Each takes a
`MergeOutcome`, and returns it with what the step has done.
"""

from dataclasses import dataclass, replace
from enum import Enum

from pyvcs.conflicts.check_merge import check_merge
from pyvcs.conflicts.open_conflicts import conflicts_in_commit, open_conflicts
from pyvcs.conflicts.stop import new_conflicts
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
lazy from pyvcs.conflicts.local_markers import paths_to_mark, write_markers
lazy from pyvcs.operations.resolve.in_worktree import edit_conflicts


class MergeKind(Enum):
    """How a merge ended. The values appear in `--json` output."""

    UP_TO_DATE = "up-to-date"
    FAST_FORWARD = "fast-forward"
    AUTHORED = "authored"
    IN_PROGRESS = "in-progress"


@dataclass(frozen=True, slots=True)
class MergeOutcome:
    """The result of a merge: the tip before and after, and the conflicts of the new tip.

    If the merge is paused at a conflict, `tip` is its temporary draft commit.

    The other fields are paths. `merged_edits` had uncommitted changes that were merged with the new
    commits, and `edit_conflict_files` record the conflicts that this caused. `faulty_files` failed
    a check after the merge, and `marked` received conflict markers.
    """

    kind: MergeKind
    before: Oid | None
    tip: Oid
    conflicts: tuple[OpenConflict, ...]
    merged_edits: tuple[bytes, ...] = ()
    edit_conflict_files: tuple[bytes, ...] = ()
    faulty_files: tuple[bytes, ...] = ()
    marked: tuple[bytes, ...] = ()

    @classmethod
    def at(cls, replica: Replica, kind: MergeKind, *, before: Oid | None, tip: Oid) -> MergeOutcome:
        """Return the outcome of a merge that has led to `tip`, with the conflicts there."""
        return cls(kind, before, tip, conflicts_in_commit(replica, tip))

    @property
    def is_clean(self) -> bool:
        """Whether there are no conflicts."""
        return not self.conflicts


def with_new_conflicts_marked(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Write conflict markers for the conflicts that this merge introduced. Return the outcome."""
    if merged.kind is MergeKind.IN_PROGRESS:
        new = new_conflicts(replica, merged.tip)
    else:
        old = conflicts_in_commit(replica, merged.before) if merged.before else ()
        new = tuple(set(merged.conflicts) - set(old))
    with transaction(replica, "resolve") as tx:
        marked = write_markers(replica, tx, new)
    return replace(merged, marked=tuple(marked))


def with_our_conflicts_marked(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Write conflict markers for all open conflicts that involve the user's own changes."""
    in_files = open_conflicts(replica)
    if not in_files:
        return merged
    paths = paths_to_mark(replica, in_files)
    marked = edit_conflicts(replica, *sorted(paths)) if paths else []
    return replace(merged, conflicts=in_files, marked=tuple(marked))


def checked(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Run the post-merge checks, warn about files that fail, and add them to the outcome.

    Nothing is checked if the tip has not changed.
    """
    if merged.tip == merged.before:
        return merged
    faulty_files = check_merge(replica, merged.tip)
    return replace(merged, faulty_files=tuple(faulty_files))
