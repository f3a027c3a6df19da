"""Determine the git hash of one of our commits, for imports, exports and the lookup of revisions.

Idea.        An imported commit has extra fields that describe the original git commit. Any peer can
             forge these, so we verify them: we rebuild the git commit from them, and check that
             importing it gives exactly our commit. If it does, the fields *fit*. Otherwise we
             ignore them, and convert the commit like one that was created in pyvcs.
Invariant.   The hash depends only on the commit and its ancestors. Caches, and the objects that git
             has, save work, but don't change the result.
Cost.        An import records the hashes as it goes. Commits that arrived by a sync are converted
             once, with all their ancestors, when their hashes are first needed. That can take a
             minute, so an interrupted command saves the hashes that it has, and the next one
             continues from there.
"""

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Self

from pyvcs.errors import (
    Ambiguous,
    Corrupt,
    InvalidObject,
    ObjectMissing,
    PyvcsError,
    UnfitOverrides,
)
from pyvcs.git.export_trees import TreeExport, names_submodule
from pyvcs.git.git_commits import (
    MergedParent,
    claimed_commit,
    claimed_overrides,
    claimed_sha,
    commit_hash,
    is_canonical,
    to_git,
    to_ours,
)
from pyvcs.git.git_ids import GitIds
from pyvcs.git.git_objects import GITLINK, Sha, read_commit
from pyvcs.git.git_trees import TreeOverride, TreePair
from pyvcs.git.run_git import GitReader, GitRepository
from pyvcs.objects.commit import Commit
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.objects.tree import MAX_DEPTH
from pyvcs.replica import Replica
from pyvcs.state.location import MIRRORS


class GitHashes:
    """The git hashes of the commits in a store, including commits that no ref reaches.

    A `with` block saves the new hashes at its end, also after an error or Ctrl-C.
    """

    def __init__(
        self,
        store: ObjectStore,
        git: GitReader | None = None,
        *,
        progress: Progress = quiet,
        ids: GitIds | None = None,
    ) -> None:
        self._store = store
        self._git = git
        self._progress = progress
        self._ids = ids or GitIds(store)
        self._trees = TreeExport(store, git)
        self._similar: TreePair | None = None
        """A tree that git has. The files that a commit shares with it are not read."""
        self._tried: set[Oid] = set()
        self._submodules_by_commit: dict[Oid, tuple[TreeOverride, ...]] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.save()

    def find(self, digits: str) -> dict[Sha, Oid]:
        """Return the commits whose hashes begin with these lower-case hex digits, by hash."""
        commits = {self.sha(oid): oid for oid in self._ids.candidates(digits)}
        return {sha: oid for sha, oid in commits.items() if sha and sha.startswith(digits)}

    def sha(self, oid: Oid) -> Sha | None:
        """Return the hash of a commit, or None if it can't be computed."""
        unsettled = self._parents_first(oid, self._is_settled)
        total = len(self._tried) + len(unsettled)
        for ancestor in unsettled:
            self._compute(ancestor)
            self._tried.add(ancestor)
            self._progress("checking git ids", len(self._tried), total)
        return self._ids.computed(oid)

    def add(self, oid: Oid, sha: Sha) -> None:
        """Note the hash of a commit that was just imported or converted."""
        self._ids.add(oid, sha)

    def start_from_git(self, commit: Commit) -> None:
        """Find the nearest ancestor that git has, so that `sha` reads only files changed since."""
        while self._similar is None and commit.parents:
            oid = commit.parents[0]
            commit = self._store.commit(oid)
            if sha := self._ids.computed(oid):
                with suppress(ObjectMissing):  # It isn't pushed yet.
                    self._similar = self.tree_in_both(oid, sha)

    def tree_and_parents(self, commit: Commit) -> list[Sha]:
        """Return the hashes that the export of a new commit begins with; [] if it has none."""
        with suppress(RecursionError):
            if all(map(self.sha, commit.parents)):
                submodules = self._inherited_submodules(commit)
                tree = self._trees.tree(commit.tree, submodules, self._similar)
                return [tree.hex(), *self._parent_shas(commit)]
        return []

    def save(self) -> None:
        """Save the new hashes for later commands, unless the disk is read-only or full."""
        with suppress(OSError):
            self._ids.save()

    def convert(self, oid: Oid, trees: TreeExport, before: TreePair | None) -> bytes:
        """Return the bytes of the git commit for one of ours, whose parents have their hashes.

        `trees` converts its files, except for those in the tree `before`. Raises InvalidObject if
        its folders are nested too deeply.
        """
        commit = self._store.commit(oid)
        try:
            original = self._original(commit, trees, before)
            if original is not None:
                return original
            tree = trees.tree(commit.tree, self._inherited_submodules(commit), before)
        except RecursionError:
            raise InvalidObject(
                f"the commit {oid} has folders that are nested more than {MAX_DEPTH} deep",
                hint="git can't get this commit, so push other branches",
            ) from None
        return to_git(commit, tree.hex(), self._parent_shas(commit), self._merged_parents(commit))

    def fits(self, commit: Commit) -> bool:
        """Return whether a commit has git fields that fit.

        The store must have its tree, and its parents must have their hashes.
        """
        try:
            return self._original(commit, self._trees, None) is not None
        except RecursionError:
            return False

    def tree_in_both(self, oid: Oid, sha: Sha) -> TreePair:
        """Return the tree of a commit that git has as `sha`, together with git's own tree."""
        assert self._git is not None
        commit = self._store.commit(oid)
        tree = bytes.fromhex(read_commit(self._git.read(sha, "commit")).tree)
        if claimed_sha(commit) == sha:
            return TreePair(tree, commit.tree, claimed_overrides(commit))
        return TreePair(tree, commit.tree, tuple(_submodules_in_git(self._git.repository, sha)))

    def _original(self, commit: Commit, trees: TreeExport, before: TreePair | None) -> bytes | None:
        """Return the git commit that the git fields describe, or None unless they fit."""
        if claimed_sha(commit) is None:
            return None
        overrides = claimed_overrides(commit)
        try:
            tree = TreePair(trees.tree(commit.tree, overrides, before), commit.tree, overrides)
        except UnfitOverrides:
            return None
        raw = claimed_commit(commit, tree.sha.hex(), self._parent_shas(commit))
        return raw if self._imports_as(raw, tree, commit) else None

    def _imports_as(self, raw: bytes, tree: TreePair, commit: Commit) -> bool:
        """Return whether the git commit `raw` has this tree, and an import of it gives `commit`."""
        git = read_commit(raw)
        oids = dict(zip(self._parent_shas(commit), commit.parents, strict=True))
        clocks = {oid: self._store.commit(oid).clock for oid in commit.parents}
        try:
            # Git reads the tree and the parents only from the first lines.
            lines = [f"tree {tree.sha.hex()}\n", *(f"parent {sha}\n" for sha in git.parents)]
            if not raw.startswith("".join(lines).encode()):
                return False
            if list(dict.fromkeys(git.parents)) != self._parent_shas(commit):
                return False
            merged_shas = git.parents if is_canonical(git) else ()
            merged = [self._as_merged_in_git(oids[sha]) for sha in merged_shas]
            return to_ours(commit_hash(raw), raw, tree, clocks, merged, self.fits) == commit
        except InvalidObject:
            return False

    def _compute(self, oid: Oid) -> None:
        """Note the hash of a commit whose parents are settled, if it can be computed."""
        commit = self._store.commit(oid)
        if not all(map(self._ids.computed, commit.parents)):
            return
        try:
            self.add(oid, commit_hash(self.convert(oid, self._trees, self._similar)))
        except InvalidObject:
            return  # An export of this commit says why.

    def _is_settled(self, oid: Oid) -> bool:
        """Return whether a commit has its hash, or we have failed to compute it."""
        return oid in self._tried or self._ids.computed(oid) is not None

    def _came_from_git(self, oid: Oid) -> bool:
        """Return whether a commit has git fields that fit."""
        claim = claimed_sha(self._store.commit(oid))
        return claim is not None and claim == self.sha(oid)

    def _parent_shas(self, commit: Commit) -> list[Sha]:
        shas = [sha for sha in map(self._ids.computed, commit.parents) if sha is not None]
        assert len(shas) == len(commit.parents), "parents are converted first"
        return shas

    def _merged_parents(self, commit: Commit) -> list[MergedParent]:
        """Return the parents of a canonical merge, and [] for any other commit."""
        if not commit.is_canonical:
            return []
        return [MergedParent.of(self._store.commit(oid)) for oid in commit.parents]

    def _as_merged_in_git(self, oid: Oid) -> MergedParent:
        """Return what an import reads about a parent of a merge: only its people and message."""
        commit = self._store.commit(oid)
        if self._came_from_git(oid):
            raw = claimed_commit(commit, tree="", parents=())
        else:
            raw = to_git(commit, tree="", parents=(), merged=())
        return MergedParent.of_git(read_commit(raw))

    def _submodules(self, oid: Oid) -> tuple[TreeOverride, ...]:
        """Return the submodules in a commit: those from git, or those of its parents."""
        if self._came_from_git(oid):
            overrides = claimed_overrides(self._store.commit(oid))
            return tuple(override for override in overrides if override.mode == GITLINK)
        for ancestor in self._parents_first(oid, self._has_known_submodules):
            inherited = self._inherited_submodules(self._store.commit(ancestor))
            self._submodules_by_commit[ancestor] = inherited
        return self._submodules_by_commit[oid]

    def _has_known_submodules(self, oid: Oid) -> bool:
        return oid in self._submodules_by_commit or self._came_from_git(oid)

    def _inherited_submodules(self, commit: Commit) -> tuple[TreeOverride, ...]:
        """Return the submodules of the parents whose files still name a commit."""
        paths = {link.path for parent in commit.parents for link in self._submodules(parent)}
        submodules = []
        for path in sorted(paths):
            entry = entry_at(self._store, commit.tree, path)
            if entry is not None and names_submodule(self._store, entry):
                submodules.append(TreeOverride(path, GITLINK))
        return tuple(submodules)

    def _parents_first(self, oid: Oid, is_done: Callable[[Oid], bool]) -> list[Oid]:
        """Return a commit and its ancestors, back to those that are done, parents first."""
        order: list[Oid] = []
        seen: set[Oid] = set()
        stack = [(oid, False)]
        while stack:
            current, are_parents_done = stack.pop()
            if are_parents_done:
                order.append(current)
            elif current not in seen and not is_done(current):
                seen.add(current)
                stack.append((current, True))
                stack.extend((parent, False) for parent in self._store.commit(current).parents)
        return order


def _submodules_in_git(repository: GitRepository, sha: Sha) -> Iterator[TreeOverride]:
    """Yield the submodules in a git commit."""
    for row in repository.run("ls-tree", "-r", "-z", sha).split(b"\0"):
        if row.startswith(GITLINK):
            yield TreeOverride(row.partition(b"\t")[2], GITLINK)


def commit_by_git_id(replica: Replica, digits: str, tips: Collection[Oid] = ()) -> Oid | None:
    """Return the commit whose git hash begins with these lower-case hex digits, or None.

    A commit that was made in pyvcs doesn't record its hash. So if nothing matches, this computes
    the hashes of `tips` and their ancestors, unless the repository has nothing to do with git.

    Raises Ambiguous if several match.
    """
    ids = GitIds(replica.store)
    with GitHashes(replica.store, progress=replica.progress, ids=ids) as hashes:
        commits = hashes.find(digits)
        if tips and not commits and (ids.has_any() or _any_mirror(replica)):
            for tip in tips:
                with suppress(Corrupt, ObjectMissing):
                    hashes.sha(tip)
            hashes.save()
            commits = hashes.find(digits)
    if len(commits) > 1:
        raise Ambiguous(
            f"{digits} matches {len(commits)} git commits: {', '.join(sorted(commits))}"
        )
    return next(iter(commits.values()), None)


def git_id_lookup(replica: Replica) -> Callable[[Oid], Sha | None]:
    """Return a function that computes the git hash of a commit, or None if it can't."""
    store, ids = replica.store, GitIds(replica.store)
    hashes = GitHashes(store, progress=replica.progress, ids=ids)
    is_damaged = False

    def git_id(oid: Oid) -> Sha | None:
        nonlocal is_damaged
        if (sha := ids.computed(oid)) or is_damaged or not store.has(oid):
            return sha
        try:
            if store.kind(oid) is Kind.COMMIT:
                with hashes:
                    return _sha_by_mirror(replica, ids, oid) or hashes.sha(oid)
        except Corrupt, ObjectMissing:
            is_damaged = True  # `log` must still work, without trying again for each line.
        return None

    return git_id


def hashes_to_sign(replica: Replica, commit: Commit) -> list[Sha]:
    """Return `GitHashes.tree_and_parents`, without reading the files that a mirror has."""
    if mirror := _any_mirror(replica):
        with (
            suppress(PyvcsError, OSError),  # It is only a cache.
            mirror.objects() as git,
            GitHashes(replica.store, git, progress=replica.progress) as hashes,
        ):
            hashes.start_from_git(commit)
            return hashes.tree_and_parents(commit)
    with GitHashes(replica.store, progress=replica.progress) as hashes:
        return hashes.tree_and_parents(commit)


def _sha_by_mirror(replica: Replica, ids: GitIds, commit: Oid) -> Sha | None:
    """Compute a hash without reading the files that a mirror has. Return None if that fails."""
    if mirror := _any_mirror(replica):
        with suppress(PyvcsError, OSError), mirror.objects() as git:
            hashes = GitHashes(replica.store, git, progress=replica.progress, ids=ids)
            hashes.start_from_git(replica.store.commit(commit))
            return hashes.sha(commit)
    return None


def _any_mirror(replica: Replica) -> GitRepository | None:
    """Return our mirror of a git host. In someone else's folder, it isn't safe to run git."""
    if replica.directory and replica.is_trusted:
        for objects in Path(replica.directory, MIRRORS).glob("*/objects"):
            return GitRepository(str(objects.parent), is_named=True)
    return None
