"""Recognize the edits of committed files that a watcher must not send.

In git, an ignore rule has no effect on a committed file, but you see what you commit. With a
watcher, people add a rule to stop the sync, and then write something private into the file.
"""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.paths.tree_paths import base_name
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.ignore_rules import IGNORE_FILES, Ignore, is_allowed_here
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.worktree import Worktree


def edited_paths(cache: StatCache, changes: Iterable[ChangedFile]) -> list[bytes]:
    """Return the edited files, and their conflict files, to which an update may move an edit."""
    return [each.path for each in changes if each.found and cache.get(subject_of(each.path))]


def is_ignored_edit(worktree: Worktree, ignore: Ignore, path: bytes) -> bool:
    """Return whether a rule covers a committed file, and no `!` in .pyvcs/exclude allows it.

    An ignore file syncs even under a rule such as `.*`, because other machines need its rules.
    """
    subject = subject_of(path)
    if base_name(subject) in IGNORE_FILES:
        return False
    return ignore.is_ignored(subject, is_dir=False) and not is_allowed_here(worktree, subject)
