"""What a choice in a conflict stands for, and whether it still works after later edits."""

from pyvcs.conflicts.current_content import CurrentContents
from pyvcs.conflicts.describe import ConflictDetails
from pyvcs.conflicts.plan_resolutions import chosen_content
from pyvcs.conflicts.planned_files import CommittedFiles, PlannedFiles, TrialFiles
from pyvcs.errors import InvalidObject, Refused, Usage
from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.json.value import Json
from pyvcs.merge.result import Suggestion
from pyvcs.operations.resolve.on_branch import plan_resolution


def side_numbers(details: ConflictDetails) -> tuple[int, ...]:
    """Return the numbers of the sides that can be taken, from 1. Ours comes first."""
    if details.conflict.form is ConflictForm.UNREADABLE:
        return ()
    return tuple(index + 1 for index in ours_first(details))


def ours_first(details: ConflictDetails) -> list[int]:
    """Return the indices of all sides, beginning with ours."""
    return sorted(range(len(details.sides)), key=lambda index: index != details.ours)


def resolution_of_choice(
    files: PlannedFiles, details: ConflictDetails, take: Json
) -> bytes | Suggestion | None:
    """Return the resolution for a side's number, or a name such as "base". Raises Usage."""
    conflict = details.conflict
    if type(take) is int and take in side_numbers(details):
        return conflict.hunk.contents[take - 1]
    if take == "current":
        return None
    if take == "base":
        return chosen_content(files, conflict, "base", details.ours)
    if take == "both" and (conflict.form is ConflictForm.LINES or details.is_about_lookalikes):
        return chosen_content(files, conflict, "both", details.ours)
    if take == "suggestion" and details.suggestion:
        return details.suggestion
    raise Usage(f"this conflict has no resolution {take!r}")


def still_fits(
    files: PlannedFiles, current: CurrentContents, details: ConflictDetails, take: Json
) -> bool:
    """Return whether a choice still works after the edits since the merge, by trying it."""
    conflict = details.conflict
    if not isinstance(files, CommittedFiles) or files.commit is None:
        return True
    now = current.of(conflict)
    is_deleted_since = now == b"" != conflict.hunk.shown
    if now is not None and not (is_deleted_since or current.is_edited(conflict)):
        return True  # Each trial parses the file.
    trial = TrialFiles(files.replica, files.commit)
    try:
        return plan_resolution(trial, conflict, resolution_of_choice(trial, details, take))
    except Refused, Usage, InvalidObject:
        return False
