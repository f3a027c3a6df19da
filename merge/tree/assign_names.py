"""Give each entry of a merged folder a unique name.

After a merge, two files, or a file and a folder, can have the same name, or two spellings of it
such as `README` and `Readme`. A folder has priority over a file, and a file that stayed has
priority over one that moved there. The other entry gets a name like `plan (aside 3f2a9c1e00).txt`,
and a conflict between two paths: the name that its side gave it, and the name that it has now.

The contents never decide which entry keeps the name. Otherwise, the two files could swap names
whenever one of them is edited.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pyvcs.merge.conflicts.names import aside_path, moved_conflict_path, parse_conflict_name
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.directory_cache import is_folder
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.objects.tree import Tree, TreeEntry, folded


class Candidate(NamedTuple):
    """A merged file or folder that still needs a unique name in its parent folder.

    It gets the name `wanted` unless another entry has priority. `is_ours` says whether our side of
    the merge chose that name.
    """

    entry: TreeEntry
    wanted: bytes
    is_ours: bool


def assign_names(prefix: bytes, candidates: Sequence[Candidate], conflicts: NewConflicts) -> Tree:
    """Build the tree of a merged folder, renaming entries whose names collide.

    Each collision is recorded in `conflicts`. When a file is renamed, so are its conflict files.
    `prefix` is the folder's path with a trailing slash, or empty for the root.
    """
    holders: dict[str, TreeEntry] = {}
    # A generated name must not collide with an entry that is processed later.
    reserved = {folded(candidate.entry.name) for candidate in candidates}
    moved_files: dict[bytes, bytes] = {}
    moved_folders: dict[bytes, bytes] = {}
    stepped_aside: dict[bytes, Candidate] = {}
    for candidate in sorted(candidates, key=_priority):
        entry = candidate.entry
        name = _wanted_name(prefix, candidate, moved_files)
        holder = holders.get(folded(name))
        is_taken = holder is not None and holder != entry._replace(name=name)
        if is_taken:
            candidate = candidate._replace(wanted=name)
            name = entry.name  # the rename plan may have generated a free name already
            if folded(name) in holders:
                name = aside_path(name, entry.oid, lambda free: folded(free) in reserved)
            stepped_aside[name] = candidate
        holders[folded(name)] = entry._replace(name=name)
        reserved.add(folded(name))
        if name != entry.name:
            moves = moved_folders if is_folder(entry) else moved_files
            moves[prefix + entry.name] = prefix + name
    if moved_files or moved_folders:
        conflicts.follow(files=moved_files, folders=moved_folders)
    for name, candidate in stepped_aside.items():
        holder = holders[folded(candidate.wanted)]
        _add_name_conflict(conflicts, prefix, name, candidate, holder)
    return Tree.of(holders.values())


def _wanted_name(prefix: bytes, candidate: Candidate, moved_files: Mapping[bytes, bytes]) -> bytes:
    """Return an entry's preferred name. A conflict file is renamed along with its file."""
    if is_folder(candidate.entry):
        return candidate.wanted
    moved = moved_conflict_path(prefix + candidate.wanted, moved_files)
    return moved.removeprefix(prefix) if moved else candidate.wanted


def _add_name_conflict(
    conflicts: NewConflicts, prefix: bytes, name: bytes, candidate: Candidate, holder: TreeEntry
) -> None:
    """Record a name collision: `holder` kept the name, and `candidate` was renamed to `name`."""
    are_alike = is_folder(holder) == is_folder(candidate.entry)
    aside = prefix + name
    wanted = prefix + candidate.wanted
    conflicts.add_paths(
        aside,
        ConflictKind.NAME if are_alike else ConflictKind.FILE_DIRECTORY,
        base=b"",
        ours=wanted if candidate.is_ours else aside,
        theirs=aside if candidate.is_ours else wanted,
        shown=aside,
    )


def _priority(candidate: Candidate) -> tuple[bool, bool, bool, bytes]:
    """Return the sort key for entries whose names collide. The first entry keeps the name."""
    entry = candidate.entry
    is_file = not is_folder(entry)
    is_conflict_file = parse_conflict_name(entry.name) is not None
    found_name_taken = entry.name != candidate.wanted
    return is_file, is_conflict_file, found_name_taken, entry.name
