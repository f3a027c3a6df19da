"""Find what belongs to the replacement of a file by a folder, or of a folder by a file.

A tree can't have both `plan` and `plan/monday`. So a commit of one deletes the other, whether or
not that deletion was selected. If a merge has moved that file aside, as `plan (aside 3f2a9c1e00)`,
a commit without this new name would lose it.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping

from pyvcs.merge.conflicts.names import path_before_aside, subject_of
from pyvcs.paths.tree_paths import folders_above, path_prefixes
from pyvcs.worktree.changes import ChangedFile

type Pending = Mapping[bytes, object | None]
"""Uncommitted changes: the new version of each path, or None for a deletion."""


def pending(changes: Iterable[ChangedFile]) -> Pending:
    """Return the changes of a scan by path."""
    return {change.path: change.found for change in changes}


def displaced_files(changes: Pending) -> dict[bytes, list[bytes]]:
    """Map each new file to the deleted files that are in its way, if there are any.

    >>> displaced_files({b"a": None, b"a/b": "new", b"c": "new", b"c/d": None, b"e": "new"})
    {b'c': [b'c/d'], b'a/b': [b'a']}
    """
    deleted = {path for path, version in changes.items() if version is None}
    if not deleted:
        return {}
    written = changes.keys() - deleted
    displaced: dict[bytes, list[bytes]] = {}
    for path in sorted(deleted):
        for new in written.intersection(folders_above(path)):
            displaced.setdefault(new, []).append(path)
    for path in sorted(written):
        for old in deleted.intersection(folders_above(path)):
            displaced[path] = [old]
    return displaced


def paths_before_aside(path: bytes) -> Iterator[tuple[bytes, bytes]]:
    """For each name in `path` that was moved aside, yield its former path and that of the file.

    >>> list(paths_before_aside(b"plan (aside 3f2a9c1e00)/monday"))
    [(b'plan', b'plan/monday')]
    """
    for aside in path_prefixes(path):
        if former := path_before_aside(aside):
            yield former, former + path.removeprefix(aside)


def aside_names(changes: Pending) -> dict[bytes, bytes]:
    """Return the new path of each deleted file that was only moved aside, by its old path."""
    deleted = {path for path, version in changes.items() if version is None}
    if not deleted:
        return {}
    written = sorted(changes.keys() - deleted)
    return {old: new for new in written for _, old in paths_before_aside(new) if old in deleted}


def inseparable_from(chosen: Collection[bytes], changes: Pending) -> set[bytes]:
    """Return the `chosen` paths, and the other `changes` that a commit of them needs.

    These are the deletions that it implies, the names under which deleted files were moved aside,
    and the conflict files of both. No other rename counts: it could publish an untracked file.
    """
    displaced, aside = displaced_files(changes), aside_names(changes)
    files = {old for path in chosen for old in displaced.get(path, ())}
    for old in aside.keys() & files.union(chosen):
        files.update((old, aside[old]))
    if not files:
        return set(chosen)
    return {*chosen, *(path for path in changes if path in files or subject_of(path) in files)}
