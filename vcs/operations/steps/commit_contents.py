"""Commit file contents supplied by the caller to a branch, without using the working tree.

If an edit is based on an older commit, it becomes an additional head of the branch, as if it had
arrived through a sync. Live documents rely on this. `Repository.save` creates an explicit merge
commit instead; see for_programs/save.py.
"""

import os
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from pyvcs.arguments import path_str
from pyvcs.conflicts.stop import draft_conflicts
from pyvcs.errors import PathUnknown, PyvcsError, Refused, RevisionUnknown, Usage
from pyvcs.history.violations import may_refuse
from pyvcs.identity import Identity
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects import codec
from pyvcs.objects.commit import NONCE, Commit, Timestamp
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader, ObjectStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import File, content_at, entry_at, files_of
from pyvcs.objects.tree import is_too_deep
from pyvcs.operations.steps.claims import NO_CLAIM, Claim, Claims
from pyvcs.operations.steps.heads import with_heads
from pyvcs.operations.steps.new_commit import CommitInfo, put_commit, write_commit
from pyvcs.paths.tree_paths import display, folder_of
from pyvcs.queries.revision import is_included
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction, transaction
lazy from pyvcs.merge.documents.json_file import json_file
lazy from pyvcs.merge.json.value import Json

type ExtraFields = tuple[tuple[str, bytes], ...]
"""Additional header fields of a commit, each with its name."""


@dataclass(frozen=True, slots=True)
class NewEdit:
    """A commit to create from contents in memory.

    `changed` maps paths to their new content, or to None for a deletion. `branch` defaults to the
    current branch, and the parent, `onto`, to its tip. `CommitInfo` describes the other fields.
    `merger` gets the tip and the new commit, and may return a stored commit that contains both.
    In a bucket, the commit reaches its branch only if it wins its `claim`.
    """

    message: str
    changed: Mapping[bytes, File | bytes | None]
    onto: Oid | None = None
    author: Identity | None = None
    extra: ExtraFields = ()
    branch: str | None = None
    request_ms: int | None = None
    time: Timestamp | None = None
    may_change_nothing: bool = False
    merger: Callable[[Oid, Oid], Oid | None] | None = None
    claim: Claim = NO_CLAIM


def existing_branch(refs: Refs, branch: str | None) -> str:
    """Return `branch`, or the current branch if it is None.

    Raises RevisionUnknown if it doesn't exist. The current branch need not have commits yet.
    """
    if branch not in (None, refs.position.branch, *refs.tips):
        raise RevisionUnknown(
            f"there is no branch {branch!r}", hint="`Repository.create_branch` creates it"
        )
    return _branch_or_current(refs, branch)


def _branch_or_current(refs: Refs, branch: str | None) -> str:
    if name := branch or refs.position.branch:
        return name
    refs.check_branch_is_chosen()
    raise Usage("there is no branch to commit to", hint="switch to one first")


def commit_one(
    replica: Replica, tx: Transaction, edit: NewEdit, *, command: LoggedCommand | str = ""
) -> Oid:
    """Commit one edit in a transaction, and return its commit.

    `command` is the entry for the operation log. If it is only a text, or is left out, the edit
    is logged as a commit, by which `undo` recognizes a save.
    """
    [result] = _commit_in(replica, tx, [edit], command)
    if isinstance(result, PyvcsError):
        raise result
    return result


def commit_together(replica: Replica, edits: Sequence[NewEdit]) -> list[Oid | PyvcsError]:
    """Commit several independent edits in one transaction, merging each branch only once.

    Returns one result for each edit: its commit, or the error that prevented it.
    Raises FailedCheck, and commits none, if they break a rule such as `unique`.
    """
    claims = Claims(replica)

    def attempt() -> list[Oid | PyvcsError]:
        with transaction(replica, "commit") as tx:
            return _commit_in(replica, tx, edits, claims=claims)

    return claims.run(attempt)


def _commit_in(
    replica: Replica,
    tx: Transaction,
    edits: Sequence[NewEdit],
    command: LoggedCommand | str = "",
    claims: Claims | None = None,
) -> list[Oid | PyvcsError]:
    """Commit `edits` in the transaction `tx`. Return the commit id, or the error, for each edit."""
    results: list[Oid | PyvcsError] = []
    commits: dict[Oid, Commit] = {}
    new_heads: dict[str, list[Oid]] = {}
    refs = tx.refs
    with StoreWriter(replica.store) as writer:
        for edit in edits:
            try:
                branch = _branch_or_current(refs, edit.branch)
                commit = put_edit(replica, writer, edit, refs)
            except PyvcsError as error:
                results.append(error)
            else:
                oid = writer.put(commit)
                results.append(oid)
                commits[oid] = commit
                new_heads.setdefault(branch, []).append(oid)
        if not commits:
            return results
        writer.publish()
    replica.history.graph.extend(commits, {oid: commit.facts for oid, commit in commits.items()})
    tips = dict(refs.tips)
    for edit, own in zip(edits, results, strict=True):
        if isinstance(own, Oid):
            branch = _branch_or_current(refs, edit.branch)
            if edit.merger and (merge := edit.merger(tips[branch], own)):
                tips[branch] = merge
                new_heads[branch].append(merge)
    moved = refs
    is_checked = False  # In a live document, any value may be half typed.
    paths = {subject_of(path) for edit in edits for path in edit.changed} - {RULES_PATH}
    for branch, oids in new_heads.items():
        moved = with_heads(replica, moved, branch, {*refs.branch(branch).oids, *oids})
        tip = moved.tips[branch]
        is_live = rules_in(replica.store, replica.store.commit(tip).tree).is_live
        if not (paths and all(map(is_live, paths))):
            is_checked = True
            tx.rules.refuse(tip, [refs.tips.get(branch)])
            if claims and not replica.has_lock and may_refuse(replica.store, tip):
                turn = _take_turn(replica, claims.of_turn(refs, branch), branch, tip, edits[0])
                moved = with_heads(replica, moved, branch, [turn])
    for edit, result in zip(edits, results, strict=True):
        if isinstance(result, Oid):
            edit.claim.take(_branch_or_current(refs, edit.branch), result)
    messages = dict.fromkeys(commit.message.rstrip("\n") for commit in commits.values())
    are_live = all(commit.is_live_edit for commit in commits.values())
    if isinstance(command, str):
        command = LoggedCommand(command or f"commit {', '.join(messages)}", OperationKind.COMMIT)
    tx.commit(moved, command, in_run=are_live, on_violation=None if is_checked else "ignore")
    return results


def _take_turn(replica: Replica, turn: Claim, branch: str, tip: Oid, edit: NewEdit) -> Oid:
    """Claim a turn with an empty commit, because an edit must be the same on every server."""
    author = edit.author or replica.identity()
    info = CommitInfo((tip,), "Check the rules", author, tip, extra=turn.fields)
    commit, _ = write_commit(replica, replace(info, may_change_nothing=True), {}, worktree=None)
    turn.take(branch, commit)
    return commit


def put_edit(replica: Replica, writer: StoreWriter, edit: NewEdit, refs: Refs) -> Commit:
    """Write the files and trees of an edit to `writer`, and return its commit, not yet stored.

    Raises NothingToCommit if nothing changes, and PathUnknown if a file to delete doesn't exist.
    Raises Refused if a file would replace a folder or vice versa, unless the edit also deletes the
    old files. Raises MergeInProgress if the edit has to wait for a merge or rebase, and
    RevisionUnknown if its base is not on the branch.
    """
    store = replica.store
    branch = _branch_or_current(refs, edit.branch)
    _check_not_being_merged(replica, refs, branch, edit.changed)
    _check_in_branch(replica, refs, branch, edit.onto)
    onto = edit.onto
    # A request must give the same commit on every server, so it can't depend on our tip.
    if onto is None and edit.request_ms is None:
        onto = refs.tips.get(branch)
    parent = None if onto is None else store.commit(onto)
    files = edit.changed
    _check_paths(store, parent, edit.changed)
    info = CommitInfo(
        () if onto is None else (onto,),
        edit.message,
        edit.author or replica.identity(),
        onto,
        time=edit.time,
        extra=(*edit.extra, *edit.claim.fields),
        request_ms=edit.request_ms,
        may_change_nothing=edit.may_change_nothing,
    )
    commit, _ = put_commit(replica, writer, info, files, worktree=None)
    # Two programs that each raise a counter from 0 to 1 need different commits, or one increment is
    # lost. A repeated request, however, must give the same commit again.
    if edit.request_ms is None and _exists(store, commit):
        nonce = NONCE, os.urandom(8).hex().encode()
        info = replace(info, extra=(*info.extra, nonce))
        commit, _ = put_commit(replica, writer, info, files, worktree=None)
    return commit


def _check_not_being_merged(
    replica: Replica, refs: Refs, branch: str, paths: Collection[bytes]
) -> None:
    """Raise MergeInProgress if the branch is being rebased, or a merge has stopped at `paths`.

    A new commit would keep the commits that the rebase removes. In a merge, the user would resolve
    the conflict without seeing the edit, which would then override their choice.
    """
    if refs.merging is None or branch != refs.position.branch:
        return
    conflicts = () if refs.is_rebasing else draft_conflicts(replica)
    if refs.is_rebasing or any(path in paths for each in conflicts for path in each.paths):
        refs.check_not_merging()


def _check_in_branch(replica: Replica, refs: Refs, branch: str, onto: Oid | None) -> None:
    """Raise RevisionUnknown unless the base commit `onto` is in the history of the branch.

    Otherwise, an edit could publish a private branch, or a commit that an amend has dropped.
    """
    tip = refs.tips.get(branch)
    if onto is None or onto == tip:
        return
    if tip is None or not is_included(replica, onto, tips=[tip, *refs.branch(branch).oids]):
        raise RevisionUnknown(
            f"{onto.short()} is not in the history of {branch}",
            python="as `onto`, pass a commit that you have read from this branch",
        )


def _exists(store: ObjectStore, commit: Commit) -> bool:
    """Return whether an identical commit is already stored.

    This happens when two processes make the same edit at almost the same time.
    """
    return store.has(codec.oid_of(codec.encode(commit)))


def checked_contents(
    replica: Replica, parent: Oid | None, changed: Mapping[Any, object]
) -> dict[bytes, bytes | None]:
    """Validate the files passed to `Repository.save`, and convert them to {path: bytes or None}.

    A dict or list is serialized as JSON, in the style of the existing file in `parent`. Raises
    TypeError if a path or content has the wrong type.
    """
    contents: dict[bytes, bytes | None] = {}
    for path, content in changed.items():
        if not isinstance(content, bytes | Mapping | list | None):
            raise TypeError(
                f"files[{path!r}] must be bytes, a dict or list for JSON, or None to remove the "
                f"file, not {type(content).__name__}"
            )
        repository_path = replica.path(path, "a path in files")
        if not repository_path:
            raise Usage(f"{path!r} in files is the top folder of the repository, not a file")
        if repository_path in contents:
            raise Usage(f"{display(repository_path)} is twice in files, as different paths")
        if isinstance(content, Mapping | list):
            value = content if isinstance(content, dict | list) else dict(content)
            contents[repository_path] = _as_json(replica.store, parent, repository_path, value)
        else:
            contents[repository_path] = content
    return contents


def _as_json(store: ObjectStore, parent: Oid | None, path: bytes, value: Json) -> bytes:
    """Return a value as a JSON file, formatted like the one that it replaces."""
    old = None if parent is None else content_at(store, store.commit(parent).tree, path)
    return json_file(path, value, old)


def _check_paths(
    store: ObjectReader, parent: Commit | None, changed: Mapping[bytes, File | bytes | None]
) -> None:
    """Raise an error if a path in `changed` can't be written or deleted.

    A path to delete must be an existing file. A new path must not contain a backslash, or collide
    with a file or folder that remains.
    """
    for path, content in changed.items():
        entry = None if parent is None else entry_at(store, parent.tree, path)
        if entry is not None and entry.mode is not Mode.TREE:
            continue  # An existing file can always be changed or removed.
        if content is None and entry is None:
            raise PathUnknown(
                f"there is no file {display(path)} to remove",
                hint="`Repository.files` lists the files of a commit",
            )
        if content is None:
            raise Refused(
                f"{display(path)} is a folder",
                hint="to remove it, add each of its files with the value None;"
                f" `Repository.files(folder={path_str(path)!r})` lists them",
            )
        if entry is None and b"\\" in path:
            raise Usage(f"{display(path)} has a backslash", hint="write '/' between folders")
        # A path that is too deep is refused later. Looking at all its folders would take long.
        if parent is not None and not is_too_deep(folder_of(path)):
            _check_replaced(store, parent.tree, path, changed)


def _check_replaced(
    store: ObjectReader, tree: Oid, path: bytes, changed: Mapping[bytes, object]
) -> None:
    """Raise Refused if `path` collides with a file or folder that `changed` doesn't delete."""
    for old_file in _replaced_files(store, tree, path):
        is_removed = old_file in changed and changed[old_file] is None
        if not is_removed:
            raise Refused(
                f"{display(path)} can't be written, because {display(old_file)} is a file",
                hint="move or remove this file first;"
                " a program can add it to the files with the value None",
            )


def _replaced_files(store: ObjectReader, tree: Oid, path: bytes) -> Iterator[bytes]:
    """Yield the files that collide with a new file: for `a/b`, a file `a` or anything in `a/b/`."""
    entry = entry_at(store, tree, path)
    if entry is not None and entry.mode is Mode.TREE:
        yield from (below for below, _ in files_of(store, entry.oid, path + b"/"))
    while path := folder_of(path):
        above = entry_at(store, tree, path)
        if above is not None and above.mode is not Mode.TREE:
            yield path
