"""Replace placeholders in the working tree by their content, after that has come back."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.queries.placeholders import committed_placeholders
from pyvcs.replica import Replica
from pyvcs.worktree.changes import oid_of_file
from pyvcs.worktree.update.replace_files import FileWriter, Replacement


def fill_placeholders(replica: Replica, blobs: Iterable[Oid]) -> list[bytes]:
    """Replace the committed placeholders for `blobs` that have content, and return the paths.

    A placeholder and its content are the same version. So there is nothing to undo, and nothing to
    roll back after a crash. Raises ChangedWhileRead if a placeholder is edited at that moment.
    """
    store = replica.store
    with_content = {oid for oid in blobs if store.has(oid) and not store.is_stub(oid)}
    found = committed_placeholders(replica, with_content)
    if not found:
        return []
    worktree = replica.worktree
    with replica.transaction("follow"), FileWriter(store, worktree) as writer:
        replacements = []
        for path, blob in sorted(found.items()):
            entry = worktree.look(path)
            if entry is None or not entry.mode.is_file:
                continue
            content = File(entry.mode, blob)
            is_untouched = oid_of_file(worktree, entry, content) == blob
            if is_untouched:
                replacements.append(Replacement(path, entry, None, content))
        writer.stage(replacements, replica.progress)
        writer.put_all(replacements)
    return [replacement.path for replacement in replacements]
