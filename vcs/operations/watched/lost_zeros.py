"""Hold back a table whose column has lost its leading zeros, as zip codes do in a spreadsheet."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress

from pyvcs.errors import PyvcsError
from pyvcs.merge.file_format import format_of
from pyvcs.queries.diff import diff_of_change
from pyvcs.queries.spelling import damage_in
from pyvcs.queries.taken_changes import Review
from pyvcs.worktree.skipped import HOW_TO_SHARE, Hold, SkipReason


def lost_zeros(review: Review) -> Iterator[Hold]:
    """Hold each table in which several numbers of a column have lost them."""
    advice = f"put them back with `pyvcs restore --spelling`, or {HOW_TO_SHARE}"
    for change in review.changes:
        if format_of(change.path) == "table":
            with suppress(PyvcsError, OSError):  # The commit will report this.
                found = damage_in([diff_of_change(review.replica, change)])
                for cells in found.cells.values() if found else ():
                    if len([old for old, _ in cells.values() if re.fullmatch(rb"0\d+", old)]) > 1:
                        yield Hold(SkipReason.LOST_ZEROS, [change.path], advice=advice)
