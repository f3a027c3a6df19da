"""Reject a manual conflict resolution that leaves a data file invalid, as with a duplicate key."""

from collections.abc import Collection

from pyvcs.conflicts.removed_markers import unmarked_conflicts
from pyvcs.conflicts.stop import draft_conflicts
from pyvcs.errors import InvalidDocument, Refused
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.names import has_markers
from pyvcs.merge.file_format import WITHOUT_VALUES, format_of
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import is_selected
from pyvcs.replica import Replica
lazy from pyvcs.conflicts.plan_resolutions import conflict_file_of
lazy from pyvcs.conflicts.planned_files import CommittedFiles
lazy from pyvcs.merge.documents.read_document import parse_document, parse_if_valid


def check_resolutions(replica: Replica, paths: Collection[bytes]) -> None:
    """Raise Refused if a manual conflict resolution left a data file, such as JSON, invalid.

    This checks files at or below `paths` whose conflict markers the user has removed, or that had a
    conflict in the merge in progress.
    """
    conflicts = unmarked_conflicts(replica, paths)
    conflicts += [each for each in draft_conflicts(replica) if is_selected(each.path, paths)]
    for conflict in {conflict.path: conflict for conflict in conflicts}.values():
        content = replica.worktree.read(conflict.path)
        if content is not None and not has_markers(content):  # Markers have an error of their own.
            _check_document(replica, conflict, content)


def _check_document(replica: Replica, conflict: OpenConflict, content: bytes) -> None:
    try:
        if conflict.form is ConflictForm.VALUES or _has_valid_sides(replica, conflict):
            parse_document(conflict.path, content, conflict.hunk.format)
    except InvalidDocument as error:
        raise Refused(
            f"your resolution leaves {in_quotes(conflict.path)} invalid: {error.message}",
            hint="correct the file, and try again",
        ) from None


def _has_valid_sides(replica: Replica, conflict: OpenConflict) -> bool:
    """Return whether a file with conflicting lines parses as data whichever side is chosen.

    If it doesn't, as with a YAML template, the user's resolution can't be required to parse either.
    """
    commit = replica.refs.position.commit
    if conflict.form is not ConflictForm.LINES or commit is None:
        return False
    file = conflict_file_of(CommittedFiles(replica, commit), conflict)
    sides = [file.text_with_side(index) for index in range(len(conflict.hunk.sides))]
    if not file.hunks or format_of(conflict.path, *sides) in WITHOUT_VALUES:
        return False
    return all(parse_if_valid(conflict.path, side) for side in sides)
