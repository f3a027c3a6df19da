"""Apply the changes of commits to the current branch, or revert them.

Both are three-way merges into the current commit. To apply a commit, the base is its parent, and
theirs the commit. To revert it, the base is the commit, and theirs its parent. Conflicts are
recorded in the new commit, as in any merge, and the commits after it are not applied. The branch
and the working tree change only once, after all commits were created.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from pyvcs.conflicts.unresolved import sorted_conflicts
from pyvcs.errors import NothingToCommit, Usage
from pyvcs.merge.tree.merge_trees import merge_trees
from pyvcs.merge.tree.side import Side
from pyvcs.merge.virtual_bases import side_of
from pyvcs.objects.commit import Commit
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.draft import Draft
from pyvcs.objects.tree import Tree
from pyvcs.operations.heads import publish, with_heads
from pyvcs.operations.new_commit import CommitInfo, new_commit
from pyvcs.queries.log import walk
from pyvcs.queries.revision import Revision, resolve_range
from pyvcs.refs.ref import Position
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction


@dataclass(frozen=True, slots=True)
class Picked:
    """A new commit, the commit that it applies or reverts, and its conflicts."""

    oid: Oid
    source: Oid
    conflicts: tuple[Conflict, ...]


@dataclass(frozen=True, slots=True)
class Picking:
    """The result for several commits, in the given order.

    `skipped` would change nothing. `left` were not applied, because the last of `made` has
    conflicts.
    """

    made: tuple[Picked, ...]
    skipped: tuple[Oid, ...]
    left: tuple[Oid, ...]


@dataclass(frozen=True, slots=True)
class _Change:
    """The change that a new commit makes: from one commit to another; None means no files."""

    source: Oid
    before: Oid | None
    after: Oid | None
    message: str
    by: Commit | None
    """The commit whose author and date to use."""


def cherry_pick(replica: Replica, *revisions: Revision, parent: int | None = None) -> Picking:
    """Copy commits to the current branch. Each new commit keeps the message, author and time.

    A range "A..B" is applied oldest first. A conflict is recorded in the new commit, and the
    commits after it are `left`. For a merge, `parent` (from 1) says which parent to compare with.

    Returns the commits that were `made`, `skipped` and `left`. Raises Usage for a merge without
    `parent`, NothingToCommit if all changes are here already, and WouldOverwrite if an uncommitted
    edit is in the way; then nothing has changed.

    >>> _ = repository.switch("old", create=True, start=first)
    >>> [picked.source == second for picked in repository.cherry_pick("main").made]
    [True]
    """
    sources = _commits_of(replica, revisions, newest_first=False)
    changes = []
    for source in sources:
        commit = replica.store.commit(source)
        before, message = _parent_of(replica, source, parent), f"{commit.message.rstrip()}\n"
        changes.append(_Change(source, before, source, message, by=commit))
    return _pick_all(replica, changes, "cherry-pick")


def revert(replica: Replica, *revisions: Revision, parent: int | None = None) -> Picking:
    r"""Revert the changes of commits, each in a new commit. A range is reverted newest first.

    The arguments, result, conflicts and errors are those of `cherry_pick`.

    >>> [picked] = repository.revert(second).made
    >>> repository.read(picked.oid, "soup.json")
    b'{"price": 4}\n'
    """
    sources = _commits_of(replica, revisions, newest_first=True)
    changes = []
    for source in sources:
        subject = replica.store.commit(source).subject
        message = f'Revert "{subject}"\n\nThis reverts commit {source}.\n'
        after = _parent_of(replica, source, parent)
        changes.append(_Change(source, source, after, message, by=None))
    return _pick_all(replica, changes, "revert")


def _commits_of(
    replica: Replica, revisions: Sequence[Revision], *, newest_first: bool
) -> list[Oid]:
    """Return the commits of revisions and ranges, in order. Raises Usage if there are none.

    Automatic merges in a range are skipped, because they add nothing to their parents.
    """
    if not revisions:
        raise Usage("name at least one commit")
    found: list[Oid] = []
    for revision in revisions:
        named = resolve_range(replica, revision)
        steps = walk(replica, named.tips, hidden=named.hidden) if named.hidden else ()
        within = [step.oid for step in steps if not replica.history.graph.is_automatic(step.oid)]
        if named.hidden and not within:
            raise Usage(f"{revision!r} contains no commits", hint="`pyvcs log A..B` shows a range")
        within = within or list(named.tips)
        found += within if newest_first else reversed(within)
    return found


def _parent_of(replica: Replica, oid: Oid, number: int | None) -> Oid | None:
    """Return the parent that a commit is compared with; None for a first commit."""
    parents = replica.store.commit(oid).parents
    if number is None and len(parents) > 1:
        raise Usage(
            f"{oid.short()} is a merge of {len(parents)} commits",
            hint="leave it out, or use `parent=N` to choose the parent to compare it with",
        )
    if number is not None and not 1 <= number <= len(parents):
        raise Usage(f"{oid.short()} has only {len(parents)} parents, not {number}")
    return parents[(number or 1) - 1] if parents else None


def _pick_all(replica: Replica, changes: Sequence[_Change], command: str) -> Picking:
    """Create the commits one after the other, and check out the last one."""
    with replica.transaction(command) as tx:
        refs = tx.refs
        here = refs.position.commit
        if here is None:
            raise Usage("there is no commit to apply it to", hint="create one with `pyvcs commit`")
        made: list[Picked] = []
        skipped: list[Oid] = []
        left = list(changes)
        while left and not (made and made[-1].conflicts):
            change = left.pop(0)
            replica.progress("applying commits", len(changes) - len(left), len(changes))
            picked = _pick(replica, made[-1].oid if made else here, change)
            if picked is None:
                skipped.append(change.source)
            else:
                made.append(picked)
        if not made:
            names = ", ".join(oid.short() for oid in skipped)
            raise NothingToCommit(f"nothing to do: the changes of {names} are already here")
        what = made[0].source.short() if len(made) == 1 else f"{len(made)} commits"
        _advance(replica, tx, made[-1].oid, f"{command} {what}")
    return Picking(tuple(made), tuple(skipped), tuple(change.source for change in left))


def _pick(replica: Replica, here: Oid, change: _Change) -> Picked | None:
    """Merge a change into a commit, and store the new commit. Returns None if nothing changes."""
    draft = Draft(replica.store)
    base, theirs = (
        Side(Tree(), "nothing") if oid is None else side_of(draft, oid)
        for oid in (change.before, change.after)
    )
    merged = merge_trees(draft, base=base, ours=side_of(draft, here), theirs=theirs)
    current = replica.store.commit(here)
    if (merged.tree, merged.conflicts) == (current.tree, current.conflicts):
        return None
    you, by = replica.identity(), change.by
    author, time = (by.author, by.authored) if by and by.author else (you, None)
    info = CommitInfo((here,), merged.conflicts, change.message, author, time=time, committer=you)
    oid = draft.put(new_commit(replica, info, merged.tree))
    publish(replica, draft, oid)
    new = [conflict for conflict in merged.conflicts if conflict not in current.conflicts]
    return Picked(oid, change.source, sorted_conflicts(replica.store, new))


def _advance(replica: Replica, tx: Transaction, oid: Oid, command: str) -> None:
    """Update the branch and the working tree to the new commit."""
    refs = tx.refs
    branch = refs.position.branch
    moved, tip = refs, oid
    if branch is not None:
        moved = with_heads(replica, refs, branch, {*refs.branch(branch).oids, oid})
        tip = moved.tips[branch]
    tx.move_head(moved, Position(branch, tip), command)
