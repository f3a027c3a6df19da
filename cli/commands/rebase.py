"""`pyvcs rebase`: move commits onto another base, or edit them with `-i`."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

import click

from pyvcs.cli.commands._continue_abort import merging_options, run_action
from pyvcs.cli.dialogs.commit_message import reworded_message
from pyvcs.cli.dialogs.todo_list import choose_steps
from pyvcs.cli.output import write
from pyvcs.cli.parser.parameters import git_defaults, quiet_option
from pyvcs.cli.reports.pick import report_picks
from pyvcs.cli.session import Session
from pyvcs.errors import Usage, WouldOverwrite
from pyvcs.hooks import Hooks
from pyvcs.operations.branch import switch
from pyvcs.operations.rewrite.interactive import rebase_interactively
from pyvcs.operations.rewrite.rebase import rebase
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica


@click.command("rebase")
@click.argument("upstream", required=False)
@click.argument("branch", required=False)
@click.option("-i", "--interactive", is_flag=True, help="Reorder, edit, squash or drop commits.")
@click.option("--autosquash", is_flag=True, help="Add each `commit --fixup` to its commit.")
@click.option(
    "--onto",
    metavar="REV",
    help="Put the commits after UPSTREAM on REV instead.",
)
@merging_options("continue", "skip", "abort")
@click.option("--no-verify", is_flag=True, help="Skip the pre-rebase hook.")
@quiet_option
@click.option("--json", "as_json", is_flag=True, help="Print the new commits as JSON.")
@click.option("-r", "--rebase-merges", "keep_merges", is_flag=True, hidden=True)
@git_defaults("--autostash")
@click.pass_obj
def rebase_command(
    session: Session,
    upstream: str | None,
    branch: str | None,
    interactive: bool,
    autosquash: bool,
    onto: str | None,
    action: str | None,
    no_verify: bool,
    as_json: bool,
    keep_merges: bool,
) -> int:
    """Move the commits of the current branch on top of UPSTREAM.

    The commits keep their messages and authors. A commit is dropped if UPSTREAM already has its
    changes, or a version of it that you have amended. If you give a BRANCH, pyvcs switches to it
    first.

    If there is a conflict, the rebase stops with exit code 1. Resolve it and use --continue, or
    give up with --abort. A rebase that would have to stop doesn't start while you have uncommitted
    edits, so stash them first.

    With -i, you edit the list of commits first. Both -i and --autosquash leave out merges.

    \b
    Example:
      pyvcs rebase main
    """
    replica = session.replica
    if action:
        others = (upstream, interactive, autosquash, onto, no_verify, as_json)
        return run_action(replica, action, has_arguments=any(others))
    if upstream is None:
        raise Usage("name the commit to rebase onto", hint="for example, `pyvcs rebase main`")
    hooks = Hooks(replica, verify=not no_verify)
    hooks.before("pre-rebase", upstream, *([branch] if branch else []))
    old_base = resolve_commit(replica, upstream)
    onto = onto or upstream
    if branch:
        onto = str(resolve_commit(replica, onto))  # After the switch, HEAD is another commit.
    with _switched(replica, hooks, branch), hooks.after_move("post-rewrite"):
        if interactive or autosquash:
            rewritten = rebase_interactively(
                replica,
                onto,
                upstream=old_base,
                keep_merges=keep_merges,
                choose=partial(choose_steps, replica, autosquash=autosquash, edit=interactive),
                edit_message=partial(reworded_message, replica, hooks),
            )
        else:
            rewritten = rebase(replica, onto, without=[old_base])
    code = report_picks(replica, rewritten, as_json=as_json)
    if not (rewritten.created or as_json or replica.refs.merging):
        state = "Already up to date" if rewritten.tip == rewritten.before else "Now at"
        write(f"{state} {rewritten.tip.short()}")
    return code


@contextmanager
def _switched(replica: Replica, hooks: Hooks, branch: str | None) -> Iterator[None]:
    """Switch to a branch, and back if your edits are in the way: they belong where they were."""
    if not branch:
        yield
        return
    start = replica.refs.position
    with hooks.after_move("post-checkout"):
        switch(replica, branch)
    switched = replica.refs.position
    try:
        yield
    except WouldOverwrite:
        if start.commit and start != switched == replica.refs.position:
            with hooks.after_move("post-checkout"):
                switch(replica, start.branch or start.commit, detach=start.branch is None)
        raise
