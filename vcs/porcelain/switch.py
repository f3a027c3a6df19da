"""Switch to another branch or commit."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from pyvcs.objects.errors import PyvcsError, Refused, RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.plumbing.move_head import move_head
from pyvcs.plumbing.revision import resolve_revision
from pyvcs.plumbing.update_refs import reachable_heads
from pyvcs.porcelain.branch import with_new_branch
from pyvcs.refs.ref import Position, Refs, check_ref_name
from pyvcs.replica import Replica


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
    with replica.locked("switch"):
        refs = replica.refs
        if detach:
            target: Oid | None = resolve_revision(replica, refs, name)
            position = Position(None, target)
            return move_head(replica, refs, refs, position, f"switch {name}", merge=merge)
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
                hint=f"work there, or start a branch: `pyvcs switch --create NAME {name}`",
            )
        position = Position(name, moved.tips.get(name))
        return move_head(replica, refs, moved, position, f"switch {name}", merge=merge)


def _no_branch(replica: Replica, refs: Refs, name: str) -> RevisionUnknown:
    """Return the error for a name that is not a branch. It may be that of a commit."""
    hint = "`pyvcs branch` lists them"
    with suppress(PyvcsError):  # if the name is not valid
        hint = f"`pyvcs switch --create {check_ref_name(name)}` creates it, {hint}"
    with suppress(PyvcsError):
        resolve_revision(replica, refs, name)
        hint = f"`pyvcs switch --detach {name}` checks out this commit"
    return RevisionUnknown(f"there is no branch {name!r}", hint=hint)


def commits_left_behind(replica: Replica, left: Position) -> int:
    """Return how many commits of a detached HEAD no branch or tag reaches, after a switch."""
    if left.branch is not None or left.commit is None:
        return 0
    named = {replica.store.peeled(oid) for oid in reachable_heads(replica.refs)}
    return len(replica.history.missing(wants=[left.commit], haves=named))
