"""`pyvcs describe`: name a commit after the latest tag."""

import click

from pyvcs.cli.output import write_data
from pyvcs.cli.parser.parameters import git_defaults
from pyvcs.cli.session import Session
from pyvcs.operations.tag import describe


@click.command("describe")
@click.argument("revision", default="HEAD")
@click.option("--always", is_flag=True, help="Without a tag, print the short id.")
@git_defaults("--tags")
@click.pass_obj
def describe_command(session: Session, revision: str, always: bool) -> None:
    """Name a commit after the latest tag before it.

    v1.0-3-g3f2a9c000000 is the third commit after v1.0; the digits after g are its id. A commit
    with a tag has the name of the tag.

    \b
    Example:
      pyvcs describe main
    """
    write_data(describe(session.replica, revision, always=always))
