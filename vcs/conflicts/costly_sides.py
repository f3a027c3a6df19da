"""Refuse a side that would drop undisputed edits, if a merge by some key would keep them."""

from __future__ import annotations

from pyvcs.conflicts.identity_rules import proposed_keys
from pyvcs.conflicts.open_conflicts import command_to_declare
from pyvcs.conflicts.plan_resolutions import Resolutions
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.json.lists.renumbered_records import are_renumbered
from pyvcs.objects.oid import Oid
from pyvcs.path_text import in_quotes, key_text
from pyvcs.replica import Replica


def check_no_key_is_better(replica: Replica, chosen: Resolutions, commit: Oid | None) -> None:
    """Raise Refused for a side of renumbered records that a field of theirs could merge.

    The files are read from `commit`, or if that is None, from the working tree.
    """
    paths = {
        conflict.path
        for conflict, content in chosen.items()
        if content in conflict.hunk.contents and _is_about_renumbering(conflict)
    }
    if not paths:
        return
    for path, (key, *_) in proposed_keys(replica, paths, commit).items():
        raise Refused(
            f"the records in {in_quotes(path)} were renumbered, so a side would drop the other"
            " side's unrelated edits",
            hint=f"if {key_text(key)} identifies the records, `{command_to_declare(path, key)}`"
            " keeps the edits of both; otherwise edit the file until it has what you want",
        )


def _is_about_renumbering(conflict: OpenConflict) -> bool:
    contents = conflict.hunk.base, *conflict.hunk.contents
    is_about_values = conflict.form is ConflictForm.VALUES
    return is_about_values and are_renumbered([decode_value(content) for content in contents])
