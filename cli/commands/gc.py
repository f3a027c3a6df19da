"""`pyvcs gc`: pack objects, and remove unused ones."""

import click

from pyvcs.cli.format.text import counted
from pyvcs.cli.output import write
from pyvcs.cli.parser.parameters import git_defaults, quiet_option
from pyvcs.cli.session import Session
from pyvcs.operations.gc import collect
from pyvcs.queries.dates import parse_time


@click.command("gc")
@click.option(
    "--prune",
    is_flag=False,
    flag_value="",
    metavar="[TIME]",
    help="Remove what no branch has had since TIME (default: 30 days ago), such as `now`.",
)
@quiet_option
@git_defaults("--aggressive", "--auto", "--force")
@click.pass_obj
def gc_command(session: Session, prune: str | None) -> None:
    """Pack objects into less space, and remove unused ones.

    Packing stores the versions of each file together. A large pack is rewritten only when enough
    new data has accumulated.

    Nothing is removed unless you add --prune. That forgets the operations before TIME, so you can
    no longer undo them. It then deletes the commits and saved files that only those operations
    needed. To remove content from the history of a branch, use `pyvcs filter PATH`.

    \b
    Example:
      pyvcs gc
      pyvcs gc --prune=now
    """
    replica = session.replica
    # `prune` is None without the option, and "" for the option without a TIME.
    now = replica.timestamp()
    expire = parse_time(prune, now=now, option="--prune", whole_days=True) if prune else None
    done = collect(replica, prune=prune is not None, expire=expire)
    write(
        f"{counted(done.packs_before, 'pack')} ({done.bytes_before:,} bytes) became "
        f"{counted(done.packs_after, 'pack')} ({done.bytes_after:,} bytes)"
    )
    if done.expired:
        write(f"{counted(done.expired, 'operation')} expired")
    if prune is not None:
        write(f"{counted(done.pruned, 'object')} removed")
