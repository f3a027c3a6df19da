"""Rewrite commits, tags and refs without the files and texts that the filters remove.

Idea.        Each replica filters its own copy, and all must get the same commit ids. So a new
             commit depends only on the old one, its new parents, and the filters that its history
             hasn't been through yet. In particular, no merge is computed again, because the result
             could depend on the version of the merge engine. An automatic merge just gets its
             filtered tree, and the engine number 0, as if another version of pyvcs had made it.
Invariant.   The content of a dropped file is never needed, so you can also drop a damaged file.
Cost.        Each tree is read once for each path that it has had. To remove a text, each file is
             read twice, or more often if it contains the text. The ids of all objects are kept in
             memory.
Source.      git filter-repo.
Not handled. A text is not removed from the names of files, branches or people. Old commit ids in
             messages and in conflict files are not updated.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from functools import partial

from pyvcs.errors import Corrupt, InvalidObject, ObjectMissing, Refused
from pyvcs.history.notices import (
    GET_RID_OF_IT,
    DropPath,
    DropVersions,
    Filter,
    Notice,
    ReplaceText,
    in_order,
)
from pyvcs.merge.conflicts.names import path_before_aside, subject_of
from pyvcs.merge.documents.read_document import stays_valid
from pyvcs.merge.engine_version import NO_ENGINE
from pyvcs.merge.file_format import MAX_MERGE_BYTES, format_of
from pyvcs.objects.commit import SERVER_MERGE, Commit
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import FolderVisits
from pyvcs.objects.tree import Tree, TreeEntry, check_depth
from pyvcs.paths.tree_paths import is_within, join
from pyvcs.refs.ref import Epochs, Ref, Refs, Stage
from pyvcs.replica import Replica
from pyvcs.worktree.removed_texts import Text, Texts, has_nul, is_utf8
from pyvcs.worktree.worktree import Content

type FiltersByHistory = Mapping[str, frozenset[Filter]]

type _Fields = tuple[tuple[str, bytes], ...]


@dataclass
class Changes:
    """What a rewrite does. Versions are the ids of old files, by path."""

    dropped: dict[bytes, set[Oid]] = field(default_factory=partial(defaultdict, set))
    first: dict[bytes, Oid] = field(default_factory=dict)
    """The oldest of the dropped versions."""
    sizes: dict[Oid, int] = field(default_factory=dict)
    """The bytes of each dropped version that is still there."""
    replaced: dict[bytes, set[Oid]] = field(default_factory=partial(defaultdict, set))
    """The versions that had a text."""
    messages: set[Oid] = field(default_factory=set)
    """The commits and tags whose message had a text."""
    kept: dict[Oid, bytes] = field(default_factory=dict)
    """The versions that stay as they are, each with one of its paths."""
    names_with_text: set[bytes] = field(default_factory=set)
    in_utf16: set[bytes] = field(default_factory=set)
    """The paths of the versions that keep a text, because they have it in UTF-16."""

    def update(self, other: Changes) -> None:
        """Add the changes of another rewrite."""
        for path, versions in other.dropped.items():
            self.dropped[path] |= versions
        for path, versions in other.replaced.items():
            self.replaced[path] |= versions
        self.sizes |= other.sizes
        self.messages |= other.messages
        self.kept |= other.kept

    @property
    def freed_bytes(self) -> int:
        """The uncompressed size of the dropped versions that stay at no other path."""
        return sum(size for oid, size in self.sizes.items() if oid not in self.kept)

    @property
    def is_empty(self) -> bool:
        """Whether all files and messages stay as they are."""
        return not (self.dropped or self.replaced or self.messages)


class Filters:
    """Some filters in their order, ready to be applied. Asks for their texts."""

    def __init__(self, filters: Sequence[Filter], texts: Texts) -> None:
        self.paths = [each.path for each in filters if isinstance(each, DropPath)]
        self.versions = frozenset[Oid]().union(
            *(each.oids for each in filters if isinstance(each, DropVersions))
        )
        hashes = [each.text_hash for each in filters if isinstance(each, ReplaceText)]
        texts.require(hashes)
        self.texts: list[Text] = [texts[text_hash] for text_hash in hashes]

    def has_text(self, content: Content) -> bool:
        """Return whether a content has any of the texts."""
        return any(text.is_in(content.pieces()) for text in self.texts)

    def has_text_in_utf16(self, content: Content) -> bool:
        """Return whether a content has any of the texts in UTF-16, where it is not replaced."""
        return any(text.is_in_utf16(content.pieces()) for text in self.texts)

    def may_break(self, path: bytes, content: Content) -> bool:
        """Return whether a file that has a text may be unusable once that is replaced.

        A binary file may have a checksum, and `{"pin": REMOVED}` is not valid JSON.
        """
        if has_nul(content) or not is_utf8(content):
            return True
        if content.size > MAX_MERGE_BYTES:  # It is too large to parse.
            return format_of(path) not in (None, "table")
        old = b"".join(content.pieces())
        name = format_of(path, old)
        if name is None:
            return False
        return not stays_valid(name, ours=old, theirs=old, merged=self.bytes_without_texts(old))

    def without_texts(self, content: Content) -> Content:
        """Return a content with all texts replaced."""
        for text in self.texts:
            content = text.removed_from(content)
        return content

    def bytes_without_texts(self, content: bytes) -> bytes:
        """Return a small content with all texts replaced."""
        for text in self.texts:
            content = text.removed_from_bytes(content)
        return content


class Rewrite:
    """The filtered objects of a replica, in a `writer` that is not published yet.

    Each history gets the `wanted` filters that it lacks. One that is not named stays as it is.
    """

    def __init__(
        self,
        replica: Replica,
        writer: StoreWriter,
        wanted: FiltersByHistory,
        texts: Texts,
    ) -> None:
        self.changes = Changes()
        self.commits: dict[Oid, Oid] = {}
        """The new id of each added commit."""
        self._replica = replica
        self._store = replica.store
        self._writer = writer
        self._wanted = wanted
        self._texts = texts
        self._notices: dict[Oid, frozenset[Notice]] = {}
        """The notices below each added commit, if they lack filters."""
        self._trees: dict[frozenset[Notice], _TreeRewrite] = {}

    def add(self, heads: Iterable[Oid]) -> None:
        """Filter all commits that these commits and tags reach."""
        commits = [oid for oid in commits_of(self._replica, heads) if oid not in self.commits]
        for done, oid in enumerate(commits):
            self._replica.progress("filtering commits", done, len(commits))
            old = self._store.commit(oid)
            self._notices[oid] = self._notices_below(old)
            self.commits[oid] = self._new_commit(oid, old) if self._notices[oid] else oid

    def filters_for(self, commit: Oid) -> Filters:
        """Return the filters that are applied to an added commit."""
        return self._tree_rewrite(self._notices[commit]).filters

    def added_filters(self) -> frozenset[Filter]:
        """Return the filters that any history of the added commits has lacked."""
        notices = frozenset[Notice]().union(*self._trees)
        return frozenset(each for notice in notices for each in self._lacking(notice))

    def all_filters(self) -> Filters:
        """Return the filters that are applied to any added commit."""
        return self._tree_rewrite(frozenset[Notice]().union(*self._trees)).filters

    def _notices_below(self, commit: Commit) -> frozenset[Notice]:
        if not commit.parents:
            notice = Notice.of(commit)
            return frozenset([notice] if self._lacking(notice) else [])
        first, *others = (self._notices[parent] for parent in commit.parents)
        return first.union(*others) if others else first

    def _lacking(self, notice: Notice) -> list[Filter]:
        return in_order(self._wanted.get(notice.history, frozenset()) - notice.filters)

    def _tree_rewrite(self, notices: frozenset[Notice]) -> _TreeRewrite:
        if notices not in self._trees:
            # Above a merge of two histories, the one with more filters knows their order best.
            by_name = sorted(notices, key=lambda notice: notice.history)
            lists = sorted(map(self._lacking, by_name), key=len, reverse=True)
            filters = Filters([each for lacking in lists for each in lacking], self._texts)
            self._trees[notices] = _TreeRewrite(self._writer, filters, self.changes)
        return self._trees[notices]

    def _new_commit(self, oid: Oid, old: Commit) -> Oid:
        parents = list(dict.fromkeys(self.commits[parent] for parent in old.parents))
        if not old.parents:
            (notice,) = self._notices[oid]
            new_notice = replace(notice, filters=notice.filters.union(self._lacking(notice)))
            self._writer.put(Tree.of(()))
            parents = [self._writer.put(new_notice.commit(replacing=old))]
            if notice.filters:  # The old commit is a notice itself.
                return parents[0]
        if old.is_canonical and len(parents) == 1:  # They differed only in what is gone now.
            return parents[0]
        trees = self._tree_rewrite(self._notices[oid])
        try:
            tree = trees.new_tree(old.tree)
        except (Refused, InvalidObject) as error:  # It has too many folders, or too deep ones.
            message = f"the commit {oid.short()} can't be filtered: {error.message}"
            raise Refused(message, hint=GET_RID_OF_IT) from None
        new = replace(
            old,
            tree=tree,
            parents=tuple(sorted(parents) if old.is_automatic else parents),
            message=self._new_message(oid, old.message, trees.filters),
            engine=NO_ENGINE if old.is_canonical else None,
            extra=_new_fields(old.extra, trees.filters),
            signature=b"",
        )
        return self._writer.put(new)

    def _new_message(self, oid: Oid, old: str, filters: Filters) -> str:
        new = filters.bytes_without_texts(old.encode()).decode(errors="replace")
        if new != old:
            self.changes.messages.add(oid)
        return new

    def has(self, head: Oid) -> bool:
        """Return whether a commit, or the commit of a tag, was added."""
        return self._store.has(head) and self._store.peeled(head) in self.commits

    def head(self, oid: Oid) -> Oid:
        """Return the new id of an added commit, or of a tag of one."""
        if self._store.kind(oid) is not Kind.TAG:
            return self.commits[oid]
        old = self._store.tag(oid)
        target = self.head(old.target)
        if target == old.target:
            return oid
        filters = self.filters_for(self._store.peeled(oid))
        message = self._new_message(oid, old.message, filters)
        extra = _new_fields(old.extra, filters)
        new = replace(old, target=target, message=message, extra=extra, signature=b"")
        return self._writer.put(new)

    def new_ids(self, heads: Iterable[Oid]) -> tuple[Oid, ...]:
        """Return the sorted new ids of those heads that were added."""
        return tuple(sorted({self.head(oid) for oid in heads if self.has(oid)}))

    def refs(self, old: Refs) -> Refs:
        """Return refs with the new ids, and the same epochs. All their commits must be added.

        Raises ObjectMissing if a head is lost, and Refused for a tag of a file or a folder.
        """
        for name, ref in (*old.branches.items(), *old.pushed.items(), *old.tags.items()):
            self._check_heads(name, ref)
        position = old.position
        return replace(
            old,
            position=replace(position, commit=position.commit and self.head(position.commit)),
            branches=self._new_refs(old.branches),
            pushed=self._new_refs(old.pushed),
            tags=self._new_refs(old.tags),
            tips={name: self.head(tip) for name, tip in old.tips.items()},
            removed={
                name: self.new_ids(heads)
                for name, heads in old.removed.items()
                if any(map(self.has, heads))
            },
            stage=old.stage and Stage(*(commit and self.head(commit) for commit in old.stage)),
            held={path: commit and self.head(commit) for path, commit in old.held.items()},
        )

    def _check_heads(self, name: str, ref: Ref) -> None:
        for head in ref.heads:
            if self._store.kind(self._store.peeled(head)) is not Kind.COMMIT:
                raise Refused(
                    f"the tag {name!r} points to a file or a folder, which no filter can follow",
                    hint="run `pyvcs tag -d NAME`, and `pyvcs push -d REMOTE NAME` if it is there",
                )

    def _new_refs(self, old: Mapping[str, Ref]) -> dict[str, Ref]:
        new = {name: self._new_ref(ref) for name, ref in old.items()}
        return {name: ref for name, ref in new.items() if ref != Ref()}

    def _new_ref(self, old: Ref) -> Ref:
        tip = self.head(old.tip) if old.tip and self.has(old.tip) else None
        return Ref(self._new_epochs(old.heads), self._new_epochs(old.deleted), tip)

    def _new_epochs(self, old: Epochs) -> Epochs:
        """Map the commits that we have. If two become one, it gets the later epoch."""
        known = sorted(filter(self.has, old), key=old.__getitem__)
        return {self.head(oid): old[oid] for oid in known}


def _new_fields(old: _Fields, filters: Filters) -> _Fields:
    """Return the extra header fields for the filtered copy of a commit or tag.

    The texts that the filters remove, such as passwords, are replaced. The `git` fields are
    dropped, because they would restore the unfiltered git object.
    """
    return tuple(
        (key, b"%d" % NO_ENGINE if key == SERVER_MERGE else filters.bytes_without_texts(value))
        for key, value in old
        if key.partition("-")[0] != "git"
    )


class _TreeRewrite:
    """Applies the same filters to many trees, and records what they change."""

    def __init__(self, writer: StoreWriter, filters: Filters, changes: Changes) -> None:
        self.filters = filters
        self._writer = writer
        self._store = writer.store
        self._changes = changes
        self._entries: dict[bytes, dict[TreeEntry, TreeEntry | None]] = defaultdict(dict)
        """The new form of each entry that a folder has had, or None if it is dropped."""
        self._blobs: dict[Oid, Oid | None] = {}

    def new_tree(self, tree: Oid) -> Oid:
        """Return the filtered form of the tree of a commit."""
        return self._new_folder(b"", tree, FolderVisits()) or self._writer.put(Tree.of(()))

    def _new_folder(self, folder: bytes, tree: Oid, visits: FolderVisits) -> Oid | None:
        check_depth(folder)
        old = self._store.tree(tree)
        visits.add(tree, folder, len(old))
        known = self._entries[folder]
        for entry in old:
            if entry not in known:
                known[entry] = self._new_entry(join(folder, entry.name), entry, visits)
        entries = [new for entry in old if (new := known[entry]) is not None]
        if not entries:
            return None
        return tree if entries == list(old) else self._writer.put(Tree.of(entries))

    def _new_entry(self, path: bytes, entry: TreeEntry, visits: FolderVisits) -> TreeEntry | None:
        if entry.mode is Mode.TREE:
            new = self._new_folder(path, entry.oid, visits)
        else:
            new = self._new_file(path, entry.oid)
        return None if new is None else entry._replace(oid=new)

    def _new_file(self, path: bytes, old: Oid) -> Oid | None:
        new = None
        if not is_at_paths(path, self.filters.paths):
            if old not in self._blobs:
                self._blobs[old] = self._new_blob(old)
            new = self._blobs[old]
        if new is None:
            self._changes.dropped[path].add(old)
            self._changes.first.setdefault(path, old)
            with suppress(Corrupt, ObjectMissing):
                self._changes.sizes[old] = self._store.blob_size(old)
            return None
        if new == old:
            self._changes.kept[old] = path
        else:
            self._changes.replaced[path].add(old)
        if any(text.is_in_utf16(self._store.blob_stream(old)) for text in self.filters.texts):
            self._changes.in_utf16.add(path)
        if self.filters.has_text(Content.of(path)):
            self._changes.names_with_text.add(path)
        return new

    def _new_blob(self, old: Oid) -> Oid | None:
        if old in self.filters.versions:
            return None
        if not self.filters.texts:
            self._store.kind(old)  # If it is lost, fail now, and not after the refs have changed.
            return old
        content = original = stored_content(self._store, old)
        for text in self.filters.texts:
            if text.is_in(content.pieces()):
                content = text.removed_from(content)
                # A filter that was made after this text lists the id that the version had then.
                if self.filters.versions and content.oid() in self.filters.versions:
                    return None
        if content is original:
            return old
        return self._writer.put_stream(content.open(), content.size)


def stored_content(store: ObjectStore, blob: Oid) -> Content:
    """Return the content of a blob, which is read in pieces."""
    return Content(store.blob_size(blob), partial(store.blob_stream, blob))


def is_at_paths(path: bytes, patterns: Collection[bytes]) -> bool:
    """Return whether a file is at or below one of some paths, or matches it. `*` matches `/`, too.

    The files that a conflict has left beside a file count as that file.

    >>> is_at_paths(b"keys/id.pem", [b"*.pem"]), is_at_paths(b".env.conflict", [b".env"])
    (True, True)
    """
    if not patterns:
        return False
    names = {path, subject_of(path), path_before_aside(path) or path}
    # Unlike a `Pathspec`, this must never change: all replicas have to drop the same files.
    return any(is_within(name, one) or fnmatchcase(name, one) for name in names for one in patterns)


# -- what a replica has --------------------------------------------------------------------------


def commits_of(replica: Replica, heads: Iterable[Oid]) -> list[Oid]:
    """Return all commits that these commits and tags reach, parents first."""
    return replica.history.missing(wants=replica.store.commits_of(heads), haves=())


def notices_below(replica: Replica, heads: Iterable[Oid]) -> list[Notice]:
    """Return the notice of each history that these commits and tags reach. Raises InvalidObject."""
    roots = (oid for oid in commits_of(replica, heads) if not replica.history.graph.parents(oid))
    return [Notice.of(replica.store.commit(root)) for root in roots]


def versions_in(store: ObjectStore, commits: Iterable[Oid]) -> dict[Oid, bytes]:
    """Return the ids of all files in some commits, each with one of its paths."""
    waiting = [(b"", store.commit(oid).tree) for oid in commits]
    seen: set[Oid] = set()
    versions: dict[Oid, bytes] = {}
    while waiting:
        folder, tree = waiting.pop()
        if tree in seen:
            continue
        seen.add(tree)
        for name, mode, oid in store.tree(tree):
            if mode is Mode.TREE:
                waiting.append((join(folder, name), oid))
            elif oid not in versions:
                versions[oid] = join(folder, name)
    return versions
