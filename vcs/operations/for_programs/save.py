"""Save the changes of a program, and merge them with the commits that it hasn't read.

Idea.        The changes become a commit, called *our* commit, on top of the version that the
             program has read. If the branch has moved since, a second commit by the same author
             merges ours into the tip.
Invariant.   The first parent of the new tip is the old tip, so following first parents gives the
             versions that readers of the branch have seen. Our commit stays in the history, so a
             program can go on editing its own copy, and base its next save on it.
Not handled. Live documents don't use this module. Their edits become further heads of the branch
             (commit_contents.py), because every server has to make the same commit for an edit,
             whatever its tip is.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace

from pyvcs.arguments import path_str
from pyvcs.errors import NothingToCommit, Refused, RevisionUnknown, WouldConflict
from pyvcs.identity import Identity
from pyvcs.objects.commit import SAVE
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Changes, content_at, differences, entry_at
from pyvcs.operations.common.commit_contents import (
    NewEdit,
    checked_contents,
    existing_branch,
    put_edit,
)
from pyvcs.operations.common.heads import with_heads
from pyvcs.operations.common.new_commit import CommitInfo, write_commit
from pyvcs.operations.common.trial_merge import commit_trial, trial_merge
from pyvcs.operations.for_programs.idempotency import RecentRequests, request_key
from pyvcs.queries.revision import is_included
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class SavePolicy:
    """What the caller decides about a save. Both functions refuse it by raising an error.

    `resolve` gets the new commit, and returns the changes that close its new conflicts. `check`
    gets the tip that the branch is about to have. With `only_creates`, no file may exist yet.
    `has_choices` says that `resolve` applies the answers to the conflicts of a refused attempt.
    """

    resolve: Callable[[Oid], Changes]
    check: Callable[[Oid], None]
    only_creates: bool
    has_choices: bool


@dataclass(frozen=True, slots=True)
class SavedCommits:
    """The result of a save: `merged` is a tip that readers saw, and `ours` has the files as sent.

    `ours` is None if an earlier attempt has saved other files, from another version.
    """

    merged: Oid
    ours: Oid | None


def commit_save(
    replica: Replica,
    edit: NewEdit,
    policy: SavePolicy,
    *,
    request: str | None,
    recent: RecentRequests,
) -> SavedCommits:
    """Commit an edit to its branch, unless `recent` finds that this `request` was saved already.

    The edit may have any paths and values that `checked_contents` takes. Without an `onto`, it is
    based on the tip. Raises RevisionUnknown if `onto` is not in the history of the branch.
    """
    with replica.transaction("commit") as tx:
        branch = existing_branch(tx.refs, edit.branch)
        tip = tx.refs.tips.get(branch)
        _check_in_branch(replica, edit.onto, branch, tip)
        onto = edit.onto or tip
        author = edit.author or replica.identity()
        edit = replace(edit, author=author, changed=checked_contents(replica, onto, edit.changed))

        key = b"" if request is None else request_key(request, author)
        if key and tip and (first_attempt := recent.find(replica, key, tip=tip, onto=onto)):
            _check_same_choices(replica, policy, first_attempt, author)
            return SavedCommits(first_attempt, _ours_of_retry(replica, edit, first_attempt))
        if policy.only_creates and tip:
            _check_are_new(replica, tip, edit.changed)
        if key and tip:
            # Only a commit records the request. Without one, a retry could overwrite a later save.
            edit = replace(edit, may_change_nothing=True)

        try:
            if tip is None or onto == tip:
                ours = saved = _save_on_tip(replica, edit, tip, key, policy)
            else:
                ours = _write_edit(replica, edit, tip)
                saved = _merge_into_tip(replica, _merge_info(edit, author, tip, ours, key), policy)
        except NothingToCommit:
            if tip is None:
                raise
            return SavedCommits(tip, onto)

        moved = with_heads(replica, tx.refs, branch, {*tx.refs.branch(branch).oids, saved})
        policy.check(moved.tips[branch])
        message = edit.message.rstrip("\n")
        tx.commit(moved, LoggedCommand(f"commit {message}", OperationKind.COMMIT))
        return SavedCommits(moved.tips[branch], ours)


def _check_in_branch(replica: Replica, onto: Oid | None, branch: str, tip: Oid | None) -> None:
    """Refuse a version from elsewhere, with which a client could publish a private branch."""
    if onto is None or onto == tip:
        return
    if tip is None or not is_included(replica, onto, tips=[tip]):
        raise RevisionUnknown(
            f"{onto.short()} is not in the history of {branch}",
            python="as `onto`, pass a commit that you have read from this branch",
        )


def _check_are_new(replica: Replica, tip: Oid, paths: Iterable[bytes]) -> None:
    """Raise Refused if a save that has read no commit would replace one of these files.

    Such a save has no base, so it could never get a conflict, whatever it overwrites.
    """
    for path in paths:
        if entry_at(replica.store, replica.store.commit(tip).tree, path) is not None:
            raise Refused(
                f"{path_str(path)!r} exists, and a save without `onto` would overwrite it",
                python="pass the commit that you read as `onto`",
            )


def _save_on_tip(
    replica: Replica, edit: NewEdit, tip: Oid | None, key: bytes, policy: SavePolicy
) -> Oid:
    """Store a save that needs no merge as one commit."""
    saved = _write_edit(replica, replace(edit, extra=((SAVE, key),)) if key else edit, tip)
    policy.resolve(saved)  # There is no conflict, so this only refuses the answers to earlier ones.
    return saved


def _write_edit(replica: Replica, edit: NewEdit, tip: Oid | None) -> Oid:
    with StoreWriter(replica.store) as writer:
        commit = put_edit(replica, writer, edit, tip)
        oid = writer.put(commit)
        writer.publish()
    replica.history.graph.extend([oid], {oid: commit.facts})
    return oid


def _merge_info(edit: NewEdit, author: Identity, tip: Oid, ours: Oid, key: bytes) -> CommitInfo:
    """Describe the merge like our commit, because it stands for the save in the history."""
    return CommitInfo((tip, ours), edit.message, author, time=edit.time, extra=((SAVE, key),))


def _merge_into_tip(replica: Replica, info: CommitInfo, policy: SavePolicy) -> Oid:
    """Store the merge of a save, with the resolutions that the caller has for its conflicts."""
    draft = commit_trial(replica, trial_merge(replica, info.parents), info)
    resolutions = policy.resolve(draft)
    if not resolutions:
        return draft
    # Like a merge by hand, the commit replaces its draft, and so it names the resolved files.
    resolved, _ = write_commit(replica, replace(info, onto=draft), resolutions, worktree=None)
    return resolved


def _check_same_choices(
    replica: Replica, policy: SavePolicy, first_attempt: Oid, author: Identity
) -> None:
    """Raise Refused unless the choices of a retry give the files that its first attempt saved."""
    saved = replica.store.commit(first_attempt)
    if not policy.has_choices or not saved.is_merged_save:
        return
    info = CommitInfo(saved.parents, saved.message, author, extra=saved.save_fields)
    with suppress(WouldConflict):  # These choices answer other conflicts.
        if replica.store.commit(_merge_into_tip(replica, info, policy)).tree == saved.tree:
            return
    raise Refused(
        f"this request was already saved with other choices, in {first_attempt.short()}",
        python="if this is a new edit, give it a new `request`",
    )


def _ours_of_retry(replica: Replica, edit: NewEdit, first_attempt: Oid) -> Oid | None:
    """Return our commit of the first attempt, or None if the program has read again since.

    Raises Refused if this can't be a retry: it has other contents for the same version, such as a
    form that was changed after Back, or it has none of the files that the first attempt changed.
    If that changed nothing, its commit names no files, so a retry must have equal contents.
    """
    store = replica.store
    saved = store.commit(first_attempt)
    ours = saved.parents[1] if saved.is_merged_save else first_attempt
    commit = store.commit(ours)
    before = store.commit(commit.parents[0]).tree if commit.parents else None
    is_equal = all(
        content_at(store, commit.tree, path) == new for path, new in edit.changed.items()
    )
    changed_paths = {path for path, *_ in differences(store, before, commit.tree)}
    shares_a_file = not changed_paths.isdisjoint(edit.changed) if changed_paths else is_equal
    is_same_version = commit.parents == (edit.onto,)
    if shares_a_file and is_equal and (is_same_version or edit.onto is None):
        return ours
    if shares_a_file and not is_same_version:
        return None
    raise Refused(
        f"this request has already saved other files, in {first_attempt.short()}",
        python="if this is a new edit, give it a new `request`",
    )
