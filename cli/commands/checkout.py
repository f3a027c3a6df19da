"""`pyvcs checkout`, which does the work of `switch` or of `restore`, as in git."""

import os
from collections.abc import Sequence
from functools import partial

import click

from pyvcs.cli.commands.restore import print_restored
from pyvcs.cli.commands.switch import switch_command
from pyvcs.cli.parser.parameters import CommandWithPaths, quiet_option
from pyvcs.cli.parser.revisions_and_paths import commit_and_paths, is_path, is_revision
from pyvcs.cli.session import Session
from pyvcs.errors import Ambiguous, Usage
from pyvcs.operations.checkout import check_out_conflicts, check_out_files, check_out_side
from pyvcs.paths.tree_paths import has_wildcards, shell_word
from pyvcs.queries.remotes import DEFAULT_REMOTE, remote_branches
from pyvcs.refs.names import branch_named
from pyvcs.replica import Replica


@click.command("checkout", cls=CommandWithPaths)
@click.argument("words", nargs=-1, metavar="[REV] [[--] PATH...]")
@click.option("-b", "create", metavar="NAME", help="Create the branch NAME at REV.")
@click.option("-B", "force_create", metavar="NAME", help="Like -b, but move NAME if it exists.")
@click.option("--detach", is_flag=True, help="Check out REV without a branch.")
@click.option("-m", "--merge", is_flag=True, help="Merge your edits, if there is no conflict.")
@click.option("--ours", "side", flag_value="ours", help="Take HEAD's version of files in conflict.")
@click.option("--theirs", "side", flag_value="theirs", help="Take their other version.")
@quiet_option
@click.pass_context
def checkout_command(
    context: click.Context,
    words: tuple[str, ...],
    after: list[str] | None,
    create: str | None,
    force_create: str | None,
    detach: bool,
    merge: bool,
    side: str | None,
) -> None:
    """Switch to a branch or commit, or restore files.

    With PATHs, this is `pyvcs restore`, but it removes no file. Otherwise it is `pyvcs switch`.

    --ours and --theirs replace the whole file. To choose a side for only the part in conflict, use
    `pyvcs resolve`. As in git, your own commit is "theirs" during a rebase. To get a file's
    conflict markers back, use -m PATH.

    \b
    Example:
      pyvcs checkout -b topic
      pyvcs checkout HEAD~1 -- settings.json
    """
    session: Session = context.obj
    switch = partial(context.invoke, switch_command, merge=merge)
    new = create or force_create
    if new or detach:
        if side or after or len(words) > 1 or (new and detach):
            raise Usage("-b, -B and --detach take one revision, and no other arguments")
        start = words[0] if words else "HEAD"
        if new:
            switch(name=new, start=start, create=True, force_create=force_create is not None)
        else:
            switch(name=start, detach=True)
    elif merge and side:
        raise Usage(f"use either --merge or --{side}")
    elif merge and names_paths(session, words, after):
        paths = session.paths([*words, *(after or ())])
        print_restored(check_out_conflicts(session.replica, paths))
    elif side:
        paths = session.paths([*words, *(after or ())])
        if not paths:
            raise Usage(f"--{side} needs a PATH", hint="`pyvcs conflicts` lists the conflicts")
        print_restored(check_out_side(session.replica, paths, theirs=side == "theirs"))
    elif names_paths(session, words, after):
        if after is None and len(words) == 1:
            _check_is_no_remote_branch(session.replica, words[0])
        commit, paths = commit_and_paths(session, words, after)
        names_commit = len(paths) < len(words) + len(after or ())
        source = commit if names_commit else None
        print_restored(check_out_files(session.replica, paths, source=source))
    elif not words:
        raise Usage("name a branch, a commit or paths", hint="`pyvcs branch` lists the branches")
    elif words[0] not in ("HEAD", "@"):  # git stays on the branch for these.
        detach = _is_commit_without_branch(session.replica, words[0])
        switch(name=words[0], detach=detach)


def names_paths(session: Session, words: Sequence[str], after: Sequence[str] | None) -> bool:
    """Return whether there are paths among the words. As in git, a single revision wins."""
    if after or len(words) > 1:
        return True
    if after is not None or not words:
        return False
    may_be_path = has_wildcards(os.fsencode(words[0])) or is_path(session, [], words[0])
    return may_be_path and not is_revision(session.replica, words[0])


def _check_is_no_remote_branch(replica: Replica, path: str) -> None:
    """Raise Ambiguous if you may have meant to switch, and not to discard the edits of a path."""
    if f"{DEFAULT_REMOTE}/{path}" in remote_branches(replica):
        word = shell_word(path)
        raise Ambiguous(
            f"{path!r} is both a branch of {DEFAULT_REMOTE} and a path",
            hint=f"write `{word} --` for the branch, or `-- {word}` for the path",
        )


def _is_commit_without_branch(replica: Replica, word: str) -> bool:
    is_branch = word in ("-", "@{-1}") or branch_named(replica.refs, word) is not None
    return not is_branch and is_revision(replica, word)
