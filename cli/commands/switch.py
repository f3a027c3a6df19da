"""`pyvcs switch`."""

import click

from pyvcs.cli.commands.branch import current_branch
from pyvcs.cli.format.text import counted
from pyvcs.cli.output import info, write
from pyvcs.cli.parser.parameters import quiet_option
from pyvcs.cli.session import Session
from pyvcs.errors import Usage, WouldOverwrite
from pyvcs.hooks import Hooks
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import count_unreachable, switch
from pyvcs.queries.branches import head
from pyvcs.queries.revision import previous_branch
from pyvcs.replica import Replica


@click.command("switch")
@click.argument("name", required=False)
@click.argument("start", required=False)
@click.option("-c", "--create", is_flag=True, help="Create the branch NAME at START.")
@click.option("-C", "--force-create", is_flag=True, help="Like -c, but move NAME if it exists.")
@click.option("-d", "--detach", is_flag=True, help="Check out the commit NAME, without a branch.")
@click.option("-m", "--merge", is_flag=True, help="Merge your edits, if there is no conflict.")
@quiet_option
@click.pass_obj
def switch_command(
    session: Session,
    name: str | None,
    start: str | None,
    create: bool,
    force_create: bool,
    detach: bool,
    merge: bool,
) -> None:
    """Switch to another branch, and update your files.

    Your uncommitted edits are kept. If the other branch changes a file that you have edited, the
    switch fails, unless --merge can merge the two.

    The NAME `-` is the branch that you were on before. Without NAME, your files are updated to the
    tip of the current branch.

    \b
    Example:
      pyvcs switch --create topic
    """
    replica = session.replica
    create = create or force_create
    start = start or "HEAD"
    if create and detach:
        raise Usage("use either --create or --detach")
    if start != "HEAD" and not create:
        raise Usage("use START only with --create")
    before = head(replica)
    if name is None or name in ("-", "@{-1}"):
        branch = current_branch(replica) if name is None else previous_branch(replica)
        name = branch if create else f"refs/heads/{branch}"  # a tag may have the same name
    try:
        with Hooks(replica).after_move("post-checkout"):
            oid = switch(
                replica,
                name,
                create=create,
                reset=force_create,
                detach=detach,
                start=start,
                merge=merge,
            )
    except WouldOverwrite as error:
        if merge:
            error.set_hint(f"they conflict with {name}; {error.hint}")
        else:
            error.set_hint(f"{error.hint}; or use --merge to take your edits along")
        raise
    at_commit = "" if oid is None else f" at {oid.short()}"
    if detach:
        write(f"Detached{at_commit}")
    else:
        write(f"On branch {head(replica).branch}{at_commit}")
    if before.branch is None and before.commit is not None:
        _warn_if_unreachable(replica, before.commit)


def _warn_if_unreachable(replica: Replica, commit: Oid) -> None:
    """Say how to keep the commit that you have just left, if it is on no branch."""
    count = count_unreachable(replica, commit)
    if count:
        info(
            f"hint: you leave {counted(count, 'commit')} on no branch;"
            f" `pyvcs branch NAME {commit.short()}` keeps it"
        )
