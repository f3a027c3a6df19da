"""Improve rename detection by tracking files through each commit on one side of a merge.

Idea.        Comparing only two trees can mislead. If Ann deletes an invoice and later adds a
             similar one, that looks like a rename. If she moves a note and later rewrites it, that
             looks like a deletion. So follow each file from commit to commit. Similarity only
             counts within one commit, and never for a file with the `strict` merge rule.
Invariant.   What is known at a commit depends only on its tree and its parents, and not on clocks
             or on the order of the walk. So all replicas agree.
Cost.        Looks up the followed paths in each commit, and compares whole trees only where one of
             them changes. There is no walk if the side has added no file, or if it still has all
             the missing files unchanged under other names.
Not handled. Cherry-picks, rebases and stashes, whose sides have no history. Renames whose old path
             was reused, or whose new path existed in the base: both look like edits.
"""

from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from graphlib import TopologicalSorter
from itertools import islice
from typing import NamedTuple

from pyvcs.merge.conflicts.names import path_before_aside
from pyvcs.merge.rules.rules import Rules, rules_for_path
from pyvcs.merge.tree.directory_cache import DirectoryCache, Entries, entries_of, is_folder
from pyvcs.merge.tree.renames.of_side import MAX_CHANGED, added_paths, renames_between
from pyvcs.merge.tree.side import MergeStore, TreeSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import Difference, differences, entry_at, file_at
from pyvcs.objects.tree import folded


def correct_by_history(
    objects: MergeStore,
    folders: DirectoryCache,
    base: Entries,
    side: TreeSide,
    *,
    relevant: AbstractSet[bytes],
    guesses: Mapping[bytes, bytes],
    rules: Rules,
) -> Mapping[bytes, bytes]:
    """Check guessed renames against a side's commits, and return {old path: new path}.

    `guesses` come from comparing only the base tree with the side's final tree, which can mislead:
    a file that was moved and later rewritten looks deleted. Where there is doubt, the files in
    `relevant` are therefore tracked from commit to commit.
    """
    root = entries_of(side.tree)
    strict = {old for old in {*relevant, *guesses} if rules_for_path(rules, old).has_strict_rule}
    certain = {old for old, new in guesses.items() if _is_certain(folders, base, root, old, new)}
    allowed = {old: new for old, new in guesses.items() if old in certain or old not in strict}

    def is_doubtful(old: bytes) -> bool:
        if old in certain or folders.file_at(root, old):
            return False
        return old not in allowed or folded(old) != folded(allowed[old])

    doubtful = set(filter(is_doubtful, relevant))
    if not doubtful:
        return allowed
    targets = added_paths(folders, base, root) | set(guesses.values())
    commits = side.own_commits() if targets else ()
    if len(commits) < 2:  # the trees show all that happened
        return allowed
    guessed = [guesses[old] for old in doubtful & guesses.keys()]
    live = set(filter(rules.is_live, doubtful))
    walk = _Walk(objects, doubtful, strict=strict, live=live, guessed=guessed)
    locations = walk.follow(commits, side)
    old_by_new = {new: old for old, new in allowed.items() if old not in locations}
    for old, location in sorted(locations.items()):
        if location.exists and location.path in targets:
            old_by_new.setdefault(location.path, old)
    # A move can take two commits: one deletes the file, and another one adds an equal file.
    for old, new in guesses.items():
        if old in locations and walk.added_blobs[new] == {locations[old].deleted_blob}:
            old_by_new.setdefault(new, old)
    return {old: new for new, old in old_by_new.items()}


def follow_files(
    objects: MergeStore, paths: AbstractSet[bytes], commits: Sequence[Oid]
) -> dict[bytes, bytes]:
    """Track files through the renames in `commits`, and return {original path: final path}.

    `commits` must list parents before their children. Deleted files are left out of the result.
    """
    walk = _Walk(objects, paths, strict=set(), live=set(), guessed=())
    locations = walk.visit(commits)[commits[-1]]
    return {old: location.path for old, location in locations.items() if location.exists}


def _is_certain(
    folders: DirectoryCache, before: Entries, after: Entries, old: bytes, new: bytes
) -> bool:
    """Return whether `old` was definitely renamed to `new`, rather than just resembling it.

    Either the content is identical, or `new` is the name that a merge generates for `old` after a
    name collision, like `plan (aside 3f2a9c1e00).txt`.
    """
    old_file, new_file = folders.file_at(before, old), folders.file_at(after, new)
    is_unchanged = old_file and new_file and old_file.oid == new_file.oid
    return bool(is_unchanged) or path_before_aside(new) == old


class _Location(NamedTuple):
    """Where a file is in a commit or, if it was deleted, its last path and blob id."""

    path: bytes
    deleted_blob: bytes = b""

    @property
    def exists(self) -> bool:
        return not self.deleted_blob


type _Locations = Mapping[bytes, _Location]
"""Where a commit has the followed files, by their paths in the base."""


class _Step(NamedTuple):
    """Where the tracked files are in a parent commit (`before`) and in its child (`after`)."""

    before: _Locations
    after: _Locations


class _Walk:
    """Tracks files from the merge base through later commits, across renames and deletions.

    `guessed` lists suspected rename targets. Blobs added at those paths are recorded, so that the
    caller can recognize a file that one commit deleted and another added under a new name.
    """

    def __init__(
        self,
        objects: MergeStore,
        paths: AbstractSet[bytes],
        *,
        strict: AbstractSet[bytes],
        live: AbstractSet[bytes],
        guessed: Iterable[bytes],
    ) -> None:
        self._objects = objects
        self._paths = paths
        self._strict = strict
        self._live = live
        self._by_commit: dict[Oid, _Locations] = {}
        self.added_blobs: dict[bytes, set[bytes]] = {path: set() for path in guessed}

    def follow(self, commits: Sequence[Oid], side: TreeSide) -> _Locations:
        """Track the files through `commits`, and return their locations in the tree of `side`."""
        visited = self.visit(commits)
        # The side may be an unfinished merge of several heads, which has no commit yet.
        heads = [head for head in side.source.commits if head in visited]
        return self._locate(self._objects.put(side.tree), heads)

    def visit(self, commits: Sequence[Oid]) -> Mapping[Oid, _Locations]:
        """Return the locations of the tracked files in each of `commits` and their parents."""
        objects = self._objects
        parents = {oid: objects.commit(oid).parents for oid in commits}
        for oid in TopologicalSorter(parents).static_order():
            tree = objects.commit(oid).tree
            if oid in parents:
                self._by_commit[oid] = self._locate(tree, parents[oid])
            else:  # both sides have this commit, so the walk starts here
                present = (path for path in self._paths if file_at(objects, tree, path))
                self._by_commit[oid] = {path: _Location(path) for path in present}
        return self._by_commit

    def _locate(self, tree: Oid, parents: Sequence[Oid]) -> _Locations:
        steps = [
            _Step(self._by_commit[parent], self._compare(parent, tree, is_merge=len(parents) > 1))
            for parent in parents
        ]
        if len(steps) == 1:
            return steps[0].after
        # A merge can move a file that all its parents have. With the edits of all of them, it may
        # resemble none. The commits then don't tell where the file is, so the guess stands.
        known = {
            old
            for step in steps
            for old, after in step.after.items()
            if after.exists or not step.before[old].exists
        }
        return {old: _location_in_merge(old, steps) for old in known}

    def _compare(self, parent: Oid, tree: Oid, *, is_merge: bool) -> _Locations:
        """Diff `parent` against its child's `tree`, and return where each tracked file went."""
        parent_tree = self._objects.commit(parent).tree
        locations = self._by_commit[parent]
        watched = [*(at.path for at in locations.values()), *self.added_blobs]
        if not _differ_at(self._objects, parent_tree, tree, watched):
            return locations
        changes = self._changes(parent_tree, tree)
        deleted = {path: before.oid for path, before, after in changes if before and not after}
        added = {path: after.oid for path, before, after in changes if after and not before}
        if not is_merge:  # a merge only seems to add the files of its other parents
            for path in added.keys() & self.added_blobs.keys():
                self.added_blobs[path].add(added[path])
        contested = set(filter(None, map(path_before_aside, added)))
        vacated = {at.path for at in locations.values() if at.exists} & {*deleted, *contested}
        renames = self._renames(parent, tree, vacated, contested) if added and vacated else {}

        def next_location(at: _Location) -> _Location:
            if not at.exists:
                is_restored = added.get(at.path) == at.deleted_blob
                return _Location(at.path) if is_restored else at
            if at.path in renames:
                return _Location(renames[at.path])
            return _Location(at.path, deleted.get(at.path, b""))

        return {old: next_location(at) for old, at in locations.items()}

    def _changes(self, before: Oid, after: Oid) -> list[Difference]:
        """Return the files that differ between two trees; none if there are too many."""
        changes = list(islice(differences(self._objects, before, after), MAX_CHANGED + 1))
        return changes if len(changes) <= MAX_CHANGED else []

    def _renames(
        self, parent: Oid, tree: Oid, relevant: AbstractSet[bytes], contested: AbstractSet[bytes]
    ) -> Mapping[bytes, bytes]:
        objects = self._objects
        folders = DirectoryCache(objects)  # a shared one would keep the folders of every commit
        before = entries_of(objects.tree(objects.commit(parent).tree))
        after = entries_of(objects.tree(tree))
        live = {at.path for old, at in self._by_commit[parent].items() if old in self._live}
        renames = renames_between(objects, folders, before, after, relevant, contested, live=live)
        strict = {at.path for old, at in self._by_commit[parent].items() if old in self._strict}
        return {
            old: new
            for old, new in renames.items()
            if old not in strict or _is_certain(folders, before, after, old, new)
        }


def _differ_at(objects: MergeStore, before: Oid, after: Oid, paths: Iterable[bytes]) -> bool:
    """Return whether two trees may differ at some paths, without parsing a whole folder."""
    paths_by_name: dict[bytes, list[bytes]] = {}
    for path in paths:
        name, _, rest = path.partition(b"/")
        paths_by_name.setdefault(name, []).append(rest)
    for name, below in paths_by_name.items():
        old, new = entry_at(objects, before, name), entry_at(objects, after, name)
        if old == new:
            continue
        if not (old and new and is_folder(old) and is_folder(new)):
            return True
        if _differ_at(objects, old.oid, new.oid, filter(None, below)):
            return True
    return False


def _location_in_merge(old: bytes, steps: Sequence[_Step]) -> _Location:
    """Decide where a file is after a merge commit, when its parents suggest different answers.

    Prefer a parent in which the file already has the same location as in the merge. Suppose Ann
    deletes an invoice, and later adds a similar one. Compared with Bob's parent commit, the merge
    does both at once, which looks like a rename. Her parent commit shows that it was a deletion.
    """

    def rank(step: _Step) -> tuple[bool, bool, bool, _Location]:
        before, after = step.before[old], step.after[old]
        has_stepped_aside = path_before_aside(after.path) == before.path
        agrees_with_merge = before == after or has_stepped_aside
        was_moved = before.path != old
        return agrees_with_merge, after.exists, was_moved, after

    return max((step for step in steps if old in step.after), key=rank).after[old]
