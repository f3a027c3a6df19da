"""Open the git repository that an export writes to.

Git runs the hooks of that repository, and the programs in its settings. So no commit may be able to
change these, or to lead the export to another repository. `safe.directory` lifts both limits.
"""

from __future__ import annotations

import os

from pyvcs.errors import Refused
from pyvcs.ext.git.run_git import GitRepository, git_worktree
from pyvcs.state.trust import REPOSITORY_FOLDERS, is_listed, trust_command, upwards


def open_target(path: str) -> GitRepository:
    """Open the repository at a path. If the folder is missing or empty, create a bare one.

    Raises Refused if a commit could have changed the repository, or the way to it.
    """
    _check_links(path)
    if not os.path.isdir(path) or not os.listdir(path):
        _check_git_folder(path)  # before it is created
    target = GitRepository.init(path)
    # A linked working tree takes its hooks and settings from the common folder.
    common = os.fsdecode(target.run("rev-parse", "--git-common-dir").removesuffix(b"\n"))
    common = os.path.realpath(os.path.join(target.folder, common))
    _check_git_folder(common)
    if not os.path.realpath(target.folder).startswith(common + os.sep):
        _check_git_folder(target.folder)
    return target


def _check_git_folder(folder: str) -> None:
    top = _worktree_around(os.fsencode(folder))
    if top is not None and not is_listed(folder, os.environ):
        raise Refused(
            f"can't export to {folder}: it is in the working tree {os.fsdecode(top)},"
            " where a commit could add hooks to it",
            hint="export to a folder outside, or if you trust everyone who commits there,"
            f" run `{trust_command(folder, os.environ)}`",
        )


def _check_links(path: str) -> None:
    link = _link_in_worktree(os.fsencode(path))
    if link is not None and not is_listed(path, os.environ):
        raise Refused(
            f"can't export to {path}: a commit could have brought the symlink {os.fsdecode(link)}",
            hint=f"if you mean {os.path.realpath(path)}, export to that path,"
            f" or run `{trust_command(path, os.environ)}`",
        )


def _link_in_worktree(path: bytes) -> bytes | None:
    """Return a symlink that is on the way to a path and lies in a working tree, or None."""
    for step in upwards(os.path.join(os.getcwdb(), path)):
        if not os.path.islink(step) or not os.path.exists(step):  # A loop doesn't "exist".
            continue
        folder = os.path.dirname(step)
        if _worktree_around(folder) is not None:
            return step
        if link := _link_in_worktree(os.path.join(folder, os.readlink(step))):
            return link
    return None


def _worktree_around(folder: bytes) -> bytes | None:
    """Return the top of the working tree whose commits can write into a folder, or None."""
    for above in upwards(os.path.realpath(folder)):
        if os.path.basename(above) in REPOSITORY_FOLDERS:
            return None  # No commit reaches into `.git`.
        if _has_checkout(above):
            return above
    return None


def _has_checkout(folder: bytes) -> bool:
    """Return whether a folder is the top of a working tree.

    It isn't if its file `.git` names a bare repository, as is common with `git worktree`.
    """
    names = [name for name in REPOSITORY_FOLDERS if os.path.lexists(os.path.join(folder, name))]
    if names == [b".git"] and os.path.isfile(os.path.join(folder, b".git")):
        return git_worktree(os.fsdecode(folder)) is not None
    return bool(names)
