"""`pyvcs reset`: move the current branch, or unstage files."""

import click

from pyvcs.cli.commands.checkout import names_paths
from pyvcs.cli.output import write
from pyvcs.cli.parser.parameters import CommandWithPaths, quiet_option
from pyvcs.cli.parser.revisions_and_paths import check_is_no_path, is_revision
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.operations.add import unstage
from pyvcs.operations.reset import reset_branch
from pyvcs.queries.revision import resolve_commit


@click.command("reset", cls=CommandWithPaths)
@click.argument("words", nargs=-1, metavar="[REV] [[--] PATH...]")
@click.option("--soft", is_flag=True, help="Stage what the dropped commits changed.")
@click.option("--hard", is_flag=True, help="Also reset your files, and give up a merge.")
@click.option("--mixed", is_flag=True, hidden=True)
@quiet_option
@click.pass_obj
def reset_command(
    session: Session,
    words: tuple[str, ...],
    after: list[str] | None,
    soft: bool,
    hard: bool,
    mixed: bool,
) -> None:
    """Move the current branch to another commit (by default HEAD).

    You can drop only commits that you haven't sent, including a merge. The branch keeps the commits
    that you have sent or received, and those that your files don't have yet.

    --hard also discards your edits, but keeps new files. `pyvcs undo` brings everything back. With
    PATHs, the branch doesn't move, and those files are unstaged.

    \b
    Example:
      pyvcs reset --soft HEAD~1
    """
    if [soft, mixed, hard].count(True) > 1:
        raise Usage("use only one of --soft, --mixed and --hard")
    replica = session.replica
    names_commit = bool(words) and is_revision(replica, words[0])
    if names_commit and after is None:
        check_is_no_path(session, words[0])
    precedes_first_commit = replica.refs.position.commit is None and replica.refs.stage is not None
    if names_paths(session, words, after) or (precedes_first_commit and not words):
        if soft or hard:
            raise Usage("--soft and --hard take a commit, and no paths")
        source = resolve_commit(replica, words[0]) if names_commit else None
        unstage(replica, session.paths([*(words[1:] if source else words), *(after or ())]), source)
        return
    commit = reset_branch(replica, words[0] if words else "HEAD", hard=hard, soft=soft)
    write(f"Now at {commit.short()} {replica.store.commit(commit).subject}".rstrip())
