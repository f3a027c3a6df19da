"""`pyvcs git import` and `export`: the history of git repositories."""

from __future__ import annotations

import os

import click

from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write, write_notes
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.parameters import unrelated_option
from pyvcs.cli.session import Session
from pyvcs.ext.git.exchange import export_history, import_from_git, import_history
from pyvcs.ext.git.import_git import Imported
from pyvcs.ext.git.run_git import git_worktree, is_address

chosen_branches = click.option(
    "--branch",
    "branches",
    multiple=True,
    metavar="NAME",
    help="Only this branch (can be repeated).",
    shell_complete=complete("branches"),
)


@click.command("import")
@click.argument("source")
@click.argument("directory", required=False, shell_complete=complete("folders"))
@chosen_branches
@unrelated_option("Import")
@click.pass_obj
def import_command(
    session: Session,
    source: str,
    directory: str | None,
    branches: tuple[str, ...],
    allow_unrelated: bool,
) -> None:
    """Import a git repository, with its full history.

    SOURCE is a folder, or a URL that git understands. For a folder whose name looks like
    HOST:PATH, write ./HOST:PATH. DIRECTORY is the repository to import into (by default the
    current one), and is created if necessary.

    Import again to get new commits. Commits get the same ids on every machine, so people who
    import the same history can sync. You can also use git's commit ids.

    \b
    Example:
      pyvcs git import ../project project
    """
    address = _import_source(session, source)
    folder = _import_target(session, directory)
    if folder is None:
        _report(
            import_history(
                session.replica, address, branches=branches, allow_unrelated=allow_unrelated
            )
        )
        return
    _report(
        import_from_git(
            address,
            folder,
            branches=branches,
            allow_unrelated=allow_unrelated,
            progress=session.progress,
        )
    )


def _import_source(session: Session, source: str) -> str:
    """Return the location of a git repository: a folder, or a URL as typed."""
    if is_address(source):
        return source
    folder = os.path.abspath(session.resolve_path(source))
    return folder if os.path.isdir(folder) else source


def _import_target(session: Session, directory: str | None) -> str | None:
    """Return the folder to import into, or None for the repository of the session."""
    if directory is not None:
        return session.resolve_destination(directory)
    if session.has_repository():
        return None
    return git_worktree(session.folder)  # the import refuses this one, and suggests another


def _report(imported: Imported) -> None:
    if imported.behind:
        info(imported.behind.explain("hint: your files were not updated"))
    commits = counted(imported.commits, "commit")
    branches, tags = len(imported.branches), len(imported.tags)
    write(f"imported {commits}, {counted(branches, 'branch')}, {counted(tags, 'tag')}")
    write_notes(imported.notes)


@click.command("export")
@click.argument("directory", shell_complete=complete("folders"))
@chosen_branches
@click.pass_obj
def export_command(session: Session, directory: str, branches: tuple[str, ...]) -> None:
    """Export branches and tags to a git repository.

    DIRECTORY is created if necessary. Imported commits get their original git ids back. An
    automatic merge is exported as a merge commit, the same from every repository.
    Export again to add new commits.

    A new or bare repository must be outside of any working tree, unless safe.directory lists it.
    """
    destination = session.resolve_destination(directory)
    exported = export_history(session.replica, destination, branches=branches)
    write(f"exported {counted(exported.commits, 'commit')}, {counted(len(exported.refs), 'ref')}")
    write_notes(exported.notes)
