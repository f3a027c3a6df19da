"""`pyvcs add`: stage changes for the next commit."""

from collections.abc import Callable
from functools import partial

import click

from pyvcs.cli.parser.parameters import pointers_option
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.operations.add import add
from pyvcs.operations.steps.recording import Contents
from pyvcs.worktree.changes import ChangedFile
lazy from pyvcs.cli.commands.resolve import print_resolved
lazy from pyvcs.cli.dialogs.choose_changes import choose_changes
lazy from pyvcs.operations.take_values import chosen_values


@click.command("add")
@click.argument("paths", nargs=-1, metavar="[PATH]...")
@click.option("-A", "--all", "everything", is_flag=True, help="Without PATH, add all files.")
@click.option("-u", "--update", is_flag=True, help="Like -A, but leave out new files.")
@click.option("-p", "--patch", is_flag=True, help="Ask about each change: lines, or JSON values.")
@click.option("-f", "--force", is_flag=True, help="Include files that are ignored or look private.")
@pointers_option
@click.pass_obj
def add_command(
    session: Session,
    paths: tuple[str, ...],
    everything: bool,
    update: bool,
    patch: bool,
    force: bool,
    pointers: tuple[str, ...],
) -> None:
    """Stage changes for the next commit, as in git.

    `pyvcs commit` records what you have staged, and `pyvcs commit -A` everything. Adding a file in
    conflict marks it as resolved. If a watcher holds a PATH back, this lets it send that PATH.

    \b
    Example:
      pyvcs add settings.json
      pyvcs add stock.csv --pointer '/*/price'
    """
    if not (paths or everything or update or patch):
        raise Usage("name a PATH, or use -A")
    if patch and pointers:
        raise Usage("use either --patch or --pointer")
    choose: Callable[[list[ChangedFile]], Contents] | None = None
    if patch:
        choose = partial(choose_changes, session.replica)
    if pointers:
        choose = partial(chosen_values, session.replica, session.paths(paths), pointers)
    resolved = add(
        session.replica,
        session.paths(paths) or [b""],
        new_files=not (update or patch),
        force=force,
        choose=choose,
        only_values=bool(pointers),
    )
    if resolved:
        print_resolved(session.replica, resolved, as_json=False)
