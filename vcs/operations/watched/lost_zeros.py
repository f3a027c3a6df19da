"""Hold back a table whose column has lost its leading zeros, as zip codes do in a spreadsheet."""

import re
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress

from pyvcs.errors import PyvcsError
from pyvcs.merge.file_format import format_of
from pyvcs.queries.diff import FileDiff, diff_of_change
from pyvcs.queries.spelling import respelled_in
from pyvcs.queries.taken_changes import Review
from pyvcs.worktree.skipped import HOW_TO_SHARE, Hold, SkipReason

_PADDED = re.compile(rb"\b0\d+\b")


def lost_zeros(review: Review) -> Iterator[Hold]:
    """Hold each table in which several numbers of a column have lost them."""
    advice = f"put them back with `pyvcs restore --spelling`, or {HOW_TO_SHARE}"
    for change in review.changes:
        if format_of(change.path) == "table":
            with suppress(PyvcsError, OSError):  # The commit will report this.
                if _has_lost_zeros(diff_of_change(review.replica, change)):
                    yield Hold(SkipReason.LOST_ZEROS, [change.path], advice=advice)


def _has_lost_zeros(file: FileDiff) -> bool:
    if not file.is_edited_table():
        return False
    before, after = (Counter(_PADDED.findall(text)) for text in (file.old(), file.new()))
    if (before - after).total() < 2:  # Most edits end here, before any row is compared.
        return False
    columns = (cells.values() for cells in respelled_in([file]).cells.values())
    return any(sum(bool(_PADDED.fullmatch(old)) for old, _ in cells) > 1 for cells in columns)
