"""`pyvcs mv`: move or rename files."""

import click

from pyvcs.cli.output import write_data
from pyvcs.cli.session import Session
from pyvcs.operations.mv import move
from pyvcs.paths.path_text import path_text


@click.command("mv")
@click.argument("sources", nargs=-1, required=True, metavar="PATH...")
@click.argument("target", metavar="TARGET")
@click.pass_obj
def mv_command(session: Session, sources: tuple[str, ...], target: str) -> None:
    """Move or rename files and folders.

    TARGET is an existing folder, or a new path; no file is overwritten. You can also move files
    with any other tool: `pyvcs commit -A` recognizes renames. `pyvcs undo` moves them back.

    \b
    Example:
      pyvcs mv menu.json menus/spring.json
    """
    for old, new in move(session.replica, session.paths(sources), session.path(target)):
        write_data(f"moved {path_text(old)} to {path_text(new)}")
