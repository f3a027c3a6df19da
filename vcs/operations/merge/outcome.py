"""The outcome of a merge, and the steps that complete it once the merge is committed.

branches.py and own_heads.py call these steps in the order of this file. Each takes a
`MergeOutcome`, and returns it with what the step has done.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from enum import Enum
from typing import TYPE_CHECKING

from pyvcs.conflicts.check_merge import check_merge
from pyvcs.conflicts.open_conflicts import conflicts, open_conflicts
from pyvcs.conflicts.stop import new_conflicts
from pyvcs.errors import IdentityUnknown
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica

if TYPE_CHECKING:
    from pyvcs.operations.resolve.by_suggestion import Acceptance


class MergeKind(Enum):
    """How a merge ended. The values appear in `--json` output.

    `CANONICAL` is an automatic merge, which has no author. `AUTHORED` is an ordinary merge commit.
    """

    UP_TO_DATE = "up-to-date"
    FAST_FORWARD = "fast-forward"
    CANONICAL = "canonical"
    AUTHORED = "authored"
    IN_PROGRESS = "in-progress"


@dataclass(frozen=True, slots=True)
class MergeOutcome:
    """The result of a merge: the tip before and after, and the conflicts of the new tip.

    If the merge is paused at a conflict, `tip` is its temporary draft commit. `accepted` lists the
    suggested resolutions that were applied, and `notes` are warnings for the user.

    The other fields are paths. `merged_edits` had uncommitted changes that were merged with the new
    commits, and `edit_conflict_files` record the conflicts that this caused. `faulty_files` failed
    a check after the merge, and `marked` received conflict markers.
    """

    kind: MergeKind
    before: Oid | None
    tip: Oid
    conflicts: tuple[OpenConflict, ...]
    accepted: tuple[Acceptance, ...] = ()
    notes: tuple[str, ...] = ()
    merged_edits: tuple[bytes, ...] = ()
    edit_conflict_files: tuple[bytes, ...] = ()
    faulty_files: tuple[bytes, ...] = ()
    marked: tuple[bytes, ...] = ()

    @classmethod
    def at(cls, replica: Replica, kind: MergeKind, *, before: Oid | None, tip: Oid) -> MergeOutcome:
        """Return the outcome of a merge that has led to `tip`, with the conflicts there."""
        return cls(kind, before, tip, conflicts(replica, tip))

    @property
    def is_clean(self) -> bool:
        """Whether there are no conflicts."""
        return not self.conflicts


def with_accepted(replica: Replica, merged: MergeOutcome, names: Collection[str]) -> MergeOutcome:
    """Apply and commit the suggested resolutions of a merge's conflicts. Return the new outcome.

    Only the kinds of suggestion in `names` are applied. A paused merge is committed only if they
    resolve all its conflicts.
    """
    if not names or merged.is_clean or merged.kind is MergeKind.UP_TO_DATE:
        return merged
    # This loads the readers of documents, which a clean merge may not need.
    from pyvcs.operations.resolve.by_suggestion import commit_accepted

    try:
        accepted, tip = commit_accepted(replica, names)
    except IdentityUnknown as error:
        return replace(merged, notes=(f"no suggestion is accepted: {error.message}",))
    if tip is None:
        left = open_conflicts(replica) if accepted else merged.conflicts
        return replace(merged, conflicts=left, accepted=tuple(accepted))
    kind = MergeKind.AUTHORED if merged.kind is MergeKind.IN_PROGRESS else merged.kind
    return replace(
        merged, kind=kind, tip=tip, conflicts=conflicts(replica, tip), accepted=tuple(accepted)
    )


def with_new_conflicts_marked(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Write conflict markers for the conflicts that this merge introduced. Return the outcome."""
    # This loads the readers of documents, which a clean merge may not need.
    from pyvcs.conflicts.local_markers import write_markers

    if merged.kind is MergeKind.IN_PROGRESS:
        new = new_conflicts(replica, merged.tip)
    else:
        old = conflicts(replica, merged.before) if merged.before else ()
        new = tuple(set(merged.conflicts) - set(old))
    with replica.transaction("merge") as tx:
        marked = write_markers(replica, tx, new)
    return replace(merged, marked=tuple(marked))


def with_our_conflicts_marked(replica: Replica, merged: MergeOutcome) -> MergeOutcome:
    """Write conflict markers for all open conflicts that involve the user's own changes."""
    in_files = open_conflicts(replica)
    if not in_files:
        return merged
    # These load the readers of documents, which a clean merge may not need.
    from pyvcs.conflicts.local_markers import paths_to_mark
    from pyvcs.operations.resolve.in_worktree import edit_conflicts

    paths = paths_to_mark(replica, in_files)
    marked = edit_conflicts(replica, *sorted(paths)) if paths else []
    return replace(merged, conflicts=in_files, marked=tuple(marked))


def checked(replica: Replica, merged: MergeOutcome, merge_commit: Oid) -> MergeOutcome:
    """Run the post-merge checks, warn about files that fail, and add them to the outcome.

    Nothing is checked if `merge_commit` was already the tip. Files are read from `merged.tip`,
    which may be a later commit with accepted suggestions.
    """
    if merge_commit == merged.before:
        return merged
    faulty_files = check_merge(replica, merge_commit, result=merged.tip)
    return replace(merged, faulty_files=tuple(faulty_files))
