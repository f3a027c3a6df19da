"""Let the web page show and resolve the conflicts of a merge in progress.

These conflicts are not on any branch yet, so only the owner of the repository sees them. Resolving
one changes the working tree, as `pyvcs resolve` does. Resolving the last one finishes a merge,
but not a rebase, cherry-pick or revert.
"""

from collections.abc import Sequence
from functools import partial

from pyvcs.conflicts.open_conflicts import conflicts_listed_in
from pyvcs.conflicts.plan_resolutions import SideChoice
from pyvcs.conflicts.planned_files import CommittedFiles, UnmarkedFiles
from pyvcs.conflicts.removed_markers import shown_ids
from pyvcs.errors import Usage
from pyvcs.ext.server.browse.identity import requested_key
from pyvcs.ext.server.browse.typed import typed_content
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.names import marker_lines
from pyvcs.merge.json.value import Json
from pyvcs.objects.oid import Oid
from pyvcs.operations.resolve.by_identity import resolve_by_identity
from pyvcs.operations.resolve.by_suggestion import accept_suggestions
from pyvcs.operations.resolve.in_worktree import may_finish, resolve, undecided_conflicts
from pyvcs.operations.resolve.on_branch import conflict_among, resolution_does_not_fit
from pyvcs.replica import Replica
from pyvcs.worktree.marked_files import has_own_markers, unmark

_CHOICES: dict[str, SideChoice | None] = {"base": "base", "both": "both", "current": None}


def draft_on(documents: Documents, branch: str) -> Oid | None:
    """Return the draft of the merge that is in progress on a branch, if the client may see it."""
    merging = documents.merging_on(branch)
    return merging.draft if merging else None


def merging_json(documents: Documents, branch: str) -> Json:
    """Describe the merge in progress on a branch, if any. page/openapi.json lists the fields."""
    merging = documents.merging_on(branch)
    if merging is None:
        return None
    replica, draft = documents.replica, merging.draft
    left = undecided_conflicts(replica, draft) if draft else ()
    return {
        "command": merging.command,
        "draft": replica.rev(draft) if draft else None,
        "left": len(left),
        "paths": [path_json(path) for path in sorted({conflict.path for conflict in left})],
        "finishes": draft is not None and may_finish(replica, draft),
    }


def in_worktree_json(replica: Replica, conflict: OpenConflict) -> dict[str, Json]:
    """Return the state of a conflict's `markers` in the owner's file, and their `line`."""
    content = replica.worktree.read(conflict.path) or b""
    return {
        "in_file": None,
        "line": marker_lines(content).get(conflict.hunk.id),
        "markers": _state_of_markers(replica, conflict, content),
    }


def _state_of_markers(replica: Replica, conflict: OpenConflict, content: bytes) -> str | None:
    path = conflict.path
    if has_own_markers(replica.worktree, path, content):
        unmarked = unmark(replica.store, replica.worktree, path, content)
        if unmarked is None:
            return "edited"
        if conflict.hunk.id in unmarked.hunks:
            return "intact"
        content = unmarked.content
    had_markers = conflict.hunk.id in shown_ids(replica, {path: content}).get(path, ())
    return "removed" if had_markers else None


def resolve_in_draft(
    replica: Replica,
    draft: Oid,
    fingerprint: str,
    take: Json,
    pointers: Sequence[str],
    *,
    force: bool,
) -> None:
    """Resolve a conflict in the working tree.

    With `pointers`, a side decides only some cells of a row. With `force`, it may drop undisputed
    edits. Raises Usage for an invalid `take`, NotFound if the conflict is gone, and Refused if the
    choice doesn't fit the file.
    """
    conflict = conflict_among(undecided_conflicts(replica, draft), fingerprint)
    if key := requested_key(take):
        resolve_by_identity(replica, conflict.path, key=key)
        return
    resolve_it = partial(resolve, replica, conflict.path, hunk_id=conflict.hunk.id, force=force)
    if take == "suggestion":
        accept_suggestions(replica, conflict.path, hunk_id=conflict.hunk.id)
    elif type(take) is int:
        resolve_it(pointers=pointers, take=take)
    elif isinstance(take, str) and take in _CHOICES:
        resolve_it(take=_CHOICES[take])
    elif isinstance(take, dict):
        is_in_draft = conflict in conflicts_listed_in(replica.store, draft, conflict.file)
        files = CommittedFiles(replica, draft) if is_in_draft else UnmarkedFiles(replica)
        content = typed_content(files, conflict, take)
        if conflict.form is ConflictForm.VALUES:
            resolve_it(value=content)
        else:
            resolve_it(lines=content)
    else:
        raise Usage(f"this conflict has no resolution {take!r}")
    if conflict in undecided_conflicts(replica, draft):
        raise resolution_does_not_fit(conflict)
