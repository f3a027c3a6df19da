"""Plan a merge with renames: move the versions of each renamed file to its new path.

Idea.        If one side renamed a file, move the versions of the base and of the other side to the
             new path as well. Then merge path by path, as if no file had been renamed. If the new
             path is taken, or both sides chose different names, merge the three versions of the
             file first, and use the result as one side of the merge at that path. New files move
             along if the other side renamed their folder. While a file has two names, edits by
             someone who knows only one of them go to both.
Invariant.   Each file of a side is at exactly one path, or at each name that is in conflict. Only
             files that one side renamed, or whose folder it renamed, move.
Cost.        Opens folders that both sides changed. Searches for renames only if one side deleted a
             file that the other one changed, or a folder that the other one added files to.
Source.      git merge-ort.c (`process_renames`, `collect_renames`), case by case.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.directory_cache import (
    DirectoryCache,
    Entries,
    entries_of,
    file_of,
    folders_above,
    is_folder,
)
from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.merge.tree.renamed_folders import following_files
from pyvcs.merge.tree.renames_of_side import renames_of_side
from pyvcs.merge.tree.side import Objects, Side
from pyvcs.objects.conflict import Conflict, ConflictSide
from pyvcs.objects.tree import TreeEntry, is_too_deep

BASE, OURS, THEIRS = 0, 1, 2
"""The sides as indices into (base, ours, theirs)."""


class Version(NamedTuple):
    """A file on one side, with its path there."""

    path: bytes
    entry: TreeEntry


class Versions(NamedTuple):
    """The three versions of one file. A side is itself a merge if the file was renamed to a path
    that is taken."""

    base: Version | None = None
    ours: Version | Versions | None = None
    theirs: Version | Versions | None = None
    rename_delete: bool = False
    """Whether one side renamed the file and the other deleted it. It is kept, and is in
    conflict."""


_Side = Version | Versions | None
Roots = tuple[Entries, Entries, Entries]
Paths = tuple[bytes | None, bytes | None, bytes | None]
Renames = Mapping[bytes, bytes]
"""New paths by old path."""
PathSets = tuple[set[bytes], set[bytes]]
"""Paths of ours and of theirs."""


def paths_of(versions: Versions) -> Paths:
    """Return the paths of a file in base, ours and theirs; None for a side that is a merge."""
    base, ours, theirs = (
        version.path if isinstance(version, Version) else None for version in versions[:3]
    )
    return base, ours, theirs


@dataclass(frozen=True, slots=True)
class RenamePlan:
    """Files that are merged at a different path than a side has them at.

    `placed` maps paths to versions. `names` lists the names to visit in each folder because of
    renames. `moved` maps old paths to new ones, for base, ours and theirs. `conflicts` are those
    between paths.
    """

    placed: Mapping[bytes, Versions]
    names: Mapping[bytes, set[bytes]]
    moved: Sequence[Mapping[bytes, bytes]]
    conflicts: Sequence[Conflict]


def plan_renames(
    objects: Objects, folders: DirectoryCache, sides: tuple[Side, Side, Side]
) -> RenamePlan:
    """Return the plan for merging (base, ours, theirs)."""
    base, ours, theirs = (entries_of(side.tree) for side in sides)
    roots = base, ours, theirs
    deleted, gone = _relevant_deletions(folders, sides, roots)
    about = [side.conflicts_about(objects) for side in sides]
    _add_conflicted(folders, sides, about, roots, deleted)
    planner = _RenamePlanner(folders, sides, roots)
    renames = [
        renames_of_side(objects, folders, base, side, matters) if matters else {}
        for side, matters in zip(sides[1:], deleted, strict=True)
    ]
    second_names = [
        (side, name, *origin)
        for side in (OURS, THEIRS)
        for names in _names_of_one_file(about[side])
        if (origin := planner.origin(side, names, renames[side - 1], renames[2 - side]))
        for name in names
    ]
    if any(gone):
        for side, moves in enumerate(following_files(folders, roots, gone, renames)):
            planner.follow(1 + side, moves)
            renames[side] = {old: moves.get(new, new) for old, new in renames[side].items()}
    for old in sorted(deleted[0] | deleted[1]):
        planner.rename(old, renames[0].get(old), renames[1].get(old))
    for each in second_names:
        planner.merge_into_name(*each)
    return planner.plan()


def _names_of_one_file(conflicts: Sequence[Conflict]) -> list[list[bytes]]:
    """Return the sorted names of each file that has several, because it was renamed differently."""
    groups: dict[bytes, frozenset[bytes]] = {}
    for names in map(shown_paths, conflicts):
        if len(names) > 1:
            group = frozenset(names).union(*(groups.get(name, ()) for name in names))
            groups |= dict.fromkeys(group, group)
    return sorted(map(sorted, set(groups.values())))


def _relevant_deletions(
    folders: DirectoryCache, sides: tuple[Side, Side, Side], roots: Roots
) -> tuple[PathSets, PathSets]:
    """Return the files that ours and theirs deleted although the other side changed them.

    If such a file was in fact renamed, the change belongs to its new path. Also return the folders
    that a side deleted although the other side added files to them; all their files count as
    changed, because they show whether the folder was renamed.
    """
    found: PathSets = set(), set()
    gone: PathSets = set(), set()
    waiting = [(b"", roots)]
    while waiting:
        prefix, (base, ours, theirs) = waiting.pop()
        if is_too_deep(prefix):
            continue
        for side, here, there in ((0, ours, theirs), (1, theirs, ours)):
            if (
                prefix
                and not any(file_of(base[name]) and name in here for name in base)
                and _has_new_file(base, there)
                and _has_deleted(folders, sides[1 + side], prefix[:-1], here)
            ):
                gone[side].add(prefix[:-1])
                changes = folders.changes(base, here, prefix)
                found[side].update(path for path, old, _ in changes if old is not None)
        for name, old in base.items():
            one, other = ours.get(name), theirs.get(name)
            if old in (one, other):
                continue
            if is_folder(old):
                below = folders.below(old), folders.below(one), folders.below(other)
                waiting.append((prefix + name + b"/", below))
                continue
            for deleted, entry in zip(found, (one, other), strict=True):
                if file_of(entry) is None:
                    deleted.add(prefix + name)
    return found, gone


def _has_new_file(base: Entries, side: Entries) -> bool:
    return any(file_of(side[name]) and not file_of(base.get(name)) for name in side)


def _has_deleted(folders: DirectoryCache, side: Side, folder: bytes, entries: Entries) -> bool:
    """Return whether a side, or one of its heads alone, deleted a folder with these entries now."""
    if side.heads is None:
        return not entries
    return any(
        is_folder(folders.entry_at(entries_of(base), folder))
        and not is_folder(folders.entry_at(entries_of(head), folder))
        for base, head in side.heads()
    )


def _add_conflicted(
    folders: DirectoryCache,
    sides: tuple[Side, Side, Side],
    about: Sequence[Sequence[Conflict]],
    roots: Roots,
    deleted: PathSets,
) -> None:
    """Add files with a conflict that a side has or resolved, because that is a change, too."""
    for side, other in ((OURS, THEIRS), (THEIRS, OURS)):
        inside = sides[BASE].inside.items() ^ sides[other].inside.items()
        changed = {path for path, _ in inside}
        changed.update(*map(shown_paths, {*about[BASE]} ^ {*about[other]}))
        deleted[side - 1].update(
            path
            for path in changed
            if folders.file_at(roots[BASE], path) and not folders.file_at(roots[side], path)
        )


class _RenamePlanner:
    """Builds the plan: collects the versions for each path that a rename affects."""

    def __init__(
        self,
        folders: DirectoryCache,
        sides: tuple[Side, Side, Side],
        roots: Roots,
    ) -> None:
        self.folders, self.sides, self.roots = folders, sides, roots
        self.places: dict[bytes, list[_Side]] = {}
        self.deleted: set[bytes] = set()
        self.moved: tuple[dict[bytes, bytes], ...] = ({}, {}, {})
        self.conflicts: list[Conflict] = []

    def at(self, path: bytes) -> list[_Side]:
        """Return the versions collected for a path so far."""
        found = self.places.get(path)
        if found is None:
            entries = [self.folders.file_at(root, path) for root in self.roots]
            found = [None if entry is None else Version(path, entry) for entry in entries]
            self.places[path] = found
        return found

    def follow(self, side: int, moves: Mapping[bytes, bytes]) -> None:
        """Move new files of a side to where the other side renamed their folders."""
        for old, new in sorted(moves.items()):
            version = self.at(old)[side]
            self.at(old)[side], self.at(new)[side] = None, version
            self.moved[side][old] = new
            both = {side: self._side(side, version, old), 3 - side: self._side(3 - side, version)}
            self._report(ConflictKind.LOCATION, new, both)

    def rename(self, old: bytes, ours: bytes | None, theirs: bytes | None) -> None:
        """Place a file that at least one side renamed, given its new path on each side."""
        if ours is not None and theirs is not None:
            self._renamed_by_both(old, ours, theirs)
        elif ours is not None:
            self._renamed_by_one(old, ours, OURS)
        elif theirs is not None:
            self._renamed_by_one(old, theirs, THEIRS)

    def origin(
        self, side: int, names: Sequence[bytes], own: Renames, others: Renames
    ) -> tuple[Version, Version] | None:
        """Return the file that has these names on a side, as the base and the other side have it.

        `own` and `others` are the renames of the two sides.
        """
        olds = sorted(old for old, new in own.items() if new in names)
        for old in (*olds, *names):
            path = others.get(old, old)
            base = self.folders.file_at(self.roots[BASE], old)
            other = self.folders.file_at(self.roots[3 - side], path)
            if base and other:
                return Version(old, base), Version(path, other)
        return None

    def merge_into_name(self, side: int, name: bytes, base: Version, other: Version) -> None:
        """Merge the edits of the other side into a name of the file that only this side has."""
        place = self.at(self.moved[side].get(name, name))
        own = place[side]
        is_only_here = place[BASE] is None and place[3 - side] is None
        if is_only_here and isinstance(own, Version) and _is_file(own) == _is_file(other):
            place[side] = _in_order(side, base=base, own=own, other=other)

    def _renamed_by_one(self, old: bytes, new: bytes, side: int) -> None:
        other = 3 - side
        source, target = self.at(old), self.at(new)
        there = source[other]
        if there is None:
            self._rename_delete(old, new, side)
            self._leave(old, new)
        elif _is_file(there) != _is_file(target[side]):
            # If a symlink replaced the file, treat it as a deletion and an added link; or as
            # renamed on both sides, if the other side has a file at the new path, too.
            if target[other] is None:
                self._rename_delete(old, new, side)
            target[BASE], source[BASE] = source[BASE], None
        elif target[other] is not None:
            own = target[side]
            target[side] = _in_order(side, base=source[BASE], own=own, other=there)
            self._leave(old, new, other)
        else:
            target[BASE], target[other] = source[BASE], there
            self._leave(old, new, BASE, other)

    def _rename_delete(self, old: bytes, new: bytes, side: int) -> None:
        source, target = self.at(old), self.at(new)
        here = {BASE: self._side(BASE, source[BASE], old), side: self._side(side, target[side])}
        self._report(ConflictKind.RENAME_DELETE, new, here)
        if target[3 - side] is None:
            target[BASE] = source[BASE]
            self.deleted.add(new)

    def _renamed_by_both(self, old: bytes, ours: bytes, theirs: bytes) -> None:
        base, one, other = self.at(old)[BASE], self.at(ours)[OURS], self.at(theirs)[THEIRS]
        if ours == theirs:
            self.at(ours)[BASE] = base
            self._leave(old, ours, BASE)
            return
        path = min(ours, theirs)
        every = {
            BASE: self._side(BASE, base, old),
            OURS: self._side(OURS, one, ours),
            THEIRS: self._side(THEIRS, other, theirs),
        }
        self._report(ConflictKind.RENAME_RENAME, path, every)
        merged = _in_order(OURS, base=base, own=one, other=other)
        self.at(ours)[OURS] = self.at(theirs)[THEIRS] = merged
        self._leave(old, ours)

    def _leave(self, old: bytes, new: bytes, *sides: int) -> None:
        """Clear the old path of a file, because the versions of these sides moved to the new path.

        If a side renamed the file, another file may be at the old path.
        """
        place = self.at(old)
        place[BASE] = None
        for side in sides:
            place[side] = None
            self.moved[side][old] = new

    def _side(self, side: int, version: _Side, path: bytes | None = None) -> ConflictSide:
        label = self.sides[side].label
        if not isinstance(version, Version):
            return ConflictSide(label)
        return ConflictSide(label, version.entry.mode, version.entry.oid, path)

    def _report(self, kind: ConflictKind, path: bytes, found: Mapping[int, ConflictSide]) -> None:
        """Add a conflict between paths. Sides that are not in `found` have no file there."""
        every = (found.get(side) or self._side(side, None) for side in (BASE, OURS, THEIRS))
        base, *sides = (replace(side, path=None) if side.path == path else side for side in every)
        self.conflicts.append(
            Conflict(kind=kind, path=path, pointer=None, base=base, sides=tuple(sides))
        )

    def plan(self) -> RenamePlan:
        """Return the plan."""
        names: dict[bytes, set[bytes]] = {}
        for path in self.places:
            for above in folders_above(path):
                names.setdefault(above, set()).add(path[len(above) + bool(above) :].split(b"/")[0])
        placed = {
            path: Versions(base, ours, theirs, path in self.deleted)
            for path, (base, ours, theirs) in self.places.items()
            if base is None or isinstance(base, Version)
        }
        return RenamePlan(placed, names, self.moved, self.conflicts)


def _in_order(side: int, *, base: _Side, own: _Side, other: _Side) -> Versions:
    """Return the three versions of a file in order."""
    assert base is None or isinstance(base, Version)
    return Versions(base, own, other) if side == OURS else Versions(base, other, own)


def _is_file(version: _Side) -> bool:
    """Return whether a version is a regular file. A version that is a merge always is."""
    return not isinstance(version, Version) or version.entry.mode.is_file
