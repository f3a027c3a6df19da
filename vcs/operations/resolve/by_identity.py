"""Declare the field that identifies the records in conflict, and merge them again by it.

Idea.        Taking the base or a side of each conflict gives three versions of the working file.
             They need no history, so this also works in a rebase, and after later edits.
Invariant.   A rule is only written if it resolves a conflict, or would have made one smaller.
Not handled. Storing that smaller conflict. A whole list stays in conflict if one value in it does.
"""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.arguments import FilePath
from pyvcs.conflicts.choose_sides import choose_sides
from pyvcs.conflicts.local_markers import markers_lifted
from pyvcs.conflicts.new_identity import Declared, list_pointers, rules_in_conflict, with_identity
from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.plan_resolutions import close_hunks, plan_resolutions
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.conflicts.removed_markers import edited_conflicts
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.driver import merge_versions
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.objects.store.tree_files import content_at
from pyvcs.operations.resolve.in_worktree import select_conflicts
from pyvcs.refs.stage import with_staged
from pyvcs.replica import Replica

_MERGE_AGAIN = "to get smaller conflicts, abort the merge, commit .pyvcs.toml, and merge again"


def resolve_by_identity(replica: Replica, *paths: FilePath, key: Sequence[str]) -> list[Declared]:
    """Resolve the conflicts at `paths` that the fields in `key` avoid, and stage their rules.

    Returns the outcome for each file. Your other edits of `.pyvcs.toml` are kept, and not staged.
    """
    with replica.transaction("resolve") as tx:
        conflicts = select_conflicts(replica, paths, None)
        if open_conflicts(replica, paths=[RULES_PATH]):
            raise rules_in_conflict()
        files, staged = PlannedFiles(replica), PlannedFiles(replica)
        in_conflict = sorted({conflict.path for conflict in conflicts})
        edited = edited_conflicts(replica, in_conflict)
        with markers_lifted(files, conflicts) as lifted:
            by_hand = {*edited, *lifted.by_hand}
            untouched = [conflict for conflict in conflicts if conflict not in by_hand]
            outcomes = [
                _plan_file(files, path, [each for each in untouched if each.path == path], key)
                for path in in_conflict
            ]
        store, index = replica.store, tx.refs.index
        rules = content_at(store, store.commit(index).tree, RULES_PATH) if index else None
        for outcome in outcomes:
            if outcome.pointers:
                rules = with_identity(rules, outcome.path, outcome.pointers, key)
                staged.write(RULES_PATH, rules)
        tx.commit(with_staged(store, tx.refs, staged.changes), "resolve", files.plan_update())
    return outcomes


def _plan_file(
    files: PlannedFiles, path: bytes, conflicts: list[OpenConflict], key: Sequence[str]
) -> Declared:
    lists = {each: found for each in conflicts if (found := _lists_of(each, key))}
    pointers = sorted(set().union(*lists.values()))
    rules_file = with_identity(files.read(RULES_PATH), path, pointers, key)
    rules = rules_for_path(read_rules(rules_file), path)
    group = list(lists)
    merged = _merge_again(files, group, rules)
    if merged and not merged.is_clean and not merged.note:
        if any(_is_split(conflict, merged) for conflict in group):
            files.write(RULES_PATH, rules_file)
            return Declared(path, pointers, len(conflicts), _MERGE_AGAIN)
        group = [conflict for conflict in group if not _remains(conflict, merged)]
        merged = _merge_again(files, group, rules)
    if not (merged and merged.is_clean):
        return Declared(path, [], len(conflicts), merged.note if merged else "")
    files.write(path, merged.content)
    files.write(RULES_PATH, rules_file)
    close_hunks(files, group)
    return Declared(path, pointers, len(conflicts) - len(group))


def _lists_of(conflict: OpenConflict, key: Sequence[str]) -> list[str]:
    has_content = conflict.form in (ConflictForm.VALUES, ConflictForm.LINES)
    if not has_content or len(conflict.hunk.sides) != 2 or conflict.kind is ConflictKind.ORDER:
        return []
    base = None if conflict.pointer is None else decode_value(conflict.hunk.base)
    return list_pointers(conflict.path, [FileConflict(conflict.kind, conflict.pointer, base)], key)


def _merge_again(
    files: PlannedFiles, group: list[OpenConflict], rules: FileRules
) -> MergedFile | None:
    """Merge the sides of some conflicts of one file. Return None if they don't fit it any more."""
    if not group:
        return None
    path, versions = group[0].path, []
    sides = (choose_sides(files.replica, group, number, files.commit)[0] for number in (1, 2))
    for chosen in ({conflict: conflict.hunk.base for conflict in group}, *sides):
        trial = PlannedFiles(files.replica)
        trial.changes.update(files.changes)
        if len(plan_resolutions(trial, chosen)) < len(group):
            return None
        versions.append(trial.read(path) or b"")
    base, ours, theirs = versions
    return merge_versions(path, base=base, ours=ours, theirs=theirs, rules=rules)


def _is_split(conflict: OpenConflict, merged: MergedFile) -> bool:
    """Return whether the conflict about a whole list has become conflicts about its records."""
    if conflict.pointer is None or not isinstance(decode_value(conflict.hunk.base), list):
        return False
    pointers = {left.pointer for left in merged.conflicts if left.kind is not ConflictKind.ORDER}
    return conflict.pointer not in pointers and _remains(conflict, merged)


def _remains(conflict: OpenConflict, merged: MergedFile) -> bool:
    """Return whether the new merge still has a conflict inside of an old one."""
    if conflict.pointer is not None:
        inside = f"{conflict.pointer}/"
        return any(f"{left.pointer}/".startswith(inside) for left in merged.conflicts)
    blocks = (part for part in merged.text if not isinstance(part, bytes))
    sides = (side for block in blocks for side in (block.base, *block.sides) if side)
    rows = {row.rstrip(b"\r\n") for side in sides for row in side.lines}
    hunk = conflict.hunk
    return any(rows.intersection(text.splitlines()) for text in (hunk.base, *hunk.contents))
