"""`pyvcs ui`: run a server with a secret link, and open its page in a browser."""

import logging
import secrets
import tempfile
import threading
import webbrowser
from pathlib import Path

import click

from pyvcs.cli.output import flush, info, write
from pyvcs.cli.python_gc import collect_as_usual
from pyvcs.cli.reports.service_log import start_log, stop_on_signals
from pyvcs.cli.session import Session
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.serve import ClientPolicy, HttpServer

_NO_RATE_LIMIT = Limits(per_minute=10**9)
"""All users of this machine have one address, so with a limit they could lock you out."""


@click.command("ui")
@click.option("--no-browser", is_flag=True, help="Only print the link.")
@click.pass_obj
def ui_command(session: Session, no_browser: bool) -> None:
    """Look at the repository in a browser, and resolve conflicts.

    The page shows your history, branches, files and changes, until you press Ctrl-C. Only you can
    open it, because its link works only on this machine, and contains a new secret each time.

    When you save or resolve something in the page, pyvcs commits it and updates your files. Your
    uncommitted changes are kept.

    \b
    Example:
      pyvcs ui
    """
    folder = session.replica.root or session.replica.directory or session.folder
    secret = secrets.token_urlsafe()
    server = HttpServer(
        folder, "127.0.0.1:0", limits=_NO_RATE_LIMIT, clients=ClientPolicy(owner_token=secret)
    )
    url = f"{server.url}#token={secret}"  # a browser never sends what follows the #
    stop_on_signals(server)
    collect_as_usual()
    start_log()
    logging.getLogger("pyvcs.ext").setLevel(logging.ERROR)  # hides the log of requests
    write(url)
    flush()
    info("Keep this link to yourself: it lets you read and edit. Press Ctrl-C to stop.")
    with tempfile.TemporaryDirectory(prefix="pyvcs-ui-") as folder:
        if not no_browser:
            _open(url, Path(folder, "open.html"))
        server.run()


def _open(url: str, file: Path) -> None:
    """Open a URL through a file that only you can read: all users see a browser's arguments."""
    file.write_text(f'<!doctype html><meta http-equiv="refresh" content="0; url={url}">', "ascii")
    # Some browsers return only when they are closed.
    threading.Thread(target=webbrowser.open, args=[file.as_uri()], daemon=True).start()
