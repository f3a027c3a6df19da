"""`pyvcs switch`."""

from __future__ import annotations

from pyvcs.cli.format.text import counted
from pyvcs.cli.hooks import telling_of_moves
from pyvcs.cli.parser.command import argument, command, option, quiet_option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write
from pyvcs.objects.errors import Usage, WouldOverwrite
from pyvcs.plumbing.revision import previous_branch


@command("switch")
@argument("name", required=False, completes="branches")
@argument("start", required=False, completes="revisions")
@option("-c", "--create", is_flag=True, help="Create the branch NAME at START.")
@option("-C", "--force-create", is_flag=True, help="Like -c, but replace NAME if it exists.")
@option("-d", "--detach", is_flag=True, help="Check out the commit NAME, without a branch.")
@option("-m", "--merge", is_flag=True, help="Merge your edits, if there is no conflict.")
@quiet_option
def switch(
    session: Session,
    name: str | None,
    start: str | None,
    create: bool,
    force_create: bool,
    detach: bool,
    merge: bool,
) -> None:
    """Switch to another branch, and update your files.

    `-` is the branch that you were on before. Without NAME, update your files to the tip of the
    current branch, if a sync has moved it. Uncommitted edits are kept. If the switch would have
    to change files that you edited, it fails; with --merge, it merges your edits if there is no
    conflict.

    \b
    Example:
      pyvcs switch --create topic
    """
    from pyvcs.porcelain.switch import commits_left_behind, switch

    repository = session.repository
    create = create or force_create
    start = start or "HEAD"
    name = previous_branch(repository) if name in ("-", "@{-1}") else name
    if (create and detach) or (start != "HEAD" and not create):
        raise Usage("use START only with --create, and --create without --detach")
    left = repository.refs.position
    name = left.branch if name is None else name
    if name is None:
        raise Usage("you are not on a branch; name one")
    try:
        with telling_of_moves(session, "post-checkout"):
            oid = switch(
                repository,
                name,
                create=create,
                force=force_create,
                detach=detach,
                start=start,
                merge=merge,
            )
    except WouldOverwrite as error:
        if merge:
            error.hint = f"they conflict with {name}; {error.hint}"
        else:
            error.hint = f"{error.hint}; or use --merge to take your edits along"
        raise
    if detach:
        assert oid is not None
        write(f"Detached at {oid.short()}")
    else:
        write(f"On branch {name}" + ("" if oid is None else f" at {oid.short()}"))
    if left.commit is not None and (count := commits_left_behind(repository, left)):
        info(
            f"hint: you leave {counted(count, 'commit')} on no branch;"
            f" `pyvcs branch NAME {left.commit.short()}` keeps it"
        )
