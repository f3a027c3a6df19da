"""Hold the new files of a watched folder while an ignore file is not in force.

A person sees what a commit takes, and can undo it before sending it. A watcher sends it at once.
It can't know what the rules were meant to cover, so all new files below that ignore file wait.
So do the edits that it has skipped because of a rule.

A full disk, a crash or a mistyped `>` empties a file. So an ignore file that has become empty is
not in force either, and waits itself. One that was always empty, or has only comments, is fine.
"""

import os
from collections.abc import Iterator

from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.paths.tree_paths import base_name, folder_of, is_within
from pyvcs.queries.taken_changes import Review
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.worktree.changes import edited_paths, new_files
from pyvcs.worktree.ignore_rules import IGNORE_FILES, has_rules, local_excludes, read_rules
from pyvcs.worktree.skipped import HOW_TO_SHARE_ANYWAY, Hold, Notes, SkipReason
from pyvcs.worktree.unusable_ignore_files import (
    IgnoreProblem,
    ignore_files_above,
    is_home_without_rules,
    problem_of,
)

_HOME_IGNORE_FILE = b".pyvcsignore"


def unguarded_files(review: Review) -> Iterator[Hold]:
    """Hold what is below each ignore file that is not in force, and say what is wrong with it."""
    scan = review.scan
    # If a sync has brought the problem, the scan has already skipped the files that it uncovered.
    skipped = scan.worktree.skipped
    uncovered = [path for path in skipped if skipped[path] is SkipReason.FORMERLY_IGNORED]
    changes = scan.changes.values()
    private_edits = scan.skips.record.locations.inodes.keys() & edited_paths(scan.cache, changes)
    new = sorted([*new_files(scan.cache, changes), *uncovered, *private_edits])
    recorded = scan.skips.record.notes.rule_files
    blank = {path for path in recorded if not scan.is_committed(path) and _is_blank(scan, path)}
    at_work = {rule.source for rule in scan.skips.rules.values()}
    notes = Notes(rule_files={path for path in at_work | blank if not scan.is_committed(path)})
    yield Hold(SkipReason.BROKEN_RULES, (), notes=notes, outdated=Notes(rule_files=recorded))
    emptied = sorted(blank.union(_emptied_ignore_files(scan)))
    problems = dict.fromkeys(emptied, IgnoreProblem.EMPTIED)
    if new:
        problems |= _problems(scan, ignore_files_above(new))
    # For these, the ignore file is the better explanation.
    vague = SkipReason.FORMERLY_IGNORED, SkipReason.BROKEN_RULES
    for path, problem in problems.items():
        folder = b"" if os.path.isabs(path) else folder_of(path)
        files = {file for file in new if is_within(file, folder)}
        if path in emptied and path in scan.changes:
            files.add(path)
        held = [file for file in files if file in review.taken or review.skipped.get(file) in vague]
        advice = f"{problem.sentence(path)}; {HOW_TO_SHARE_ANYWAY}"
        yield Hold(SkipReason.BROKEN_RULES, held, advice=advice)


def _emptied_ignore_files(scan: WorktreeScan) -> Iterator[bytes]:
    """Yield the committed ignore files that had rules, and are blank now."""
    for path, change in scan.changes.items():
        before = change.before if base_name(path) in IGNORE_FILES else None
        if before and _is_blank(scan, path) and has_rules(scan.store.blob(before.oid)):
            yield path


def _is_blank(scan: WorktreeScan, path: bytes) -> bool:
    if os.path.isabs(path):
        content = local_excludes(scan.worktree).get(path) if os.path.exists(path) else None
    else:
        content = read_rules(scan.worktree, path)
    return content is not None and not content.strip()


def _problems(scan: WorktreeScan, ignore_files: list[bytes]) -> dict[bytes, IgnoreProblem]:
    worktree = scan.worktree
    conflicts = conflicts_in_worktree(scan, with_pointers=False)
    in_conflict = {path for conflict in conflicts for path in conflict.paths}
    problems = {}
    for path in ignore_files:
        if path in in_conflict:
            problems[path] = IgnoreProblem.CONFLICT
        elif problem := problem_of(worktree, path):
            problems[path] = problem
    if is_home_without_rules(worktree.root):
        problems.setdefault(_HOME_IGNORE_FILE, IgnoreProblem.MISSING)
    return problems
