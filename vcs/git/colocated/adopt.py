"""Adopt a git working tree: the files stay unchanged, and git and pyvcs are kept in sync."""

from __future__ import annotations

import os
from dataclasses import replace

from pyvcs.errors import Refused
from pyvcs.git.colocated.agreed_refs import NOTHING, save_agreed
from pyvcs.git.colocated.keep_in_step import exchange_refs
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.tree import display
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.refs.ref_store import LOG_KEY
from pyvcs.replica import Replica
from pyvcs.state.atomic_write import replace_file
from pyvcs.state.git_folder import GitFolder
from pyvcs.state.location import FOLDER, IN_GIT, is_repository
from pyvcs.worktree.path_text import some_of

_HOOKS = ("pre-commit", "prepare-commit-msg", "commit-msg", "post-commit")


def init_in_git(root: str) -> Replica:
    """Create a repository for a git working tree, or use the empty one that exists.

    It is in `.git`, where `git clean` doesn't remove it, unless git keeps its own data elsewhere,
    perhaps on another disk.
    """
    beside, in_git = (os.path.join(os.fsencode(root), name) for name in (FOLDER, IN_GIT))
    may_move = os.path.isdir(os.path.dirname(in_git))
    if is_repository(beside) and may_move:
        os.rename(beside, in_git)
    elif not is_repository(beside) and not is_repository(in_git):
        Replica.init(in_git if may_move else root, bare=may_move)
    return Replica.open(root, search=False)


def adopt(replica: Replica) -> tuple[str, ...]:
    """Keep a repository and git in sync from now on; return notes for the user.

    This changes no file in the working tree. The history must be imported before. Raises Refused if
    git and pyvcs see different changes in the files.
    """
    git = GitRepository(os.fsdecode(replica.worktree.root))
    if replica.location is not None and os.path.basename(replica.location.folder) == FOLDER:
        _ignore(git)
    replica.git = GitFolder.of(replica.worktree.root)
    with replica.locked("git import"):
        agreed, _ = exchange_refs(replica, NOTHING)
        _check_same_changes(replica, git)
        # The operation log starts here, because undoing the adoption would delete all branches in
        # git. Until the last step, other commands don't use the repository.
        replica.backend.delete(LOG_KEY)
        replica.ref_store.create(replace(replica.refs, operation=0, log_bytes=0))
        save_agreed(replica, agreed._replace(operation=0))
    return _hooks(git)


def _hooks(git: GitRepository) -> tuple[str, ...]:
    """Return a note about git hooks that only run for git's own commits."""
    folder = git.file("hooks")
    found = [name for name in _HOOKS if os.access(os.path.join(folder, name), os.X_OK)]
    note = f"`pyvcs commit` does not run git's hooks: {', '.join(found)}"
    return (f"{note}; if you need them, use `git commit`",) if found else ()


def _ignore(git: GitRepository) -> None:
    """Add the folder of the repository to .git/info/exclude."""
    path = git.file("info/exclude")
    line = b"/%s/\n" % FOLDER
    content = b""
    if os.path.exists(path):
        with open(path, "rb") as file:
            content = file.read()
    if line not in content.splitlines(keepends=True):
        os.makedirs(os.path.dirname(path), exist_ok=True)
        replace_file(path, content + b"\n" * (content[-1:] not in (b"", b"\n")) + line)


def _check_same_changes(replica: Replica, git: GitRepository) -> None:
    """Raise Refused if pyvcs sees changes that git doesn't, and would commit them."""
    ours = WorktreeSnapshot(replica, replica.refs.position.commit).changes
    if not ours:
        return
    rows = git.run("status", "--porcelain", "-z", "--untracked-files=all", "--no-renames")
    seen = {row[3:] for row in rows.split(b"\0")}
    if odd := [path for path in ours if path not in seen]:
        raise Refused(
            f"git changes files when it writes them to the disk, but pyvcs does not:"
            f" {some_of(list(map(display, odd)))}",
            hint="the reason is line endings, filters such as LFS, or a sparse checkout;"
            " import into a separate folder: `pyvcs git import . ../NAME`",
        )
