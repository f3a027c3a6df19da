"""Choose the part of a commit that a revert undoes: some files, some values, or a respelling.

Idea.        A revert merges the way from a commit back to its parent. For a part, that way ends at
             the commit's own tree, with only this part as the parent had it.
             A spelling is repaired in the tip itself, so that no later edit conflicts with it.
Invariant.   Everything else is equal at both ends of the way, so the merge leaves it alone.
             That includes the files that an earlier revert has undone.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple, Protocol

from pyvcs.errors import PathUnknown, Refused, Usage
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.documents.json_file import plain_value
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.merge.values.change import Change, Comparison
from pyvcs.merge.values.compare import compare, without
from pyvcs.merge.values.selector import Selector, literal
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import (
    Changes,
    File,
    apply_changes,
    commit_differences,
    differences,
    file_at,
)
from pyvcs.operations.rewrite.earlier_reverts import Place, Undone, revert_record, undone_places
from pyvcs.operations.rewrite.pick import Patch
from pyvcs.paths.path_text import in_quotes, printable, some_in_quotes
from pyvcs.paths.tree_paths import with_folders
from pyvcs.queries.concurrent_edits import ValueChange, as_last_edit
from pyvcs.queries.diff import FileDiff, diff_commits, with_renames
from pyvcs.queries.pathspec import Pathspec, parse_pathspec
from pyvcs.queries.spelling import repaired, respelled_in, spelling_to_undo, tables_of_commit
from pyvcs.queries.value_diff import in_both_versions, select_values
from pyvcs.replica import Replica


class Undo(NamedTuple):
    """The files of a commit that differ without a part of it, and where that part is."""

    changes: Changes
    places: list[Place]
    is_of_tip: bool = False
    """Whether these are files of the tip instead."""


class Part(Protocol):
    """A part of the changes of a commit."""

    @property
    def name(self) -> str:
        """How the message of the revert refers to it."""

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return how to undo this part, for a revert on `tip`. New files go in `overlay`."""


@dataclass(frozen=True, slots=True)
class Files:
    """The changes of some files or folders. Either name of a renamed file selects the rename."""

    paths: Collection[bytes]
    may_be_patterns: bool = False

    @property
    def name(self) -> str:
        """The paths."""
        return some_in_quotes([path or b"." for path in self.paths])

    def undo(
        self,
        replica: Replica,
        _overlay: OverlayStore,
        commit: Oid,
        parent: Oid | None,
        _tip: Oid,
        /,
    ) -> Undo:
        """Return the old files."""
        selected = self.changed(replica, commit, parent)
        removed: dict[bytes, File | None] = dict.fromkeys(file.path for file in selected)
        changes = removed | {file.source or file.path: file.before for file in selected}
        return Undo(changes, [Place(path) for path in changes])

    def changed(self, replica: Replica, commit: Oid, parent: Oid | None) -> list[FileDiff]:
        """Return the selected files. Raises PathUnknown for a path that has no change."""
        changed = with_renames(diff_commits(replica, parent, commit))

        def parse(paths: Collection[bytes]) -> Pathspec:
            if self.may_be_patterns:
                return parse_pathspec(replica, paths, commit, parent)
            return Pathspec(frozenset(paths))

        known = with_folders(name for file in changed for name in _names(file))
        for path in self.paths:
            if path not in known and not _selected(changed, parse([path])):
                names = some_in_quotes([file.path for file in changed]) if changed else "no file"
                raise PathUnknown(
                    f"{commit.short()} didn't change {in_quotes(path)}; it changed {names}",
                    hint=f"use the paths that `pyvcs show --stat {commit.short()}` lists",
                    python="use the paths that `changes` returns for this commit",
                )
        return _selected(changed, parse(self.paths)) if self.paths else []


def _selected(files: list[FileDiff], pathspec: Pathspec) -> list[FileDiff]:
    return [file for file in files if any(map(pathspec.selects, _names(file)))]


def _names(file: FileDiff) -> set[bytes]:
    paths = {file.path, file.source or file.path}
    return paths | set(map(subject_of, paths))


@dataclass(frozen=True, slots=True)
class Values:
    """The changes at some pointers, in some files or in all."""

    pointers: Sequence[str]
    files: Files | None = None

    @property
    def name(self) -> str:
        """The paths and the pointers."""
        where = self.files.name if self.files else "the values"
        return f"{where} at {printable(', '.join(self.pointers))}"

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return the files with old values. Raises PathUnknown unless the commit changed any."""

        def rules(file: FileDiff) -> FileRules:
            return current_rules(replica, commit, file.path, tip)

        files = self.files or Files([b""])
        changed = in_both_versions(files.changed(replica, commit, parent), files.paths)
        selections = select_values(changed, self.pointers, files.paths, rules=rules)
        if not selections:
            raise PathUnknown(f"{commit.short()} didn't change {self.name}")
        contents: dict[bytes, File | None] = {}
        places: list[Place] = []
        for file in (each for each in changed if each.path in selections):
            selection, pointers = selections[file.path], self.pointers
            # A counter needs the single values. Otherwise, a column may have thousands.
            if rules(file).has_counters or "" in pointers:
                pointers = list(map(_place, selection.changes))
            undo = _with_content(overlay, file, selection.undone(), pointers)
            contents |= undo.changes
            places += undo.places
        return Undo(contents, places)


@dataclass(frozen=True, slots=True)
class Spelling:
    """What a spreadsheet has respelled, in some tables or in all. All parents of a merge count."""

    files: Files | None = None

    @property
    def name(self) -> str:
        """The paths."""
        return f"the spelling of {self.files.name if self.files else 'its tables'}"

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return the repaired tables of `tip`. Raises PathUnknown if the commit respelled none."""
        files = self.files or Files([b""])
        paths = {file.path for file in files.changed(replica, commit, parent)}
        tables = (each for each in tables_of_commit(replica, commit) if each[0].path in paths)
        if not (damaged := [(each, found) for each in tables if (found := spelling_to_undo(each))]):
            raise PathUnknown(f"{commit.short()} didn't change {self.name}")
        later = {f.source or f.path: f for f in with_renames(diff_commits(replica, commit, tip))}
        contents: dict[bytes, File | None] = {}
        for versions, found in damaged:
            now = later.get(versions[0].path)
            since = [_followed_by(each, now) for each in versions] if now else versions
            if any(map(FileDiff.is_edited_table, since)):
                left = respelled_in(since, found) if now else found
                content, _ = repaired(replica, since[0], left)
                contents |= _with_content(overlay, since[0], content, ()).changes
        if not contents:
            raise PathUnknown(
                f"{in_quotes(versions[0].path)} has since been deleted, or changed back"
            )
        return Undo(contents, [Place(path, "/ (spelling)") for path in contents], is_of_tip=True)


def _followed_by(first: FileDiff, then: FileDiff) -> FileDiff:
    return replace(then, before=first.before, old=first.old, size_before=first.size_before)


@dataclass(frozen=True, slots=True)
class Value:
    """The change of one value, with plain numbers."""

    change: ValueChange

    @property
    def name(self) -> str:
        """The path and the pointer."""
        return f"{in_quotes(self.change.path)} at {printable(self.change.pointer)}"

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return the file with the old value. Raises PathUnknown unless the commit changed it."""
        wanted, path = self.change, self.change.path
        changed = with_renames(diff_commits(replica, parent, commit))
        rules = current_rules(replica, commit, path, tip)
        # The history that had this change may have guessed another key.
        key = [*wanted.records[0]] if wanted.records else []
        for file in (each for each in changed if each.path == path and each.after):
            old = file.old() if file.before else None
            # `changes` matches records in another way if it gets a pointer.
            for selected in ([], [literal(wanted.pointer)]):
                versions = compare(path, old, file.new(), rules, key, selected)
                if changes := _parts_of(wanted, versions):
                    changes += versions.linked(changes)
                    content = without(path, versions, changes)
                    return _with_content(overlay, file, content, map(_place, changes))
        raise PathUnknown(
            f"{commit.short()} didn't make this change of {self.name}",
            python="pass a commit and its change as `history` or `changes` returns them",
        )


def selected_part(files: Files | None, pointers: Sequence[str], *, spelling: bool) -> Part | None:
    """Return what the options of a revert select, or None for the whole commit."""
    if spelling and pointers:
        raise Usage("a revert takes either the spelling or a pointer", hint="leave one of them out")
    if spelling:
        return Spelling(files)
    return Values(pointers, files) if pointers else files


def _with_content(
    overlay: OverlayStore, file: FileDiff, content: bytes, pointers: Iterable[str]
) -> Undo:
    """Return how to undo the values at some pointers, given the content of a file without them."""
    assert file.after is not None
    if content == file.old() and not file.source:
        pointers = [""]
    places = [Place(file.path, pointer) for pointer in pointers]
    return Undo({file.path: File(file.after.mode, overlay.put(content))}, places)


def _parts_of(wanted: ValueChange, versions: Comparison) -> list[Change]:
    """Return the smallest changes that one from `changes` or from `history` consists of."""

    def is_wanted(change: Change) -> bool:
        is_same = not wanted.records or [*map(plain_value, change.records)] == [*wanted.records]
        if (change.pointer, change.source) != (wanted.pointer, wanted.source):
            return False
        # In a history, a record may also have the edits that others made at the same time.
        made = replace(wanted, before=plain_value(change.before), after=plain_value(change.after))
        is_made = made == wanted or as_last_edit(made, wanted.after) == wanted
        return is_made and (is_same or change.after is not ABSENT)

    def is_end_of(move: Change) -> bool:
        """A history shows a move to another list or key as an addition, or as a removal."""
        end = move.pointer if wanted.before is ABSENT else move.source
        is_lone = (wanted.before is ABSENT) != (wanted.after is ABSENT)
        is_same = not wanted.records or [*map(plain_value, move.records)] == [*wanted.records]
        return bool(move.source) and is_lone and end == wanted.pointer and is_same

    smallest = versions.changes(Selector()) or ()
    if single := list(filter(is_wanted, smallest)):
        return single
    move = next(filter(is_end_of, smallest), None)
    selector = Selector.parse(literal((move or wanted).pointer))
    is_made = move or any(map(is_wanted, versions.find(selector) or ()))
    return (versions.changes(selector) or []) if is_made else []


def _place(change: Change) -> str:
    """Return a pointer for the message. The index of a removed item belongs to another one now."""
    if change.source:
        return f"{change.pointer} (moved from {change.source.rpartition('/')[2]})"
    is_item = bytes.isdigit(change.pointer.rpartition("/")[2].encode(errors="replace"))
    return f"{change.pointer} (removed)" if is_item and change.after is ABSENT else change.pointer


def current_rules(replica: Replica, commit: Oid, path: bytes, tip: Oid) -> FileRules:
    """Return the rules that `tip` has for a file of `commit`, which may have been renamed since."""
    tree = replica.history.graph.tree(tip)
    if file_at(replica.store, tree, path) is None:
        files = with_renames(diff_commits(replica, commit, tip))
        path = next((file.path for file in files if file.source == path), path)
    return rules_for_path(rules_in(replica.store, tree), path)


def revert_patch(
    replica: Replica, commit: Oid, parent: Oid | None, part: Part | None, *, tip: Oid
) -> Patch | None:
    """Return the patch that reverts a commit or a part of it, or None if `tip` has done that.

    Raises Refused if a counter could be subtracted twice, or if an old file needs the position of
    a new one that is not in the part.
    """
    parents = () if parent is None else (parent,)
    subject = f'Revert "{replica.store.commit(commit).shown_subject}"'
    undone = undone_places(replica, commit, parent, tip=tip)
    if part is None and not undone:
        message = f"{subject}\n\n{revert_record(replica, commit, parent, None)}"
        return Patch(commit, before=(commit,), after=parents, message=message, is_revert=True)
    overlay = OverlayStore(replica.store)
    if part is None:
        old = {path: before for path, before, _ in commit_differences(overlay, parent, commit)}
        undo = Undo(old, [Place(path) for path in old])
    else:
        undo = part.undo(replica, overlay, commit, parent, tip)
    places = _still_to_undo(replica, commit, undo.places, undone, tip)
    if not places:
        return None
    start, ends = (tip, (tip,)) if undo.is_of_tip else (commit, parents)
    tree = replica.history.graph.tree(start)
    changes = {place.path: undo.changes[place.path] for place in places}
    result = apply_changes(overlay, overlay, tree, changes)
    if others := [path for path, _, _ in differences(overlay, tree, result) if path not in changes]:
        raise Refused(
            f"to revert {some_in_quotes(changes)} would also delete {some_in_quotes(others)}",
            hint="name both paths",
        )
    if part is not None:
        subject += f" in {part.name}"
    message = f"{subject}\n\n{revert_record(replica, commit, parent, places)}"
    return Patch(commit, (start,), ends, message, after_tree=(overlay, result), is_revert=True)


def _still_to_undo(
    replica: Replica, commit: Oid, places: list[Place], undone: list[Undone], tip: Oid
) -> list[Place]:
    """Return the places that are not yet undone. Raises Refused if a counter may be in between."""
    by_path: dict[bytes, list[Undone]] = {}
    for each in undone:
        by_path.setdefault(each.place.path, []).append(each)
    remaining = [
        place
        for place in places
        if not any(
            each.is_certain and each.place.contains(place) for each in by_path.get(place.path, ())
        )
    ]
    open_paths = {place.path for place in remaining}
    for place in places:
        for each in by_path.get(place.path, ()) if place.path in open_paths else ():
            # Any other value that is undone twice is just the same change on both sides of a merge.
            overlaps = place.contains(each.place) or each.place.contains(place)
            if overlaps and current_rules(replica, commit, place.path, tip).has_counters:
                revert = each.revert
                raise Refused(
                    f"{revert.short()} has already reverted a part of {commit.short()} in"
                    f" {in_quotes(place.path)}, so a counter could be subtracted twice",
                    hint=f"run `pyvcs revert {revert.short()}` first",
                    python=f"revert {revert.short()} first, or the other changes one by one",
                )
    return remaining
