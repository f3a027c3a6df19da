"""`pyvcs rm`: remove files, or stop tracking them."""

import click

from pyvcs.cli.format.text import kept_note
from pyvcs.cli.output import info, write, write_data
from pyvcs.cli.parser.parameters import quiet_option
from pyvcs.cli.reports.conflicts import merged_edits_line
from pyvcs.cli.session import Session
from pyvcs.hooks import Hooks
from pyvcs.operations.rm import must_untrack_now, remove, stage_removal, untrack
from pyvcs.paths.path_text import path_text
from pyvcs.queries.patterns import expand_tracked


@click.command("rm")
@click.argument("paths", nargs=-1, required=True, metavar="PATH...")
@click.option("-r", "recursive", is_flag=True, help="Remove folders, too.")
@click.option("-f", "--force", is_flag=True, help="Remove edited files, too; the edits are saved.")
@click.option("--cached", is_flag=True, help="Stop tracking the files, but keep them.")
@quiet_option
@click.pass_obj
def rm_command(
    session: Session, paths: tuple[str, ...], recursive: bool, force: bool, cached: bool
) -> None:
    """Remove files from the working tree.

    Files with uncommitted edits are kept, unless you use --force. You can also delete files
    with any other tool: `pyvcs commit -a` records it. `pyvcs undo` brings them back.

    With --cached, pyvcs stops tracking the files, but keeps them on this machine. To keep them on
    your other machines as well, first commit a rule that ignores them. The removal is committed at
    once if the folder is watched, or if it resolves a conflict.

    \b
    Example:
      pyvcs rm old.json
    """
    selected = expand_tracked(session.replica, session.paths(paths), session.replica.refs.index)
    if cached and not must_untrack_now(session.replica, selected):
        for path in stage_removal(session.replica, selected, recursive=recursive):
            write_data(f"the next commit stops tracking {path_text(path)}")
        return
    if cached:
        untracked = untrack(session.replica, selected, recursive=recursive)
        oid, update = untracked.commit, untracked.update
        subject = session.replica.store.commit(oid).subject
        write(f"Committed {oid.short()}: {subject}")
        if update.merged_edits:
            info(merged_edits_line(update.merged_edits, update.edit_conflict_files))
        if update.behind:
            info(update.behind.explain("hint: your files were not updated"))
        Hooks(session.replica).after("post-commit", str(oid))
        return
    done = remove(session.replica, selected, recursive=recursive, force=force)
    for file in done:
        write_data(f"removed {path_text(file.path)}{kept_note(file.kept)}")
