"""Find out which side of a conflict is ours: the one that this replica had before the merge."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import islice

from pyvcs.conflicts import open_conflicts
from pyvcs.conflicts.uncommitted_side import is_own_edit, is_uncommitted
from pyvcs.merge.conflicts.conflict import Conflict, Form
from pyvcs.merge.conflicts.labels import commit_prefixes
from pyvcs.merge.conflicts.names import parse_conflict_name, short_id
from pyvcs.merge.conflicts.value_places import decode_value, document_value
from pyvcs.merge.json.address import locate
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences, content_at, file_at
from pyvcs.queries.side_commits import commits_of_side
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.replica import Replica

MAX_OPERATIONS = 1_000
"""Entries of the operation log that are searched for commits that were checked out."""

MAX_CHECKED_OUT = 64

_THE_FILE, _THE_COPY = range(2)
_WANTS_THE_NAME = 1


@dataclass(frozen=True, slots=True)
class _Checkout:
    """A move of the working tree: the commit that it left, and the edited files that it merged."""

    old_commit: Oid
    old_edits: Mapping[bytes, File | None]


def our_sides(replica: Replica, conflicts: Collection[Conflict]) -> list[int | None]:
    """Return for each conflict the index of our side in `place.sides`, or None if none is ours."""
    checkouts = _recent_checkouts(replica) if conflicts else []
    checked_out = _checked_out(replica, checkouts)
    edits = _our_edits(replica, conflicts)
    ours = {
        conflict: _our_side(replica, conflict, checked_out, edits, checkouts)
        for conflict in conflicts
    }
    our_files = {conflict.path for conflict, index in ours.items() if index is not None}
    for conflict, index in ours.items():
        # Our version may have joined a file after that had stepped aside for a folder.
        stepped_aside = conflict.kind is ConflictKind.FILE_DIRECTORY
        if index is None and stepped_aside and conflict.path in our_files:
            ours[conflict] = _WANTS_THE_NAME
    return [ours[conflict] for conflict in conflicts]


def closest_sides(replica: Replica, conflicts: Collection[Conflict]) -> list[int]:
    """Return for each conflict the index of our side, or else of the one most like what we had.

    If somebody went on with our change, the side is theirs, but it still has our work.
    """
    checked_out = _checked_out(replica, _recent_checkouts(replica)) if conflicts else []
    return [
        _most_familiar_side(replica, conflict, checked_out) if index is None else index
        for conflict, index in zip(conflicts, our_sides(replica, conflicts), strict=True)
    ]


def _most_familiar_side(replica: Replica, conflict: Conflict, checked_out: Sequence[Oid]) -> int:
    """Return the first side with the most new words that our file had before the conflict."""
    store = replica.store
    before = next((oid for oid in checked_out if not _has_conflict(replica, oid, conflict)), None)
    if before is None:
        return 0
    our_content = content_at(store, store.commit(before).tree, conflict.path) or b""
    our_words = _words(our_content) - _words(conflict.place.base)
    counts = [len(our_words & _words(content)) for content in conflict.place.contents]
    return counts.index(max(counts))


def _words(content: bytes) -> set[str]:
    return set(re.findall(r"\w+", content.decode(errors="replace")))


def _our_edits(replica: Replica, conflicts: Collection[Conflict]) -> set[str]:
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


def _labels(conflicts: Collection[Conflict]) -> set[str]:
    return {side.label for conflict in conflicts for side in conflict.place.sides}


def _our_side(
    replica: Replica,
    conflict: Conflict,
    checked_out: Sequence[Oid],
    our_edits: Collection[str],
    checkouts: Sequence[_Checkout],
) -> int | None:
    """Go back through the commits that were checked out, until one contains only one side."""
    if conflict.form is Form.COPY:
        return _our_version(replica, conflict, checked_out)
    for index, side in enumerate(conflict.place.sides):
        if side.label in our_edits:
            return index
    if _edit_agreed_with_merge(replica, conflict, checkouts):
        return conflict.place.contents.index(conflict.place.shown)
    sides = [commits_of_side(replica, side) for side in conflict.place.sides]
    made_here = [
        index
        for index, commits in enumerate(sides)
        if any(replica.store.commit(oid).replica == replica.id for oid in commits)
    ]
    if len(sides) == 2:  # a revert goes back, so the later side is ours
        if _contains(replica, later=sides[0], earlier=sides[1]):
            return 0
        if _contains(replica, later=sides[1], earlier=sides[0]):
            return 1
    elif len(made_here) == 1:
        return made_here[0]
    for head in checked_out:
        contained = [
            index
            for index, commits in enumerate(sides)
            if any(replica.history.is_ancestor(oid, head) for oid in commits)
        ]
        if len(contained) == 1 and not _has_conflict(replica, head, conflict):
            return contained[0]
    return made_here[0] if made_here else None


def _edit_agreed_with_merge(
    replica: Replica, conflict: Conflict, checkouts: Sequence[_Checkout]
) -> bool:
    """Return whether we had edited the place to the side that is shown, before the conflict came.

    Such an edit merges cleanly, so it leaves no label. Only the operation log knows of it.
    """
    if conflict.place.shown not in conflict.place.contents:
        return False
    store = replica.store
    for checkout in checkouts:
        if _has_conflict(replica, checkout.old_commit, conflict):
            continue
        edited = checkout.old_edits.get(conflict.path)
        if edited is None:
            return False
        _, blob = edited
        if not store.has(blob) or store.is_stub(blob):
            return False
        committed = content_at(store, store.commit(checkout.old_commit).tree, conflict.path) or b""
        was_committed = _has_shown_side(committed, conflict)
        return not was_committed and _has_shown_side(store.blob(blob), conflict)
    return False


def _has_shown_side(content: bytes, conflict: Conflict) -> bool:
    """Return whether a version of a file has the value or the lines that the merge shows."""
    place = conflict.place
    if conflict.form is Form.VALUES:
        document = document_value(conflict.path, content, place.format)
        location = locate(document, decode_value(place.address))
        return equal_values(location.value, decode_value(place.shown))
    if conflict.form is not Form.LINES:
        return False
    # The same lines may also be elsewhere in the file, so those of the other side must be gone.
    sides_found = [side for side in place.contents if b"\n" + side in b"\n" + content]
    return sides_found == [place.shown]


def _has_conflict(replica: Replica, commit: Oid, conflict: Conflict) -> bool:
    """Return whether a commit has a conflict already. After a rebase, it contains only one side."""
    content = content_at(replica.store, replica.store.commit(commit).tree, conflict.file) or b""
    prefixes = [prefix for side in conflict.place.sides for prefix in commit_prefixes(side.label)]
    return all(prefix.encode() in content for prefix in prefixes)


def _contains(replica: Replica, *, later: Sequence[Oid], earlier: Sequence[Oid]) -> bool:
    is_ancestor = replica.history.is_ancestor
    return bool(earlier) and all(any(is_ancestor(old, new) for new in later) for old in earlier)


def _our_version(replica: Replica, conflict: Conflict, checked_out: Sequence[Oid]) -> int | None:
    """Return whether we had the file or its copy. A copy has no labels, but its id is a hash."""
    store = replica.store
    for commit in checked_out:
        tree = store.commit(commit).tree
        if file_at(store, tree, conflict.file):
            continue
        # The file may have had another path then, so look at all that have changed since.
        files = {path: old for path, old, _ in commit_differences(store, commit, checked_out[0])}
        files[conflict.path] = file_at(store, tree, conflict.path)
        like_copy = [
            path for path, file in files.items() if file and short_id(file[1]) == conflict.place.id
        ]
        if commit == checked_out[0]:  # the copy is not committed, so our edit is what is new
            return _THE_FILE if like_copy else _THE_COPY
        if not any(map(parse_conflict_name, like_copy)):
            return _THE_COPY if like_copy else _THE_FILE
    return None


def _recent_checkouts(replica: Replica) -> list[_Checkout]:
    """Return the moves of the working tree, latest first, and the current branch's before all."""
    branch = replica.refs.position.branch
    recent = islice(replica.ref_store.operations(), MAX_OPERATIONS)
    moves = [operation for operation in recent if operation.before.get("head", {}).get("commit")]
    moves.sort(key=lambda move: move.before["head"].get("branch") != branch)
    checkouts = (
        _Checkout(Oid.from_hex(move.before["head"]["commit"]), move.files_before())
        for move in moves
    )
    available = (checkout for checkout in checkouts if replica.store.has(checkout.old_commit))
    return list(islice(available, MAX_CHECKED_OUT))


def _checked_out(replica: Replica, checkouts: Sequence[_Checkout]) -> list[Oid]:
    """Return the commit that is checked out, and then those that some checkouts have left."""
    current = replica.refs.position.commit
    earlier = [checkout.old_commit for checkout in checkouts]
    return [current, *earlier] if current else earlier
