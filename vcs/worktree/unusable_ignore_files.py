"""Find the ignore files whose rules are not in force, so that private files may look new."""

import os
from collections.abc import Iterable
from enum import Enum
lazy from pathlib import Path

from pyvcs.arguments import FilePath
from pyvcs.merge.text.lines import is_utf8
from pyvcs.objects.kind import Mode
from pyvcs.paths.path_text import path_text
from pyvcs.paths.tree_paths import folders_above, join
from pyvcs.worktree.git_excludes import content_or_empty
from pyvcs.worktree.ignore_rules import IGNORE_FILES, has_rules, local_excludes
from pyvcs.worktree.worktree import Worktree


class IgnoreProblem(Enum):
    """Why an ignore file is not in force. The value says that, and what to do."""

    SYMLINK = "is a symlink, which pyvcs doesn't follow; replace it with a copy of its target"
    UNREADABLE = "can't be read; check its owner and permissions"
    ENCODING = "is not in UTF-8; save it in that encoding"
    CONFLICT = "has a conflict, so some of its rules may be missing; resolve it"
    EMPTIED = "has become empty; put its rules back, or delete it to share what they covered"
    MISSING = "is missing or has no rules; list in it what should sync from your home folder"

    def sentence(self, path: bytes) -> str:
        """Describe this problem of the ignore file at `path`.

        >>> IgnoreProblem.ENCODING.sentence(b".gitignore")
        '.gitignore is not in UTF-8; save it in that encoding'
        """
        return f"{path_text(path)} {self.value}"


def ignore_files_above(files: Iterable[bytes]) -> list[bytes]:
    """Return the paths of all ignore files that would apply to `files`. They need not exist."""
    folders = {folder for file in files for folder in folders_above(file)}
    return [join(folder, name) for folder in sorted(folders) for name in IGNORE_FILES]


def problem_of(worktree: Worktree, path: bytes) -> IgnoreProblem | None:
    """Return why the ignore file at `path` can't be used, or None if it can, or doesn't exist."""
    entry = worktree.look(path)
    if entry is None:
        return None
    if entry.mode is Mode.SYMLINK:
        return IgnoreProblem.SYMLINK
    try:
        content = worktree.content(entry)
    except PermissionError:
        return IgnoreProblem.UNREADABLE
    return IgnoreProblem.ENCODING if _has_rules_in_another_encoding(content) else None


def has_excludes_in_another_encoding(worktree: Worktree) -> bool:
    """Return whether one of this machine's own ignore files has rules that are not in UTF-8."""
    return any(map(_has_rules_in_another_encoding, local_excludes(worktree).values()))


def _has_rules_in_another_encoding(content: bytes) -> bool:
    """Return whether a rule can't match the name that it spells. A comment does no harm."""
    # A byte order mark wouldn't tell: Windows PowerShell's `>>` appends UTF-16 to a file in UTF-8.
    rules = (line for line in content.split(b"\n") if not line.startswith(b"#"))
    return b"\0" in content or not (is_utf8(content) or all(map(is_utf8, rules)))


def is_home_without_rules(folder: FilePath) -> bool:
    """Return whether a folder contains your home folder, and has no `.pyvcsignore` with a rule."""
    ignore_file = os.path.join(os.fsdecode(folder), ".pyvcsignore")
    return contains_home(folder) and not has_rules(content_or_empty(ignore_file))


def contains_home(folder: FilePath) -> bool:
    """Return whether a folder is your home folder, or one above it."""
    home = Path(os.path.expanduser("~"))
    return home.is_dir() and home.resolve().is_relative_to(Path(os.fsdecode(folder)).resolve())
