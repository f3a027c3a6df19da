"""`pyvcs git import` and `pull`."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Literal

from pyvcs.cli.format.text import counted, some_paths
from pyvcs.cli.parser.command import argument, command, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_notes
from pyvcs.git.colocated.adopt import adopt, init_in_git
from pyvcs.git.import_history import Imported, import_git
from pyvcs.git.mirror import fetched, opened
from pyvcs.git.run_git import worktree_of
from pyvcs.objects.errors import NotARepository, PyvcsError, Refused
from pyvcs.plumbing.check_out_clone import check_out_clone
from pyvcs.plumbing.update_worktree import update_worktree
from pyvcs.repository import Repository
from pyvcs.storage.location import FOLDER

chosen_branches = option(
    "--branch",
    "branches",
    multiple=True,
    metavar="NAME",
    help="Only this branch (can be repeated).",
    completes="branches",
)

allow_unrelated_histories = option(
    "--allow-unrelated-histories",
    "allow_unrelated",
    is_flag=True,
    help="Import even if there is no common commit.",
)


@command("git import")
@argument("source")
@argument("directory", required=False, completes="folders")
@chosen_branches
@allow_unrelated_histories
def import_(
    session: Session,
    source: str,
    directory: str | None,
    branches: tuple[str, ...],
    allow_unrelated: bool,
) -> None:
    """Import a git repository, with its full history.

    SOURCE is a folder, or a URL that git understands. DIRECTORY is the repository to import
    into (by default the current one), and is created if necessary. In a git repository,
    `pyvcs git import .` lets you use both in the same folder: each sees what the other does.
    Your files stay as they are.

    Import again to get new commits. Commits get the same ids on every machine, so people who
    import the same history can sync. You can also use git's commit ids. See
    docs/formats/git.md for details.

    \b
    Example:
      pyvcs git import ../project project
    """
    place = session.git_source(source)
    with (
        opened(place) as git,  # before creating a folder, in case the name is wrong
        _import_target(session, place, directory) as (repository, state),
        repository.ref_store.one_command(),
    ):
        imported = import_git(repository, git, branches=branches, allow_unrelated=allow_unrelated)
        if state == "adopted":
            imported = replace(imported, notes=(*imported.notes, *adopt(repository)))
        else:
            _follow(repository, is_new=state == "new")
    _report(imported)


@command("git pull")
@argument("url")
@chosen_branches
@allow_unrelated_histories
def pull(session: Session, url: str, branches: tuple[str, ...], allow_unrelated: bool) -> None:
    """Fetch from a git server, and merge."""
    repository = session.repository
    git = fetched(repository, session.git_source(url))
    with repository.ref_store.one_command():
        imported = import_git(repository, git, branches=branches, allow_unrelated=allow_unrelated)
        _follow(repository, is_new=False)
    _report(imported)


@contextmanager
def _import_target(
    session: Session, source: str, directory: str | None
) -> Iterator[tuple[Repository, Literal["old", "new", "adopted"]]]:
    """Yield the repository to import into, and how it was found.

    Without a directory, use the git working tree that the command runs in, or else the current
    repository. The kind is "new" for a new repository, "adopted" if it is in git's working tree. If
    the import fails before it stores anything, a new repository is removed again.
    """
    top = worktree_of(source)
    if directory is not None:
        folder = session.beside(directory)
    elif top is not None and _is_inside(session.folder, top):
        folder = top
    else:
        yield session.repository, "old"
        return
    is_adopted = top is not None and os.path.realpath(folder) == os.path.realpath(top)
    known = _opened(session, folder)
    if known is not None and not (is_adopted and _is_unfinished(known)):
        yield known, "old"
        return
    there = os.path.isdir(folder)
    if there and {*os.listdir(folder)} - {os.fsdecode(FOLDER)} and not is_adopted:
        raise Refused(f"{folder} is not empty", hint="import into a new folder")
    made = init_in_git(Repository, folder) if is_adopted else Repository.init(folder)
    repository = session.with_progress(made)
    try:
        yield repository, "adopted" if is_adopted else "new"
    except PyvcsError:
        is_useless = (is_adopted and known is None) or not repository.store.packs
        if repository.location is not None and is_useless:
            shutil.rmtree(repository.location.folder if there else folder)
        raise


def _opened(session: Session, folder: str) -> Repository | None:
    with suppress(NotARepository):
        return session.use(Repository.open(folder, search=False))
    return None


def _is_unfinished(repository: Repository) -> bool:
    """Return whether a repository is empty, or an import into it was interrupted."""
    location = repository.location
    return not repository.refs.tips or (location is not None and location.is_half_imported)


def _is_inside(folder: str, top: str) -> bool:
    top = os.path.realpath(top)
    return os.path.commonpath([os.path.realpath(folder), top]) == top


def _follow(repository: Repository, *, is_new: bool) -> None:
    if is_new:
        check_out_clone(repository)
        return
    in_the_way = update_worktree(repository).in_the_way
    if in_the_way:
        info(f"hint: your files were not updated, because of edits in {some_paths(in_the_way)}")


def _report(imported: Imported) -> None:
    commits = counted(imported.commits, "commit")
    branches, tags = len(imported.branches), len(imported.tags)
    write(f"imported {commits}, {counted(branches, 'branch')}, {counted(tags, 'tag')}")
    write_notes(imported.notes)
