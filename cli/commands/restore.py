"""`pyvcs restore`: restore files from the staging area or a commit."""

from collections.abc import Iterable, Sequence

import click

from pyvcs.cli.format.text import counted, kept_note
from pyvcs.cli.output import info, write_data
from pyvcs.cli.parser.parameters import pointers_option, quiet_option, spelling_option
from pyvcs.cli.reports.conflicts import report_conflicts
from pyvcs.cli.session import Session
from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.errors import Usage
from pyvcs.operations.restore import Restored, restore
from pyvcs.operations.status import status
from pyvcs.operations.watched.vanished_content import vanished_content
from pyvcs.paths.path_text import path_text
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.queries.patterns import expand_tracked
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
lazy from pyvcs.operations.add import unstage
lazy from pyvcs.operations.take_values import restore_values


@click.command("restore")
@click.argument("paths", nargs=-1, metavar="PATH...")
@click.option(
    "-s",
    "--source",
    "revision",
    metavar="REV",
    help="The commit to take them from (default: as staged, or HEAD).",
)
@pointers_option
@spelling_option
@quiet_option
@click.option("-S", "--staged", is_flag=True, help="Restore what is staged, and not the files.")
@click.option("-W", "--worktree", is_flag=True, help="With --staged: restore both.")
@click.option("--vanished", is_flag=True, help="Only files that are gone or damaged.")
@click.pass_obj
def restore_command(
    session: Session,
    paths: tuple[str, ...],
    revision: str | None,
    pointers: tuple[str, ...],
    spelling: bool,
    staged: bool,
    worktree: bool,
    vanished: bool,
) -> None:
    """Restore files from the staging area or a commit.

    pyvcs saves your uncommitted edits first, and tells you how to get them back. It removes a new
    file only if you give its name, and saves that, too. During a merge, a file in conflict gets its
    markers back. A file that a commit has deleted comes back in its last version that had content.

    With --pointer, you restore only some values of a document or table, and keep your other edits.
    In a pointer, `*` stands for any row, record or key.

    With --spelling, you undo what a spreadsheet did when it saved a table, such as 7 for 007, and
    keep your edits. Without a PATH, that applies to all tables.

    \b
    Example:
      pyvcs restore --source HEAD~1 settings.json
      pyvcs restore people.csv --pointer '/*/zip'
      pyvcs restore --spelling
    """
    if not (paths or spelling):
        raise click.MissingParameter(param_type="argument", param_hint="'PATH...'")
    if spelling and (pointers or staged):
        raise Usage("--spelling doesn't work with --pointer or --staged")
    replica, selected = session.replica, session.paths(paths) if paths else [b""]
    if vanished:
        lost = vanished_content(replica, status(replica).changes).lost
        if not (selected := sorted(filter(parse_pathspec(replica, selected).selects, lost))):
            info("Nothing to restore: no file has vanished")
            return
    if pointers and staged:
        raise Usage(
            "--pointer doesn't work with --staged",
            hint="unstage the file, and stage what you want with `pyvcs add --pointer`",
        )
    if pointers or spelling:
        _restore_values(replica, selected, pointers, revision)
        return
    if staged and not worktree:
        unstage(replica, selected, resolve_commit(replica, revision) if revision else None)
        return
    if staged:
        revision = revision or "HEAD"
    source = resolve_commit(replica, revision) if revision else replica.refs.index
    selected = expand_tracked(replica, selected, source, replica.refs.index if staged else None)
    print_restored(restore(replica, selected, revision=revision, stages=staged))
    if replica.refs.merging and revision is None:
        conflicts = open_conflicts(replica, paths=selected)
        report_conflicts(replica, conflicts, commit=replica.refs.position.commit)


def print_restored(files: Iterable[Restored]) -> None:
    """Print the restored and removed files, and where their edits are saved."""
    for file in files:
        word = "removed" if file.removed else "restored"
        write_data(f"{word} {path_text(file.path)}{kept_note(file.kept)}")


def _restore_values(
    replica: Replica, paths: Sequence[bytes], pointers: Sequence[str], revision: str | None
) -> None:
    source = resolve_commit(replica, revision or replica.refs.index or "HEAD")
    files = expand_tracked(replica, paths, source, replica.refs.index)
    restored = restore_values(replica, files, pointers or None, source)
    for file, count in restored.items():
        values = counted(count, "value") if count else "the format"
        write_data(f"restored {values} in {path_text(file.path)}{kept_note(file.kept)}")
    if not restored:
        reason = "the selected values haven't changed" if pointers else "no table was respelled"
        if not (pointers or revision) and source != replica.refs.position.commit:
            reason += " since you staged it; to compare with your last commit, add `--source HEAD`"
        info(f"Nothing to restore: {reason}")
