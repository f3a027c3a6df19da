"""`pyvcs ls-files`: list the tracked files."""

import click

from pyvcs.cli.format.json import path_shape
from pyvcs.cli.output import write_data, write_json, write_pieces
from pyvcs.cli.session import Session
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.paths.path_text import from_here, path_text
from pyvcs.queries.pathspec import parse_pathspec


@click.command("ls-files")
@click.argument("paths", nargs=-1, metavar="[PATH]...")
@click.option("-z", "nul", is_flag=True, help="End paths with NUL, and quote nothing.")
@click.option("--json", "as_json", is_flag=True, help="Print the paths as JSON.")
@click.pass_obj
def ls_files_command(session: Session, paths: tuple[str, ...], nul: bool, as_json: bool) -> None:
    """List the files that are committed or staged.

    PATH can be a pattern. By default, it is the current folder.

    \b
    Example:
      pyvcs ls-files '*.json'
    """
    pathspec = parse_pathspec(session.replica, session.paths(paths or ["."]))
    files = commit_differences(session.replica.store, None, session.replica.refs.index)
    found = sorted(file.path for file in files if pathspec.selects(file.path))
    if as_json:
        write_json([{"path": path_shape(path)} for path in found])
    elif nul:
        write_pieces(from_here(path) + b"\0" for path in found)
    else:
        for path in found:
            write_data(path_text(path))
