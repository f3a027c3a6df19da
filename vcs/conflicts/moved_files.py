"""Find out where files in conflict were moved since a commit.

Idea.        Rename detection finds most of them. A file that changed too much for it can still be
             found by its conflict markers. A path with a very different content now counts as
             deleted and added, since files may move in a chain: `mv b c; mv a b`.
Cost.        Reads all changed files, but only if a file in conflict was deleted or replaced.
Not handled. A file that is moved away, with a new file at its path: that looks like a backup.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cache

from pyvcs.merge.result import TEXT_KINDS
from pyvcs.merge.text import conflict_markers
from pyvcs.merge.tree.detect_renames import detect_renames
from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.merge.tree.side import marker_commits
from pyvcs.objects import codec
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import File, file_at

Read = Callable[[bytes], bytes | None]


def moved_files(
    objects: ObjectReader,
    tree: Oid,
    conflicts: Collection[Conflict],
    changed: Mapping[bytes, object],
    read: Read,
) -> dict[bytes, bytes]:
    """Return the new paths of renamed files with conflicts, by old path.

    `changed` has the paths that differ from `tree`, with None for a deleted one. `read` returns the
    new content of a path.
    """
    files = _Files(objects, tree, read)

    @cache
    def is_other_file(path: bytes) -> bool:
        return changed[path] is None or not files.renames([path], [path])

    shown = changed.keys() & {path for each in conflicts for path in shown_paths(each)}
    if len(changed) < 2 or not any(map(is_other_file, shown)):
        return {}
    paths = sorted(filter(is_other_file, changed))
    new = [path for path in paths if changed[path] is not None]
    found = files.renames(paths, new)
    texts = [x for x in conflicts if x.kind in TEXT_KINDS and x.path in paths]
    for each in (each for each in texts if each.path not in found):
        others = (path for path in new if path != each.path)
        if path := next((x for x in others if has_markers(each, read(x) or b"")), None):
            found[each.path] = path
    vacated = {path for path in shown if changed[path] is None or path in found.values()}
    return {old: new for old, new in found.items() if old in vacated}


def has_markers(conflict: Conflict, content: bytes) -> bool:
    """Return whether a text still contains a marker of this conflict, even if indented."""
    return conflict_markers.has_markers(content, marker_commits([conflict]))


class _Files:
    """The files of a tree, and edited ones that are not stored. Keeps no content in memory."""

    def __init__(self, objects: ObjectReader, tree: Oid, read: Read) -> None:
        self._objects, self._tree, self._read = objects, tree, read
        self._edited: dict[Oid, bytes] = {}

    def renames(self, old: Iterable[bytes], new: Iterable[bytes]) -> dict[bytes, bytes]:
        """Pair files of the tree with similar edited ones, and return new paths by old path."""
        committed = ((path, file_at(self._objects, self._tree, path)) for path in old)
        deleted = {path: (Mode.FILE, file[1]) for path, file in committed if file}
        added = {path: self._edited_file(path) for path in new} if deleted else {}
        return {before: after for after, before in detect_renames(self, deleted, added).items()}

    def _edited_file(self, path: bytes) -> File:
        oid = codec.oid_of(codec.encode(self._read(path) or b""))
        self._edited[oid] = path
        return Mode.FILE, oid

    def blob_up_to(self, oid: Oid, max_bytes: int) -> bytes | None:
        """Return a content, or None if it is larger."""
        if oid not in self._edited:
            return self._objects.blob_up_to(oid, max_bytes)
        content = self._read(self._edited[oid]) or b""
        return content if len(content) <= max_bytes else None
