"""Declare the field that identifies the rows or records in conflict, and merge them again by it."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from pyvcs.arguments import FilePath
from pyvcs.conflicts.local_markers import markers_lifted, plan_markers
from pyvcs.conflicts.merge_again import FileInConflict, MergedAgain
from pyvcs.conflicts.open_conflicts import conflicts_about, open_conflicts
from pyvcs.conflicts.ours.note_sides import note_narrowed
from pyvcs.conflicts.plan_resolutions import close_hunks
from pyvcs.conflicts.planned_files import CommittedFiles, PlannedFiles
from pyvcs.conflicts.removed_markers import edited_conflicts
from pyvcs.errors import InvalidDocument, NotFound, Refused
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile, parse_conflict_file
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.suggestions.new_identity import IdentityRule
from pyvcs.merge.tree.new_conflicts import conflict_name
from pyvcs.objects.store.tree_files import content_at
from pyvcs.operations.resolve.in_worktree import select_conflicts, with_resolutions_staged
from pyvcs.paths.path_text import in_quotes, key_text, printable
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.stage import with_staged
from pyvcs.replica import Replica
from pyvcs.transaction import transaction


@dataclass(frozen=True, slots=True)
class Declared:
    """A new `rule`, and how many conflicts its file has `left`."""

    rule: IdentityRule
    left: int


def resolve_by_identity(replica: Replica, *paths: FilePath, key: Sequence[str]) -> list[Declared]:
    """Merge the working files at `paths` again by the fields in `key`, and stage their rules.

    Returns the outcome for each file. Your other edits of `.pyvcs.toml` are kept, and not staged.
    Raises Refused if the key can't apply to one of the files. Then nothing changes.
    """
    with transaction(replica, "resolve") as tx:
        conflicts = select_conflicts(replica, paths)
        in_conflict = sorted({each.path for each in conflicts})
        if open_conflicts(replica, paths=[RULES_PATH]):
            raise rules_in_conflict()
        files, staged = PlannedFiles(replica), PlannedFiles(replica)
        outcomes = [_plan_in_worktree(files, path, key) for path in in_conflict]
        store, index = replica.store, tx.refs.index
        rules_file = content_at(store, store.commit(index).tree, RULES_PATH) if index else None
        for outcome in outcomes:
            rules_file = outcome.rule.added_to(rules_file)
            staged.write(RULES_PATH, rules_file)
        resolved = {outcome.rule.path for outcome in outcomes if not outcome.left}
        done = [each for each in conflicts if each.path in resolved]
        refs = with_resolutions_staged(replica, tx.refs, files, done)
        command = LoggedCommand("resolve", OperationKind.DECLARE)
        refs = with_staged(store, refs, staged.changes)
        # The rules that were staged before are all in the new version.
        tx.commit(refs, command, files.plan_update(), replaces_staged=True)
    return outcomes


def plan_identity(files: CommittedFiles, path: bytes, key: Sequence[str]) -> Declared:
    """Do the same for a file of a commit, without a working tree.

    Afterwards, `files.changes` has the file, its conflict files and the rules, ready to commit.
    Raises NotFound if the file has no conflict, and Refused if the key can't apply.
    """
    assert files.commit is not None
    if conflicts_about(files.replica.store, files.commit, [RULES_PATH]):
        raise rules_in_conflict()
    conflicts = conflicts_about(files.replica.store, files.commit, [path])
    if not conflicts:
        raise NotFound(f"{in_quotes(path)} has no conflict", hint="look at the conflicts again")
    again = _merge_again(files, conflicts, key)
    opened = _write(files, again)
    return Declared(again.rule, len(conflicts) - len(again.closed) + len(opened))


def _plan_in_worktree(files: PlannedFiles, path: bytes, key: Sequence[str]) -> Declared:
    replica = files.replica
    conflicts = [each for each in open_conflicts(replica, paths=[path]) if each.path == path]
    edited = edited_conflicts(replica, [path])
    with markers_lifted(files, conflicts) as lifted:
        again = _merge_again(files, conflicts, key, by_hand={*edited, *lifted.by_hand})
        close_hunks(files, lifted.by_hand)
        opened = _write(files, again)
        note_narrowed(replica, old=again.closed, new=opened)
        if lifted.marked:
            plan_markers(files, [*lifted.marked, *opened])
    kept = set(conflicts).difference(again.closed, lifted.by_hand)
    return Declared(again.rule, len(kept) + len(opened))


def _merge_again(
    files: PlannedFiles,
    conflicts: Sequence[OpenConflict],
    key: Sequence[str],
    by_hand: Collection[OpenConflict] = (),
) -> MergedAgain:
    path = conflicts[0].path
    if files.file(RULES_PATH) and files.read(RULES_PATH) is None:
        raise unfit_key(path, key, ".pyvcs.toml is ignored, or is a link")
    if (content := files.read(path)) is None:
        raise unfit_key(path, key, "the file is missing")
    try:
        return FileInConflict(files, content, conflicts, by_hand).merge_by(tuple(key))
    except InvalidDocument as error:
        raise unfit_key(path, key, error.message) from None


def _write(files: PlannedFiles, again: MergedAgain) -> list[OpenConflict]:
    """Plan the file, its conflict files and the rules. Return the new conflicts."""
    path = again.rule.path
    files.write(RULES_PATH, again.rule.added_to(files.read(RULES_PATH)))
    if again.closed:
        files.write(path, again.content)
    close_hunks(files, again.closed)
    opened = []
    for file in again.opened:
        name = conflict_name(path, file).path
        stored = files.read(name)  # All conflicts of a document share one file.
        others = parse_conflict_file(name, stored) if stored else None
        parts = (*file.parts, *(others.hunks if others else ()))
        files.write(name, ConflictFile(file.form, parts).encode())
        opened += [OpenConflict(path, name, file.form, hunk) for hunk in file.hunks]
    return opened


def unfit_key(path: bytes, key: Sequence[str], reason: str) -> Refused:
    """Return the error for a key that can't apply to a file."""
    return Refused(
        printable(f"cannot merge {in_quotes(path)} by {key_text(key)}: {reason}"),
        hint="nothing has changed; name other fields, or resolve the conflict in another way",
    )


def rules_in_conflict() -> Refused:
    """Return the error for a rules file that can't take a rule now."""
    return Refused(".pyvcs.toml has a conflict", hint="resolve that one first")
