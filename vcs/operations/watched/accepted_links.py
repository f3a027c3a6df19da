"""Commit a symlink that has replaced files, while newer versions of these still wait behind it.

The link's target lacks these versions, and we never write through a symlink. So the same commit
moves them beside the link. See also worktree/linked_content.py.
"""

import posixpath
from collections.abc import Collection, Mapping
from itertools import count

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.store.tree_files import File
from pyvcs.paths.tree_paths import path_prefixes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.linked_content import links_to_moved_files


def held_behind_links(scan: WorktreeScan, committed: Collection[bytes]) -> dict[bytes, bytes]:
    """Map each held path to the link in its way, if you have named that, and it is `committed`."""
    held = scan.cache.held
    if not (held and scan.skips.named):
        return {}
    links = links_to_moved_files(scan.worktree, scan.cache, held, scan.is_committed)
    accepted = links.intersection(scan.skips.named, committed)
    return {
        path: link
        for path in held
        for link in accepted.intersection(path_prefixes(subject_of(path)))
    }


def kept_versions(
    scan: WorktreeScan, behind: Mapping[bytes, bytes]
) -> dict[bytes, tuple[bytes, File]]:
    """Map those `held_behind_links` that have a new version to a free path, and that version."""
    kept = {}
    for path, link in behind.items():
        if file := base_file(scan.store, scan.cache.commit, {}, path):
            kept[path] = _free_path_beside(scan, link) + path.removeprefix(link), file
    return kept


def _free_path_beside(scan: WorktreeScan, link: bytes) -> bytes:
    stem, ending = posixpath.splitext(link) if scan.cache.get(link) else (link, b"")
    labels = (b"arrived %d" % number if number > 1 else b"arrived" for number in count(1))
    paths = (b"%s (%s)%s" % (stem, label, ending) for label in labels)
    return next(
        path for path in paths if scan.worktree.is_free(path) and not scan.is_committed(path)
    )
