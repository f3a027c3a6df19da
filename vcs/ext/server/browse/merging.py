"""Let the web page show and resolve the conflicts of a merge in progress.

These conflicts are not on any branch yet, so only the owner of the repository sees them. Resolving
one changes the working tree, as `pyvcs resolve` does. Resolving the last one finishes the merge.
"""

from __future__ import annotations

from pyvcs.conflicts.plan_resolutions import SideChoice
from pyvcs.errors import Usage
from pyvcs.ext.server.documents import Documents
from pyvcs.merge.json.value import Json
from pyvcs.objects.oid import Oid
from pyvcs.operations.resolve.by_suggestion import accept_suggestions
from pyvcs.operations.resolve.in_worktree import finish_if_resolved, resolve, undecided_conflicts
from pyvcs.operations.resolve.on_branch import find_conflict, resolution_does_not_fit
from pyvcs.replica import Replica

_CHOICES: dict[str, SideChoice | None] = {"base": "base", "both": "both", "current": None}


def draft_on(documents: Documents, branch: str) -> Oid | None:
    """Return the draft of the merge that is in progress on a branch, if the client may see it."""
    merging = documents.replica.refs.merging
    is_visible = documents.rights.is_owner and branch == documents.branch
    return merging.draft if merging and is_visible else None


def resolve_in_draft(replica: Replica, draft: Oid, fingerprint: str, take: Json) -> Oid | None:
    """Resolve a conflict in the working tree, and return the commit if that finishes the merge.

    Raises Usage for an invalid `take`, NotFound if the conflict is gone, and Refused if the choice
    doesn't fit the file.
    """
    conflict = find_conflict(replica, draft, fingerprint)
    if take == "suggestion":
        accept_suggestions(replica, conflict.path, hunk_id=conflict.hunk.id)
    elif type(take) is int:
        resolve(replica, conflict.path, hunk_id=conflict.hunk.id, take=take)
    elif isinstance(take, str) and take in _CHOICES:
        resolve(replica, conflict.path, hunk_id=conflict.hunk.id, take=_CHOICES[take])
    else:
        raise Usage(f"this conflict has no resolution {take!r}")
    if conflict in undecided_conflicts(replica, draft):
        raise resolution_does_not_fit(conflict)
    return finish_if_resolved(replica, draft)
