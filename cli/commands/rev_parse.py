"""`pyvcs rev-parse`: print the full id of a revision."""

import os

import click

from pyvcs.cli.commands.cat import names_a_file, oid_at
from pyvcs.cli.output import write_data
from pyvcs.cli.parser.parameters import git_defaults
from pyvcs.cli.session import Session
from pyvcs.errors import RevisionUnknown, Usage
from pyvcs.objects.oid import Oid
from pyvcs.queries.id_in_git import git_id_lookup, short_shown_id
from pyvcs.queries.revision import resolve_commit, short_ref_name


@click.command("rev-parse")
@click.argument("revisions", nargs=-1, metavar="REV...")
@click.option("--git", "in_git", is_flag=True, help="Print the id that each commit has in git.")
@click.option("--short", is_flag=True, help="Print the short id that `log --oneline` shows.")
@click.option("--abbrev-ref", is_flag=True, help="Print the name of the branch or tag instead.")
@click.option("--show-toplevel", is_flag=True, help="Print the path of the working tree.")
@git_defaults("--verify")
@click.pass_obj
def rev_parse_command(
    session: Session,
    revisions: tuple[str, ...],
    in_git: bool,
    short: bool,
    abbrev_ref: bool,
    show_toplevel: bool,
) -> None:
    """Print the full id of each revision, or of a file: REV:PATH.

    \b
    Example:
      pyvcs rev-parse main HEAD~2
    """
    if show_toplevel:
        write_data(os.fsdecode(session.replica.worktree.root))
    elif not revisions:
        raise Usage("name a revision, such as HEAD")
    ids = [_id_text(session, word, in_git=in_git, short=short) for word in revisions]
    for word, id_text in zip(revisions, ids, strict=True):
        write_data(short_ref_name(session.replica, word) if abbrev_ref else id_text)


def _id_text(session: Session, word: str, *, in_git: bool, short: bool) -> str:
    oid = oid_at(session, word) if names_a_file(word) else resolve_commit(session.replica, word)
    if in_git:
        git_id = _git_id(session, word, oid)
        return git_id[: len(oid.short())] if short else git_id
    return short_shown_id(session.replica, oid) if short else str(oid)


def _git_id(session: Session, word: str, oid: Oid) -> str:
    if names_a_file(word):
        raise Usage(f"--git needs a commit, but {word!r} is a file")
    in_git = git_id_lookup(session.replica)(oid)
    if in_git is None:
        raise RevisionUnknown(
            f"{word!r} can't be converted to a git commit", hint="`pyvcs fsck` looks for damage"
        )
    return in_git
