"""Keep a symlink out of commits if it stands in for files that have moved out of the working tree.

Suppose that you move `photos` to a larger disk, and leave a symlink. You still see every photo, so
you wouldn't notice that a commit deletes them, and leaves the other machines a link to nowhere.
The link needn't work: that disk may be unplugged. To delete the files everywhere, name the link in
`pyvcs add PATH`. Until then, incoming changes to these files wait: a merge would move the link
aside, and leave an ordinary deletion.
"""

import os
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress

from pyvcs.objects.kind import Mode
from pyvcs.objects.store.tree_files import Difference
from pyvcs.paths.tree_paths import base_name, is_within, path_prefixes
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.worktree import Worktree


def links_to_moved_files(
    worktree: Worktree, cache: StatCache, paths: Iterable[bytes], is_synced: Callable[[bytes], bool]
) -> set[bytes]:
    """Return the symlinks at or above `paths` that have replaced a committed file or folder.

    A link doesn't count if it leads to files that are synced under their new paths, or to nothing
    inside the working tree.
    """

    def has_replaced_content(path: bytes) -> bool:
        cached = cache.get(path)
        has_content = cached.file.mode.is_file if cached else cache.holds_folder(path)
        entry = worktree.look(path) if has_content else None
        return entry is not None and entry.mode is Mode.SYMLINK

    def has_moved_out(link: bytes) -> bool:
        files = (path for path, _ in cache.items() if is_within(path, link))
        return any(leads_out_of_commits(worktree, path, is_synced) for path in files)

    prefixes = {prefix for path in paths for prefix in path_prefixes(path)}
    return {path for path in prefixes if has_replaced_content(path) and has_moved_out(path)}


def deletions_behind_new_links(
    worktree: Worktree, changes: Collection[ChangedFile], is_synced: Callable[[bytes], bool]
) -> dict[bytes, list[bytes]]:
    """Return each symlink at a new path that stands in for deleted files, with these files.

    You may rename such a link, or the folder above it. Its disk may be unplugged, so we go by
    names: the link or its target is called like a file or folder that is gone.
    """
    links_by_name: dict[bytes, set[bytes]] = {}
    for change in changes:
        if change.before is None and change.found and change.found.mode is Mode.SYMLINK:
            with suppress(OSError):
                target = os.readlink(worktree.absolute(change.path)).rstrip(b"/")
                for name in (base_name(change.path), os.path.basename(target)):
                    links_by_name.setdefault(name, set()).add(change.path)
    deleted = (
        change.path
        for change in changes
        if change.found is None and change.before and change.before.mode.is_file
    )
    behind: dict[bytes, list[bytes]] = {}
    for path in deleted if links_by_name else ():
        for old in path_prefixes(path):
            for link in links_by_name.get(base_name(old), ()):
                linked = link + path.removeprefix(old)
                if worktree.is_free(old) and leads_out_of_commits(worktree, linked, is_synced):
                    behind.setdefault(link, []).append(path)
    return behind


def writes_behind_links(
    worktree: Worktree,
    cache: StatCache,
    incoming: Collection[Difference],
    is_local_only: Callable[[bytes], bool],
) -> set[bytes]:
    """Return the `incoming` files that belong at or below one of the `links_to_moved_files`."""
    written = [path for path, _, after in incoming if after is not None and after.mode.is_file]
    links = links_to_moved_files(worktree, cache, written, lambda path: not is_local_only(path))
    return {path for path in written if links.intersection(path_prefixes(path))}


def leads_out_of_commits(
    worktree: Worktree, path: bytes, is_synced: Callable[[bytes], bool]
) -> bool:
    """Return whether symlinks lead a path out of the working tree, or to a file that stays out."""
    root = os.path.join(os.path.realpath(worktree.root), b"")
    target = os.path.realpath(worktree.absolute(path))
    if not target.startswith(root):
        return True
    new_path = target.removeprefix(root).replace(os.sep.encode(), b"/")
    return os.path.isfile(target) and not is_synced(new_path)
