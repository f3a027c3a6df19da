"""Merge uncommitted edits that conflict with the commit that is being checked out.

The result is the same as if you had committed the edits and then merged: each file stays valid, and
its conflicts go into a conflict file beside it. But nothing is committed, so both the merged files
and the conflict files are uncommitted changes afterwards.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import NamedTuple

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.conflicts.conflict import Origin
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.conflicts.origins import Source
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.heads.virtual_bases import side_of
from pyvcs.merge.tree.merge_trees import merge_trees
from pyvcs.merge.tree.side import EMPTY_SIDE, TreeSide
from pyvcs.objects.store.tree_files import Difference, File, apply_changes, differences, file_at
from pyvcs.paths.tree_paths import is_within
from pyvcs.refs.operation_log import FileChanges
from pyvcs.worktree.changes import ChangedFile, changes
from pyvcs.worktree.held_files import TiedPaths, WorktreeBase, held_versions
from pyvcs.worktree.linked_content import writes_behind_links
from pyvcs.worktree.marked_files import unmarked_content
from pyvcs.worktree.obstacles import local_only_test
from pyvcs.worktree.update.plan_checkout import CheckoutPlan, OnEdit, plan_checkout
from pyvcs.worktree.worktree import Worktree


class _MergedEdits(NamedTuple):
    files: FileChanges
    assumed: tuple[Assumption, ...]


def with_conflicting_edits(worktree: Worktree, plan: CheckoutPlan, origin: Origin) -> CheckoutPlan:
    """Return a plan that also merges the edits which conflict with the commit of `plan`.

    `origin` says who made the edits. If they can't be merged, this returns `plan` itself.
    """
    result = _merge_edits(worktree, plan, origin)
    if result is None:
        return plan
    merged, assumed = result
    # The merge may move files and add conflict files, so all paths are planned again.
    target = WorktreeBase(plan.commit, plan.held)
    new = plan_checkout(
        plan.overlay, worktree, plan.cache, target, OnEdit.MERGE_INCOMING, merged, plan.arriving
    )
    writes_all_results = all(
        new.merged_edits.get(path) == versions for path, versions in merged.items()
    )
    return replace(new, assumed=(*new.assumed, *assumed)) if writes_all_results else plan


def _merge_edits(worktree: Worktree, plan: CheckoutPlan, origin: Origin) -> _MergedEdits | None:
    """Merge the edits that `plan` could not merge one by one with its commit, as whole trees.

    Returns each file that is edited before or afterwards, with both versions. A file that is too
    large or unreadable is left out, so it may still block the checkout. Returns None if a person is
    editing between markers, if a file has moved behind a symlink, or if the merge would change a
    path that stays held.
    """
    overlay, cache, to = plan.overlay, plan.cache, plan.commit
    assert to is not None
    on_disk: dict[bytes, File | None] = {}
    without_markers: dict[bytes, File | None] = {}
    held_paths = TiedPaths(plan.held)
    unheld_edits = [change for change in changes(worktree, cache) if change.path not in held_paths]
    is_local_only = local_only_test(worktree, cache)
    tree = overlay.commit(to).tree
    blocked = [Difference(path, None, file_at(overlay, tree, path)) for path in plan.blocking_paths]
    if writes_behind_links(worktree, cache, blocked, is_local_only):
        return None
    for change in _related(unheld_edits, [*plan.blocking_paths, *plan.resolved_by_both]):
        if change.found is None:
            on_disk[change.path] = without_markers[change.path] = None
        elif change.found.stat.size <= MAX_MERGE_BYTES and not is_local_only(change.path):
            try:
                content = worktree.content(change.found)
            except PermissionError:
                continue
            unmarked = unmarked_content(overlay, worktree, change.path, content)
            if unmarked is None:
                return None
            on_disk[change.path] = File(change.found.mode, overlay.put(content))
            without_markers[change.path] = File(change.found.mode, overlay.put(unmarked))

    # Our side is the unedited working tree, with only these edits applied.
    base = side_of(overlay, cache.commit) if cache.commit else EMPTY_SIDE
    base_tree = apply_changes(
        overlay, overlay, overlay.put(base.tree), held_versions(overlay, cache.held)
    )
    base = replace(base, tree=overlay.tree(base_tree))
    our_tree = apply_changes(overlay, overlay, base_tree, without_markers)
    ours = TreeSide(overlay.tree(our_tree), Source(uncommitted=(origin,)))
    merged = merge_trees(overlay, base=base, ours=ours, theirs=side_of(overlay, to))

    # The merge may also write to paths that had no edit, such as new conflict files.
    for difference in differences(overlay, tree, merged.tree):
        if difference.path in held_paths:
            return None
        on_disk.setdefault(difference.path, file_at(overlay, our_tree, difference.path))
    files = {path: (file, file_at(overlay, merged.tree, path)) for path, file in on_disk.items()}
    return _MergedEdits(files, merged.assumed)


def _related(edits: list[ChangedFile], paths: Collection[bytes]) -> list[ChangedFile]:
    """Return the edits at, above or below some paths, with those of their conflict files.

    If one of them is a deletion, the file may have been renamed, so all new files count, too.
    """
    subjects = {subject_of(path) for path in paths}
    near = set()
    for edit in edits:
        subject = subject_of(edit.path)
        if any(is_within(subject, path) or is_within(path, subject) for path in subjects):
            near.add(edit.path)
    if any(edit.path in near and edit.found is None for edit in edits):
        near.update(edit.path for edit in edits if edit.before is None)
    # A file and its conflict files merge as one. Without the edit of its file, a new copy of the
    # committed version would look redundant, and be dropped.
    near_subjects = {subject_of(path) for path in near}
    return [edit for edit in edits if subject_of(edit.path) in near_subjects]
