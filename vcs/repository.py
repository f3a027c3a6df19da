"""The class `Repository`: the API for programs.

Each method calls a function of its own, mostly from `operations/`, which is imported on first use.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Self

from pyvcs.errors import NothingToCommit, RevisionUnknown, Usage
from pyvcs.objects.arguments import check_several, check_type, path_bytes
from pyvcs.objects.oid import Oid
from pyvcs.objects.progress import Progress, quiet
from pyvcs.replica import DEFAULT_BRANCH, Replica, wall_clock_ms
from pyvcs.state.location import is_bucket

if TYPE_CHECKING:
    from pyvcs.conflicts.conflict_values import ConflictValues
    from pyvcs.history.commit_history import LogEntry
    from pyvcs.history.relation import Relation
    from pyvcs.live.document import Document
    from pyvcs.merge.json.value import Json
    from pyvcs.objects.arguments import FilePath
    from pyvcs.objects.commit import Identity
    from pyvcs.operations.merge import MergeOutcome
    from pyvcs.operations.status import Status
    from pyvcs.operations.tag import TagEntry
    from pyvcs.operations.undo import Undone
    from pyvcs.queries.blame import Blamed
    from pyvcs.refs.ref import Refs
    from pyvcs.sync.bundle import Bundled
    from pyvcs.sync.report import SyncReport


class Repository:
    """A repository. Open one with `init`, `open`, `clone` or `in_memory`.

    A path may be str, bytes or os.PathLike. A revision is text, as in `pyvcs help revisions`, or an
    Oid; by default, methods read the tip of the current branch. "HEAD" is the commit in the working
    tree, which may be older than the tip. Wrong types raise TypeError; all other errors are a
    PyvcsError. Threads may share a repository.
    """

    def __init__(self, replica: Replica) -> None:
        if not isinstance(replica, Replica):
            raise TypeError(f"open a repository with Repository.open({replica!r})")
        self._replica = replica

    @classmethod
    def init(
        cls, path: FilePath = ".", *, branch: str = DEFAULT_BRANCH, bare: bool = False
    ) -> Self:
        """Create a repository at `path`, with a working tree unless `bare`.

        Raises NotARepository if there already is one.
        """
        return cls(Replica.init(path, branch=branch, bare=bare))

    @classmethod
    def open(
        cls, path: FilePath = ".", *, search: bool = True, repair_format: bool = False
    ) -> Self:
        """Open the repository that contains `path`. With `search=False`, it must be exactly there.

        `path` may also be in object storage, such as "s3://bucket/notes". With `repair_format`,
        restore the file that marks the folder as a repository.
        """
        if isinstance(path, str) and is_bucket(path):
            from pyvcs.sync.bucket_repository import open_bucket

            return cls(open_bucket(path))
        if isinstance(path, str) and "://" in path:
            raise Usage(
                f"{path} is on another machine", hint="copy it with `Repository.clone`, then sync"
            )
        return cls(Replica.open(path, search=search, repair_format=repair_format))

    @classmethod
    def in_memory(
        cls, *, branch: str = DEFAULT_BRANCH, now_ms: Callable[[], int] = wall_clock_ms
    ) -> Self:
        """Create a repository in memory. It is gone when the process ends."""
        return cls(Replica.in_memory(branch=branch, now_ms=now_ms))

    @classmethod
    def clone(
        cls,
        source: FilePath,
        path: FilePath,
        *,
        bare: bool = False,
        token: str | None = None,
        progress: Progress = quiet,
    ) -> Self:
        """Clone the repository at `source` into the new or empty folder `path`.

        `token` is for an HTTP server.
        """
        from pyvcs.sync.clone import clone

        return cls(clone(source, path, bare=bare, token=token, progress=progress))

    def close(self) -> None:
        """Close the files of the repository. Later calls raise Refused."""
        self._replica.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self.close()

    def __repr__(self) -> str:
        location = self._replica.location
        return f"<Repository {'in memory' if location is None else repr(location.name)}>"

    def resolve(self, revision: str | Oid = "HEAD") -> Oid:
        """Return the commit that a revision names. Raises RevisionUnknown or Ambiguous."""
        from pyvcs.queries.revision import resolve_revision

        return resolve_revision(
            self._replica, self._replica.refs, revision_text("revision", revision)
        )

    def _commit(self, revision: str | Oid | None) -> Oid | None:
        """Return the commit of a revision, by default the tip. None if there is no commit yet."""
        if revision is not None:
            return self.resolve(revision)
        refs = self._replica.refs
        return refs.tips.get(refs.position.branch or "") or refs.position.commit

    def branches(self) -> list[str]:
        """Return the names of all branches, sorted."""
        return self._replica.refs.live_branches()

    def heads(self, branch: str | None = None) -> tuple[Oid, ...]:
        """Return the heads of a branch (by default the current one), sorted."""
        refs = self._replica.refs
        return refs.branch(_branch_name(refs, branch)).oids

    def tip(self, branch: str | None = None) -> Oid | None:
        """Return the tip of a branch: its only head, or the canonical merge of its heads.

        None for a new branch without a commit. Raises RevisionUnknown for an unknown branch.
        """
        refs = self._replica.refs
        return refs.tips.get(_branch_name(refs, branch))

    def branches_at(self, revision: str | Oid, refs: Refs | None = None) -> list[str]:
        """Return the names of the branches whose tip is this commit, sorted."""
        tips = (refs or self._replica.refs).tips
        oid = revision if isinstance(revision, Oid) else self.resolve(revision)
        return sorted(name for name, tip in tips.items() if tip == oid)

    def tags(self, refs: Refs | None = None) -> list[TagEntry]:
        """Return all tags, sorted by name. A tag set on several replicas may have several heads."""
        from pyvcs.operations.tag import tags

        return tags(self._replica, refs)

    def tags_at(self, revision: str | Oid) -> list[TagEntry]:
        """Return the tags of this commit, sorted by name."""
        oid = revision if isinstance(revision, Oid) else self.resolve(revision)
        return [tag for tag in self.tags() if oid in tag.targets]

    def log(
        self, revision: str | Oid | None = None, *, path: FilePath | None = None
    ) -> Iterator[LogEntry]:
        """Yield the history of a revision (by default the current branch), newest first.

        With `path`, only the commits that changed this file or folder, also under earlier names.
        """
        commit = self._commit(revision)
        if path is None or commit is None:
            return self._replica.history.log([] if commit is None else [commit])
        from pyvcs.history.commit_history import LogEntry
        from pyvcs.queries.commit_files import entry_in
        from pyvcs.queries.log import walk

        where = self._replica.path(path)
        entry_in(self._replica, commit, where)  # raises PathUnknown
        steps = walk(self._replica, [commit], paths=[where])
        return (
            LogEntry(step.oid, self._replica.store.commit(step.oid))
            for step in steps
            if step.is_shown
        )

    def relation(self, one: str | Oid, other: str | Oid) -> Relation:
        """Compare two commits in history: before, after, equal, or concurrent."""
        return self._replica.history.relation(self.resolve(one), self.resolve(other))

    def files(self, revision: str | Oid | None = None, folder: FilePath = "") -> list[str]:
        """Return the paths of all files in a revision, or of those below a folder, sorted."""
        from pyvcs.queries.commit_files import list_files

        commit, where = self._commit(revision), self._replica.path(folder, "folder")
        return [] if commit is None else list_files(self._replica, commit, where)

    def read(self, revision: str | Oid, path: FilePath) -> bytes:
        """Return the content of a file in a revision. Raises PathUnknown if there is none."""
        from pyvcs.queries.commit_files import file_in

        return self._replica.store.blob(
            file_in(self._replica, self.resolve(revision), self._replica.path(path))
        )

    def blame(
        self, path: FilePath, revision: str | Oid | None = None
    ) -> list[tuple[bytes, Blamed[int]]]:
        """Return each line of a file with the commit that last changed it."""
        from pyvcs.queries.blame import blame_lines

        return blame_lines(
            self._replica, self._commit(revision) or self.resolve(), self._replica.path(path)
        )

    def blame_values(
        self, path: FilePath, pointer: str = "", revision: str | Oid | None = None
    ) -> list[tuple[str, Json, Blamed[str]]]:
        """Return the values at and below a pointer of a JSON document, with what last changed them.

        Each is a pointer (RFC 6901), the value, and the commit.
        """
        from pyvcs.queries.blame import blame_values

        check_type("pointer", pointer, str)
        commit = self._commit(revision) or self.resolve()
        return blame_values(self._replica, commit, self._replica.path(path), pointer)

    def conflicts(self, revision: str | Oid | None = None) -> list[ConflictValues]:
        """Return the conflicts in a revision, with the values of base, ours and theirs.

        To resolve a conflict, commit the file with the right content; see `resolved` in `commit`.
        """
        from pyvcs.conflicts.conflict_values import conflict_values

        return (
            []
            if (commit := self._commit(revision)) is None
            else conflict_values(self._replica, commit)
        )

    def document(self, path: FilePath, *, author: Identity | None = None) -> Document:
        """Return a JSON file as a live document: edit it like a dict or a list.

        See docs/live.md. Raises PathUnknown if there is no such file, InvalidObject if it is not
        JSON.
        """
        from pyvcs.live.document import open_document
        from pyvcs.objects.commit import Identity

        check_type("author", author, Identity, type(None))
        return open_document(self._replica, self._replica.path(path), author=author)

    def status(self) -> Status:
        """Return the changes in the working tree, and its branch, commit and open conflicts."""
        from pyvcs.operations.status import status

        return status(self._replica)

    def commit(
        self,
        message: str,
        *,
        paths: Iterable[FilePath] | None = None,
        changes: Mapping[Any, bytes | None] | None = None,
        onto: str | Oid | None = None,
        resolved: Iterable[str] = (),
        author: Identity | None = None,
    ) -> Oid:
        """Commit the working tree, or only some `paths`, or `changes`; return the commit.

        Paths are relative to the repository, or absolute. `changes` maps paths to new content, or
        to None to remove a file. The working tree only changes when you call `merge`. The changes
        are applied to the revision `onto`, by default the tip of the current branch. Pass the
        revision that you read, so that newer commits are merged, not overwritten. A new value
        resolves a JSON conflict; to keep the current value, add its pointer to `resolved`, or ""
        for a conflict of the whole file. Raises NothingToCommit if nothing changed.
        """
        from pyvcs.objects.commit import Identity
        from pyvcs.operations.commit import commit_worktree
        from pyvcs.operations.commit_changes import commit_changes

        check_type("message", message, str)
        check_type("author", author, Identity, type(None))
        marks = check_several("resolved", resolved, str)
        if changes is not None:
            if paths is not None:
                raise TypeError("pass either paths or changes, not both")
            base = None if onto is None else self.resolve(onto)
            return commit_changes(
                self._replica, message, changes, onto=base, author=author, resolved=marks
            )
        if onto is not None or marks:
            raise TypeError("onto and resolved need changes: the working tree has its own commit")
        selected = []
        if paths is not None:
            selected = [
                self._replica.path(path, "each of paths") for path in check_several("paths", paths)
            ]
            if not selected:
                raise NothingToCommit(
                    "nothing to commit: paths is empty", hint="leave it out to commit everything"
                )
        return commit_worktree(self._replica, message, selected, author=author)

    def merge(self, *others: str | Oid, message: str | None = None) -> MergeOutcome:
        """Merge branches or commits into the current branch; see `pyvcs.operations.merge.merge`.

        Without arguments, update the working tree to the tip of its branch.
        """
        from pyvcs.operations.merge import merge

        check_type("message", message, str, type(None))
        names = [revision_text("a revision", other) for other in others]
        return merge(self._replica, *names, message=message)

    def switch(self, branch: str, *, create: bool = False) -> Oid | None:
        """Switch to another branch, and return its tip."""
        from pyvcs.operations.branch import switch

        check_type("branch", branch, str)
        return switch(self._replica, branch, create=create)

    def rename_branch(self, old: str, new: str) -> Oid | None:
        """Rename a branch, here and with the next syncs everywhere. Returns its tip."""
        from pyvcs.operations.branch import rename_branch

        check_type("old", old, str)
        check_type("new", new, str)
        return rename_branch(self._replica, old, new)

    def delete_branch(self, name: str) -> Oid:
        """Delete a branch, here and with the next syncs everywhere. Returns its last tip."""
        from pyvcs.operations.branch import delete_branch

        check_type("name", name, str)
        return delete_branch(self._replica, name)

    def tag(
        self,
        name: str,
        revision: str | Oid = "HEAD",
        *,
        message: str | None = None,
        force: bool = False,
    ) -> TagEntry:
        """Tag a revision. With `force`, replace an existing tag."""
        from pyvcs.operations.tag import create_tag

        check_type("name", name, str)
        check_type("message", message, str, type(None))
        target = revision_text("revision", revision)
        return create_tag(self._replica, name, target, message=message, force=force)

    def delete_tag(self, name: str) -> tuple[Oid, ...]:
        """Delete a tag, here and with the next syncs everywhere. Returns its last heads."""
        from pyvcs.operations.tag import delete_tag

        check_type("name", name, str)
        return delete_tag(self._replica, name)

    def undo(self) -> Undone:
        """Undo the last operation. Call it again to go further back."""
        from pyvcs.operations.undo import undo

        return undo(self._replica)

    def redo(self) -> Undone:
        """Redo the last operation that was undone."""
        from pyvcs.operations.undo import redo

        return redo(self._replica)

    def restore_operation(self, number: int) -> Undone:
        """Restore refs and working tree as they were after an operation of the log."""
        from pyvcs.operations.undo import restore_operation

        check_type("number", number, int)
        return restore_operation(self._replica, number)

    def bundle(
        self, path: FilePath, names: Iterable[str] = (), *, since: Iterable[str | Oid] = ()
    ) -> Bundled:
        """Write branches and tags (by default all) to a file, without the history of `since`."""
        from pyvcs.sync.bundle import commits_since, create_bundle

        wanted = check_several("names", names, str)
        known = commits_since(
            self._replica, list(map(str, check_several("since", since, str, Oid)))
        )
        return create_bundle(self._replica, path_bytes("path", path), wanted, since=known)

    def apply_bundle(
        self, path: FilePath, *, allow_unrelated: bool = False, merge: bool = True
    ) -> SyncReport:
        """Merge the branches and tags of a bundle, as a sync would."""
        from pyvcs.sync.bundle import apply_bundle
        from pyvcs.sync.transports.bundle import Bundle

        bundle = Bundle.open(path_bytes("path", path))
        return apply_bundle(self._replica, bundle, allow_unrelated=allow_unrelated, merge=merge)

    def sync(
        self,
        remote: FilePath | Repository,
        *,
        pull: bool = True,
        push: bool = True,
        allow_unrelated: bool = False,
        merge: bool = True,
        repack: bool = False,
        token: str | None = None,
    ) -> SyncReport:
        """Exchange commits, branches and tags with another repository: a path, a URL or an object.

        The path may be a plain folder to sync through, which `pyvcs init --folder` creates;
        `repack` then combines our packs there into one. Without `merge`, the working tree is not
        updated if the branch has several heads. Two histories without a common commit only sync
        with `allow_unrelated`.
        """
        from pyvcs.sync.sync import sync

        check_type("token", token, str, type(None))
        return sync(
            self._replica,
            remote._replica
            if isinstance(remote, Repository)
            else os.fsdecode(path_bytes("remote", remote)),
            pull=pull,
            push=push,
            allow_unrelated=allow_unrelated,
            merge=merge,
            repack=repack,
            token=token,
        )


def revision_text(name: str, revision: str | Oid) -> str:
    """Return a revision as text. Raises TypeError if it is neither text nor an Oid."""
    check_type(name, revision, str, Oid)
    if not revision:
        raise RevisionUnknown(f"{name} is empty", hint="'HEAD' is the checked out commit")
    return str(revision)


def _branch_name(refs: Refs, branch: str | None) -> str:
    """Return the name of an existing branch, by default the current one ("" if detached)."""
    check_type("branch", branch, str, type(None))
    if branch in (None, refs.position.branch):
        return refs.position.branch or ""
    if refs.branch(branch).is_deleted:
        raise RevisionUnknown(f"there is no branch {branch!r}", hint="`pyvcs branch` lists them")
    return branch
