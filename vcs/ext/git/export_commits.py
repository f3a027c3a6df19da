"""Export commits, trees, files and tags to git, each after everything that it refers to."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from tempfile import TemporaryFile

from pyvcs.ext.git.export_trees import TreeExport
from pyvcs.ext.git.git_hashes import GitHashes
from pyvcs.ext.git.git_objects import Sha
from pyvcs.ext.git.git_pack import PackStream
from pyvcs.ext.git.git_tags import tag_to_git
from pyvcs.ext.git.git_trees import TreePair
from pyvcs.ext.git.run_git import GitRepository
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica


@contextmanager
def exporting(
    replica: Replica, target: GitRepository, in_git: Collection[Sha]
) -> Iterator[CommitExport]:
    """Yield an export to git. Git gets all objects at the end.

    `in_git` are commits that git already has. The pack is collected on the disk of the target,
    because the one for temporary files is often small.
    """
    try:
        with (
            TemporaryFile(dir=target.folder) as file,
            target.objects() as git,
            GitHashes(replica.store, git) as hashes,
        ):
            pack = PackStream(file)
            yield CommitExport(replica, pack, TreeExport(replica.store, git, pack), hashes, in_git)
            if pack.count:
                pack.finish()
                target.add_pack(pack, replica.progress)
    except OSError as error:
        error.filename = error.filename or target.folder  # errors of open files don't have a name
        raise


@dataclass
class CommitExport:
    """One export: the git hashes of exported commits and tags so far, and the pack."""

    replica: Replica
    pack: PackStream
    trees: TreeExport
    hashes: GitHashes
    in_git: Collection[Sha]
    shas: dict[Oid, Sha] = field(default_factory=dict)
    new: set[Oid] = field(default_factory=set)
    """Commits that git did not have."""

    def commit(self, oid: Oid) -> None:
        """Export a commit, unless git has it. Its parents must be exported already."""
        self.shas[oid] = self.hashes.sha_among(oid, self.in_git) or self._write_commit(oid)

    def _write_commit(self, oid: Oid) -> Sha:
        """Add a commit to the pack, after its new trees and files, and return its hash."""
        sha = self.pack.add("commit", self.hashes.convert(oid, self.trees, self._tree_before(oid)))
        self.hashes.add(oid, sha)
        self.new.add(oid)
        return sha

    def _tree_before(self, oid: Oid) -> TreePair | None:
        """Return the tree of the first parent, unless this export writes it."""
        parents = self.replica.store.commit(oid).parents
        if not parents or parents[0] in self.new:
            return None
        return self.hashes.tree_in_both(parents[0], self.shas[parents[0]])

    def refs(self, refs: Mapping[str, Oid]) -> dict[str, Sha]:
        """Export the commits and tags that refs point to; return their hashes by the same names.

        A tag of a file is skipped.
        """
        commits = {name: self._commit_behind(oid) for name, oid in refs.items()}
        wants = {oid for oid in commits.values() if oid is not None}
        missing = self.replica.history.missing(wants=wants, haves=())
        for number, oid in enumerate(missing, 1):
            self.commit(oid)
            self.replica.progress("exporting commits", number, len(missing))
        return {name: self.tag(oid) for name, oid in refs.items() if commits[name] is not None}

    def tag(self, oid: Oid) -> Sha:
        """Export a tag object and return its hash. For a commit, only return its hash."""
        if oid not in self.shas:
            tag = self.replica.store.tag(oid)
            self.shas[oid] = self.pack.add("tag", tag_to_git(tag, self.tag(tag.target)))
        return self.shas[oid]

    def _commit_behind(self, oid: Oid) -> Oid | None:
        """Return the commit that a tag points to."""
        target = self.replica.store.peeled(oid)
        return target if self.replica.store.kind(target) is Kind.COMMIT else None
