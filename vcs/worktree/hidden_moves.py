"""Find the committed files that may have moved into a formerly ignored folder.

Scans don't enter such a folder, so they see only a deletion, which would remove the file from the
other machines. A move into a folder that a rule ignores is different: you have asked for that.
"""

from collections.abc import Collection, Iterator

from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.paths.tree_paths import base_name
from pyvcs.worktree.changes import ChangedFile, ChangeKind
from pyvcs.worktree.ignore_rules import worktree_ignore
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.stat_scan import scan
from pyvcs.worktree.worktree import Worktree, WorktreeEntry


def hidden_move_targets(
    store: ObjectStore, worktree: Worktree, tracked: StatCache, changes: Collection[ChangedFile]
) -> list[ChangedFile]:
    """Return the formerly ignored files that have the name or the size of a deleted file.

    An older file doesn't count: if you have published a copy of it, you can delete that again.
    """
    if SkipReason.FORMERLY_IGNORED not in worktree.skipped.values():
        return []
    earliest_ns: dict[bytes | int, int] = {}
    for change in changes:
        deleted = None if change.found else tracked.get(change.path)
        if deleted and store.has(deleted.oid) and (size := store.blob_size(deleted.oid)):
            changed_ns = deleted.stat.changed
            for trait in (base_name(change.path), size):
                earliest_ns[trait] = min(changed_ns, earliest_ns.get(trait, changed_ns))
    if not earliest_ns:
        return []

    def may_be_moved(entry: WorktreeEntry) -> bool:
        traits = earliest_ns.keys() & {base_name(entry.path), entry.stat.size}
        return any(entry.stat.changed >= earliest_ns[trait] for trait in traits)

    seen = {change.path for change in changes}
    return [
        ChangedFile(entry.path, ChangeKind.ADDED, None, worktree.with_mode(entry, committed=None))
        for entry in filter(may_be_moved, _formerly_ignored_files(worktree))
        if entry.path not in seen and tracked.get(entry.path) is None
    ]


def _formerly_ignored_files(worktree: Worktree) -> Iterator[WorktreeEntry]:
    # A second scan of this working tree would add to what it has `skipped`.
    searched = Worktree(worktree.root, worktree.repository_folder)
    ignore = worktree_ignore(searched)
    for path, reason in worktree.skipped.items():
        if reason is not SkipReason.FORMERLY_IGNORED:
            continue
        if entry := searched.look(path):
            yield entry
            continue
        files = scan(searched, lambda folder: not ignore.is_ignored(folder, is_dir=True), path)
        yield from (file for file in files if not ignore.is_ignored(file.path, is_dir=False))
