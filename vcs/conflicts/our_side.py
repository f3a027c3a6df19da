"""Find out which side of a conflict is ours: the one that this replica had before the merge."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import islice, permutations

from pyvcs.conflicts import open_conflicts
from pyvcs.conflicts.uncommitted_side import is_own_edit, is_uncommitted
from pyvcs.merge.conflicts.conflict import ConflictSide, Form, StoredConflict
from pyvcs.merge.conflicts.labels import commit_prefixes
from pyvcs.merge.conflicts.names import parse_conflict_name, short_id
from pyvcs.merge.conflicts.value_places import decode_value, document_value
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences, content_at, file_at
from pyvcs.queries.side_commits import commits_of_side
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.replica import Replica

MAX_OPERATIONS = 1_000
"""Entries of the operation log that are searched for commits that were checked out."""

MAX_CHECKED_OUT = 64

# The two sides of a conflict that is stored as a copy.
_THE_FILE = 0
_THE_COPY = 1

_WANTS_THE_NAME = 1
"""The side of the file, if a file and a folder have the same name."""


@dataclass(frozen=True, slots=True)
class _Checkout:
    """A move of the working tree: the commit that it left, and the edited files that it merged."""

    old_commit: Oid
    old_edits: Mapping[bytes, File | None]
    merged_into: Oid | None
    """The tip that `merge` started from. After a push to us, it is ahead of `old_commit`."""


def our_sides(replica: Replica, conflicts: Collection[StoredConflict]) -> list[int | None]:
    """Return for each conflict the index of our side in `place.sides`, or None if none is ours."""
    if not conflicts:
        return []
    return _SideFinder(replica, conflicts).our_sides()


def closest_sides(replica: Replica, conflicts: Collection[StoredConflict]) -> list[int]:
    """Return for each conflict the index of our side, or else of the one most like what we had.

    If somebody went on with our change, the side is theirs, but it still has our work.
    """
    if not conflicts:
        return []
    finder = _SideFinder(replica, conflicts)
    return [
        finder.most_familiar_side(conflict) if index is None else index
        for conflict, index in zip(conflicts, finder.our_sides(), strict=True)
    ]


class _SideFinder:
    """Compares the sides of some conflicts with what this replica had before.

    A conflict file is the same on every replica, so it can't say which side is ours.
    """

    def __init__(self, replica: Replica, conflicts: Collection[StoredConflict]) -> None:
        self._replica = replica
        self._store = replica.store
        self._conflicts = conflicts
        self._checkouts = _recent_checkouts(replica)
        self._checked_out = _commits_we_were_on(replica, self._checkouts)
        self._our_labels = _labels_of_our_edits(replica, conflicts)
        self._sides_in_conflict: dict[Oid, set[tuple[bytes, str, ConflictSide]]] = {}
        """A cache of the sides that a commit lists, each with the path and id of its place."""
        self._documents: dict[tuple[bytes, bytes, str], Addresses] = {}
        """A cache of parsed documents, by path, content and format."""

    def our_sides(self) -> list[int | None]:
        """Return the index of our side for each conflict, or None."""
        ours = {conflict: self._our_side(conflict) for conflict in self._conflicts}
        our_files = {conflict.path for conflict, index in ours.items() if index is not None}
        for conflict, index in ours.items():
            # Our version may have joined a file after that had stepped aside for a folder.
            stepped_aside = conflict.kind is ConflictKind.FILE_DIRECTORY
            if index is None and stepped_aside and conflict.path in our_files:
                ours[conflict] = _WANTS_THE_NAME
        return [ours[conflict] for conflict in self._conflicts]

    def most_familiar_side(self, conflict: StoredConflict) -> int:
        """Return the first side with the most new words that our file had before the conflict."""
        for commit in self._checked_out:
            if not self._has_conflict(commit, conflict):
                our_content = self._content(commit, conflict.path)
                our_words = _words(our_content) - _words(conflict.place.base)
                counts = [len(our_words & _words(side)) for side in conflict.place.contents]
                return counts.index(max(counts))
        return 0

    def _our_side(self, conflict: StoredConflict) -> int | None:
        if conflict.form is Form.COPY:
            return self._side_of_copy(conflict)
        for index, side in enumerate(conflict.place.sides):
            if side.label in self._our_labels:
                return index
        if self._edit_agreed_with_merge(conflict):
            return conflict.place.contents.index(conflict.place.shown)
        return self._side_by_commits(conflict)

    def _side_by_commits(self, conflict: StoredConflict) -> int | None:
        """Return the side whose commits we had checked out before, or made ourselves."""
        sides = [commits_of_side(self._replica, side) for side in conflict.place.sides]
        if sides[0] and all(commits == sides[0] for commits in sides):
            return 0  # A review may list one side twice.
        made_here = [index for index, commits in enumerate(sides) if self._made_any(commits)]
        if len(sides) > 2 and len(made_here) == 1:
            return made_here[0]
        # Go back through the commits that were checked out, until one had only one side.
        for commit in self._checked_out:
            if self._has_conflict(commit, conflict):
                continue
            contained = [
                index for index, side in enumerate(sides) if self._contains_any(commit, side)
            ]
            latest = self._latest(contained, sides)
            if len(latest) == 1 and not self._is_disputed(commit, conflict, latest[0]):
                in_file = self._sides_in_file(commit, conflict)
                return in_file[0] if len(in_file) == 1 else latest[0]
        if made_here:
            return next(iter(self._latest(made_here, sides)), None)
        return self._side_before_conflict(conflict)

    def _side_before_conflict(self, conflict: StoredConflict) -> int | None:
        """Return the side that our file last had, even if it came back with others' commits."""
        for commit in self._checked_out:
            if not self._has_conflict(commit, conflict):
                in_file = self._sides_in_file(commit, conflict)
                return in_file[0] if len(in_file) == 1 else None
        return None

    def _latest(self, indices: Sequence[int], sides: Sequence[Sequence[Oid]]) -> list[int]:
        """Return the indices of some sides, except those on top of which another was written.

        Sides need not be concurrent: a revert, for example, brings back an earlier one.
        """
        replaced = {
            earlier
            for earlier, later in permutations(indices, 2)
            if self._contains_all(later=sides[later], earlier=sides[earlier])
        }
        return [index for index in indices if index not in replaced]

    def _sides_in_file(self, commit: Oid, conflict: StoredConflict) -> list[int]:
        """Return the indices of the sides whose new content is in a commit's file.

        That says more than the commit's history, because a label may name a commit from before
        a rebase, or a head that never touched the file.
        """
        if any(path == conflict.path for path, _, _ in self._disputed_sides(commit)):
            return []  # A file in conflict shows the same side to everybody.
        content = self._content(commit, conflict.path)
        return [
            index
            for index, side in enumerate(conflict.place.contents)
            if _adds_content(conflict, side) and self._has_side(content, conflict, side)
        ]

    def _is_disputed(self, commit: Oid, conflict: StoredConflict, index: int) -> bool:
        """Return whether a commit has a side only as part of an earlier conflict at that place."""
        place = conflict.place
        return (conflict.path, place.id, place.sides[index]) in self._disputed_sides(commit)

    def _disputed_sides(self, commit: Oid) -> set[tuple[bytes, str, ConflictSide]]:
        if commit not in self._sides_in_conflict:
            self._sides_in_conflict[commit] = {
                (earlier.path, earlier.place.id, side)
                for earlier in open_conflicts.conflicts(self._replica, commit)
                for side in earlier.place.sides
            }
        return self._sides_in_conflict[commit]

    def _side_of_copy(self, conflict: StoredConflict) -> int | None:
        """Return `_THE_FILE` or `_THE_COPY`, whichever we had before the conflict."""
        for commit in self._checked_out:
            if self._file(commit, conflict.file) is not None:
                continue  # This commit has the conflict already.
            like_copy = self._paths_like_copy(commit, conflict)
            if commit == self._checked_out[0]:
                # The conflict is not committed, so our side is the edit: what the commit lacks.
                return _THE_FILE if like_copy else _THE_COPY
            was_copy_already = any(parse_conflict_name(path) for path in like_copy)
            if not was_copy_already:
                return _THE_COPY if like_copy else _THE_FILE
        return None

    def _paths_like_copy(self, commit: Oid, copy: StoredConflict) -> list[bytes]:
        """Return the paths at which a commit has the content of a copy, whose id is its hash."""
        # The file may have had another path then, so look at all that have changed since.
        changed = commit_differences(self._store, commit, self._checked_out[0])
        files = {difference.path: difference.before for difference in changed}
        files[copy.path] = self._file(commit, copy.path)
        blobs = {path: file[1] for path, file in files.items() if file is not None}
        return [path for path, blob in blobs.items() if short_id(blob) == copy.place.id]

    def _edit_agreed_with_merge(self, conflict: StoredConflict) -> bool:
        """Return whether we had edited the file to the side that is shown, before the conflict.

        Such an edit merges cleanly, so it leaves no label. Only the operation log knows of it.
        """
        if conflict.place.shown not in conflict.place.contents:
            return False
        checkout = self._checkout_that_brought(conflict)
        if checkout is None:
            return False
        edited = checkout.old_edits.get(conflict.path)
        if edited is None:
            return False
        _, blob = edited
        if not self._store.has(blob) or self._store.is_stub(blob):
            return False
        shown = conflict.place.shown
        committed = self._content(checkout.old_commit, conflict.path)
        was_committed = self._has_side(committed, conflict, shown)
        return not was_committed and self._has_side(self._store.blob(blob), conflict, shown)

    def _has_side(self, content: bytes, conflict: StoredConflict, wanted: bytes) -> bool:
        """Return whether a version of a file has the value or the lines of a side."""
        place = conflict.place
        if conflict.form is Form.VALUES:
            document = self._document(conflict.path, content, place.format)
            location = document.locate(decode_value(place.address))
            return equal_values(location.value, decode_value(wanted))
        if conflict.form is not Form.LINES:
            return False
        # The same lines may also be elsewhere in the file, so those of the other side must be gone.
        sides_found = [side for side in place.contents if b"\n" + side in b"\n" + content]
        return sides_found == [wanted]

    def _document(self, path: bytes, content: bytes, file_format: str) -> Addresses:
        key = path, content, file_format
        if key not in self._documents:
            self._documents[key] = Addresses(document_value(path, content, file_format))
        return self._documents[key]

    def _checkout_that_brought(self, conflict: StoredConflict) -> _Checkout | None:
        for checkout in self._checkouts:
            if not self._has_conflict(checkout.old_commit, conflict):
                return checkout
        return None

    def _has_conflict(self, commit: Oid, conflict: StoredConflict) -> bool:
        """Return whether a commit has a conflict already.

        Its history can't tell: after a rebase, that contains only one of the sides.
        """
        content = self._content(commit, conflict.file)
        sides = conflict.place.sides
        prefixes = [prefix for side in sides for prefix in commit_prefixes(side.label)]
        return all(prefix.encode() in content for prefix in prefixes)

    def _made_any(self, commits: Sequence[Oid]) -> bool:
        return any(self._store.commit(oid).replica == self._replica.id for oid in commits)

    def _contains_any(self, later: Oid, earlier: Sequence[Oid]) -> bool:
        return any(self._replica.history.is_ancestor(oid, later) for oid in earlier)

    def _contains_all(self, *, later: Sequence[Oid], earlier: Sequence[Oid]) -> bool:
        if not earlier:
            return False
        is_ancestor = self._replica.history.is_ancestor
        return all(any(is_ancestor(old, new) for new in later) for old in earlier)

    def _file(self, commit: Oid, path: bytes) -> File | None:
        return file_at(self._store, self._store.commit(commit).tree, path)

    def _content(self, commit: Oid, path: bytes) -> bytes:
        return content_at(self._store, self._store.commit(commit).tree, path) or b""


def _words(content: bytes) -> set[str]:
    return set(re.findall(r"\w+", content.decode(errors="replace")))


def _labels_of_our_edits(replica: Replica, conflicts: Collection[StoredConflict]) -> set[str]:
    """Return the labels of the sides that were uncommitted edits of this replica.

    A repository gets a new id when you move or copy it. So an edit with another id is ours, too,
    if the working tree has it, and it did not come with the commit that is checked out.
    """
    edits = set(filter(is_uncommitted, _labels(conflicts)))
    ours = {label for label in edits if is_own_edit(replica, label)}
    commit = replica.refs.position.commit
    if ours == edits or commit is None or not replica.has_worktree:
        return ours
    in_worktree = _labels(open_conflicts.conflicts_in_worktree(WorktreeSnapshot(replica, commit)))
    only_here = in_worktree - _labels(open_conflicts.conflicts(replica, commit))
    return ours | (edits & only_here)


def _labels(conflicts: Collection[StoredConflict]) -> set[str]:
    return {side.label for conflict in conflicts for side in conflict.place.sides}


def _adds_content(conflict: StoredConflict, side: bytes) -> bool:
    """Return whether a side has a value or a line that the base lacks, by which to recognise it."""
    return not set(side.splitlines()).issubset(conflict.place.base.splitlines())


def _recent_checkouts(replica: Replica) -> list[_Checkout]:
    """Return the moves of the working tree, latest first, and the current branch's before all."""
    branch = replica.refs.position.branch
    recent = islice(replica.ref_store.operations(), MAX_OPERATIONS)
    moves = [operation for operation in recent if operation.before.get("head", {}).get("commit")]
    moves.sort(key=lambda move: move.before["head"].get("branch") != branch)
    checkouts = (
        _Checkout(
            old_commit=Oid.from_hex(move.before["head"]["commit"]),
            old_edits=move.files_before(),
            merged_into=_tip_merged_into(move),
        )
        for move in moves
    )
    available = (checkout for checkout in checkouts if replica.store.has(checkout.old_commit))
    return list(islice(available, MAX_CHECKED_OUT))


def _tip_merged_into(move: LoggedOperation) -> Oid | None:
    """Return the old tip of the branch, if the operation merged other commits into it."""
    if move.kind is not OperationKind.MERGE:
        return None
    branch = move.before["head"].get("branch")
    old_tip = move.before.get("tips", {}).get(branch)
    return Oid.from_hex(old_tip) if old_tip else None


def _commits_we_were_on(replica: Replica, checkouts: Sequence[_Checkout]) -> list[Oid]:
    """Return the commits that were checked out, beginning with the current one.

    A tip that we merged into counts too, even if the working tree skipped it.
    """
    commits = [replica.refs.position.commit]
    for checkout in checkouts:
        commits += [checkout.merged_into, checkout.old_commit]
    return [oid for oid in dict.fromkeys(commits) if oid is not None and replica.store.has(oid)]
