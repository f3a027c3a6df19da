"""Commit conflicts for the versions that stale saves have overwritten."""

from collections.abc import Mapping

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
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
from pyvcs.operations.steps.new_commit import CommitInfo, write_commit
from pyvcs.paths.path_text import path_argument, path_text, some_paths
from pyvcs.replica import Replica
from pyvcs.worktree.arrivals import Overwritten
from pyvcs.worktree.update.merge_edit import rules_for_edits

MAX_SIDES = 10
"""A file with this many copies, or sides of one conflict, gets no more.

Programs on two machines may keep overwriting a status file, and would add one each time.
"""


def commit_conflicts(replica: Replica, save: Oid, lost: Mapping[bytes, Overwritten]) -> Oid | None:
    """Store a child of the commit `save` with conflict files, and return it, unless none is needed.

    The next update writes these files to the working tree, as if they had arrived.
    """
    by_path = {path: _conflict_files(replica, save, path, it) for path, it in lost.items()}
    paths = sorted(path for path, files in by_path.items() if files)
    if not paths:
        return None
    changed = {name: content for path in paths for name, content in by_path[path].items()}
    message = f"Keep what was overwritten in {some_paths(paths)}"
    info = CommitInfo((save,), message, replica.identity(), onto=save)
    child, _ = write_commit(replica, info, changed, None)
    for path in paths:
        replica.warn(
            f"{path_text(path)} was saved without the changes that had just arrived, so they are in"
            f" a conflict; `pyvcs conflicts {path_argument(path)}` shows them"
        )
    return child


def _conflict_files(
    replica: Replica, save: Oid, path: bytes, overwritten: Overwritten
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
    saved = file_at(overlay, tree, path)
    if saved is None or not saved.mode.is_file:
        return {}
    base, theirs = (File(saved.mode, oid) if oid else None for oid in overwritten)
    return overwritten_conflicts(
        merge,
        Versions(base=base, ours=saved, theirs=theirs),
        origins=Versions(base=(), ours=(commit_origin(overlay, save),), theirs=writers),
        older=older_lines,
    )


def _last_writers(replica: Replica, head: Oid, path: bytes) -> tuple[Origin, ...]:
    def look(commit: Oid) -> File | None:
        return file_at(replica.store, replica.store.commit(commit).tree, path)

    return find_origins(replica.store, Source((head,)), [head], look)
