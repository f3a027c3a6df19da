"""Find what earlier reverts have undone of a commit, so that a repeated one doesn't act again.

Idea.        A merge can't tell: it would subtract from a counter each time. But the message of a
             revert names its commit, as in git, and for a part, it lists the files and values.
Invariant.   A revert stops counting for the files in which it was itself reverted.
Cost.        Reads the commits since the reverted one.
Not handled. A revert whose message was replaced, or whose commit was squashed into an earlier one.
"""

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.rewrite.replaced import copies_among
from pyvcs.queries.id_in_git import id_for_message
from pyvcs.replica import Replica

_SENTENCE = re.compile(
    r"^This reverts (?P<part>a part of )?commit (?P<commit>[0-9a-f]{40,64})"
    r"(?:, reversing\nchanges made to (?P<parent>[0-9a-f]{40,64}))?\.$",
    re.MULTILINE,
)
_PLACE = re.compile(r'^Reverted: (".*")$', re.MULTILINE)


class Place(NamedTuple):
    """A value in a file of the reverted commit. The empty pointer means the whole file."""

    path: bytes
    pointer: str = ""

    def contains(self, other: Place) -> bool:
        """Return whether another place is this one, or inside it."""
        return self.path == other.path and f"{other.pointer}/".startswith(f"{self.pointer}/")


@dataclass(frozen=True, slots=True)
class Undone:
    """A place that `revert` has undone. Unless that `is_certain`, only a part of it may be."""

    revert: Oid
    place: Place
    is_certain: bool = True


def revert_record(
    replica: Replica, commit: Oid, parent: Oid | None, places: Collection[Place] | None
) -> str:
    """Return the body of the message of a revert. Without `places`, it undoes the whole commit."""
    what = "commit" if places is None else "a part of commit"
    sentence = f"This reverts {what} {id_for_message(replica, commit)}"
    if parent is not None and parent != replica.store.commit(commit).parents[0]:
        sentence += f", reversing\nchanges made to {id_for_message(replica, parent)}"
    lines = "".join(f"Reverted: {_place_text(place)}\n" for place in sorted(places or ()))
    return f"{sentence}.\n\n{lines}" if lines else f"{sentence}.\n"


def reworded(message: str, text: str) -> str:
    """Return the message of a revert with another subject, from which any record is removed."""
    own = _PLACE.sub("", _SENTENCE.sub("", text)).strip()
    return f"{own}\n\n{message.partition('\n\n')[2]}" if own else message


def with_new_ids(replica: Replica, message: str, *, source: Oid, onto: Collection[Oid]) -> str:
    """Return the message for a copy of `source`. A revert then names the copy of its commit."""
    said = _SENTENCE.search(message)
    if said is None:
        return message
    missing = replica.history.missing
    old = [oid for oid in missing(wants=[source], haves=onto) if oid != source]
    for oid in old:
        for name in _ids(replica, oid).intersection(said.group("commit", "parent")):
            new = missing(wants=onto, haves=[source])
            if copy := copies_among(replica, old=old, new=new).get(oid):
                message = message.replace(name, id_for_message(replica, copy))
    return message


def _place_text(place: Place) -> str:
    """Return the path, and any pointer, as JSON strings: they may contain any character."""
    path = place.path.decode(errors="surrogateescape")
    return ", ".join(json.dumps(text) for text in (path, place.pointer) if text)


def _places_in(message: str) -> Iterator[Place]:
    for text in _PLACE.findall(message):
        with suppress(ValueError):  # People can edit a message.
            path, *pointer = map(str, json.loads(f"[{text}]"))
            yield Place(path.encode(errors="surrogateescape"), "".join(pointer))


class _Revert(NamedTuple):
    """A commit that says that it reverts another. `places` is None if it reverts all of it."""

    oid: Oid
    parent: str | None
    places: list[Place] | None


def single_edits(replica: Replica, commit: Oid) -> tuple[Oid, ...]:
    """Return the reverts of single counters that a common revert joins, or else the commit."""
    stored = replica.store.commit(commit)
    return stored.parents[1:] if stored.is_common_revert and stored.parents[1:] else (commit,)


def undone_places(replica: Replica, commit: Oid, parent: Oid | None, *, tip: Oid) -> list[Undone]:
    """Return what the history of `tip` has reverted of the changes from `parent` to `commit`."""
    reverts: dict[str, list[_Revert]] = defaultdict(list)
    twins = _Twins(replica, commit)
    for oid in replica.history.missing(wants=[tip], haves=[commit]):
        later = replica.store.commit(oid)
        if later.is_merged_save:
            twins.add(oid)
        if said := _SENTENCE.search(later.message):
            places = list(_places_in(later.message)) if said["part"] else None
            reverts[said["commit"]].append(_Revert(oid, said["parent"], places))
    same = (commit, *twins.of(commit))
    chain = [each for oid in same for each in _reverts_of(replica, reverts, oid)]
    if not chain:
        return []
    for revert in chain:  # The list grows as we go, because a chain of reverts can be long.
        chain.extend(_reverts_of(replica, reverts, revert.oid))
    undone: dict[Oid, list[Undone]] = {}

    def undone_of(oid: Oid, parent: Oid | None) -> list[Undone]:
        found = _undone_by(replica, reverts, undone, oid, parent)
        for twin in twins.of(oid) if parent == _first_parent(replica, oid) else ():
            is_whole = twins.are_equal(oid, twin)
            for each in _undone_by(replica, reverts, undone, twin, _first_parent(replica, twin)):
                # In the twin, a pointer may mean another item of a list.
                is_certain = is_whole and each.is_certain and not each.place.pointer
                found.append(Undone(each.revert, Place(each.place.path), is_certain))
        return found

    for oid, _, _ in reversed(chain):  # so that the reverts of each revert are known
        undone[oid] = undone_of(oid, _first_parent(replica, oid))
    return undone_of(commit, parent)


class _Twins:
    """The commits that share an edit, which a revert of any of them undoes.

    A save that was merged is several commits. So are concurrent reverts of one counter.
    """

    def __init__(self, replica: Replica, commit: Oid) -> None:
        self._replica = replica
        self._edits: dict[Oid, Oid] = {}
        self._by_single_edit: dict[Oid, list[Oid]] = defaultdict(list)
        if (stored := replica.store.commit(commit)).is_merged_save:
            self.add(stored.parents[1])
        self.add(commit)

    def add(self, oid: Oid) -> None:
        """Make a commit known, after its parents."""
        commit = self._replica.store.commit(oid)
        edit = commit.parents[1] if commit.is_merged_save else oid
        self._edits[oid] = edit = self._edits.get(edit, edit)
        for single in single_edits(self._replica, edit):
            self._by_single_edit[single].append(oid)

    def of(self, oid: Oid) -> list[Oid]:
        """Return the other commits that have the edit of a commit, or a part of it."""
        singles = single_edits(self._replica, self._edits[oid]) if oid in self._edits else ()
        return sorted({twin for each in singles for twin in self._by_single_edit[each]} - {oid})

    def are_equal(self, oid: Oid, twin: Oid) -> bool:
        """Return whether two commits have all of their edit in common."""
        return self._edits[oid] == self._edits[twin]


def _undone_by(
    replica: Replica,
    reverts: dict[str, list[_Revert]],
    undone: dict[Oid, list[Undone]],
    commit: Oid,
    parent: Oid | None,
) -> list[Undone]:
    """Return what the `reverts` undo of a commit, given what is `undone` of each of them."""
    parent_ids: set[str | None] = set() if parent is None else {*_ids(replica, parent)}
    if parent == _first_parent(replica, commit):
        parent_ids.add(None)
    found = []
    for revert in _reverts_of(replica, reverts, commit):
        if revert.parent not in parent_ids:
            continue
        places = revert.places
        if places is None:
            places = [Place(path) for path in _changed_paths(replica, parent, commit)]
        found += _not_redone(replica, revert.oid, places, undone.get(revert.oid, []))
    return found


def _not_redone(
    replica: Replica, revert: Oid, places: list[Place], redone: list[Undone]
) -> list[Undone]:
    """Return the places of a revert, without those in which it was itself reverted."""
    standing = [Undone(revert, place) for place in places]
    if not redone:
        return standing
    changed = _changed_paths(replica, _first_parent(replica, revert), revert)
    whole = {each.place.path for each in redone if each.is_certain and not each.place.pointer}
    if changed <= whole:
        return []
    touched = {each.place.path for each in redone}
    # A file that the revert didn't change under this name may have been renamed before it.
    return [
        replace(each, is_certain=each.place.path in changed - touched)
        for each in standing
        if each.place.path not in whole
    ]


def _reverts_of(replica: Replica, reverts: dict[str, list[_Revert]], commit: Oid) -> list[_Revert]:
    return [each for name in _ids(replica, commit) for each in reverts.get(name, ())]


def _ids(replica: Replica, commit: Oid) -> set[str]:
    return {str(commit), id_for_message(replica, commit)}


def _first_parent(replica: Replica, commit: Oid) -> Oid | None:
    return next(iter(replica.history.graph.parents(commit)), None)


def _changed_paths(replica: Replica, parent: Oid | None, commit: Oid) -> set[bytes]:
    return {file.path for file in commit_differences(replica.store, parent, commit)}
