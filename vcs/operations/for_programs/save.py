"""Implement `Repository.save`: commit a program's changes, and merge them with concurrent ones.

Idea.        The changes become a commit, called *our* commit, on top of the version that the
             program has read. If the branch has moved since, a second commit by the same author
             merges ours into the tip.
Invariant.   The first parent of the new tip is the old tip, so following first parents gives the
             versions that readers of the branch have seen. Our commit stays in the history, so a
             program can go on editing its own copy, and base its next save on it.
Not handled. Live documents don't use this module. Their edits become further heads of the branch
             (steps/commit_contents.py), because all servers must make the same commit for an edit,
             whatever their tips are.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace

from pyvcs.arguments import path_str
from pyvcs.errors import NothingToCommit, Refused, WouldConflict
from pyvcs.history.violations import may_refuse
from pyvcs.identity import Identity
from pyvcs.objects.commit import SAVE, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Changes, content_at, differences
from pyvcs.operations.for_programs.idempotency import RequestIndex, request_key
from pyvcs.operations.steps.claims import NO_CLAIM, Claims, can_count, has_lost_turn
from pyvcs.operations.steps.commit_contents import (
    ExtraFields,
    NewEdit,
    checked_contents,
    existing_branch,
    put_edit,
)
from pyvcs.operations.steps.heads import with_heads
from pyvcs.operations.steps.new_commit import CommitInfo, write_commit
from pyvcs.operations.steps.trial_merge import commit_trial, trial_merge
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction, transaction


@dataclass(frozen=True, slots=True)
class SavePolicy:
    """The callbacks and options that control a save. Either callback can reject it by raising.

    `resolve` receives the new commit, and returns the file changes that resolve its new conflicts.
    `check` validates the new tip before the branch moves. `has_choices` is true if the caller has
    supplied resolutions for the conflicts that made an earlier attempt fail. A save without a base
    commit may only create files, unless it `overwrites`. If it `may_repeat`, it can also list a
    file with the content that the file has already. If it `can_refuse` a result, the save
    has to see all earlier ones that can, even in a bucket.
    """

    resolve: Callable[[Oid], Changes]
    check: Callable[[Oid], None]
    has_choices: bool
    overwrites: bool
    may_repeat: bool
    can_refuse: bool


@dataclass(frozen=True, slots=True)
class SavedCommits:
    """The commits that result from a save.

    `ours` contains the files exactly as the program passed them. `merged` is the resulting tip of
    the branch, which also includes concurrent changes. `ours` is None for a retry that is based on
    a different commit than the attempt that was saved.
    """

    merged: Oid
    ours: Oid | None
    is_retry: bool = False


@dataclass(frozen=True, slots=True)
class _Request:
    """The request `id` of a save, if it has one, and what we know about its other attempts.

    `claimed` are the commits that have had its claim. All but the last are void. Those of this call
    are also in `own`.
    """

    id: str | None
    index: RequestIndex
    claimed: list[Oid] = field(default_factory=list)
    own: list[Oid] = field(default_factory=list)


def commit_save(
    replica: Replica,
    edit: NewEdit,
    policy: SavePolicy,
    *,
    request: str | None,
    index: RequestIndex,
) -> SavedCommits:
    """Commit an edit to its branch, and merge it with any commits made since `edit.onto`.

    If a save with the same `request` id has already succeeded, its result is returned instead.
    `edit.onto` defaults to the tip, and `edit.changed` may include dicts and lists, which become
    JSON. Raises the errors of `put_edit`.
    """
    claims, attempts = Claims(replica), _Request(request, index)

    def attempt() -> SavedCommits | None:
        with transaction(replica, "commit") as tx:
            return _attempt(replica, tx, edit, policy, attempts, claims)

    while (saved := claims.run(attempt)) is None:
        pass  # Only a new transaction can pull the commit that has the claim.
    return saved


def _attempt(
    replica: Replica,
    tx: Transaction,
    edit: NewEdit,
    policy: SavePolicy,
    request: _Request,
    claims: Claims,
) -> SavedCommits | None:
    """Save an edit. Return None if another machine has just claimed its request."""
    branch = existing_branch(tx.refs, edit.branch)
    tip = tx.refs.tips.get(branch)
    onto = edit.onto or tip
    author = edit.author or replica.identity()
    changed = checked_contents(replica, onto, edit.changed)
    edit = replace(edit, author=author, changed=changed)
    key = b"" if request.id is None else request_key(request.id, author)

    def retry_of(first_attempt: Oid) -> SavedCommits:
        _check_same_choices(replica, policy, first_attempt, author)
        ours = _ours_of_retry(replica, edit, first_attempt)
        return SavedCommits(first_attempt, ours, is_retry=True)

    if key and tip and (first_attempt := request.index.find(replica, tx.refs, key, branch=branch)):
        return retry_of(first_attempt)
    if tip and edit.onto is None and not policy.overwrites:
        _check_are_new(replica, tip, edit, branch=branch, may_repeat=policy.may_repeat)
    if key and tip:
        # Only a commit records the request. Without one, a retry could overwrite a later save.
        edit = replace(edit, may_change_nothing=True)
    if may_refuse(replica.store, tip):
        policy = replace(policy, can_refuse=True)
    turn = claims.of_turn(tx.refs, branch) if policy.can_refuse else NO_CLAIM
    fields = (*turn.fields, (SAVE, key))
    try:
        if tip is None or onto == tip:
            extra = fields if key else turn.fields
            ours = saved = _save_on_tip(replica, replace(edit, extra=extra), tx.refs, policy)
        else:
            ours = _write_edit(replica, edit, tx.refs)
            saved = _merge_into_tip(replica, _merge_info(edit, author, tip, ours, fields), policy)
    except NothingToCommit:
        if tip is None:
            raise
        return SavedCommits(tip, onto)

    ref = tx.refs.branch(branch)
    is_claimed = bool(request.claimed) and can_count(replica, ref, request.claimed[-1])
    if is_claimed:
        # Its machine may have died. If not, we both publish the same commit, which counts once.
        saved = request.claimed[-1]
        if tip and not replica.history.is_ancestor(tip, saved):
            saved = _merge_rival(replica, _merge_info(edit, author, tip, saved, fields), policy)
    moved = with_heads(replica, tx.refs, branch, {*ref.oids, saved})
    tx.rules.refuse(moved.tips[branch], [tip])
    policy.check(moved.tips[branch])
    if key and not is_claimed:
        request.claimed.append(replica.claim_request(key, branch, saved, void=request.claimed))
        if request.claimed[-1] != saved:
            return None
        request.own.append(saved)
    turn.take(branch, saved)
    message = edit.message.rstrip("\n")
    tx.commit(moved, LoggedCommand(f"commit {message}", OperationKind.COMMIT))
    if not is_claimed:
        return SavedCommits(moved.tips[branch], ours)
    # An attempt that has lost its turn has saved nothing, and has told nobody that it did.
    claimed = request.claimed[-1]
    is_first = policy.can_refuse and (
        claimed in request.own or has_lost_turn(replica, ref, claimed)
    )
    return replace(retry_of(saved), is_retry=not is_first)


def _check_are_new(
    replica: Replica, tip: Oid, edit: NewEdit, *, branch: str, may_repeat: bool
) -> None:
    """Raise Refused if an edit would replace or delete something that exists in `tip`.

    Only a base commit tells what a program has read. Its author doesn't, because all users of a
    backend may share one.
    """
    store, tree = replica.store, replica.store.commit(tip).tree
    for path, new in edit.changed.items():
        old = content_at(store, tree, path)
        is_repeated = may_repeat and old == new
        if old is not None and not is_repeated:
            raise Refused(
                f"{path_str(path)!r} exists, and a save without `onto` only creates files",
                python="pass the commit that you read as `onto`;"
                f' a script that is the only writer passes onto="{branch}"',
            )


def _save_on_tip(replica: Replica, edit: NewEdit, refs: Refs, policy: SavePolicy) -> Oid:
    """Store an edit that is based on the current tip, and so needs no merge. Return its commit."""
    saved = _write_edit(replica, edit, refs)
    policy.resolve(saved)  # Nothing conflicts, so this only rejects outdated resolutions.
    return saved


def _write_edit(replica: Replica, edit: NewEdit, refs: Refs) -> Oid:
    with StoreWriter(replica.store) as writer:
        commit = put_edit(replica, writer, edit, refs)
        oid = writer.put(commit)
        writer.publish()
    replica.history.graph.extend([oid], {oid: commit.facts})
    return oid


def _merge_info(
    edit: NewEdit, author: Identity, tip: Oid, ours: Oid, extra: ExtraFields
) -> CommitInfo:
    """Build the metadata of the commit that merges a saved edit into the tip.

    It reuses the edit's message and author, because the log shows the merge in place of the edit.
    """
    return CommitInfo((tip, ours), edit.message, author, time=edit.time, extra=extra)


def _merge_into_tip(replica: Replica, info: CommitInfo, policy: SavePolicy) -> Oid:
    """Merge a saved edit with the tip, let `policy` resolve conflicts, and return the commit."""
    draft = commit_trial(replica, trial_merge(replica, info.parents), info)
    resolutions = policy.resolve(draft)
    if not resolutions:
        return draft
    # Like a merge by hand, the commit replaces its draft, and so it names the resolved files.
    resolved, _ = write_commit(replica, replace(info, onto=draft), resolutions, worktree=None)
    return resolved


def _merge_rival(replica: Replica, info: CommitInfo, policy: SavePolicy) -> Oid:
    """Merge another attempt's commit with the tip. Record conflicts that our choices don't fit.

    To ask about them would get nowhere: the next attempt would meet its own conflicts first.
    """
    with suppress(WouldConflict):
        return _merge_into_tip(replica, info, policy)
    return _merge_into_tip(replica, info, replace(policy, resolve=lambda _draft: {}))


def _merges_of(replica: Replica, saved: Oid) -> list[Commit]:
    """Return the commits that merged a save, newest first. `_merge_rival` can add a second one."""
    merges = []
    while (commit := replica.store.commit(saved)).is_merged_save:
        merges.append(commit)
        saved = commit.parents[1]
    return merges


def _check_same_choices(
    replica: Replica, policy: SavePolicy, first_attempt: Oid, author: Identity
) -> None:
    """Raise Refused if a retried save resolves its conflicts differently from the first attempt."""
    merges = _merges_of(replica, first_attempt)
    if not policy.has_choices or not merges:
        return
    for saved in merges:
        info = CommitInfo(saved.parents, saved.message, author, extra=saved.save_fields)
        with suppress(WouldConflict):  # These choices answer other conflicts.
            if replica.store.commit(_merge_into_tip(replica, info, policy)).tree == saved.tree:
                return
    raise Refused(
        f"this request was already saved with other choices, in {first_attempt.short()}",
        python="if this is a new edit, give it a new `request`",
    )


def _ours_of_retry(replica: Replica, edit: NewEdit, first_attempt: Oid) -> Oid | None:
    """For a retried save, return the commit with the first attempt's files, before any merge.

    Returns None if the retry is based on a different commit, because the program has read the data
    again.

    Raises Refused if the request id was evidently reused for another edit: the contents differ
    although the base is the same, or the two edits have no file in common. If the first attempt
    changed nothing, the retry must have the same contents.
    """
    store = replica.store
    merges = _merges_of(replica, first_attempt)
    ours = merges[-1].parents[1] if merges else first_attempt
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
    is_squashed = len(commit.request_keys) > 1
    if shares_a_file and (is_squashed or not is_same_version):
        return None
    raise Refused(
        f"this request has already saved other files, in {first_attempt.short()}",
        python="if this is a new edit, give it a new `request`",
    )
