"""`pyvcs token`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyvcs.cli.format.json import Shape
from pyvcs.cli.format.text import when_text
from pyvcs.cli.parser.command import argument, command, number, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.objects.errors import Usage

if TYPE_CHECKING:
    from pyvcs.server.tokens import Token


@command("token add")
@argument("name")
@option("--see", multiple=True, metavar="PATTERN", help="Branches that it may read (default: all).")
@option(
    "--move",
    multiple=True,
    metavar="PATTERN",
    help="Branches that it may change (default: those of --see).",
)
@option("--read-only", is_flag=True, help="The token can't change anything.")
@option("--days", type=number(1, 36_500), help="Days until the token expires.")
def add(
    session: Session,
    name: str,
    see: tuple[str, ...],
    move: tuple[str, ...],
    read_only: bool,
    days: int | None,
) -> None:
    """Create a token, and print its secret once.

    Patterns work as for file names, but `*` also matches slashes: `topic/*`. Write tags as
    `tag:NAME`.

    \b
    Example:
      pyvcs token add laptop --see '*' --move 'topic/*' --days 90
    """
    from pyvcs.server.tokens import TokenStore
    from pyvcs.sync.protocol.permissions import EVERYTHING, Rights

    if read_only and move:
        raise Usage("use either --read-only or --move")
    repository = session.repository
    # Whoever may change a branch can also see it, so the default must not be all of them.
    rights = Rights(see or EVERYTHING, () if read_only else move or see or EVERYTHING)
    now_ms = repository.now_ms()
    _, secret = TokenStore(repository.backend).add(
        name,
        rights,
        now_ms=now_ms,
        expires_ms=None if days is None else now_ms + days * 86_400_000,
    )
    write(secret)
    info("Copy the secret now: pyvcs doesn't show it again. On the client, set PYVCS_TOKEN to it,")
    info("or run `pyvcs config remote.NAME.token TOKEN`.")


@command("token revoke")
@argument("name")
def revoke(session: Session, name: str) -> None:
    """Revoke a token: new requests with it are refused."""
    from pyvcs.server.tokens import TokenStore

    TokenStore(session.repository.backend).revoke(name)


@command("token", [add, revoke])
@option("--json", "as_json", is_flag=True, help="Print the tokens as JSON.")
def token(session: Session, as_json: bool) -> None:
    """Create, list and revoke tokens for `pyvcs serve --http`.

    The list doesn't show their secrets.

    \b
    Example:
      pyvcs token
    """
    from pyvcs.server.tokens import TokenStore

    tokens = TokenStore(session.repository.backend).all()
    if as_json:
        write_json([_shape(token) for token in tokens])
        return
    for token in tokens:
        moves = " ".join(token.rights.move) or "nothing"
        until = "" if token.expires_ms is None else f"\tuntil {when_text(token.expires_ms)}"
        write(f"{token.name}\tsees {' '.join(token.rights.see)}\tmoves {moves}{until}")


def _shape(token: Token) -> Shape:
    return {
        "name": token.name,
        "see": list(token.rights.see),
        "move": list(token.rights.move),
        "created": token.created_ms,
        "expires": token.expires_ms,
    }
