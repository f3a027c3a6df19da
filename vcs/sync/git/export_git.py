"""Export history to git. Commits that came from git get their original hashes.

`CommitExport` copies commits, trees, files and tags, each after everything that it refers to.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from tempfile import TemporaryFile

from pyvcs.git.export_trees import TreeExport
from pyvcs.git.git_hashes import GitHashes
from pyvcs.git.git_objects import Sha
from pyvcs.git.git_pack import PackStream
from pyvcs.git.git_tags import tag_to_git
from pyvcs.git.git_trees import TreePair
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica


@contextmanager
def exporting(replica: Replica, target: GitRepository) -> Iterator[CommitExport]:
    """Yield an export to git. Git gets all objects at the end.

    The pack is collected on the disk of the target, because the one for temporary files is often
    small.
    """
    try:
        with (
            TemporaryFile(dir=target.folder) as file,
            target.objects() as git,
            GitHashes(replica.store, git) as hashes,
        ):
            pack = PackStream(file)
            yield CommitExport(replica, pack, TreeExport(replica.store, git, pack), hashes)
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
    shas: dict[Oid, Sha] = field(default_factory=dict)
    new: set[Oid] = field(default_factory=set)
    """Commits that git did not have."""

    def commit(self, oid: Oid) -> None:
        """Add a commit to the pack, after its new trees and files. Its parents must come first."""
        sha = self.pack.add("commit", self.hashes.convert(oid, self.trees, self._tree_before(oid)))
        self.hashes.add(oid, sha)
        self.new.add(oid)
        self.shas[oid] = sha

    def _tree_before(self, oid: Oid) -> TreePair | None:
        """Return the tree of the first parent, unless this export writes it."""
        parents = self.replica.store.commit(oid).parents
        if not parents or parents[0] in self.new:
            return None
        return self.hashes.tree_in_both(parents[0], self.shas[parents[0]])

    def tag(self, oid: Oid) -> Sha:
        """Export a tag object and return its hash. For a commit, only return its hash."""
        if oid not in self.shas:
            tag = self.replica.store.tag(oid)
            self.shas[oid] = self.pack.add("tag", tag_to_git(tag, self.tag(tag.target)))
        return self.shas[oid]
