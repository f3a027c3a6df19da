"""Export commits, trees, files and tags to git, each after everything that it refers to."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from tempfile import TemporaryFile

from pyvcs.errors import ContentAbsent, Corrupt, InvalidObject
from pyvcs.ext.git.git_commits import (
    MergedParent,
    sha_of,
    to_git,
    tree_in_both,
    tree_overrides,
)
from pyvcs.ext.git.git_ids import GitIds
from pyvcs.ext.git.git_objects import (
    GITLINK,
    Row,
    Sha,
    rank,
    write_commit,
    write_person,
)
from pyvcs.ext.git.git_pack import PackStream
from pyvcs.ext.git.git_trees import (
    GIT_MODES,
    Converted,
    TreeOverride,
    TreePair,
    add_to_cache,
    is_submodule_text,
    join_entries,
    linked_commit,
    overrides_inside,
)
from pyvcs.ext.git.run_git import GitReader, GitRepository
from pyvcs.objects.commit import Commit, Tag
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import MAX_PIECES, entries_from, entry_of, tree_pieces
from pyvcs.objects.store.placeholder import check_has_content, real_content
from pyvcs.objects.store.tree_files import entry_at, files_of
from pyvcs.objects.tree import MAX_DEPTH, TreeEntry
from pyvcs.replica import Replica
from pyvcs.worktree.path_text import in_quotes

TAG_SIGNATURE = b"pyvcs-signature"
"""The header of a git tag with our signature."""

RAW_TAG = "git-tag"


@contextmanager
def exporting(
    replica: Replica, target: GitRepository, in_git: Collection[Sha]
) -> Iterator[CommitExport]:
    """Yield an export to git. Git gets all objects at the end.

    `in_git` are commits that git already has. The pack is collected on the disk of the target,
    because the one for temporary files is often small.
    """
    try:
        with TemporaryFile(dir=target.folder) as file, target.objects() as git:
            pack = PackStream(file)
            export = CommitExport(replica, target, git, pack, in_git, GitIds(replica.store))
            yield export
            if pack.count:
                pack.finish()
                target.add_pack(pack, replica.progress)
    except OSError as error:
        error.filename = error.filename or target.folder  # errors of open files don't have a name
        raise
    export.ids.save()


@dataclass
class CommitExport:
    """One export: the git hashes of exported commits and tags so far, and the pack."""

    replica: Replica
    target: GitRepository
    git: GitReader
    pack: PackStream
    in_git: Collection[Sha]
    ids: GitIds
    shas: dict[Oid, Sha] = field(default_factory=dict)
    new: set[Oid] = field(default_factory=set)
    """Commits that git did not have."""
    _pairs: dict[Oid, TreePair] = field(default_factory=dict)
    _trees: dict[tuple[Oid, tuple[TreeOverride, ...]], bytes] = field(default_factory=dict)
    _blobs: dict[Oid, bytes] = field(default_factory=dict)
    _pieces: dict[tuple[bytes, tuple[TreeOverride, ...]], Converted] = field(default_factory=dict)
    _submodules_by_commit: dict[Oid, tuple[TreeOverride, ...]] = field(default_factory=dict)

    def commit(self, oid: Oid) -> None:
        """Export a commit, unless git has it. Its parents must be exported already."""
        commit = self.replica.store.commit(oid)
        original_sha = sha_of(commit)
        sha = original_sha or self.ids.exported_as(oid)
        self._submodules_by_commit[oid] = self._submodules(commit)
        if sha is None or sha not in self.in_git:
            sha = self._write_commit(oid, commit)
            if original_sha is not None and sha != original_sha:
                raise Corrupt(
                    f"the commit {oid} came from git as {original_sha}, but would now be {sha}",
                    hint="run `pyvcs fsck`",
                )
            self.new.add(oid)
        self.shas[oid] = sha
        if original_sha is None:
            self.ids.add_exported(oid, sha)

    def _write_commit(self, oid: Oid, commit: Commit) -> Sha:
        """Add a commit to the pack, after its new trees and files, and return its hash."""
        parents = [self.sha(parent) for parent in commit.parents]
        overrides = tree_overrides(commit) or self._submodules_by_commit[oid]
        try:
            tree = self._tree(commit.tree, overrides, self._tree_before(commit)).hex()
        except RecursionError:
            raise InvalidObject(
                f"the commit {oid} has folders that are nested more than {MAX_DEPTH} deep",
                hint="git can't get this commit, so export other branches: `--branch NAME`",
                python="git can't get this commit, so export other branches: `branches=[NAME]`",
            ) from None
        return self.pack.add("commit", to_git(commit, tree, parents, self._merged_parents(commit)))

    def sha(self, oid: Oid) -> Sha:
        """Return the git hash of a commit. If it is unknown, export the commit's history again."""
        if oid not in self.shas:
            known = sha_of(self.replica.store.commit(oid)) or self.ids.exported_as(oid)
            if known is not None:
                self.shas[oid] = known
            else:  # the cache of hashes was lost
                for ancestor in self.replica.history.missing(wants=[oid], haves=()):
                    self.commit(ancestor)
        return self.shas[oid]

    def _tree_pair(self, oid: Oid) -> TreePair:
        """Return the tree of a commit that git already had."""
        if oid not in self._pairs:
            commit = self.replica.store.commit(oid)
            self._pairs[oid] = tree_in_both(self.target, self.git, self.sha(oid), commit)
        return self._pairs[oid]

    def _tree_before(self, commit: Commit) -> TreePair | None:
        """Return the tree of the first parent, unless this export writes it."""
        if not commit.parents or commit.parents[0] in self.new:
            return None
        return self._tree_pair(commit.parents[0])

    def _known_submodules(self, oid: Oid) -> tuple[TreeOverride, ...]:
        """Return the submodules in a commit that git already has."""
        if oid not in self._submodules_by_commit:
            self._submodules_by_commit[oid] = _submodules_among(self._tree_pair(oid).overrides)
        return self._submodules_by_commit[oid]

    def _submodules(self, commit: Commit) -> tuple[TreeOverride, ...]:
        """Return the submodules in a commit: those from git, or those of its parents."""
        if sha_of(commit) is not None:
            return _submodules_among(tree_overrides(commit))
        store = self.replica.store
        paths = {link.path for parent in commit.parents for link in self._known_submodules(parent)}
        submodules = []
        for path in sorted(paths):
            entry = entry_at(store, commit.tree, path)
            if entry is None or entry.mode is not Mode.FILE:
                continue
            if is_submodule_text(real_content(store, entry.oid)):
                submodules.append(TreeOverride(path, GITLINK))
        return tuple(submodules)

    def _merged_parents(self, commit: Commit) -> list[MergedParent]:
        """Return the parents of a canonical merge, and [] for any other commit."""
        if not commit.is_canonical:
            return []
        return [MergedParent.of(self.replica.store.commit(oid)) for oid in commit.parents]

    def refs(self, refs: Mapping[str, Oid], haves: Collection[Oid] = ()) -> dict[str, Sha]:
        """Export the commits and tags that refs point to; return their hashes by the same names.

        Git has the commits `haves`, with all their ancestors. A tag of a file is skipped.
        """
        commits = {name: self._commit_behind(oid) for name, oid in refs.items()}
        wants = {oid for oid in commits.values() if oid is not None}
        missing = self.replica.history.missing(wants=wants, haves=haves)
        for number, oid in enumerate(missing, 1):
            try:
                self.commit(oid)
            except ContentAbsent:
                raise self._erased_error(oid) from None
            self.replica.progress("exporting commits", number, len(missing))
        return {name: self.tag(oid) for name, oid in refs.items() if commits[name] is not None}

    def _erased_error(self, oid: Oid) -> ContentAbsent:
        store = self.replica.store
        files = files_of(store, store.commit(oid).tree)
        erased = (in_quotes(path) for path, (_, blob) in files if store.is_stub(blob))
        return ContentAbsent(
            f"git can't get the commit {oid.short()} or any after it, because"
            f" {next(erased, 'a side of a conflict')} was erased, and git needs every file",
            hint="export from a replica that has not accepted the erasure, or start a new history"
            " in git from `pyvcs archive`",
        )

    def tag(self, oid: Oid) -> Sha:
        """Export a tag object and return its hash. For a commit, only return its hash."""
        if self.replica.store.kind(oid) is Kind.COMMIT:
            return self.sha(oid)
        if oid in self.shas:
            return self.shas[oid]
        tag = self.replica.store.tag(oid)
        raw = next((value for key, value in tag.extra if key == RAW_TAG), None)
        target = self.tag(tag.target)
        body = tag_to_git(tag, target) if raw is None else raw
        self.shas[oid] = self.pack.add("tag", body)
        return self.shas[oid]

    def _commit_behind(self, oid: Oid) -> Oid | None:
        """Return the commit that a tag points to."""
        target = self.replica.store.peeled(oid)
        return target if self.replica.store.kind(target) is Kind.COMMIT else None

    def _tree(
        self,
        oid: Oid,
        overrides: tuple[TreeOverride, ...],
        before: TreePair | None,
        name: bytes = b"",
    ) -> bytes:
        """Export a tree with everything in it; return the 20 bytes of its hash."""
        sha = self._trees.get((oid, overrides))
        if sha is None:
            old_folders = {} if before is None else self._cache_entries(before)
            body = self._body(oid, overrides, old_folders)
            sha = bytes.fromhex(self.pack.add("tree", body, name))
            self._trees[oid, overrides] = sha
        return sha

    def _cache_entries(self, before: TreePair) -> dict[bytes, TreePair]:
        """Cache the entries of a tree that git has; return its folders by name."""
        folders: dict[bytes, TreePair] = {}
        for entry, pair in before.entries(self.git, self.replica.store):
            if entry.mode is Mode.TREE:
                folders[entry.name] = pair
                self._trees[pair.oid, pair.overrides] = pair.sha
            else:
                self._blobs[pair.oid] = pair.sha
        return folders

    def _body(
        self, oid: Oid, overrides: tuple[TreeOverride, ...], before: Mapping[bytes, TreePair]
    ) -> bytes:
        """Return the bytes of a git tree, after exporting everything in it.

        Each level of folders takes three stack frames. With more, MAX_DEPTH levels wouldn't fit.
        """
        pieces = []
        for raw in tree_pieces(self.replica.store.canonical(oid)):
            piece = self._pieces.get((raw, overrides))
            if piece is None:
                piece = []
                for row in entries_from(raw):
                    git_row = self._entry(entry_of(row), overrides, before)
                    piece.append((rank(git_row), b"%s %s\0%s" % git_row))
                add_to_cache(self._pieces, (raw, overrides), piece, MAX_PIECES)
            pieces.append(piece)
        for override in overrides:
            if override.raw and not override.path:  # Git's tree had its entries out of order.
                return override.raw
        return join_entries(pieces)

    def _entry(
        self,
        entry: TreeEntry,
        overrides: tuple[TreeOverride, ...],
        before: Mapping[bytes, TreePair],
    ) -> Row:
        """Export a file or folder, and return its entry for the git tree."""
        name, mode, oid = entry
        git_mode = GIT_MODES[mode]
        git_name = name
        for override in overrides:
            if override.path == name and not override.raw:
                git_mode = override.mode or git_mode
                git_name = override.name or git_name
                break
        if mode is Mode.TREE:
            sha = self._tree(oid, overrides_inside(overrides, name), before.get(name), name)
        elif git_mode == GITLINK:
            sha = bytes.fromhex(linked_commit(real_content(self.replica.store, oid)).decode())
        else:
            sha = self._blob(oid, name)
        return git_mode, git_name, sha

    def _blob(self, oid: Oid, name: bytes) -> bytes:
        """Export a file, unless that is done; return the 20 bytes of its hash."""
        if oid not in self._blobs:
            store = self.replica.store
            check_has_content(store, oid)
            sha = self.pack.add_stream("blob", store.blob_size(oid), store.blob_stream(oid), name)
            self._blobs[oid] = bytes.fromhex(sha)
        return self._blobs[oid]


def _submodules_among(overrides: Sequence[TreeOverride]) -> tuple[TreeOverride, ...]:
    return tuple(override for override in overrides if override.mode == GITLINK)


def tag_to_git(tag: Tag, target: Sha) -> bytes:
    """Return the bytes of a git tag for one of ours. `target` is the object that it refers to."""
    headers = [
        (b"object", target.encode()),
        (b"type", tag.target_kind.value.encode()),
        (b"tag", tag.name.encode()),
        (b"tagger", write_person(tag.tagger, tag.tagged)),
    ]
    if tag.signature:
        headers.append((TAG_SIGNATURE, tag.signature))
    return write_commit(headers, tag.message.encode())
