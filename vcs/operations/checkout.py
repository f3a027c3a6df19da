"""Update the working tree and HEAD to another commit."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace

from pyvcs.errors import ChangedWhileRead, PyvcsError
from pyvcs.merge.canonical import MAX_HEADS, flatten
from pyvcs.merge.tree.side import MAX_MERGE_BYTES
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.draft import Draft
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.objects.tree import display
from pyvcs.operations.heads import update_refs
from pyvcs.refs.operation_log import NO_FILES, FileChanges
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.state.location import REPLACED_KEY
from pyvcs.worktree.changes import store_file
from pyvcs.worktree.checkout import CheckoutPlan, conflicted_paths, plan_checkout, would_overwrite
from pyvcs.worktree.files import Found
from pyvcs.worktree.initial_checkout import write_new_tree
from pyvcs.worktree.merge_edit import merge_edit
from pyvcs.worktree.open_folders import HAS_DIR_FD
from pyvcs.worktree.replace_files import Replacement, replace_files, restore_files
from pyvcs.worktree.stat_cache import StatCache


def move_head(
    replica: Replica,
    old: Refs,
    new: Refs,
    position: Position,
    command: str,
    *,
    merge: bool = False,
) -> Oid | None:
    """Update the working tree, if there is one, to `position`; then set the refs to `new`.

    Returns the new commit. Raises the errors of `check_out`.
    """
    if not replica.has_worktree:
        position = Position(position.branch)
    check_out(replica, old, with_head(replica, old, new, position), command, merge=merge)
    return position.commit


def with_head(replica: Replica, old: Refs, new: Refs, position: Position) -> Refs:
    """Return `new` with another position. Conflicts that are marked as resolved stay marked."""
    there = replica.store.commit(position.commit).conflicts if position.commit else ()
    resolved = tuple(oid for oid in old.position.resolved if oid in there)
    return replace(new, position=replace(position, resolved=resolved))


def check_out(
    replica: Replica,
    old: Refs,
    new: Refs,
    command: str,
    *,
    merge: bool = False,
    known: FileChanges = NO_FILES,
) -> None:
    """Update the working tree to the position of the new refs, then the refs. Edits are kept.

    `known` has the results of earlier merges. Raises WouldOverwrite before anything changes if an
    edited file would be replaced. With `merge`, it raises this only if an edit conflicts with the
    new commit.
    """
    after = new.position.commit
    if old.position.commit == after:
        update_refs(replica, old, new, command)
        return
    cache = replica.stat_cache(old.position.commit)
    if merge and after is not None:
        plan = plan_edit_merge(replica, cache, after, known)
    else:
        plan = plan_checkout(replica.store, replica.worktree, cache, after)
    if plan.in_the_way:
        raise would_overwrite(replica.worktree, cache, plan.in_the_way)
    apply_checkout(replica, cache, plan, old, new, command)


def apply_checkout(
    replica: Replica, cache: StatCache, plan: CheckoutPlan, old: Refs, new: Refs, command: str
) -> None:
    """Update the working tree as planned, then the refs and the stat cache.

    Edits that are merged are saved to the store first, and recorded in the operation log.
    """
    if plan.edits:
        with StoreWriter(replica.store) as writer:
            for versions in plan.edits.values():
                for file in filter(None, versions):
                    writer.put(plan.objects.blob(file[1]))
            writer.publish()
    with replaced_files(replica, [step.replacement for step in plan.steps]) as written:
        update_refs(replica, old, new, command, files={**plan.absorbed, **plan.edits})
    for (path, _, _, after), committed in plan.steps:
        if committed is None:
            cache.remove(path)
        else:
            found = written[path] if after == committed else None
            cache.put(path, committed, None if found is None else found.stat)
    cache.commit, cache.left_out = plan.commit, plan.left_out
    cache.changed = True
    cache.save(replica.backend)


def plan_edit_merge(
    replica: Replica, cache: StatCache, to: Oid, known: FileChanges = NO_FILES
) -> CheckoutPlan:
    """Plan how to update the working tree from the commit of the cache to `to`, with all edits.

    `known` has files that an earlier merge replaced, with the results. They are replaced again.

    Idea.        Only files that differ between the two commits matter. If a file is equal to one of
                 them, check out the new version. Otherwise it is an edit: merge it by the usual
                 rules, with the old commit as the base and the new one as theirs.
    Result.      `in_the_way` has each edit that would be in conflict: both changed the same place,
                 one deleted the file and the other changed it, it is over 64 MiB, or it has a
                 recorded conflict, which only a commit can resolve.
    Cost.        Linear in the differences of the two commits. Keeps their edited files in memory.
    """
    draft, worktree = Draft(replica.store), replica.worktree
    conflicted = conflicted_paths(draft, cache.commit) | conflicted_paths(draft, to)

    def merged_edit(difference: Difference) -> Replacement | None:
        path, before, after = difference
        found = worktree.look(path)
        if found is None or after is None or path in conflicted:
            return None
        if found.stat.size > MAX_MERGE_BYTES:
            return None
        edited = found.mode, draft.put(worktree.content(found))
        merged = merge_edit(draft, path, base=before, ours=edited, theirs=after)
        return None if merged is None else Replacement(path, found, edited, merged)

    return plan_checkout(draft, worktree, cache, to, merged_edit, known)


@contextmanager
def all_or_nothing(replica: Replica) -> Iterator[None]:
    """Keep what the block does with `replace_files` or `move_files` if it also updates the refs.

    After any error, or a crash, files and refs are both as before, or both new.
    """
    try:
        yield
    except BaseException:
        restore_files(replica.store, replica.worktree, replica.refs.operation)
        replica.backend.delete(REPLACED_KEY)
        raise
    replica.backend.delete(REPLACED_KEY)


@contextmanager
def replaced_files(
    replica: Replica, replacements: Sequence[Replacement]
) -> Iterator[dict[bytes, Found | None]]:
    """Replace files of the working tree, and keep this if the block updates the refs.

    Yields the new files as `replace_files` does, and raises its errors.
    """
    if not replacements:
        yield {}
        return
    store, worktree, progress = replica.store, replica.worktree, replica.progress
    operation = replica.refs.operation
    with all_or_nothing(replica):
        yield replace_files(store, worktree, replacements, operation=operation, progress=progress)


def change_files(
    replica: Replica, old: Refs, new: Refs, command: str, files: Mapping[bytes, File | None]
) -> dict[bytes, File | None]:
    """Replace files of the working tree (None removes one), then the refs; return the old files.

    The old files are saved to the store first, and recorded in the operation log.
    """
    planned = save_files(replica, old, files)
    with replaced_files(replica, planned):
        changes = {each.path: (each.before, each.after) for each in planned}
        update_refs(replica, old, new, command, files=changes)
    return {each.path: each.before for each in planned}


def logged_command(name: str, paths: Iterable[bytes]) -> str:
    """Return a command as the operation log shows it: `rm 'old.json'`."""
    return " ".join((name, *(display(path or b".") for path in paths)))


def save_files(
    replica: Replica, refs: Refs, files: Mapping[bytes, File | None]
) -> list[Replacement]:
    """Save the current files at some paths; return how to replace them."""
    store, worktree = replica.store, replica.worktree
    cache = replica.stat_cache(refs.position.commit)
    planned = []
    with StoreWriter(store) as writer:
        for path, after in files.items():
            found, cached = worktree.look(path), cache.get(path)
            before: File | None = None
            if found is not None and cached is not None and cached.stat == found.stat:
                before = cached.mode, cached.oid
            elif found is not None:
                before = found.mode, store_file(worktree, writer, found)
            planned.append(Replacement(path, found, before, after))
        writer.publish()
    return planned


def check_out_clone(replica: Replica) -> None:
    """Write the tip of the branch to the empty working tree of a new repository."""
    refs = replica.refs
    branch = refs.position.branch
    tip = refs.tips.get(branch or "")
    if tip is None:
        return
    new = replace(refs, position=Position(branch, tip))
    if not HAS_DIR_FD:
        check_out(replica, refs, new, f"follow {branch}")
        return
    root, may_fork = replica.worktree.root, replica.may_fork
    cache = write_new_tree(replica.store, root, tip, replica.progress, may_fork=may_fork)
    cache.save(replica.backend)
    update_refs(replica, refs, new, f"follow {branch}")


FOLLOW_KEY = "sync.follow"


@dataclass(frozen=True, slots=True)
class WorktreeUpdate:
    """Result of updating the working tree after its branch moved.

    `commit` is the new commit, or None if the working tree stayed on its commit.
    `carried` are edited files that were merged with the new commit. They are still uncommitted.
    `in_the_way` are edited files with a conflict, because of which the working tree stayed.
    `is_apart`: it stayed because the branch has several heads, and merging was not allowed, or
    because it has too many heads for one merge.
    """

    commit: Oid | None = None
    carried: tuple[bytes, ...] = ()
    in_the_way: tuple[bytes, ...] = ()
    is_apart: bool = False

    @property
    def is_at_tip(self) -> bool:
        """Whether the working tree is at the tip of its branch, if it is on one."""
        return not self.in_the_way and not self.is_apart


UP_TO_DATE = WorktreeUpdate()
"""The working tree is at the tip, and no edits were merged."""

_MAX_RETRIES = 2
"""How often to try again if another program saves a file at the same time."""


def update_worktree(replica: Replica, *, merge: bool = True) -> WorktreeUpdate:
    """Update the working tree to the tip of its branch, under the lock, and keep edits.

    Edited files that the tip changed, too, are merged, and stay uncommitted. If one of them has a
    conflict, nothing changes: the working tree stays on its commit, and the next commit there
    becomes another head of the branch. Without `merge`, neither edits nor several `heads_since` are
    merged.
    """
    if not replica.has_worktree or not replica.refs.is_behind:
        return UP_TO_DATE  # usually; imports nothing
    with replica.locked("follow"):
        for _ in range(_MAX_RETRIES):
            with suppress(ChangedWhileRead):
                return _update(replica, merge=merge)
        return _update(replica, merge=merge)


def follow_if_allowed(replica: Replica) -> None:
    """Update the working tree after another replica synced to this one, if its owner allows it.

    Raises no errors: the commits are already received, and `status` shows that files are behind.
    """
    if replica.has_worktree and replica.config.get(FOLLOW_KEY) is True:
        with suppress(PyvcsError, OSError):
            update_worktree(replica)


def edits_in_the_way(replica: Replica, refs: Refs) -> tuple[bytes, ...]:
    """Return the edited files that keep the working tree from moving to the tip of its branch."""
    cache = replica.stat_cache(refs.position.commit)
    tip = refs.tips[refs.position.branch or ""]
    return plan_edit_merge(replica, cache, tip).in_the_way


def heads_since(replica: Replica, heads: Collection[Oid], before: Oid | None) -> tuple[Oid, ...]:
    """Return the heads that people made since a commit, also if a server has merged them."""
    known = [] if before is None else [before]
    news = replica.history.missing(wants=heads, haves=known)
    authored = [oid for oid in news if not replica.store.commit(oid).is_automatic]
    return flatten(replica.store, replica.history, [*authored, *known])


def _update(replica: Replica, *, merge: bool) -> WorktreeUpdate:
    refs = replica.refs
    branch = refs.position.branch
    tip = refs.tips.get(branch or "")
    if branch is None or tip is None or not refs.is_behind:
        return UP_TO_DATE
    # Imported here because every sync calls this function, but few have to update files.
    heads = refs.branch(branch).oids
    if len(heads) > MAX_HEADS or (
        not merge and len(heads_since(replica, heads, refs.position.commit)) > 1
    ):
        return WorktreeUpdate(is_apart=True)
    cache = replica.stat_cache(refs.position.commit)
    plan = plan_edit_merge(replica, cache, tip)
    edited = tuple(plan.edits)
    if plan.in_the_way or (edited and not merge):
        return WorktreeUpdate(in_the_way=plan.in_the_way or edited)
    new = with_head(replica, refs, refs, Position(branch, tip))
    apply_checkout(replica, cache, plan, refs, new, f"follow {branch}")
    return WorktreeUpdate(tip, carried=edited)
