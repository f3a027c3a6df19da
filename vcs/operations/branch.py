"""Create, rename and delete branches, and switch to a branch or commit."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import PyvcsError, Refused, RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.operations.heads import reachable_heads, with_heads, without_branch
from pyvcs.queries.revision import resolve_revision
from pyvcs.refs.ref import Position, Refs, check_ref_name
from pyvcs.replica import Replica
from pyvcs.transaction import Scope


def create_branch(replica: Replica, name: str, start: str = "HEAD") -> Oid:
    """Create a branch at a revision, and return its tip. Raises Refused if the branch exists."""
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
    """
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
    """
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
    name: str,
    *,
    create: bool = False,
    force: bool = False,
    detach: bool = False,
    start: str = "HEAD",
    merge: bool = False,
) -> Oid | None:
    """Check out a branch, and return its commit.

    `create` creates the branch at `start`; with `force`, an existing one is deleted first. `detach`
    checks out a revision without a branch.

    Edits are kept if the switch doesn't change their files. Otherwise raises WouldOverwrite before
    anything changes; with `merge`, only if the edits conflict with the new commit.
    """
    with replica.transaction("switch") as tx:
        refs = tx.refs
        if detach:
            target: Oid | None = resolve_revision(replica, refs, name)
            position = Position(None, target)
            tx.move_head(refs, position, f"switch {name}", merge=merge)
            return tx.refs.position.commit
        moved = refs
        if create and not refs.tips and start == "HEAD" and refs.position.commit is None:
            moved = replace(refs, position=Position(check_ref_name(name)))  # no commits yet
        elif create:
            moved = with_new_branch(replica, refs, name, start, force=force)
        if name not in moved.tips and name != moved.position.branch:
            raise _no_branch(replica, refs, name)
        elsewhere = {} if replica.git is None else replica.git.branches_elsewhere()
        if name in elsewhere:  # git would move the branch, and not the files there
            raise Refused(
                f"{name!r} is checked out in {elsewhere[name]}",
                hint=f"work there, or start a branch: `switch(NAME, create=True, start='{name}')`",
            )
        position = Position(name, moved.tips.get(name))
        tx.move_head(moved, position, f"switch {name}", merge=merge)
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


def commits_left_behind(replica: Replica, left: Position) -> int:
    """Return how many commits of a detached HEAD no branch or tag reaches, after a switch."""
    if left.branch is not None or left.commit is None:
        return 0
    named = {replica.store.peeled(oid) for oid in reachable_heads(replica.refs)}
    return len(replica.history.missing(wants=[left.commit], haves=named))
