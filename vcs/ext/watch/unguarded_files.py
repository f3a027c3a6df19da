"""Find the new files that a watcher must not commit, because an ignore file is not in force.

A person sees what a commit takes, and can undo it before sending it. A watcher sends it at once.
It can't know what the rules were meant to cover, so all new files below that ignore file wait.
"""

from __future__ import annotations

import os

from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.ext.watch.watched_folder import is_home_without_rules
from pyvcs.paths import folder_of, is_within
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.worktree.changes import new_files
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.unusable_ignore_files import IgnoreProblem, ignore_files_above, problem_of

_HOME_IGNORE_FILE = b".pyvcsignore"


def unguarded_files(scan: WorktreeScan) -> dict[str, list[bytes]]:
    """Return the new files and folders of a scan that must wait, by the sentence that says why."""
    # If a sync has brought the problem, the scan has already skipped the files that it uncovered.
    skipped = scan.worktree.skipped
    uncovered = [path for path in skipped if skipped[path] is SkipReason.FORMERLY_IGNORED]
    new = sorted([*new_files(scan.cache, scan.changes.values()), *uncovered])
    if not new:
        return {}
    return {
        problem.sentence(path): [file for file in new if is_within(file, folder_of(path))]
        for path, problem in _problems(scan, ignore_files_above(new)).items()
    }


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
    if is_home_without_rules(os.fsdecode(worktree.root)):
        problems.setdefault(_HOME_IGNORE_FILE, IgnoreProblem.MISSING)
    return problems
