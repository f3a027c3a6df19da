"""Restore, stage or commit only some values of files. Each is `take`, between other versions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.open_conflicts import check_no_markers
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.errors import Usage
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.compare import take
from pyvcs.objects.oid import Oid
from pyvcs.operations.restore import Restored, describe_replaced
from pyvcs.operations.steps.recording import Contents
from pyvcs.paths.path_text import in_quotes
from pyvcs.queries.commit_files import file_in
from pyvcs.queries.diff import diff_of_change
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import command_text
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.held_files import check_not_held


def restore_values(
    replica: Replica, paths: Sequence[bytes], pointers: Sequence[str], source: Oid
) -> list[tuple[Restored, list[Change]]]:
    """Give some values in your files what they have in `source`. Raises the errors of `take`."""
    with transaction(replica, "restore") as tx:
        check_not_held(tx.refs.held, paths)
        files, undone = PlannedFiles(replica), {}
        for path in paths:
            old = replica.store.blob(file_in(replica, source, path))
            if (now := files.read(path)) is None:
                raise unknown_path(path)
            check_no_markers(replica, path, now)
            rules = rules_of_file(replica, tx.refs.index, path)
            content, changes = take(path, pointers, source=old, into=now, rules=rules)
            if content != now:
                files.write(path, content)
                undone[path] = changes
        scan, update = WorktreeScan(replica, tx.refs.index), files.plan_update()
        tx.commit(tx.refs, command_text("restore", paths), update)
    replaced = describe_replaced(scan, update.old_files, files.changes)
    return [(file, undone[file.path]) for file in replaced]


def chosen_values(
    replica: Replica, pointers: Sequence[str], changes: Iterable[ChangedFile]
) -> Contents:
    """Return what to record of some edited files: their old content, with the selected values."""
    chosen = {}
    for file in (diff_of_change(replica, change) for change in changes):
        if file.word != "modified":
            raise Usage(
                f"{in_quotes(file.path)} is {file.word}, so it has no single values to record"
            )
        old, new = file.old(), file.new()
        check_no_markers(replica, file.path, new)
        content, _ = take(file.path, pointers, source=new, into=old, rules=file.rules())
        if content != old:
            chosen[file.path] = content
    return chosen
