"""Commit conflicts for the versions that a commit has overwritten unseen."""

from __future__ import annotations

from collections.abc import Mapping

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.ext.watch.guards.unread_record import UnseenVersion
from pyvcs.merge.conflicts.conflict import ConflictForm, Origin
from pyvcs.merge.conflicts.conflict_file import load_conflict_file
from pyvcs.merge.conflicts.origins import Source, commit_origin, find_origins
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.merge.tree.overwritten import overwritten_conflicts
from pyvcs.merge.tree.side import SideSources
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.paths.path_text import path_argument, path_text, some_paths
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
from pyvcs.worktree.update.merge_edit import rules_for_edits

MAX_SIDES = 10
"""A file with this many copies, or sides of one conflict, gets no more.

Programs on two machines may keep overwriting a status file, and would add one each time.
"""


def keep_as_conflicts(
    replica: Replica, unseen: Mapping[bytes, UnseenVersion], *, parent: Oid | None, save: Oid | None
) -> list[bytes]:
    """Add conflict files to the commit `save`, and return the paths that they are about.

    It must be a child of `parent`, unlike the result of a reset.
    The next update writes these files to the working tree, as if they had arrived.
    """
    head = replica.refs.position.commit
    if save is None or head is None or replica.store.commit(save).parents != (parent,):
        return []
    if not replica.history.is_ancestor(save, head):  # It was undone, or is on another branch.
        return []
    by_path = {path: _conflict_files(replica, save, path, unseen[path]) for path in sorted(unseen)}
    paths = [path for path, files in by_path.items() if files]
    if not paths:
        return []
    changed = {name: content for path in paths for name, content in by_path[path].items()}
    edit = NewEdit(f"Keep what was overwritten in {some_paths(paths)}", changed, onto=save)
    with transaction(replica, "commit") as tx:
        commit_one(replica, tx, edit)
    for path in paths:
        replica.warn(
            f"{path_text(path)} was saved without the changes that had just arrived, so they are in"
            f" a conflict; `pyvcs conflicts {path_argument(path)}` shows them"
        )
    return paths


def _conflict_files(
    replica: Replica, save: Oid, path: bytes, unseen: UnseenVersion
) -> Mapping[bytes, File | bytes | None]:
    overlay = OverlayStore(replica.store)
    tree = overlay.commit(save).tree
    older = [each for each in conflicts_without_pointers(replica, save) if each.path == path]
    copies = [each for each in older if each.form is ConflictForm.COPY]
    if len(copies) >= MAX_SIDES or any(len(each.hunk.sides) >= MAX_SIDES for each in older):
        return {}
    older_lines = [
        (name, parsed)
        for name in sorted({each.file for each in older if each.form is ConflictForm.LINES})
        if (file := file_at(overlay, tree, name))
        and (parsed := load_conflict_file(overlay, name, file.oid))
    ]
    rules = rules_for_path(rules_for_edits(overlay, before=save, after=save), path)
    merge = EntryMerge(overlay, NewConflicts(overlay, SideSources(Source(), Source())), path, rules)
    writers = _last_writers(replica, overlay.commit(save).parents[0], path)
    return overwritten_conflicts(
        merge,
        Versions(base=unseen.base, ours=file_at(overlay, tree, path), theirs=unseen.version),
        origins=Versions(base=(), ours=(commit_origin(overlay, save),), theirs=writers),
        older=older_lines,
    )


def _last_writers(replica: Replica, head: Oid, path: bytes) -> tuple[Origin, ...]:
    def look(commit: Oid) -> File | None:
        return file_at(replica.store, replica.store.commit(commit).tree, path)

    return find_origins(replica.store, Source((head,)), [head], look)
