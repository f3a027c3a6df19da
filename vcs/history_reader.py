"""The methods of a repository that read its history."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pyvcs.objects.arguments import check_type
from pyvcs.objects.errors import RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica

if TYPE_CHECKING:
    from pyvcs.conflicts.conflict_values import ConflictValues
    from pyvcs.history.commit_history import LogEntry
    from pyvcs.history.relation import Relation
    from pyvcs.merge.json.value import Json
    from pyvcs.objects.arguments import FilePath
    from pyvcs.porcelain.blame import Blamed
    from pyvcs.porcelain.tag import TagEntry
    from pyvcs.refs.ref import Refs


class HistoryReader(Replica):
    """Everything that a `Repository` can tell about its commits, branches and tags."""

    def resolve(self, revision: str | Oid = "HEAD") -> Oid:
        """Return the commit that a revision names. Raises RevisionUnknown or Ambiguous."""
        from pyvcs.plumbing.revision import resolve_revision

        return resolve_revision(self, self.refs, revision_text("revision", revision))

    def _commit(self, revision: str | Oid | None) -> Oid | None:
        """Return the commit of a revision, by default the tip. None if there is no commit yet."""
        if revision is not None:
            return self.resolve(revision)
        refs = self.refs
        return refs.tips.get(refs.position.branch or "") or refs.position.commit

    def branches(self) -> list[str]:
        """Return the names of all branches, sorted."""
        return self.refs.live_branches()

    def heads(self, branch: str | None = None) -> tuple[Oid, ...]:
        """Return the heads of a branch (by default the current one), sorted."""
        refs = self.refs
        return refs.branch(_branch_name(refs, branch)).oids

    def tip(self, branch: str | None = None) -> Oid | None:
        """Return the tip of a branch: its only head, or the canonical merge of its heads.

        None for a new branch without a commit. Raises RevisionUnknown for an unknown branch.
        """
        refs = self.refs
        return refs.tips.get(_branch_name(refs, branch))

    def branches_at(self, revision: str | Oid, refs: Refs | None = None) -> list[str]:
        """Return the names of the branches whose tip is this commit, sorted."""
        tips = (refs or self.refs).tips
        oid = revision if isinstance(revision, Oid) else self.resolve(revision)
        return sorted(name for name, tip in tips.items() if tip == oid)

    def tags(self, refs: Refs | None = None) -> list[TagEntry]:
        """Return all tags, sorted by name. A tag set on several replicas may have several heads."""
        from pyvcs.porcelain.tag import tags

        return tags(self, refs)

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
            return self.history.log([] if commit is None else [commit])
        from pyvcs.history.commit_history import LogEntry
        from pyvcs.plumbing.commit_files import entry_in
        from pyvcs.porcelain.log import walk

        where = self.path(path)
        entry_in(self, commit, where)  # raises PathUnknown
        steps = walk(self, [commit], paths=[where])
        return (LogEntry(step.oid, self.store.commit(step.oid)) for step in steps if step.is_shown)

    def relation(self, one: str | Oid, other: str | Oid) -> Relation:
        """Compare two commits in history: before, after, equal, or concurrent."""
        return self.history.relation(self.resolve(one), self.resolve(other))

    def files(self, revision: str | Oid | None = None, folder: FilePath = "") -> list[str]:
        """Return the paths of all files in a revision, or of those below a folder, sorted."""
        from pyvcs.plumbing.commit_files import list_files

        commit, where = self._commit(revision), self.path(folder, "folder")
        return [] if commit is None else list_files(self, commit, where)

    def read(self, revision: str | Oid, path: FilePath) -> bytes:
        """Return the content of a file in a revision. Raises PathUnknown if there is none."""
        from pyvcs.plumbing.commit_files import file_in

        return self.store.blob(file_in(self, self.resolve(revision), self.path(path)))

    def blame(
        self, path: FilePath, revision: str | Oid | None = None
    ) -> list[tuple[bytes, Blamed[int]]]:
        """Return each line of a file with the commit that last changed it."""
        from pyvcs.porcelain.blame import blame_lines

        return blame_lines(self, self._commit(revision) or self.resolve(), self.path(path))

    def blame_values(
        self, path: FilePath, pointer: str = "", revision: str | Oid | None = None
    ) -> list[tuple[str, Json, Blamed[str]]]:
        """Return the values at and below a pointer of a JSON document, with what last changed them.

        Each is a pointer (RFC 6901), the value, and the commit.
        """
        from pyvcs.porcelain.blame import blame_values

        check_type("pointer", pointer, str)
        commit = self._commit(revision) or self.resolve()
        return blame_values(self, commit, self.path(path), pointer)

    def conflicts(self, revision: str | Oid | None = None) -> list[ConflictValues]:
        """Return the conflicts in a revision, with the values of base, ours and theirs.

        To resolve a conflict, commit the file with the right content; see `resolved` in `commit`.
        """
        from pyvcs.conflicts.conflict_values import conflict_values

        return [] if (commit := self._commit(revision)) is None else conflict_values(self, commit)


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
