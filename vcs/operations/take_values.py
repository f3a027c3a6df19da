"""Restore, stage or commit only the values at some pointers, or restore only a spelling.

To restore is to undo the selected changes in your file. To stage is the same thing backwards: it
undoes them on the way from your file to the staged one.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial

from pyvcs.conflicts.open_conflicts import check_no_markers
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.errors import InvalidDocument, Refused, Usage
from pyvcs.merge.file_format import format_of
from pyvcs.merge.values.compare import Selection, compare
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at
from pyvcs.operations.restore import Restored, describe_replaced
from pyvcs.operations.steps.recording import Contents
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.queries.commit_files import find_entry
from pyvcs.queries.diff import FileDiff, diff_commits, diff_of_change
from pyvcs.queries.pathspec import Pathspec
from pyvcs.queries.spelling import repaired, respelled_in
from pyvcs.queries.value_diff import in_both_versions, select_values
from pyvcs.queries.worktree_diff import diff_worktree
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import command_text
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.held_files import check_not_held


def restore_values(
    replica: Replica, paths: Sequence[bytes], pointers: Sequence[str] | None, source: Oid
) -> dict[Restored, int]:
    """Give some values in your files what they have in `source`, and return how many changed.

    If `pointers` is None, these are the cells that a spreadsheet has respelled.
    Raises the errors of `select_values` and `Selection.undone`, and then changes no file.
    """
    with transaction(replica, "restore") as tx:
        edited = list(diff_worktree(replica, source, paths))
        for path in set(filter(None, paths)).difference(file.path for file in edited):
            if find_entry(replica, source, path) is None:
                raise unknown_path(path)
        if pointers is None:
            contents = dict(_with_old_spelling(replica, edited))
        else:
            selections = _select(replica, edited, pointers, paths, source, is_reversed=False)
            contents = {path: (s.undone(), len(s.changes)) for path, s in selections.items()}
        check_not_held(tx.refs.held, contents)
        files = PlannedFiles(replica)
        for path, (content, _) in contents.items():
            files.write(path, content)
        scan, update = WorktreeScan(replica, tx.refs.index), files.plan_update()
        tx.commit(tx.refs, command_text("restore", paths), update)
    replaced = describe_replaced(scan, update.old_files, files.changes)
    return {file: contents[file.path][1] for file in replaced}


def _with_old_spelling(
    replica: Replica, edited: Iterable[FileDiff]
) -> Iterator[tuple[bytes, tuple[bytes, int]]]:
    for file in edited:
        if file.is_edited_table():
            check_no_markers(replica, file.path, file.new())
            if (result := repaired(replica, file, respelled_in([file])))[0] != file.new():
                yield file.path, result
        elif file.word == "modified" and format_of(file.path) == "table":
            replica.warn(f"skipped {in_quotes(file.path)}: it is empty, too large, or in UTF-16")


def chosen_values(
    replica: Replica, paths: Sequence[bytes], pointers: Sequence[str], edits: Iterable[ChangedFile]
) -> Contents:
    """Return what to record of edited files: their staged content, with the selected values."""
    if not paths:
        raise Usage("--pointer needs a PATH", hint="name the file, or `.` for all")
    files = [diff_of_change(replica, edit) for edit in edits]
    selections = _select(replica, files, pointers, paths, replica.refs.index, is_reversed=True)
    return {path: selection.undone() for path, selection in selections.items()}


def values_to_commit(
    replica: Replica, paths: Sequence[bytes], pointers: Sequence[str], edits: Iterable[ChangedFile]
) -> Contents:
    """Like `chosen_values`, but raise Refused if the commit would include other, staged changes."""
    chosen, refs = chosen_values(replica, paths, pointers, edits), replica.refs
    for file in diff_commits(replica, refs.position.commit, refs.index, Pathspec(paths)):
        if not _has_only(file, pointers):
            raise Refused(
                f"you have staged other changes of {in_quotes(file.path)}",
                hint=f"commit them first, or run `pyvcs restore -S {path_argument(file.path)}`",
            )
    return chosen


def _has_only(file: FileDiff, pointers: Sequence[str]) -> bool:
    """Return whether some of the pointers select all changes of a file."""
    if not (file.before and file.after and file.before.mode is file.after.mode):
        return False
    with suppress(InvalidDocument, Refused):
        old, new = file.old(), file.new()
        versions = compare(file.path, new, old, file.rules(), selected=pointers, is_reversed=True)
        return Selection(file.path, versions, pointers).undone() == new
    return False


def _select(
    replica: Replica,
    edited: Sequence[FileDiff],
    pointers: Sequence[str],
    named: Sequence[bytes],
    source: Oid | None,
    *,
    is_reversed: bool,
) -> dict[bytes, Selection]:
    files, store = in_both_versions(edited, named), replica.store
    for path in sorted(set(named).difference(file.path for file in edited)):
        # A misspelled pointer is also an error in a file that hasn't changed.
        if path and source and (same := file_at(store, store.commit(source).tree, path)):
            read, size = partial(store.blob, same.oid), store.blob_size(same.oid)
            files.append(FileDiff(path, same, same, read, read, size, size))
    check, warn = partial(check_no_markers, replica), replica.warn if is_reversed else None
    return select_values(files, pointers, named, check=check, warn=warn, is_reversed=is_reversed)
