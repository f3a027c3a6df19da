"""Import history from git: everything the first time, later only new commits.

`CommitImport` copies commits, trees, files and tags, each after everything that it refers to.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from pyvcs.errors import FilterMismatch, InvalidObject, ObjectMissing
from pyvcs.git.git_commits import MergedParent, is_canonical, to_ours
from pyvcs.git.git_hashes import GitHashes
from pyvcs.git.git_objects import GitCommit, Sha, read_commit, read_sha
from pyvcs.git.git_tags import tag_to_ours
from pyvcs.git.git_trees import TreeImport, TreePair
from pyvcs.git.run_git import GitReader, GitRepository
from pyvcs.history.notices import is_copy
from pyvcs.objects.clock import Clock
from pyvcs.objects.commit import Commit, CommitFacts
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.paths.path_text import quoted_path
from pyvcs.paths.tree_paths import folder_of, join
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.replica import Replica
from pyvcs.state.location import is_filtered

_MIN_PACK_OBJECTS, _MAX_PACK_OBJECTS = 1_000, 100_000
"""A pack is published when it has as many objects as all before it, within these limits. So a
process that is killed loses at most half of its work, and there are few packs to search."""


@contextmanager
def importing(replica: Replica, source: GitRepository) -> Iterator[CommitImport]:
    """Yield an import from git.

    Packs are published one by one, even if the import fails, and before any ref points to them.
    Commits are written after everything that they refer to, so the next import can continue there.
    """
    with source.objects() as git, StoreWriter(replica.store) as writer:
        trees = TreeImport(git, replica.store, writer)
        hashes = GitHashes(replica.store, git, progress=replica.progress)
        known = _own_notices(replica, hashes)
        importer = CommitImport(replica, source, git, writer, trees, hashes, known)
        try:
            yield importer
        except FilterMismatch:  # The files of that commit must not be published.
            raise
        except BaseException:
            if writer.is_open:
                with suppress(OSError):  # disk full: the next import continues after the last pack
                    importer.publish()
            raise
        importer.publish()


def _own_notices(replica: Replica, hashes: GitHashes) -> dict[Sha, Oid]:
    """Return our filter notices by their git hashes.

    An import never creates a notice. It has to recognize ours, or the history that we have
    published would come back with other ids.
    """
    if not is_filtered(replica.backend):
        return {}
    oids = (oid for oid, notice in replica.notice_guard.stored().items() if notice.filters)
    return {sha: oid for oid in oids if (sha := hashes.sha(oid))}


@dataclass
class CommitImport:
    """One import: git's commits that are known, and new ones."""

    replica: Replica
    source: GitRepository
    git: GitReader
    writer: StoreWriter
    trees: TreeImport
    hashes: GitHashes
    known: dict[Sha, Oid] = field(default_factory=dict)
    """The commits that were found or imported so far."""
    recent: dict[Oid, Clock] = field(default_factory=dict)
    """The clocks of the commits in the unpublished pack, which the store can't read yet."""
    facts: dict[Oid, CommitFacts] = field(default_factory=dict)
    """What the commit graph needs to know about these commits."""
    renamed: dict[bytes, bytes] = field(default_factory=dict)
    """The name in git of each path that has another name in a new commit."""
    published: int = 0
    """The number of objects in the packs so far."""

    def commits(self, tips: Collection[Sha]) -> int:
        """Import the new commits that these commits and tags reach, and return their number."""
        order = self._new_commits(self.source.commits(tips, "--no-walk"))
        for number, sha in enumerate(order, 1):
            try:
                self.commit(sha)
            except ObjectMissing as error:
                raise ObjectMissing(
                    f"{error.message}, but the commit {sha} needs it", hint=error.hint
                ) from None
            except InvalidObject as error:
                raise InvalidObject(
                    f"can't import the git commit {sha}: {error.message}",
                    hint=error.hint or "remove that commit with git, and force-push",
                ) from None
            pack_limit = min(max(self.published, _MIN_PACK_OBJECTS), _MAX_PACK_OBJECTS)
            if self.writer.count >= pack_limit:
                self.publish()
            self.replica.progress("importing commits", number, len(order))
        return len(order)

    def _new_commits(self, tips: Sequence[Sha]) -> list[Sha]:
        """Return the ancestors of `tips` that are not here, parents first, and read no others."""
        order: list[Sha] = []
        seen: set[Sha] = set()
        stack = [(sha, False) for sha in tips]
        while stack:
            sha, are_parents_done = stack.pop()
            if are_parents_done:
                order.append(sha)
            elif sha not in seen and not self._is_known(sha):
                seen.add(sha)
                self.replica.progress("counting commits", len(seen), None)
                parents = read_commit(self.git.read(sha, "commit")).parents
                stack.append((sha, True))
                stack.extend((parent, False) for parent in reversed(parents))
        return order

    def _is_known(self, sha: Sha) -> bool:
        if sha not in self.known:
            self.known.update(self.hashes.find(sha))
        return sha in self.known

    def publish(self) -> None:
        """Publish the new objects, and begin another pack."""
        fresh = [oid for oid in self.facts if not self.replica.store.has(oid)]
        self.published += self.writer.count
        self.writer.next_pack()
        self.hashes.save()
        self.replica.history.graph.extend(fresh, self.facts)
        self.facts.clear()
        self.recent.clear()

    def commit(self, sha: Sha) -> None:
        """Import one commit. Its parents are imported already."""
        raw = self.git.read(sha, "commit")
        git = read_commit(raw)
        if not git.first(b"tree"):
            raise InvalidObject("it has no tree")
        parents = [self.known[parent] for parent in git.parents]
        before = self._tree_before(git, parents)
        imported = self.trees.tree(bytes.fromhex(git.tree), before=before)
        self.renamed |= {each.path: each.name for each in imported.overrides if each.name}
        clocks = {oid: self._clock(oid) for oid in parents}
        commit = to_ours(sha, raw, imported, clocks, self._merged_parents(git), self._fits)
        if not commit.parents:
            self._accept_root(sha, commit)
        oid = self.writer.put(commit)
        self.known[sha] = oid
        self.hashes.add(oid, sha)
        self.recent[oid] = commit.clock
        self.facts[oid] = commit.facts

    def _accept_root(self, sha: Sha, root: Commit) -> None:
        """Refuse the first commit of a history that was filtered here."""
        try:
            self.replica.notice_guard.accept([root])
        except FilterMismatch:
            if is_copy(root):  # We may be the side that is behind, so we must not advise a push.
                raise FilterMismatch(
                    f"this repository was filtered, and the git commit {sha} claims other filters",
                    hint="to use that git repository, clone it again, and copy your unsent work"
                    " into that clone",
                ) from None
            raise FilterMismatch(
                f"this repository was filtered, and the git commit {sha} begins the old history",
                hint="push to a new git repository; or, to keep using this one, clone it again"
                " and copy your unsent work into that clone",
            ) from None

    def _fits(self, commit: Commit) -> bool:
        self.publish()  # so that the store can read the tree and the parents
        return self.hashes.fits(commit)

    def _tree_before(self, git: GitCommit, parents: Sequence[Oid]) -> TreePair | None:
        """Return the tree of the first parent, so that unchanged files need not be read again.

        Returns None if that parent is in the unpublished pack, which the store can't read yet.
        """
        if not parents or parents[0] in self.recent:
            return None
        return self.hashes.tree_in_both(parents[0], git.parents[0])

    def _merged_parents(self, git: GitCommit) -> list[MergedParent]:
        """Return the parents of a canonical merge that was exported, otherwise []."""
        shas = git.parents if is_canonical(git) else ()
        return [MergedParent.of_git(read_commit(self.git.read(sha, "commit"))) for sha in shas]

    def rename_notes(self, targets: Mapping[str, Oid]) -> list[str]:
        """Return a note for each path that has another name in git, if a branch still has it.

        `targets` is what `refs` returned. Their commits must be published.
        """
        if not self.renamed:
            return []
        store = self.replica.store
        tips = store.commits_of(oid for name, oid in targets.items() if name.startswith(HEADS))
        trees = [store.commit(tip).tree for tip in tips]
        return [
            f"renamed {quoted_path(join(folder_of(path), name))} to {quoted_path(path)}:"
            " its name is reserved, or is the same as another one on macOS or Windows"
            for path, name in sorted(self.renamed.items())
            if any(entry_at(store, tree, path) for tree in trees)
        ]

    def refs(self, refs: Mapping[str, Sha]) -> tuple[dict[str, Oid], list[str]]:
        """Return the oids of refs of git, by full name, and a note for each that can't exist here.

        Their commits are imported already. This imports annotated tags.
        """
        targets: dict[str, Oid] = {}
        notes: list[str] = []
        for full_name, sha in refs.items():
            name = full_name.removeprefix(HEADS).removeprefix(TAGS)
            try:
                targets[full_name] = self.tag(sha)[0]
            except InvalidObject as error:
                kind = "tag" if full_name.startswith(TAGS) else "branch"
                notes.append(f"the {kind} {name!r} is skipped: {error.message}")
        return targets, notes

    def _clock(self, oid: Oid) -> Clock:
        if oid in self.recent:
            return self.recent[oid]
        commit = self.replica.store.commit(oid)
        return commit.clock

    def tag(self, sha: Sha) -> tuple[Oid, Kind]:
        """Import an annotated tag; return its oid and kind, or those of the object behind it."""
        if sha in self.known:
            return self.known[sha], Kind.COMMIT
        kind, size, body = self.git.begin(sha)
        raw = body.read(size)
        if kind != "tag":
            raise InvalidObject(f"it is a {kind}")
        git = read_commit(raw)
        target_sha = read_sha(git.first(b"object"))
        target, target_kind = self.tag(target_sha)
        tag = tag_to_ours(raw, target, target_kind, target_sha)
        return self.writer.put(tag), Kind.TAG
