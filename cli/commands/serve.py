"""`pyvcs serve`."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

from pyvcs.cli.parser.command import argument, command, number, option, seconds
from pyvcs.cli.session import Session
from pyvcs.objects.backends.directory import write_all
from pyvcs.objects.errors import PyvcsError, Refused, Usage
from pyvcs.repository import Repository
from pyvcs.storage.location import is_bucket

if TYPE_CHECKING:
    from pyvcs.server.run import Tls


@command("serve")
@argument("directory", default=".", completes="folders")
@option("--stdio", is_flag=True, help="Serve one client on stdin and stdout.")
@option("--http", metavar="HOST:PORT", help="Run an HTTP server; port 0 picks a free port.")
@option("--read-only", is_flag=True, help="With --stdio: refuse changes.")
@option("--public-read", is_flag=True, help="Allow reads without a token.")
@option(
    "--host",
    "hosts",
    metavar="NAME",
    multiple=True,
    help="With --public-read: a host name of this server (can be repeated).",
)
@option(
    "--proxy",
    "proxies",
    metavar="IP",
    multiple=True,
    help="Trust X-Forwarded-For from this proxy (can be repeated).",
)
@option("--tls-cert", metavar="FILE", help="The TLS certificate (PEM), for HTTPS.")
@option("--tls-key", metavar="FILE", help="The TLS key, if not in the same file.")
@option(
    "--peer",
    "peers",
    metavar="URL",
    multiple=True,
    help="Stay in sync with this replica (can be repeated).",
)
@option("--advertise", metavar="URL", help="The URL to tell other replicas for this server.")
@option(
    "--browser", metavar="DIR", help="Let browsers keep the repository offline, with these files."
)
@option("--every", type=seconds, default=5.0, help="Average seconds between syncs with peers.")
@option("--max-body", type=number(1), default=4096, help="Maximum size of a request in MiB.")
@option(
    "--max-rate",
    type=number(1),
    default=600,
    help="Maximum requests per minute from one address.",
)
@option("--idle", type=seconds, default=30.0, help="Timeout for silent clients in seconds.")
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
    from pyvcs.sync.protocol.permissions import ALL_RIGHTS, READ_ONLY
    from pyvcs.sync.protocol.remote_errors import failure_of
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
    serve_pipe(repository, incoming, outgoing, rights=rights)
