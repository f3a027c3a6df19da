"""Create, rename and delete branches, and switch to a branch or commit."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import PyvcsError, Refused, RevisionUnknown
from pyvcs.objects.arguments import check_type
from pyvcs.objects.oid import Oid
from pyvcs.operations.heads import reachable_heads, with_heads, without_branch
from pyvcs.queries.revision import Revision, resolve_commit, resolve_revision, revision_text
from pyvcs.refs.ref import Position, Refs, check_ref_name
from pyvcs.replica import Replica
from pyvcs.transaction import Scope


def create_branch(replica: Replica, name: str, start: Revision = "HEAD") -> Oid:
    """Create a branch at a revision, and return its tip. You stay on the current branch.

    Raises Refused if the branch exists, and Usage if the name is not valid.

    >>> repository.create_branch("topic", first) == first
    True
    """
    start = revision_text("start", start)
    with replica.transaction("branch", Scope.REFS) as tx:
        refs = tx.refs
        moved = with_new_branch(replica, refs, name, start)
        tx.commit(moved, f"branch {name}")
    return moved.tips[name]


def with_new_branch(
    replica: Replica, refs: Refs, name: str, start: str, *, force: bool = False
) -> Refs:
    """Return the refs with a new branch at a revision. With `force`, it may replace another."""
    check_ref_name(name)
    head = resolve_revision(replica, refs, start)
    if name in refs.tips and not force:
        raise Refused(
            f"the branch {name!r} already exists", hint=f"`pyvcs switch {name}` switches to it"
        )
    if name in refs.tips:
        refs = without_branch(replica, refs, name)
    return with_heads(replica, refs, name, [head])


def delete_branch(replica: Replica, name: str) -> Oid:
    """Delete a branch, here and with the next syncs everywhere. Returns its last tip.

    Raises Refused for the current branch, and RevisionUnknown for an unknown one.

    >>> _ = repository.create_branch("topic")
    >>> repository.delete_branch("topic") == second
    True
    """
    check_type("name", name, str)
    with replica.transaction("branch", Scope.REFS) as tx:
        refs = tx.refs
        if name not in refs.tips:
            raise RevisionUnknown(f"there is no branch {name!r}", hint="`pyvcs branch` lists them")
        if name == refs.position.branch:
            raise Refused(f"you are on the branch {name!r}", hint="switch to another one first")
        tip = refs.tips[name]
        tx.commit(without_branch(replica, refs, name), f"branch --delete {name}")
    return tip


def rename_branch(replica: Replica, old: str, new: str) -> Oid | None:
    """Rename a branch, here and with the next syncs everywhere. Returns its tip, if it has one.

    This creates a new branch with the same heads, and deletes the old one, in one step. If someone
    commits to the old branch at the same time, it comes back with this commit, for you to merge. If
    the working tree is on the branch, it stays on it. Raises Refused if the new name is taken, and
    RevisionUnknown if there is no such branch.

    >>> _ = repository.rename_branch("main", "trunk")
    >>> repository.branches()
    ['trunk']
    """
    check_type("old", old, str)
    check_type("new", new, str)
    check_ref_name(new)
    with replica.transaction("branch", Scope.REFS) as tx:
        refs = tx.refs
        stands_here = refs.position.branch == old
        if old not in refs.tips and not stands_here:
            raise RevisionUnknown(f"there is no branch {old!r}", hint="`pyvcs branch` lists them")
        if new in refs.tips or new == old:
            raise Refused(
                f"the branch {new!r} already exists", hint=f"`pyvcs merge {new}` merges the two"
            )
        moved = refs
        if old in refs.tips:
            moved = with_heads(replica, refs, new, refs.branch(old).oids)
            moved = without_branch(replica, moved, old)
        if stands_here:
            moved = replace(moved, position=replace(refs.position, branch=new))
        tx.commit(moved, f"branch --move {old} {new}")
    return moved.tips.get(new)


def switch(
    replica: Replica,
    branch: Revision,
    *,
    create: bool = False,
    force: bool = False,
    detach: bool = False,
    start: Revision = "HEAD",
    merge: bool = False,
) -> Oid | None:
    r"""Check out a branch, and return its commit; None if it has no commits.

    `create` creates the branch at `start`; with `force`, an existing one is deleted first. With
    `detach`, `branch` is any revision, and you are on no branch afterwards.

    Edits are kept if the switch doesn't change their files. Otherwise raises WouldOverwrite before
    anything changes; with `merge`, only if the edits conflict with the new commit. Raises
    RevisionUnknown for an unknown branch.

    >>> _ = repository.switch("old", create=True, start=first)
    >>> Path("soup.json").read_text()
    '{"price": 4}\n'
    """
    check_type("branch", branch, *((str, Oid) if detach else (str,)))
    branch, start = str(branch), revision_text("start", start)
    with replica.transaction("switch") as tx:
        refs = tx.refs
        if detach:
            target: Oid | None = resolve_revision(replica, refs, branch)
            position = Position(None, target)
            tx.move_head(refs, position, f"switch {branch}", merge=merge)
            return tx.refs.position.commit
        moved = refs
        if create and not refs.tips and start == "HEAD" and refs.position.commit is None:
            moved = replace(refs, position=Position(check_ref_name(branch)))  # no commits yet
        elif create:
            moved = with_new_branch(replica, refs, branch, start, force=force)
        if branch not in moved.tips and branch != moved.position.branch:
            raise _no_branch(replica, refs, branch)
        elsewhere = {} if replica.git is None else replica.git.branches_elsewhere()
        if branch in elsewhere:  # git would move the branch, and not the files there
            raise Refused(
                f"{branch!r} is checked out in {elsewhere[branch]}",
                hint="work there, or start a branch:"
                f" `switch(NAME, create=True, start='{branch}')`",
            )
        position = Position(branch, moved.tips.get(branch))
        tx.move_head(moved, position, f"switch {branch}", merge=merge)
        return tx.refs.position.commit


def _no_branch(replica: Replica, refs: Refs, name: str) -> RevisionUnknown:
    """Return the error for a name that is not a branch. It may be that of a commit."""
    hint = "`pyvcs branch` lists them"
    with suppress(PyvcsError):  # if the name is not valid
        hint = f"`switch('{check_ref_name(name)}', create=True)` creates it, {hint}"
    with suppress(PyvcsError):
        resolve_revision(replica, refs, name)
        hint = f"`switch('{name}', detach=True)` checks out this commit"
    return RevisionUnknown(f"there is no branch {name!r}", hint=hint)


def count_unreachable(replica: Replica, revision: Revision) -> int:
    """Return how many commits of a revision's history no branch, tag or working tree reaches.

    You leave them behind if you switch away from a detached HEAD. Raises RevisionUnknown.

    >>> repository.count_unreachable(second)
    0
    """
    named = {replica.store.peeled(oid) for oid in reachable_heads(replica.refs)}
    return len(replica.history.missing(wants=[resolve_commit(replica, revision)], haves=named))
