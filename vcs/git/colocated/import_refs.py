"""Import refs that git changed, in a working tree that it shares with pyvcs."""

from __future__ import annotations

from collections.abc import Mapping

from pyvcs.git.colocated.agreed_refs import AgreedRefs
from pyvcs.git.git_objects import Sha
from pyvcs.git.import_commits import importing
from pyvcs.git.import_history import with_ref
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.oid import Oid
from pyvcs.operations.checkout import with_head
from pyvcs.operations.heads import update_refs
from pyvcs.operations.undo import COMMIT
from pyvcs.queries.git_ids import known_commits
from pyvcs.refs.ref import Position, check_ref_name
from pyvcs.replica import Replica
from pyvcs.state.git_folder import HEAD, HEADS, TAGS, GitRefs


def import_refs(
    replica: Replica, git: GitRepository, agreed: AgreedRefs, there: GitRefs, *, action: str
) -> Mapping[str, Oid]:
    """Import git's changes since both last agreed; return the oid for each of git's refs.

    `action` is the last action that moved git's HEAD. Refs that can't exist here are skipped: tags
    of files, and invalid names. Raises Usage if HEAD points to a branch with an invalid name. The
    caller must hold the lock.
    """
    if there.branch is not None:
        check_ref_name(there.branch)
    oids = _import_objects(replica, git, agreed, there)
    stayed = (there.branch, there.ids.get(HEAD)) == (agreed.git.branch, agreed.git.ids.get(HEAD))
    if stayed:
        replica.restore_files()  # only possible until the refs change
    old = new = replica.refs
    for name in sorted({*agreed.oids, *oids}):
        before, after = agreed.oids.get(name), oids.get(name)
        if before != after:
            new = with_ref(replica, new, name, before, after)
    at = old.position
    if stayed:
        # The action is an older one, and pyvcs may have commits that git doesn't have yet.
        update_refs(replica, old, new, "git tag" if new.tips == old.tips else "git branch")
        return oids
    if at.branch == agreed.git.branch != there.branch:
        # The commits on the previous branch are a separate operation, so `undo` works for each.
        left = Position(at.branch, oids.get(f"{HEADS}{at.branch}", at.commit))
        is_commit = left.commit != at.commit
        command = _commit(replica, left.commit) if is_commit else "git"
        old = new = update_refs(replica, old, with_head(replica, old, new, left), command)
    elif there.branch == agreed.git.branch != at.branch:
        update_refs(replica, old, new, f"git {action}")  # pyvcs has switched, but git has not
        return oids
    position = Position(there.branch, oids.get(HEAD))
    is_commit = action.startswith(COMMIT) and there.branch == agreed.git.branch
    command = _commit(replica, position.commit) if is_commit else f"git {action}"
    update_refs(replica, old, with_head(replica, old, new, position), command)
    return oids


def _import_objects(
    replica: Replica, git: GitRepository, agreed: AgreedRefs, there: GitRefs
) -> dict[str, Oid]:
    """Import the commits and tags of refs that git changed; return the oids of all refs."""
    before = agreed.git.ids
    oids = {name: oid for name, oid in agreed.oids.items() if there.ids.get(name) == before[name]}
    changed = {name: sha for name, sha in there.ids.items() if name not in oids}
    with importing(replica, git, _KnownCommits(replica, agreed)) as run:
        run.all(git.commits(changed.values(), without=before.values()))
        found, _ = run.refs(changed)
    return {**oids, **found}


class _KnownCommits(dict[Sha, Oid]):
    """Commits by their git hashes: first those of agreed refs, and all commits when needed."""

    def __init__(self, replica: Replica, agreed: AgreedRefs) -> None:
        names = (name for name in agreed.oids if not name.startswith(TAGS))
        super().__init__({agreed.git.ids[name]: agreed.oids[name] for name in names})
        self._replica = replica
        if not self:  # git was adopted just now, after an import of its whole history
            self.update(known_commits(replica))

    def __missing__(self, sha: Sha) -> Oid:
        found = known_commits(self._replica)
        self.update(found)
        return found[sha]


def _commit(replica: Replica, oid: Oid | None) -> str:
    """Return the command for the operation log. Undoing it leaves the files unchanged."""
    return COMMIT if oid is None else f"{COMMIT} {replica.store.commit(oid).subject}"
