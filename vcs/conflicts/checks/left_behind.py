"""Find the new files that a merge left in a folder whose other files have moved away.

A merge never moves them along, since that would be a guess (docs/internals/decisions.md).
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache, partial

from pyvcs.merge.conflicts.find_files import folder_entries
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import differences, entry_at
from pyvcs.paths import folder_of, folders_above
from pyvcs.queries.renames import renames_among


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
    nearest_known = cache(partial(_nearest_known, objects, base=base, side=side))

    @cache
    def is_emptied(folder: bytes) -> bool:
        if old_files := _files_in(objects, base, folder):
            return old_files.isdisjoint(_files_in(objects, side, folder))
        return not entry_at(objects, side, folder)

    found: dict[bytes, list[bytes]] = {}
    for path, before, _ in differences(objects, side, merged):
        if before or parse_conflict_name(path):
            continue
        folder = nearest_known(folder_of(path))
        if folder and is_emptied(folder) and not entry_at(objects, base, path):
            found.setdefault(folder, []).append(path)
    return found


def _nearest_known(objects: ObjectReader, folder: bytes, *, base: Oid, side: Oid) -> bytes:
    """Return the closest path at or above `folder` that the base or the side has."""
    while folder and not (entry_at(objects, base, folder) or entry_at(objects, side, folder)):
        folder = folder_of(folder)
    return folder


def _files_in(objects: ObjectReader, tree: Oid, folder: bytes) -> set[bytes]:
    entries = folder_entries(objects, tree, folder)
    return {path for path, entry in entries if entry.mode is not Mode.TREE}


def _sources_of_moves(objects: ObjectReader, *, base: Oid, side: Oid) -> set[bytes]:
    """Return the folders that a side has moved files out of, and has renamed none within."""
    renames = renames_among(objects, differences(objects, base, side))
    sources = {folder for old in renames.values() for folder in folders_above(old)}
    return sources - {
        folder_of(new) for new, old in renames.items() if folder_of(new) == folder_of(old)
    }
