"""Recognize a full disk, and name the file that most likely did not fit."""

from __future__ import annotations

import errno
import shlex
from collections.abc import Iterable

from pyvcs.objects.arguments import path_str
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.worktree.path_text import in_quotes
from pyvcs.worktree.repeated_folders import checkout_differences


def is_out_of_space(error: OSError) -> bool:
    """Return whether a write failed because of a full disk, a quota, or a limit for files."""
    return error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)


def largest_file_advice(store: ObjectStore, commits: Iterable[Oid]) -> str:
    """Return advice on how to get rid of the largest file that these commits add, or ""."""
    sizes: dict[bytes, int] = {}
    for commit in commits:
        parents = store.commit(commit).parents
        if len(parents) > 1:
            continue  # the files of a merge come from its parents
        parent = parents[0] if parents else None
        for path, _, file in checkout_differences(store, parent, commit).found:
            if file is None:
                continue
            _, blob = file
            if store.has(blob) and not store.is_stub(blob):
                sizes[path] = max(sizes.get(path, 0), store.blob_size(blob))
    if not sizes:
        return ""
    largest = max(sizes, key=lambda path: sizes[path])
    return (
        f"The largest file to send is {in_quotes(largest)} ({sizes[largest]:,} bytes). To sync"
        " without it, move it out of your folder, commit, and destroy its old versions with"
        f" `pyvcs erase -- {shlex.quote(path_str(largest))}`"
    )
