"""Name the file that most likely did not fit on a remote."""

from __future__ import annotations

import shlex
from collections.abc import Iterable

from pyvcs.objects.arguments import path_str
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.worktree.held_files import new_sizes
from pyvcs.worktree.path_text import in_quotes
from pyvcs.worktree.repeated_folders import checkout_differences


def largest_file_advice(store: ObjectStore, commits: Iterable[Oid]) -> str:
    """Return advice on how to get rid of the largest file that these commits add, or ""."""
    sizes: dict[bytes, int] = {}
    for commit in commits:
        parents = store.commit(commit).parents
        if len(parents) > 1:
            continue  # the files of a merge come from its parents
        parent = parents[0] if parents else None
        differences = checkout_differences(store, parent, commit).found
        for path, size in new_sizes(store, differences).items():
            sizes[path] = max(sizes.get(path, 0), size)
    if not sizes:
        return ""
    largest = max(sizes, key=lambda path: sizes[path])
    return (
        f"The largest file to send is {in_quotes(largest)} ({sizes[largest]:,} bytes). To sync"
        " without it, move it out of your folder, commit, and destroy its old versions with"
        f" `pyvcs erase -- {shlex.quote(path_str(largest))}`"
    )
