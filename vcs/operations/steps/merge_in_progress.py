"""Manage a merge, cherry-pick, revert or rebase that is waiting for you to resolve a conflict.

Idea.        The result is stored as a *draft*: a commit, on no branch, with the conflicts. The
             draft is checked out, so `status`, `diff`, `resolve` and `restore` see only your
             resolution. Your commit replaces the draft, as `--amend` would.
             `Refs.merging` is the only record. As a part of the refs, it changes atomically with
             the files, and `undo` restores it.
Invariant.   Your branch moves only at the end, to a commit without new conflicts. Until then,
             `Transaction` refuses to move HEAD for any other command.

    begin            checks out a draft
    replace_draft    replaces the draft with the commit that resolves its conflicts
    skip             drops the conflicting commit of a cherry-pick, revert or rebase
    finished         moves the branch, once all commits are applied
    abort            returns to the state before the command began
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pyvcs.conflicts.open_conflicts import (
    command_to_resolve,
    conflicts_without_pointers,
    open_conflicts,
    side_options,
    still_has_markers,
)
from pyvcs.conflicts.stop import new_conflicts
from pyvcs.errors import Refused, WouldOverwrite
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences
from pyvcs.operations.steps.heads import with_heads
from pyvcs.paths.path_text import some_in_quotes
from pyvcs.queries.taken_changes import taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.operation_log import OperationKind
from pyvcs.refs.ref import Held, Merging, Position, Refs, Verb
from pyvcs.refs.ref_codec import decode_merging, decode_position
from pyvcs.refs.stage import staged_files
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction, transaction
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES
from pyvcs.worktree.held_files import WorktreeBase, base_file, still_held
from pyvcs.worktree.marked_files import file_has_markers
from pyvcs.worktree.update.plan_checkout import changes_in_the_way
lazy from pyvcs.conflicts.ours.note_sides import note_merge
lazy from pyvcs.conflicts.ours.our_side import whose_versions

_UNDO = "`pyvcs undo` brings them back"


def begin(
    replica: Replica,
    tx: Transaction,
    merging: Merging,
    command: str,
    *,
    ours: Oid,
    theirs: Collection[Oid],
) -> None:
    """Pause a merge at a conflict, and check out its draft: the commit with the conflicts.

    `ours` and `theirs` are the conflicting commits. `command` is the text for the operation log.

    Raises WouldOverwrite if the draft, or a commit still to be applied, touches a file with
    uncommitted changes: they would get mixed up with the resolution, and an abort would discard
    them. Raises Refused in a bare repository.
    """
    assert merging.draft is not None
    if not replica.has_worktree:
        paths = sorted({conflict.path for conflict in new_conflicts(replica, merging.draft)})
        raise Refused(
            f"the {merging.command} has a conflict in {some_in_quotes(paths)}",
            hint="this repository has no working tree, so do that in a clone",
        )
    position = tx.refs.position
    scan = WorktreeScan(replica, position.commit)
    touched = _changed_paths(replica, position.commit, merging.draft)
    held = still_held(replica.store, WorktreeBase(position.commit, tx.refs.held), merging.draft)
    touched |= _paths_to_resolve(replica, merging.draft, held)
    touched.update(filter(parse_conflict_name, scan.changes))
    if scan.changes:
        touched.update(_paths_of_picks(replica, merging.todo[1:]))  # The first is the draft.
    if in_the_way := sorted(touched.intersection(scan.changes)):
        raise changes_in_the_way(scan.worktree, scan.cache, in_the_way)
    refs = replace(tx.refs, merging=replace(merging, edited=edited_paths(replica, scan)))
    tx.move_head(refs, Position(position.branch, merging.draft), command)
    note_merge(replica, ours=ours, theirs=theirs, before=ours, after=merging.draft)


def check_nothing_edited(replica: Replica) -> None:
    """Raise WouldOverwrite if a rebase, or a pull with --autostash, would pause beside your edits.

    git would have put them out of reach, so people run `add .` or `commit -a` there.
    """
    refs = replica.refs
    if refs.merging is None and replica.has_worktree:  # Later edits were made for the rebase.
        changes = taken_changes(replica, WorktreeScan(replica, refs.position.commit)).changes
        if edited := sorted(change.path for change in changes if change.before):
            raise WouldOverwrite(
                "this has to stop halfway, where uncommitted changes could get into a commit:"
                f" {some_in_quotes(edited)}",
                hint="commit or stash them, and try again; `pyvcs stash pop` brings them back",
            )


def edited_paths(replica: Replica, scan: WorktreeScan) -> frozenset[bytes]:
    """Return the paths with uncommitted changes, so that a merge can omit them from its commit."""
    changes, skipped, _ = taken_changes(replica, scan)
    return frozenset(change.path for change in changes).union(skipped)


def replace_draft(replica: Replica, refs: Refs, commit: Oid) -> Refs:
    """Return `refs` with the user's resolution, `commit`, in place of the conflicted draft commit.

    If `commit` is not a merge and changes nothing, it is dropped. Raises Refused if it still
    contains a conflict that the merge in progress introduced.
    """
    merging = in_progress(refs)
    if conflicts := new_conflicts(replica, commit):
        raise _still_in_conflict(replica, merging, conflicts)
    store = replica.store
    first, *others = store.commit(commit).parents
    is_empty = not others and store.commit(commit).tree == store.commit(first).tree
    return _after_draft(replica, refs, first if is_empty else commit)


def skip(replica: Replica) -> Oid:
    """Skip the conflicting commit of a cherry-pick, revert or rebase, and return its id.

    `resume` applies the remaining commits. Raises Refused if there is no conflicting commit, or if
    it is a merge, since skipping that would lose all the work of one parent.
    """
    with transaction(replica, "skip") as tx:
        merging = in_progress(tx.refs)
        parents = replica.store.commit(merging.draft).parents if merging.draft else ()
        if len(parents) == 2 and replica.store.commit(parents[1]).is_common_revert:
            parents = parents[:1]  # A second one has no work of its own; see common_revert.py.
        if len(parents) != 1:
            raise Refused(f"the {merging.command} has no commit to skip here", hint=merging.hint)
        refs = _after_draft(replica, tx.refs, parents[0])
        keys = [key for key in _declared_keys(replica) if key.head == merging.draft]
        _discard_draft(replica, tx, refs, keys, f"{merging.command} --skip")
        return merging.todo[0]


def abort(replica: Replica) -> Merging:
    """Abort the merge in progress, and return its last state. Raises Refused if there is none."""
    with transaction(replica, "abort") as tx:
        merging = in_progress(tx.refs)
        position = Position(tx.refs.position.branch, merging.before)
        refs = replace(tx.refs, position=position, merging=None)
        _discard_draft(replica, tx, refs, _declared_keys(replica), f"{merging.command} --abort")
        if merging.replaced.keys() - merging.todo:
            replica.warn(f"dropped the commits that the {merging.command} had made; {_UNDO}")
        return merging


def finished(replica: Replica, refs: Refs, commit: Oid, *, replaces: Oid | None = None) -> Refs:
    """Return the refs that end a merge or rebase, with `commit` as HEAD and on the current branch.

    A rebase passes the old tip as `replaces`, to remove it from the branch. Commits that a sync has
    added in the meantime are kept. Raises Refused if the branch would lose shared commits.
    """
    branch = refs.position.branch
    ended = replace(refs, position=Position(branch, commit), merging=None)
    if branch is None:
        return ended
    heads = refs.branch(branch).oids
    if replaces is None:
        return with_heads(replica, ended, branch, {commit, *heads})
    arrived = [head for head in heads if not replica.history.is_ancestor(head, replaces)]
    check_rewrite(replica, refs, branch, {commit, *arrived})
    if arrived and refs.merging:
        replica.warn(
            f"{branch} got new commits during the rebase; it keeps them,"
            " and also the old commits that they build on"
        )
    return with_heads(replica, ended, branch, {commit, *arrived})


def check_rewrite(replica: Replica, refs: Refs, branch: str, heads: Collection[Oid]) -> None:
    """Raise Refused if moving a branch to `heads` would drop commits that other replicas have.

    During a rebase, the error's hint explains how to abort it.
    """
    try:
        replica.shared.check_rewrite(branch, old=refs.shared(branch), new_heads=heads)
    except Refused as error:
        if refs.merging:
            error.set_hint(
                "they were shared during the rebase, so give it up with `pyvcs rebase --abort`;"
                " before that, `pyvcs branch NAME` keeps the commits that are done"
            )
        raise


def in_progress(refs: Refs) -> Merging:
    """Return the record of the merge in progress. Raises Refused if there is none."""
    if refs.merging is None:
        raise Refused("no merge is in progress", hint="`pyvcs undo` undoes the last command")
    return refs.merging


def just_finished(replica: Replica) -> str | None:
    """Return "merge", "rebase" etc. if the last operation completed such a paused command.

    Returns None after any other operation, including an abort.
    """
    refs = replica.refs
    last = next(replica.ref_store.operations(), None)
    if last is None or refs.merging is not None:
        return None
    ended = decode_merging(last.before.get("head", {}))
    if ended is None:
        return None
    is_aborted = refs.position.commit == ended.before and last.kind is not OperationKind.COMMIT
    return None if is_aborted else ended.command


def is_where_it_stopped(replica: Replica) -> bool:
    """Return whether HEAD is still the commit at which `rebase -i` paused for an `edit` step."""
    for kind, _, after in _moves_of_head(replica):
        if kind not in (OperationKind.COMMIT, OperationKind.UNDO, OperationKind.REDO):
            return after == replica.refs.position.commit
    return False


def _moves_of_head(replica: Replica) -> Iterator[tuple[OperationKind, Oid | None, Oid | None]]:
    """Yield (kind, old HEAD, new HEAD) for each step of the merge in progress, newest first."""
    for operation in replica.ref_store.operations():
        if "head" not in operation.before:
            continue
        old, new = operation.before["head"], operation.after["head"]
        if decode_merging(old) != decode_merging(new):
            yield operation.kind, decode_position(old).commit, decode_position(new).commit
        if decode_merging(old) is None:
            return


def _still_in_conflict(
    replica: Replica, merging: Merging, conflicts: Collection[OpenConflict]
) -> Refused:
    paths = sorted({conflict.path for conflict in conflicts})
    for path in paths:
        if file_has_markers(replica.worktree, path):
            return still_has_markers(path)
    left = [each for each in conflicts if each.path == paths[0]]
    versions = whose_versions(replica, left)
    sides = "; ".join(versions.values()) or "`pyvcs conflicts` shows the sides"
    command = command_to_resolve(paths[0])
    if len(left) < len(open_conflicts(replica, paths=paths[:1], with_pointers=False)):
        command += f" --id {left[0].hunk.id}"  # A side mustn't replace what you have edited.
    yours, _ = side_options(is_rebasing=merging.command == "rebase")
    return Refused(
        f"the {merging.command} still has a conflict in {some_in_quotes(paths)}",
        hint=f"{sides}; `{command} {yours}` takes yours, and `{command}` keeps the file as it is",
    )


def _after_draft(replica: Replica, refs: Refs, result: Oid) -> Refs:
    """Return the refs with HEAD at `result`, after a conflicting commit was resolved or skipped.

    If no work remains, this also ends the merge in progress and moves the branch.
    """
    merging = in_progress(refs)
    if len(merging.todo) <= 1 and not merging.verbs:
        old_tip = merging.todo[0] if merging.command == "rebase" else None
        return finished(replica, refs, result, replaces=old_tip)
    position = Position(refs.position.branch, result)
    return replace(refs, position=position, merging=after_pick(merging, result))


def after_pick(merging: Merging, result: Oid) -> Merging:
    """Advance a cherry-pick or rebase by one step, and return its new state.

    The first commit of `merging.todo` is removed from the list, and recorded as replaced by
    `result`.
    """
    source, *todo = merging.todo
    replaced = {**merging.replaced, source: result}
    after = replace(merging, draft=None, todo=tuple(todo), replaced=replaced)
    if not merging.verbs:
        return after
    verb = merging.verbs[source]
    if result != merging.onto:
        # As in git, an `edit` that has stopped at a conflict doesn't stop again.
        is_done = verb is Verb.PICK or (verb is Verb.EDIT and merging.draft is not None)
        return replace(after, onto=result, pending=None if is_done else verb)
    if not verb.folds and todo and merging.verbs[todo[0]].folds:
        # The commit was dropped. Its fixup must not go into the one below, maybe a colleague's.
        return replace(after, verbs={**merging.verbs, todo[0]: Verb.PICK})
    return after


class _DeclaredKey(NamedTuple):
    """A run of `resolve --identity`: the checked out commit, and `.pyvcs.toml` as it found it."""

    head: Oid | None
    rules_before: File | None


def _declared_keys(replica: Replica) -> list[_DeclaredKey]:
    """Return the runs of `resolve --identity` during the merge in progress, oldest first."""
    keys = []
    head = replica.refs.position.commit
    for operation in replica.ref_store.operations():
        if operation.kind is OperationKind.DECLARE and RULES_PATH in operation.files_before():
            keys.append(_DeclaredKey(head, operation.files_before()[RULES_PATH]))
        if old := operation.before.get("head"):
            head = decode_position(old).commit
            is_resumed = operation.kind in (OperationKind.UNDO, OperationKind.REDO)
            if decode_merging(old) is None and not is_resumed:
                break
    return keys[::-1]


def _discard_draft(
    replica: Replica, tx: Transaction, refs: Refs, keys: Sequence[_DeclaredKey], command: str
) -> None:
    """Abandon a conflicted merge result and check out `refs`, for `--abort` and `--skip`.

    Edits to the conflicted files are discarded with a warning, and so are the rules for `keys`.
    `undo` restores them.
    """
    before, after = tx.refs.position.commit, refs.position.commit
    draft = in_progress(tx.refs).draft
    in_conflict = _paths_to_resolve(replica, draft, tx.refs.held) if draft else set()
    # An ignored file is no change, so it stays. No conflict file was changed before `begin`.
    changes = WorktreeScan(replica, before).changes
    paths = [path for path in changes if path in in_conflict or parse_conflict_name(path)]
    held = still_held(replica.store, WorktreeBase(before, tx.refs.held), after)
    wanted = {path: base_file(replica.store, after, held, path) for path in paths}
    created = _created_meanwhile(replica)
    if keys:
        head, rules = keys[0]
        is_yours = RULES_PATH in created or rules != base_file(replica.store, head, {}, RULES_PATH)
        committed = base_file(replica.store, after, held, RULES_PATH)
        wanted.setdefault(RULES_PATH, rules if is_yours else committed)
    known = replica.planner.plan_overwrite(before, wanted).logged
    differences = commit_differences(replica.store, before, after)
    to_keep = dict.fromkeys(path for path, _, new in differences if new is None and path in created)
    on_disk = replica.planner.plan_overwrite(before, to_keep).old_files
    known = {**{path: (file, file) for path, file in on_disk.items()}, **known}
    marked = {note.after for note in CONFLICT_NOTES.read(replica.backend).marked_files}
    update = None if before == after else replica.planner.plan_undo(before, after, known=known)
    only_keys_are_staged = bool(keys) and set(staged_files(replica.store, tx.refs)) == {RULES_PATH}
    tx.commit(replace(refs, stage=None), command, update, replaces_staged=only_keys_are_staged)
    edited = [
        path
        for path, (old, new) in known.items()
        if old and old != new and old.oid not in marked and not parse_conflict_name(path)
    ]
    if edited:
        replica.warn(f"dropped your edits of {some_in_quotes(edited)}; {_UNDO}")


def _created_meanwhile(replica: Replica) -> set[bytes]:
    """Return the files that the user's own commits added during the merge or rebase in progress.

    `commit -A` may have picked up unrelated untracked files, which an abort must not delete.
    """
    created: set[bytes] = set()
    for kind, before, after in _moves_of_head(replica):
        if kind is OperationKind.COMMIT and before is not None:
            differences = commit_differences(replica.store, before, after)
            added = {path for path, old, _ in differences if old is None}
            created |= added - _paths_in_conflict(replica, before)
    return created


def _paths_to_resolve(replica: Replica, draft: Oid, held: Held) -> set[bytes]:
    """Return the paths whose edits count as a resolution, and so are discarded with the draft.

    A held file with an older conflict isn't one of them. It gets no markers, so its edits are
    ordinary work.
    """
    paths = _paths_in_conflict(replica, draft)
    if paths.isdisjoint(held):
        return paths
    new = {path for conflict in new_conflicts(replica, draft) for path in conflict.paths}
    return paths.difference(held) | new


def _paths_in_conflict(replica: Replica, commit: Oid) -> set[bytes]:
    return {path for each in conflicts_without_pointers(replica, commit) for path in each.paths}


def _paths_of_picks(replica: Replica, sources: Iterable[Oid]) -> Iterable[bytes]:
    for source in sources:
        for parent in replica.store.commit(source).parents:
            yield from _changed_paths(replica, parent, source)


def _changed_paths(replica: Replica, before: Oid | None, after: Oid) -> set[bytes]:
    return {change.path for change in commit_differences(replica.store, before, after)}
