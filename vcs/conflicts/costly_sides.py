"""Refuse a side that would drop undisputed edits, if a merge by some key would keep them."""

from __future__ import annotations

from pyvcs.conflicts.identity_rules import proposed_keys
from pyvcs.conflicts.open_conflicts import command_to_declare
from pyvcs.conflicts.plan_resolutions import Resolutions
from pyvcs.conflicts.planned_files import CommittedFiles, PlannedFiles
from pyvcs.conflicts.resulting_rows import conflict_files_of_tables
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.json.lists.renumbered_records import are_renumbered
from pyvcs.merge.suggestions.better_key import may_need_a_key
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes, key_text
from pyvcs.replica import Replica


def check_no_key_is_better(replica: Replica, chosen: Resolutions, commit: Oid | None) -> None:
    """Raise Refused for a side of renumbered records that a field of theirs could merge.

    The files are read from `commit`, or if that is None, from the working tree.
    """
    decided = [each for each, content in chosen.items() if content in each.hunk.contents]
    paths = {conflict.path for conflict in decided if _is_about_renumbering(conflict)}
    files = PlannedFiles(replica) if commit is None else CommittedFiles(replica, commit)
    path_of = {conflict.file: conflict.path for conflict in decided}
    for name, file in conflict_files_of_tables(files, decided).items():
        base = file.text_with({hunk.id: hunk.base for hunk in file.hunks})
        texts = Versions(base, file.text_with_side(0), file.text_with_side(1))
        if may_need_a_key(texts, [(hunk.base, *hunk.contents) for hunk in file.hunks]):
            paths.add(path_of[name])
    if not paths:
        return
    for path, [key, *_] in proposed_keys(replica, paths, commit, must_save=True).items():
        raise Refused(
            f"in {in_quotes(path)}, a side would drop the other side's unrelated edits",
            hint=f"if {key_text(key)} identifies the records, `{command_to_declare(path, key)}`"
            " keeps the edits of both; otherwise edit the file until it has what you want",
            python=f"if {key_text(key)} identifies the records, declare it as their `identity`;"
            " for now, save a version that has the edits of both sides",
        )


def _is_about_renumbering(conflict: OpenConflict) -> bool:
    contents = conflict.hunk.base, *conflict.hunk.contents
    is_about_values = conflict.form is ConflictForm.VALUES
    return is_about_values and are_renumbered([decode_value(content) for content in contents])
