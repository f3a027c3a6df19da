"""Find the new files that a merge left in a folder whose other files have moved away.

A merge never moves them along, since that would be a guess (docs/decisions.md).
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from pyvcs.merge.conflicts.find_files import folder_entries
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.tree.renames.detect import detect_renames
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.paths import folder_of, folders_above
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import differences, entry_at


def files_left_behind(
    objects: ObjectReader, merged: Oid, *, base: Oid, sides: Sequence[Oid]
) -> dict[bytes, list[bytes]]:
    """Return the paths of such files, by the folder that a side has left. All oids are trees."""
    found = {}
    for side in sides:
        if candidates := _new_in_emptied_folders(objects, merged, base=base, side=side):
            sources = _sources_of_moves(objects, base=base, side=side)
            found.update(
                {folder: paths for folder, paths in candidates.items() if folder in sources}
            )
    return found


def _new_in_emptied_folders(
    objects: ObjectReader, merged: Oid, *, base: Oid, side: Oid
) -> dict[bytes, list[bytes]]:
    """Return the files that others added to each folder that `side` has emptied."""

    @cache
    def emptied_folder(folder: bytes) -> bytes | None:
        old_files = _files_in(objects, base, folder)
        if old_files:
            return None if old_files & _files_in(objects, side, folder) else folder
        if entry_at(objects, side, folder):
            return None
        return folder if entry_at(objects, base, folder) else emptied_folder(folder_of(folder))

    found: dict[bytes, list[bytes]] = {}
    for path, before, _ in differences(objects, side, merged):
        if before or parse_conflict_name(path):
            continue
        folder = emptied_folder(folder_of(path))
        if folder and not entry_at(objects, base, path):
            found.setdefault(folder, []).append(path)
    return found


def _files_in(objects: ObjectReader, tree: Oid, folder: bytes) -> set[bytes]:
    entries = folder_entries(objects, tree, folder)
    return {path for path, entry in entries if entry.mode is not Mode.TREE}


def _sources_of_moves(objects: ObjectReader, *, base: Oid, side: Oid) -> set[bytes]:
    """Return the folders that a side has moved files out of, and has renamed none within."""
    renames = renames_between(objects, base, side)
    sources = {folder for old in renames.values() for folder in folders_above(old)}
    return sources - {
        folder_of(new) for new, old in renames.items() if folder_of(new) == folder_of(old)
    }


def renames_between(objects: ObjectReader, old: Oid, new: Oid) -> dict[bytes, bytes]:
    """Return the old path of each file that was renamed between two trees, by its new path."""
    changes = list(differences(objects, old, new))
    deleted = {path: before for path, before, after in changes if before and not after}
    added = {path: after for path, before, after in changes if after and not before}
    return detect_renames(objects, deleted, added)
