"""Restore files as `git checkout PATH` does.

For `checkout --ours` and `--theirs`, git reads the sides of a conflict from its index. We read them
from the commits that the merge in progress combines: see steps/merge_in_progress.py.
"""

from collections.abc import Collection, Sequence

from pyvcs.conflicts.local_markers import write_markers
from pyvcs.conflicts.open_conflicts import conflicts_without_pointers, open_conflicts
from pyvcs.conflicts.removed_markers import last_marked
from pyvcs.conflicts.stop import conflicts_of_merge, draft_conflicts
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.restore import Restored, describe_replaced, overlay
from pyvcs.operations.rewrite.stash import stashes
from pyvcs.paths.path_text import in_quotes, path_argument, some_in_quotes
from pyvcs.paths.tree_paths import is_selected, with_folders
from pyvcs.queries.patterns import expand, expand_tracked
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.operation_log import command_text
from pyvcs.refs.ref import Merging
from pyvcs.refs.stage import with_staged
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
from pyvcs.worktree.held_files import base_file

_OTHER_CONFLICTS = "`pyvcs conflicts` shows the sides of any conflict, and how to take each"


def check_out_files(
    replica: Replica, paths: Sequence[bytes], *, source: Oid | None = None
) -> list[Restored]:
    """Restore files as `git checkout [SOURCE] -- PATHS` does. No file is deleted.

    Files come from the index by default. If they come from a `source` commit, they are also staged.

    Raises PathUnknown if a path doesn't exist there. Without `source`, raises Refused for a file
    that is conflicted in the merge in progress, since restoring it would silently pick one side.
    """
    paths = expand_tracked(replica, paths, source or replica.refs.index)
    if source is None and (unmerged := conflicts_of_merge(replica, paths)):
        raise Refused(
            f"the merge has a conflict in {some_in_quotes(unmerged)}",
            hint=f"name a side: `pyvcs checkout --ours {path_argument(unmerged[0])}`, or --theirs",
        )
    return overlay(replica, paths, source, stages=source is not None)


def check_out_side(replica: Replica, paths: Sequence[bytes], *, theirs: bool) -> list[Restored]:
    """Resolve conflicted files by taking one side whole, like `git checkout --ours/--theirs`.

    As in git, "ours" is HEAD, so during a rebase your own commit is "theirs". Raises Refused if a
    conflict is not part of the merge in progress, or if the file was renamed. Raises PathUnknown if
    the chosen side has deleted the file.
    """
    merging = replica.refs.merging
    paths = expand(replica, paths, conflicts_of_merge(replica, ()))
    files = conflicts_of_merge(replica, paths)
    sides = _sides(replica, merging) if merging and files else ()
    has_all_paths = with_folders(files).issuperset(paths)
    if len(sides) != 2 or not has_all_paths:
        # A pop that meets a conflict keeps its stash.
        about_stash = "; unlike git, it calls a popped stash ours" if stashes(replica) else ""
        raise Refused(
            "--ours and --theirs need a merge of two commits that has stopped at these files",
            hint=_OTHER_CONFLICTS + about_stash,
        )
    side = sides[1] if theirs else sides[0]
    _check_same_names(replica, files, side)
    with replica.ref_store.one_command(command_text("checkout", files)):
        restored = overlay(replica, files, side)
        # If the file already had that side, it is unchanged, so mark it as resolved explicitly.
        if still_open := {conflict.path for conflict in open_conflicts(replica, paths=files)}:
            resolve(replica, *sorted(still_open))
    return restored


def check_out_conflicts(replica: Replica, paths: Sequence[bytes]) -> list[Restored]:
    """Bring back the conflicts at `paths` with their markers, like `git checkout -m`.

    Your uncommitted resolution is unstaged and saved as a blob. Raises Refused if one of `paths`
    has no conflict to bring back.
    """
    with replica.ref_store.one_command(), transaction(replica, "checkout") as tx:
        here = tx.refs.position.commit
        paths = expand(replica, paths, _unresolved_versions(replica, ()))
        files = _unresolved_versions(replica, paths)
        in_conflict = with_folders(files)
        for path in paths:
            if path not in in_conflict:
                raise Refused(
                    f"{in_quotes(path or b'.')} has no conflict to bring back",
                    hint="`pyvcs op log` lists the commands that you can undo",
                )
        scan = WorktreeScan(replica, here)
        unstaged = {path: base_file(replica.store, here, {}, path) for path in files}
        refs = with_staged(replica.store, tx.refs, unstaged)
        update = replica.planner.plan_overwrite(here, files)
        tx.commit(refs, command_text("checkout -m", paths), update)
        write_markers(replica, tx, open_conflicts(replica, paths=paths, with_pointers=False))
    old = {path: file for path, file in update.old_files.items() if not parse_conflict_name(path)}
    return describe_replaced(scan, old, files)


def _unresolved_versions(replica: Replica, paths: Sequence[bytes]) -> dict[bytes, File | None]:
    """Return the conflicted files at `paths` as the merge left them, and their conflict files."""
    here = replica.refs.position.commit
    committed = conflicts_without_pointers(replica, here) if here else ()
    files = {
        path: base_file(replica.store, here, {}, path)
        for conflict in committed
        if is_selected(conflict.path, paths)
        for path in (conflict.path, conflict.file)
    }
    # The conflict of a `stash pop` is in no commit, but we noted the file before it got markers.
    still_open = open_conflicts(replica, paths=paths, with_pointers=False)
    for note in last_marked(replica, {each.path for each in still_open if each.file not in files}):
        if file := base_file(replica.store, here, {}, note.path):
            files[note.path] = File(file.mode, note.before)
    return files


def _check_same_names(replica: Replica, files: Collection[bytes], side: Oid) -> None:
    """Raise Refused if a conflicted file has another path in `side`, or has a rename conflict."""
    tree = replica.store.commit(side).tree
    for conflict in draft_conflicts(replica):
        if conflict.path not in files or conflict.kind is ConflictKind.MODIFY_DELETE:
            continue
        if conflict.form is ConflictForm.PATHS or not file_at(replica.store, tree, conflict.path):
            raise Refused(
                f"{in_quotes(conflict.path)} has moved, so --ours and --theirs can't find its side",
                hint=_OTHER_CONFLICTS,
            )


def _sides(replica: Replica, merging: Merging) -> tuple[Oid, ...]:
    """Return the commits that the merge, cherry-pick, revert or rebase combines, HEAD first."""
    assert merging.draft is not None
    parents = replica.store.commit(merging.draft).parents
    if len(parents) > 1:  # A merge, or a rebase that repeats one.
        return parents
    picked = merging.todo[0]
    if merging.command != "revert":
        return (*parents, picked)
    number = merging.parent or 1
    return (*parents, *replica.store.commit(picked).parents[number - 1 : number])
