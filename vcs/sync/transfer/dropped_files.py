"""Find the pushed files that a receiver has only as stubs, so that their sender can be told."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import file_at
from pyvcs.sync.protocol.messages import DroppedFile
from pyvcs.worktree.repeated_folders import checkout_differences


def dropped_files(
    store: ObjectStore, commits: Iterable[Oid], stubs: Collection[Oid]
) -> list[DroppedFile]:
    """Return the files that these commits add or change, and whose blob is one of `stubs`."""
    if not stubs:
        return []
    dropped = set()
    for commit in commits:
        parents = store.commit(commit).parents
        first_parent = parents[0] if parents else None
        for path, _, file in checkout_differences(store, first_parent, commit).found:
            if file is None or file[1] not in stubs:
                continue
            inherited = (file_at(store, store.commit(parent).tree, path) for parent in parents)
            if file not in inherited:
                dropped.add(DroppedFile(path, file[1]))
    return sorted(dropped)


def paths_with_content(store: ObjectStore, files: Iterable[DroppedFile]) -> tuple[bytes, ...]:
    """Return the paths of the files whose content the sender has. It knows of its own stubs."""
    paths = {file.path for file in files if store.has(file.blob) and not store.is_stub(file.blob)}
    return tuple(sorted(paths))
