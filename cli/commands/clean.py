"""`pyvcs clean`: remove untracked files."""

import click

from pyvcs.cli.commands.restore import print_restored
from pyvcs.cli.output import write_data
from pyvcs.cli.parser.parameters import quiet_option
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.operations.clean import clean, files_to_clean
from pyvcs.paths.path_text import path_text


@click.command("clean")
@click.argument("paths", nargs=-1, metavar="[PATH]...")
@click.option("-f", "--force", is_flag=True, help="Remove the files.")
@click.option("-n", "--dry-run", is_flag=True, help="Only list the files.")
@click.option("-d", "folders", is_flag=True, help="Include the files in untracked folders.")
@quiet_option
@click.pass_obj
def clean_command(
    session: Session, paths: tuple[str, ...], force: bool, dry_run: bool, folders: bool
) -> None:
    """Remove untracked files.

    `pyvcs undo` brings them back. Ignored files stay, and so do those that commits skip, such as
    a new secret. By default, PATH is the current folder.

    \b
    Example:
      pyvcs clean -nd
    """
    if not (force or dry_run):
        raise Usage("use -n to list the files, or -f to remove them")
    patterns = session.paths(paths or ["."])
    folders = folders or bool(paths)  # as in git
    if dry_run:
        for path in files_to_clean(session.replica, patterns, folders=folders):
            write_data(f"would remove {path_text(path)}")
    else:
        print_restored(clean(session.replica, patterns, folders=folders))
