"""The class `Repository`: the API for programs.

Each method calls a function of its own, mostly from `porcelain/`, which is imported on first use.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Self

from pyvcs.history_reader import HistoryReader, revision_text
from pyvcs.objects.arguments import check_several, check_type, path_bytes
from pyvcs.objects.errors import NothingToCommit, Usage
from pyvcs.objects.oid import Oid
from pyvcs.replica import Progress, Replica, quiet

if TYPE_CHECKING:
    from pyvcs.live.document import Document
    from pyvcs.objects.arguments import FilePath
    from pyvcs.objects.commit import Identity
    from pyvcs.porcelain.merge import MergeOutcome
    from pyvcs.porcelain.status import Status
    from pyvcs.porcelain.tag import TagEntry
    from pyvcs.porcelain.undo import Undone
    from pyvcs.sync.bundle import Bundled
    from pyvcs.sync.report import SyncReport


class Repository(HistoryReader):
    """A repository. Open one with `init`, `open`, `clone` or `in_memory`.

    A path may be str, bytes or os.PathLike. A revision is text, as in `pyvcs help revisions`, or an
    Oid; by default, methods read the tip of the current branch. "HEAD" is the commit in the working
    tree, which may be older than the tip. Wrong types raise TypeError; all other errors are a
    PyvcsError. Threads may share a repository.
    """

    @classmethod
    def open(
        cls, path: FilePath = ".", *, search: bool = True, repair_format: bool = False
    ) -> Self:
        """Open the repository that contains `path`. With `search=False`, it must be exactly there.

        `path` may also be in object storage, such as "s3://bucket/notes". With `repair_format`,
        restore the file that marks the folder as a repository.
        """
        if isinstance(path, str) and ":" in path:
            from pyvcs.storage.location import is_bucket

            if is_bucket(path):
                from pyvcs.sync.bucket_repository import open_bucket

                return open_bucket(cls, path)
            if "://" in path:
                raise Usage(
                    f"{path} is on another machine",
                    hint="copy it with `Repository.clone`, then sync",
                )
        return super().open(path, search=search, repair_format=repair_format)

    @classmethod
    def clone(
        cls,
        source: FilePath,
        path: FilePath,
        *,
        bare: bool = False,
        token: str | None = None,
        progress: Progress = quiet,
        may_fork: bool = False,
    ) -> Self:
        """Clone the repository at `source` into the new or empty folder `path`.

        `token` is for an HTTP server. With `may_fork`, a second process writes half of the files.
        """
        from pyvcs.sync.clone import clone

        return clone(
            cls, source, path, bare=bare, token=token, progress=progress, may_fork=may_fork
        )

    def __repr__(self) -> str:
        where = "in memory" if self.location is None else repr(self.location.name)
        return f"<{type(self).__name__} {where}>"

    def __dir__(self) -> list[str]:
        """Return only the methods for programs, without internal ones."""
        own = {"init", "in_memory", "close", *vars(HistoryReader), *vars(Repository)}
        return sorted(name for name in own if not name.startswith("_"))

    def document(self, path: FilePath, *, author: Identity | None = None) -> Document:
        """Return a JSON file as a live document: edit it like a dict or a list.

        See docs/live.md. Raises PathUnknown if there is no such file, InvalidObject if it is not
        JSON.
        """
        from pyvcs.live.document import open_document
        from pyvcs.objects.commit import Identity

        check_type("author", author, Identity, type(None))
        return open_document(self, self.path(path), author=author)

    def status(self) -> Status:
        """Return the changes in the working tree, and its branch, commit and open conflicts."""
        from pyvcs.porcelain.status import status

        return status(self)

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
        from pyvcs.porcelain.commit import commit_worktree
        from pyvcs.porcelain.commit_changes import commit_changes

        check_type("message", message, str)
        check_type("author", author, Identity, type(None))
        marks = check_several("resolved", resolved, str)
        if changes is not None:
            if paths is not None:
                raise TypeError("pass either paths or changes, not both")
            base = None if onto is None else self.resolve(onto)
            return commit_changes(self, message, changes, onto=base, author=author, resolved=marks)
        if onto is not None or marks:
            raise TypeError("onto and resolved need changes: the working tree has its own commit")
        selected = []
        if paths is not None:
            selected = [self.path(path, "each of paths") for path in check_several("paths", paths)]
            if not selected:
                raise NothingToCommit(
                    "nothing to commit: paths is empty", hint="leave it out to commit everything"
                )
        return commit_worktree(self, message, selected, author=author)

    def merge(self, *others: str | Oid, message: str | None = None) -> MergeOutcome:
        """Merge branches or commits into the current branch; see `pyvcs.porcelain.merge.merge`.

        Without arguments, update the working tree to the tip of its branch.
        """
        from pyvcs.porcelain.merge import merge

        check_type("message", message, str, type(None))
        names = [revision_text("a revision", other) for other in others]
        return merge(self, *names, message=message)

    def switch(self, branch: str, *, create: bool = False) -> Oid | None:
        """Switch to another branch, and return its tip."""
        from pyvcs.porcelain.switch import switch

        check_type("branch", branch, str)
        return switch(self, branch, create=create)

    def rename_branch(self, old: str, new: str) -> Oid | None:
        """Rename a branch, here and with the next syncs everywhere. Returns its tip."""
        from pyvcs.porcelain.branch import rename_branch

        check_type("old", old, str)
        check_type("new", new, str)
        return rename_branch(self, old, new)

    def delete_branch(self, name: str) -> Oid:
        """Delete a branch, here and with the next syncs everywhere. Returns its last tip."""
        from pyvcs.porcelain.branch import delete_branch

        check_type("name", name, str)
        return delete_branch(self, name)

    def tag(
        self,
        name: str,
        revision: str | Oid = "HEAD",
        *,
        message: str | None = None,
        force: bool = False,
    ) -> TagEntry:
        """Tag a revision. With `force`, replace an existing tag."""
        from pyvcs.porcelain.tag import create_tag

        check_type("name", name, str)
        check_type("message", message, str, type(None))
        target = revision_text("revision", revision)
        return create_tag(self, name, target, message=message, force=force)

    def delete_tag(self, name: str) -> tuple[Oid, ...]:
        """Delete a tag, here and with the next syncs everywhere. Returns its last heads."""
        from pyvcs.porcelain.tag import delete_tag

        check_type("name", name, str)
        return delete_tag(self, name)

    def undo(self) -> Undone:
        """Undo the last operation. Call it again to go further back; see `pyvcs.porcelain.undo`."""
        from pyvcs.porcelain.undo import undo

        return undo(self)

    def redo(self) -> Undone:
        """Redo the last operation that was undone."""
        from pyvcs.porcelain.undo import redo

        return redo(self)

    def restore_operation(self, number: int) -> Undone:
        """Restore refs and working tree as they were after an operation of the log."""
        from pyvcs.porcelain.undo import restore_operation

        check_type("number", number, int)
        return restore_operation(self, number)

    def bundle(
        self, path: FilePath, names: Iterable[str] = (), *, since: Iterable[str | Oid] = ()
    ) -> Bundled:
        """Write branches and tags (by default all) to a file, without the history of `since`."""
        from pyvcs.sync.bundle import commits_since, create_bundle

        wanted = check_several("names", names, str)
        known = commits_since(self, list(map(str, check_several("since", since, str, Oid))))
        return create_bundle(self, path_bytes("path", path), wanted, since=known)

    def apply_bundle(
        self, path: FilePath, *, allow_unrelated: bool = False, merge: bool = True
    ) -> SyncReport:
        """Merge the branches and tags of a bundle, as a sync would."""
        from pyvcs.sync.bundle import apply_bundle
        from pyvcs.sync.transports.bundle import Bundle

        bundle = Bundle.open(path_bytes("path", path))
        return apply_bundle(self, bundle, allow_unrelated=allow_unrelated, merge=merge)

    def sync(
        self,
        remote: FilePath | Replica,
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
            self,
            remote if isinstance(remote, Replica) else os.fsdecode(path_bytes("remote", remote)),
            pull=pull,
            push=push,
            allow_unrelated=allow_unrelated,
            merge=merge,
            repack=repack,
            token=token,
        )
