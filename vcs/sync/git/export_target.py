"""Open a git repository on this machine as a remote, after checking that this is safe.

During a push, git runs the hooks of that repository, and the programs that its settings name. If
the repository lies inside a working tree, anyone who can commit there could add a hook. So we
refuse such a target, unless you have listed it in safe.directory. We also refuse a path that leads
through a symlink which could have come from a commit.
"""

import os

from pyvcs.errors import Refused
from pyvcs.git.run_git import GitRepository, git_worktree
from pyvcs.state.links import check_output_path, projects_around
from pyvcs.state.trust import REPOSITORY_FOLDERS, is_listed, trust_command


def open_target(path: str, *, start: str) -> GitRepository:
    """Open the repository at a path.

    Raises Refused if a commit could have changed the repository, or the way to it. The links
    that lead to the folder `start` are your own.
    """
    check_output_path(path, start=start)
    target = GitRepository.at(path)
    # A linked working tree takes its hooks and settings from the common folder.
    common = os.fsdecode(target.run("rev-parse", "--git-common-dir").removesuffix(b"\n"))
    common = os.path.realpath(os.path.join(target.folder, common))
    _check_git_folder(common)
    is_inside_common = os.path.realpath(target.folder).startswith(common + os.sep)
    if not is_inside_common:  # Then its file `commondir`, which names that folder, may be anywhere.
        _check_git_folder(target.folder)
    return target


def _check_git_folder(folder: str) -> None:
    top = next(filter(_has_checkout, projects_around(folder)), None)
    if top is not None and not is_listed(folder, os.environ):
        raise Refused(
            f"can't use {folder}: it is in the working tree {top},"
            " where a commit could add hooks to it",
            hint="use a folder outside, or if you trust everyone who commits there,"
            f" run `{trust_command(folder, os.environ)}`",
        )


def _has_checkout(top: str) -> bool:
    """Return False if its `.git` only names a bare repository, as is common with `git worktree`."""
    folder = os.fsencode(top)
    names = [name for name in REPOSITORY_FOLDERS if os.path.lexists(os.path.join(folder, name))]
    has_only_git_file = names == [b".git"] and os.path.isfile(os.path.join(top, ".git"))
    return not has_only_git_file or git_worktree(top) is not None
