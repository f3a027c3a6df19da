"""Update branches that are checked out in git, together with their files."""

from __future__ import annotations

import os
from collections.abc import Mapping

from pyvcs.errors import Refused
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import GitRepository
from pyvcs.state.git_folder import HEADS


def move_checked_out(git: GitRepository, refs: Mapping[str, Sha]) -> None:
    """Fast-forward the branches in `refs` that are checked out, and keep edits.

    Raises Refused if git can't do this without losing something.
    """
    there = git.refs(HEADS)
    for name, folder in _checked_out(git).items():
        if name in refs and refs[name] != there.get(name):
            worktree = GitRepository(folder)
            code, _, errors = worktree.attempt("merge", "--ff-only", "--quiet", refs[name])
            if code:
                raise Refused(
                    f"{name.removeprefix(HEADS)} is checked out in {folder}, and can't be updated:"
                    f" {_reason(errors)}",
                    hint="commit the edits there, run `pyvcs git import`, and export again",
                )


def _reason(errors: bytes) -> str:
    """Return the files that git lists, or the first line of its message."""
    lines = errors.decode("utf-8", "replace").splitlines()
    files = [line.strip() for line in lines if line.startswith("\t")]
    return f"edits are in the way: {', '.join(files)}" if files else "".join(lines[:1])


def _checked_out(git: GitRepository) -> dict[str, str]:
    """Return the folder of the working tree for each branch that is checked out."""
    found: dict[str, str] = {}
    folder = ""
    for line in git.run("worktree", "list", "--porcelain").splitlines():
        word, _, value = os.fsdecode(line).partition(" ")
        if word == "worktree":
            folder = value
        elif word == "branch":
            found[value] = folder
    return found
