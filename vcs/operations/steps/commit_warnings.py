"""Warn of what may surprise you in a commit that has just been made."""

from collections.abc import Collection, Iterable
from contextlib import suppress

from pyvcs.errors import ChangedWhileRead
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import Difference, File, commit_differences
from pyvcs.paths.path_text import some_paths
from pyvcs.replica import Replica
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.ignore_rules import committed_ignore, worktree_ignore
from pyvcs.worktree.states import MAX_COMPARED_BYTES, is_in_file


def warn_of_deletions_elsewhere(replica: Replica, oid: Oid, removed: Iterable[bytes]) -> None:
    """Warn that files untracked with `rm --cached` will be deleted on other machines.

    There is no warning if a committed ignore rule covers the file, because they then keep it.
    """
    store, parents = replica.store, replica.store.commit(oid).parents
    on_disk = filter(replica.worktree.look, removed)
    kept = [path for path in on_disk if any(base_file(store, each, {}, path) for each in parents)]
    if not kept:
        return
    shared = committed_ignore(store, oid)
    if paths := [path for path in kept if not shared.is_ignored(path, is_dir=False)]:
        replica.warn(
            f"other machines will delete {some_paths(paths)},"
            " unless you also commit a rule in .gitignore"
        )


def warn_of_stale_content(
    replica: Replica, oid: Oid, *, taken: Collection[bytes], left_out: Collection[bytes]
) -> None:
    """Name what a commit adds although you have deleted or ignored it since, such as a password."""
    parent = next(iter(replica.store.commit(oid).parents), None)
    changes = [each for each in commit_differences(replica.store, parent, oid) if each.after]
    edited = [each for each in changes if each.path in left_out]
    if paths := [each.path for each in edited if _adds_deleted_line(replica, each)]:
        replica.warn(f"committed lines that you have changed or deleted since: {some_paths(paths)}")
    new = [each.path for each in changes if not each.before and each.path not in taken]
    if ignored := worktree_ignore(replica.worktree).ignored_files(new):
        replica.warn(f"committed, although you ignore it: {some_paths(sorted(ignored))}")


def _adds_deleted_line(replica: Replica, change: Difference) -> bool:
    """Return whether a change adds a line that its file has lost. To stage a part doesn't."""

    def lines(file: File | None) -> set[bytes]:
        content = file and replica.store.blob_up_to(file.oid, MAX_COMPARED_BYTES)
        return set((content or b"").splitlines())

    added = lines(change.after) - lines(change.before)
    with suppress(OSError, ChangedWhileRead):  # The commit is made, and must not be tried again.
        if added:
            added.difference_update((replica.worktree.read(change.path) or b"").splitlines())
        return bool(added) and not is_in_file(replica.store, replica.worktree, change)
    return True
