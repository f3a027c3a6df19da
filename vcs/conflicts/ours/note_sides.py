"""Decide which side of a conflict is ours when it reaches the working tree, and record that.

Idea.        Our side is the one that matches what our file contained just before the update.
             Sometimes no side matches, because a side can itself be the result of merging several
             changes. If our own merge or cherry-pick caused the conflict, we can still tell: we
             know which commits it combined, and each side names the commit that wrote it.
Invariant.   Each side is judged only once, when it arrives. Later, our file may contain a side just
             because the merge put it there. If we can't tell, or after an error or a crash, no side
             counts as ours.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cached_property

from pyvcs.conflicts.ours.our_files import OurFiles
from pyvcs.conflicts.ours.our_side import keys_of_our_sides, our_sides, side_keys
from pyvcs.conflicts.ours.uncommitted_side import is_own_edit
from pyvcs.errors import DECODE_ERRORS, PyvcsError
from pyvcs.merge.conflicts.conflict import (
    ConflictForm,
    ConflictHunk,
    ConflictSide,
    OpenConflict,
    Origin,
)
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.display.side_in_file import Match
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.queries.revision import commits_of_side
from pyvcs.refs.operation_log import NO_FILES, FileChanges
from pyvcs.replica import Replica
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES, ConflictNotes, LastMerge, SideNote
from pyvcs.worktree.repeated_folders import checkout_differences
lazy from pyvcs.worktree.update.plan_update import UpdatePlan

MAX_OLD_NOTES = 10_000
"""How many records of conflict sides to keep from earlier commands."""

_ERRORS = (PyvcsError, OSError, *DECODE_ERRORS)
"""Errors to ignore: the working tree is already updated, so the command must not fail now."""


def note_update(
    replica: Replica, update: UpdatePlan, *, before: Oid | None, theirs: Collection[Oid] = ()
) -> None:
    """Record which side of each new conflict is ours, after an update of the working tree.

    `before` is the commit that was checked out until then. If the user explicitly asked to merge
    the incoming commit, pass it in `theirs`.
    """
    replaced = {file.path: (file.before, file.after) for file in update.replacements}
    after = None if update.checkout is None else update.checkout.commit
    files = _our_files(replica, {**update.logged, **replaced}, before=before, after=after)
    with suppress(*_ERRORS):
        if files.new_conflict_files:
            verdicts = _Judge(replica, files, theirs).verdicts(_old_keys(files))
            _store_notes(replica, verdicts)


def note_merge(
    replica: Replica,
    *,
    ours: Oid | None,
    theirs: Collection[Oid],
    before: Oid | None,
    after: Oid,
    edits: FileChanges = NO_FILES,
) -> None:
    """Record which side of each new conflict is ours, after a local merge or cherry-pick.

    The command merged the commits `theirs` into `ours`, and moved the working tree from the commit
    `before` to `after`. `before` differs from `ours` if the working tree was behind its branch.
    `edits` describes how the checkout changed files that had uncommitted edits.
    """
    if ours is None or not replica.has_worktree:
        return
    if before is not None and before != ours:  # Catching up can bring conflicts of its own.
        _note_commit(replica, ours=before, theirs=[ours], before=before, after=ours)
    _note_commit(replica, ours=ours, theirs=theirs, before=before, after=after, edits=edits)


def note_stash_pop(replica: Replica, *, stash: Oid, before: Oid, after: Oid) -> None:
    """Record the stashed changes as our side of any conflicts that popping a stash caused.

    `before` and `after` are commits with the state of the files before and after the pop.
    """
    _note_commit(replica, ours=stash, theirs=[before], before=before, after=after)


def note_narrowed(
    replica: Replica, *, old: Collection[OpenConflict], new: Iterable[OpenConflict]
) -> None:
    """Record our sides after `resolve` has split or narrowed conflicts, going by their authors."""
    ours, others = set(), set()
    for conflict, our_index in zip(old, our_sides(replica, old), strict=True):
        for index, side in enumerate(conflict.hunk.sides):
            if index == our_index:
                ours.add(side.origins)
            else:
                others.add(side.origins)
    only_ours = ours - others
    verdicts = {
        key: side.origins in only_ours
        for conflict in new
        for key, side in zip(side_keys(conflict.hunk, None), conflict.hunk.sides, strict=True)
    }
    _store_notes(replica, verdicts)


def _note_commit(
    replica: Replica,
    *,
    ours: Oid,
    theirs: Collection[Oid],
    before: Oid | None,
    after: Oid,
    edits: FileChanges = NO_FILES,
) -> None:
    """Work out and record which side is ours in the new conflicts of the commit `after`.

    Sides that were already in conflict in `ours` or `before` are not examined again.
    """
    with suppress(*_ERRORS):
        differences = checkout_differences(replica.store, ours, after).found
        changes = {path: (old, new) for path, old, new in differences}
        files = _our_files(replica, {**changes, **edits}, before=ours, after=after)
        if files.new_conflict_files:
            known = _old_keys(files)
            if before is not None and before != ours:
                known |= _keys_in(replica, before)
            verdicts = _Judge(replica, files, theirs).verdicts(known)
            checked_out = replica.refs.position.commit
            merge = LastMerge(checked_out, (ours, *theirs)) if checked_out else None
            _store_notes(replica, verdicts, merge)


def _our_files(
    replica: Replica, changes: FileChanges, *, before: Oid | None, after: Oid | None
) -> OurFiles:
    def arriving() -> list[Oid]:
        return replica.history.missing(wants=[after], haves=[before]) if before and after else []

    return OurFiles(replica.store, before, changes, arriving)


def _keys_in(replica: Replica, commit: Oid) -> set[str]:
    """Return the identifiers (see `side_keys`) of all sides of a commit's conflicts."""
    return _old_keys(OurFiles(replica.store, commit, {}))


def _old_keys(files: OurFiles) -> set[str]:
    """Return the identifiers of all conflict sides that existed before the files were updated."""
    keys: set[str] = set()
    for path, file in files.old_conflict_files.items():
        shown_file = files.old(subject_of(path)) if file.form is ConflictForm.COPY else None
        for hunk in file.hunks:
            keys.update(side_keys(hunk, shown_file))
    return keys


def _store_notes(
    replica: Replica, verdicts: Mapping[str, bool], merge: LastMerge | None = None
) -> None:
    """Record which sides are ours, and for side_commits.py the `merge` that made them."""
    branch = replica.refs.position.branch
    new = [SideNote(branch, key, is_ours) for key, is_ours in verdicts.items()]

    def with_new(notes: ConflictNotes) -> ConflictNotes:
        old = [note for note in notes.sides if note.branch != branch or note.key not in verdicts]
        sides = (*old[-MAX_OLD_NOTES:], *new)
        return replace(notes, sides=sides, last_merge=merge or notes.last_merge)

    CONFLICT_NOTES.update(replica.backend, with_new)


class _Judge:
    """Decides which side of each newly arrived conflict is the local user's.

    `theirs` lists the commits that the user explicitly merged. It is empty if the conflicts simply
    arrived through a sync.
    """

    def __init__(self, replica: Replica, files: OurFiles, theirs: Collection[Oid]) -> None:
        self._replica = replica
        self._files = files
        self._theirs = theirs
        self._our_keys = keys_of_our_sides(replica)

    def verdicts(self, known: set[str]) -> dict[str, bool]:
        """Return {side identifier: whether it is ours} for the newly arrived conflicts.

        `known` identifies the sides that an earlier update has already classified.
        """
        verdicts: dict[str, bool] = {}
        for path in self._files.new_conflict_files:
            for key, is_ours in self._verdicts_in(path, known):
                # Equal sides in several conflicts share a key, so all must agree.
                verdicts[key] = is_ours and verdicts.get(key, True)
        return verdicts

    def _verdicts_in(self, conflict_path: bytes, known: set[str]) -> Iterator[tuple[str, bool]]:
        file = self._files.new_conflict_files[conflict_path]
        path = subject_of(conflict_path)
        shown_file = self._files.new(path) if file.form is ConflictForm.COPY else None
        sides_we_had = self._files.sides_we_had(conflict_path)
        earlier = self._files.earlier_conflicts(path)
        disputed = {side.origins for hunk in earlier for side in hunk.sides}
        our_origins = self._origins_of_our_sides(earlier)
        twins = _added_by_several(file.hunks) if file.form is ConflictForm.LINES else set()
        for hunk in file.hunks:
            keys = side_keys(hunk, shown_file)
            matches = [] if hunk.id in twins else sides_we_had.get(hunk.id, [])
            ours = self._side_we_had(hunk, keys, matches, disputed)
            if ours is None or any(_showed(old, hunk, ours, file.form) for old in earlier):
                # The file proves nothing, so keep an earlier verdict. Find it by origins: a later
                # merge can widen a conflict, which changes its keys.
                ours = _only_true(side.origins in our_origins for side in hunk.sides)
            has_ours = any(key in known and key in self._our_keys for key in keys)
            # Our value is hidden behind Bob's, and then Bob and Cy each overwrite the shown one.
            # Bob's new value was in our file when Cy's arrived, but that doesn't make it ours.
            if has_ours and ours is not None and not self._is_written_here(hunk.sides[ours]):
                ours = None
            if ours is None or keys[ours] in known:
                yield from ((key, False) for key in keys if key not in known)
            else:  # A new side of ours also takes over from an earlier one.
                yield from ((key, key == keys[ours]) for key in keys)

    def _side_we_had(
        self,
        hunk: ConflictHunk,
        keys: list[str],
        matches: list[Match],
        disputed: set[tuple[Origin, ...]],
    ) -> int | None:
        """Return the index of our side of a conflict, or None if it can't be determined.

        Prefer the side that matches our file before the update. Failing that, pick the side whose
        commit is in our history, unless it is in `disputed`. Those commits wrote the sides of
        earlier conflicts, so they are in our history no matter who made them.
        """
        index = _only_true(map(self._had, hunk.sides, matches))
        if index is not None and matches[index] is Match.YES:
            return index
        if index is None:
            index = self._side_by_origins(hunk, keys)
        if index is None or hunk.sides[index].origins in disputed:
            return None
        return index

    def _origins_of_our_sides(self, hunks: Iterable[ConflictHunk]) -> set[tuple[Origin, ...]]:
        return {
            side.origins
            for hunk in hunks
            for side, key in zip(hunk.sides, side_keys(hunk, None), strict=True)
            if side.origins and key in self._our_keys
        }

    def _had(self, side: ConflictSide, match: Match) -> bool:
        if match is Match.MAYBE:
            return self._comes_from_us(side)
        return match is Match.YES

    def _side_by_origins(self, hunk: ConflictHunk, keys: list[str]) -> int | None:
        """Identify our side of a conflict by who wrote each side. Return its index, or None.

        Exactly one side must come from us while all others can come from the merged commits. After
        a sync, those commits are unknown, so we only recognize what was written on this replica.
        """
        lists_one_value = hunk.kind is ConflictKind.REVIEW and len(set(hunk.contents)) == 1
        if lists_one_value:  # Its sides only differ in who wrote them, so a guess loses nothing.
            index = _only_true(map(self._comes_from_us, hunk.sides))
            if index is not None:
                return index
        if not self._theirs:
            index = _only_true(map(self._is_our_edit, hunk.sides))
            return _only_true(map(self._is_written_here, hunk.sides)) if index is None else index
        is_made_now = self._their_keys.isdisjoint(keys)
        if is_made_now and lists_one_value:
            return 0
        from_them = [self._can_come_from_them(side) for side in hunk.sides]
        fits = []
        for index, side in enumerate(hunk.sides):
            # A side has no origin if, for example, we never had the file that a pick changes.
            from_us = self._comes_from_us(side) if side.origins else is_made_now
            fits.append(from_us and all(from_them[:index] + from_them[index + 1 :]))
        return _only_true(fits)

    @cached_property
    def _their_keys(self) -> set[str]:
        """The identifiers of the conflict sides that the incoming commits already contained."""
        return {key for commit in self._theirs for key in _keys_in(self._replica, commit)}

    def _can_come_from_them(self, side: ConflictSide) -> bool:
        if not self._comes_from_us(side):
            return True
        return any(self._is_in_history(side, commit) for commit in self._theirs)  # as in a revert

    def _comes_from_us(self, side: ConflictSide) -> bool:
        if not side.origins:
            return False
        commit = self._files.commit
        return self._is_our_edit(side) or (commit is not None and self._is_in_history(side, commit))

    def _is_written_here(self, side: ConflictSide) -> bool:
        commits = map(self._replica.store.commit, commits_of_side(self._replica, side))
        replicas = {commit.replica for commit in commits}
        return self._is_our_edit(side) or replicas == {self._replica.id}

    def _is_our_edit(self, side: ConflictSide) -> bool:
        return len(side.origins) == 1 and is_own_edit(self._replica, side.origins[0])

    def _is_in_history(self, side: ConflictSide, commit: Oid) -> bool:
        """Return whether all commits that wrote a conflict side are reachable from `commit`."""
        writers = commits_of_side(self._replica, side)
        if len(writers) < len(side.origins):
            return False
        return all(self._replica.history.is_ancestor(writer, commit) for writer in writers)


def _added_by_several(hunks: Iterable[ConflictHunk]) -> set[str]:
    """Return the ids of the conflicts about whether to keep a line that several sides have added.

    Each copy is a conflict of its own. Our file matches them all, so it can't show which is ours.
    """
    added = [
        (hunk.id, side)
        for hunk in hunks
        if not hunk.base and not all(hunk.contents)
        for side in hunk.sides
        if side.content
    ]
    writers = Counter(content for content, _ in {(s.content, s.origins) for _, s in added})
    return {hunk_id for hunk_id, side in added if writers[side.content] > 1}


def _showed(earlier: ConflictHunk, hunk: ConflictHunk, index: int, form: ConflictForm) -> bool:
    """Return whether side `index` may be in our file only because of an `earlier` conflict.

    A conflicted merge writes the same side into everyone's file, so finding that side in our file
    doesn't prove that we wrote it.
    """
    side = hunk.sides[index]
    if side.origins and {s.origins for s in earlier.sides} == {s.origins for s in hunk.sides}:
        return True  # Someone has narrowed that conflict with `resolve --identity`.
    if form is ConflictForm.VALUES:
        return earlier.address == hunk.address and earlier.shown == side.content
    if form is ConflictForm.COPY:  # Our file was a mixture, or one of several copies.
        return True
    if form is ConflictForm.PATHS:
        return earlier.shown == side.content or earlier.sides[0].origins == side.origins
    shorter, longer = sorted((earlier.shown, side.content), key=len)
    return bool(shorter) and shorter in longer


def _only_true(conditions: Iterable[bool]) -> int | None:
    """Return the index of the only true item, or None if there are none or several."""
    indices = [index for index, is_true in enumerate(conditions) if is_true]
    return indices[0] if len(indices) == 1 else None
