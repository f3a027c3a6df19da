"""`pyvcs serve` and `token`."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

import click

from pyvcs.cli.format.json import Shape
from pyvcs.cli.format.text import when_text
from pyvcs.cli.parser.completion import complete
from pyvcs.cli.parser.groups import Group
from pyvcs.cli.parser.parameters import (
    number,
    seconds,
)
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json
from pyvcs.errors import PyvcsError, Refused, Usage
from pyvcs.objects.backends.directory import write_all
from pyvcs.repository import Repository
from pyvcs.state.location import is_bucket

if TYPE_CHECKING:
    from pyvcs.server.run import Tls
    from pyvcs.server.tokens import Token


@click.command("serve")
@click.argument("directory", default=".", shell_complete=complete("folders"))
@click.option("--stdio", is_flag=True, help="Serve one client on stdin and stdout.")
@click.option("--http", metavar="HOST:PORT", help="Run an HTTP server; port 0 picks a free port.")
@click.option("--read-only", is_flag=True, help="With --stdio: refuse changes.")
@click.option("--public-read", is_flag=True, help="Allow reads without a token.")
@click.option(
    "--host",
    "hosts",
    metavar="NAME",
    multiple=True,
    help="With --public-read: a host name of this server (can be repeated).",
)
@click.option(
    "--proxy",
    "proxies",
    metavar="IP",
    multiple=True,
    help="Trust X-Forwarded-For from this proxy (can be repeated).",
)
@click.option("--tls-cert", metavar="FILE", help="The TLS certificate (PEM), for HTTPS.")
@click.option("--tls-key", metavar="FILE", help="The TLS key, if not in the same file.")
@click.option(
    "--peer",
    "peers",
    metavar="URL",
    multiple=True,
    help="Stay in sync with this replica (can be repeated).",
)
@click.option("--advertise", metavar="URL", help="The URL to tell other replicas for this server.")
@click.option(
    "--browser", metavar="DIR", help="Let browsers keep the repository offline, with these files."
)
@click.option(
    "--every",
    type=seconds,
    default=5.0,
    show_default=True,
    help="Average seconds between syncs with peers.",
)
@click.option(
    "--max-body",
    type=number(1),
    default=4096,
    show_default=True,
    help="Maximum size of a request in MiB.",
)
@click.option(
    "--max-rate",
    type=number(1),
    default=600,
    show_default=True,
    help="Maximum requests per minute from one address.",
)
@click.option(
    "--idle",
    type=seconds,
    default=30.0,
    show_default=True,
    help="Timeout for silent clients in seconds.",
)
@click.pass_obj
def serve(
    session: Session,
    directory: str,
    stdio: bool,
    http: str | None,
    read_only: bool,
    public_read: bool,
    hosts: tuple[str, ...],
    proxies: tuple[str, ...],
    tls_cert: str | None,
    tls_key: str | None,
    peers: tuple[str, ...],
    advertise: str | None,
    browser: str | None,
    every: float,
    max_body: int,
    max_rate: int,
    idle: float,
) -> None:
    """Let other replicas sync with a repository.

    With --http, pyvcs runs a server until Ctrl-C; clients need a token (`pyvcs token add`),
    unless you allow public reads. In a browser, the same URL shows the history, and people can
    edit files together. With --peer, the server also syncs with other replicas by itself, at
    random intervals. DIRECTORY may be in object storage (s3://BUCKET/PREFIX), also for several
    servers at once. `pyvcs sync ssh://HOST/PATH` runs --stdio on HOST. See docs/serving.md.

    \b
    Example:
      pyvcs serve --http 127.0.0.1:8080 --public-read /srv/notes
    """
    folder = directory if is_bucket(directory) else session.beside(directory)
    if stdio == (http is not None):
        raise Usage("use either --stdio or --http HOST:PORT")
    if http is None:
        _serve_pipe(folder, read_only=read_only)
        return
    try:
        from pyvcs.cli.service.serve_http import gossip_of, serve_http
        from pyvcs.server.limits import Limits
    except ModuleNotFoundError as error:
        hint = "install it with `pip install 'pyvcs-store[server]'`"
        raise Refused(f"the HTTP server needs {error.name}", hint=hint) from None
    limits = Limits(body_bytes=max_body * 1024**2, per_minute=max_rate, idle_seconds=idle)
    gossip = None
    if peers or advertise:
        gossip = gossip_of(folder, peers, advertise, every=every, token=session.token)
    serve_http(
        folder,
        http,
        limits=limits,
        tls=_tls(tls_cert, tls_key),
        public_read=public_read,
        names=[*map(str.lower, hosts)],
        proxies=proxies,
        gossip=gossip,
        browser=None if browser is None else session.beside(browser),
    )


def _tls(certificate: str | None, key: str | None) -> Tls | None:
    """Return the files for HTTPS. Raises Usage if there is only a key."""
    from pyvcs.server.run import Tls

    if certificate is None and key is not None:
        raise Usage("--tls-key needs --tls-cert")
    return None if certificate is None else Tls(certificate, key)


def _serve_pipe(folder: str, *, read_only: bool) -> None:
    from pyvcs.sync.protocol.messages import failure_of
    from pyvcs.sync.protocol.permissions import ALL_RIGHTS, READ_ONLY
    from pyvcs.sync.protocol.session import Role
    from pyvcs.sync.protocol.session import Session as Talk
    from pyvcs.sync.transports.pipe import serve_pipe

    incoming, outgoing = sys.stdin.fileno(), sys.stdout.fileno()
    try:
        repository = Repository.open(folder, search=False)
    except PyvcsError as error:
        write_all(outgoing, Talk(Role.SERVER).send(failure_of(error)))
        raise
    rights = READ_ONLY if read_only else ALL_RIGHTS
    serve_pipe(repository._replica, incoming, outgoing, rights=rights)


@click.group("token", cls=Group, invoke_without_command=True)
@click.option("--json", "as_json", is_flag=True, help="Print the tokens as JSON.")
@click.pass_obj
def token(session: Session, as_json: bool) -> None:
    """Create, list and revoke tokens for `pyvcs serve --http`.

    The list doesn't show their secrets.

    \b
    Example:
      pyvcs token
    """
    if click.get_current_context().invoked_subcommand:
        return
    from pyvcs.server.tokens import TokenStore

    tokens = TokenStore(session.repository._replica.backend).all()
    if as_json:
        write_json([_token_shape(token) for token in tokens])
        return
    for token in tokens:
        moves = " ".join(token.rights.move) or "nothing"
        until = "" if token.expires_ms is None else f"\tuntil {when_text(token.expires_ms)}"
        write(f"{token.name}\tsees {' '.join(token.rights.see)}\tmoves {moves}{until}")


@token.command("add")
@click.argument("name")
@click.option(
    "--see", multiple=True, metavar="PATTERN", help="Branches that it may read (default: all)."
)
@click.option(
    "--move",
    multiple=True,
    metavar="PATTERN",
    help="Branches that it may change (default: those of --see).",
)
@click.option("--read-only", is_flag=True, help="The token can't change anything.")
@click.option("--days", type=number(1, 36_500), help="Days until the token expires.")
@click.pass_obj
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
    now_ms = repository._replica.now_ms()
    _, secret = TokenStore(repository._replica.backend).add(
        name,
        rights,
        now_ms=now_ms,
        expires_ms=None if days is None else now_ms + days * 86_400_000,
    )
    write(secret)
    info("Copy the secret now: pyvcs doesn't show it again. On the client, set PYVCS_TOKEN to it,")
    info("or run `pyvcs config remote.NAME.token TOKEN`.")


@token.command("revoke")
@click.argument("name")
@click.pass_obj
def revoke(session: Session, name: str) -> None:
    """Revoke a token: new requests with it are refused."""
    from pyvcs.server.tokens import TokenStore

    TokenStore(session.repository._replica.backend).revoke(name)


def _token_shape(token: Token) -> Shape:
    return {
        "name": token.name,
        "see": list(token.rights.see),
        "move": list(token.rights.move),
        "created": token.created_ms,
        "expires": token.expires_ms,
    }
