"""`pyvcs token`: who may use the HTTP server."""

import click

from pyvcs.cli.format.json import JsonObject
from pyvcs.cli.format.text import when_text
from pyvcs.cli.output import info, write_data, write_json
from pyvcs.cli.parser.groups import Group
from pyvcs.cli.parser.parameters import number
from pyvcs.cli.session import Session
from pyvcs.errors import Usage
from pyvcs.ext.server.tokens import Token, add_token, list_tokens, revoke_token
from pyvcs.replica import wall_clock_ms


@click.group("token", cls=Group, invoke_without_command=True)
@click.option("--json", "as_json", is_flag=True, help="Print the tokens as JSON.")
@click.pass_obj
def token_command(session: Session, as_json: bool) -> None:
    """Create, list and revoke tokens for `pyvcs serve --http`.

    The list doesn't show their secrets.

    \b
    Example:
      pyvcs token
    """
    if click.get_current_context().invoked_subcommand:
        return

    tokens = list_tokens(session.replica)
    if as_json:
        write_json([_token_shape(token) for token in tokens])
        return
    for token in tokens:
        patterns = " ".join(token.rights.move) or "nothing"
        write_data(f"{token.name}\twrites {patterns}{_expiry_column(token)}")


def _expiry_column(token: Token) -> str:
    if token.expires_ms is None:
        return ""
    if token.is_expired(wall_clock_ms()):
        return "\texpired"
    return f"\tuntil {when_text(token.expires_ms)}"


@token_command.command("add")
@click.argument("name")
@click.option(
    "--write",
    "patterns",
    multiple=True,
    metavar="PATTERN",
    help="Branches that it may change (default: all).",
)
@click.option("--read-only", is_flag=True, help="The token can't change anything.")
@click.option("--days", type=number(1, 36_500), help="Days until the token expires.")
@click.pass_obj
def add_command(
    session: Session,
    name: str,
    patterns: tuple[str, ...],
    read_only: bool,
    days: int | None,
) -> None:
    """Create a token, and print its secret once.

    Patterns work as for file names, but `*` also matches slashes: `topic/*`. Write tags as
    `tag:NAME`.

    \b
    Example:
      pyvcs token add laptop --write 'topic/*' --days 90
    """
    if read_only and patterns:
        raise Usage("use either --read-only or --write")
    if not patterns and not read_only:
        patterns = ("*",)
    write_data(add_token(session.replica, name, move=patterns, days=days))
    info("Copy the secret now: pyvcs doesn't show it again. On the client, set PYVCS_TOKEN to it")
    info("and PYVCS_HOST to the server's URL, or run `pyvcs config remote.NAME.token TOKEN`.")


@token_command.command("revoke")
@click.argument("name")
@click.pass_obj
def revoke_command(session: Session, name: str) -> None:
    """Revoke a token, even for pages that are open."""
    revoke_token(session.replica, name)


def _token_shape(token: Token) -> JsonObject:
    return {
        "name": token.name,
        "move": list(token.rights.move),  #: patterns of the branches and tags that it may write
        "created": token.created_ms,  #: ms
        "expires": token.expires_ms,  #: ms
    }
