"""Run an HTTP server until Ctrl-C, and sync with peers."""

from __future__ import annotations

import logging
import random
import threading
from collections.abc import Collection, Iterable
from functools import partial

from pyvcs.cli.service.background import PeerLog, in_background, start_log
from pyvcs.cli.terminal.output import flush, info, write
from pyvcs.server.document_app import DocumentApp
from pyvcs.server.limits import Limits
from pyvcs.server.page_files import PageFiles
from pyvcs.server.run import Tls, is_loopback, listen, prepare, run, url_of
from pyvcs.server.sync_app import SyncApp
from pyvcs.server.tokens import has_tokens
from pyvcs.sync.gossip import EVERY_SECONDS, Gossip, patterns_of
from pyvcs.sync.open_replica import open_replica
from pyvcs.sync.peers import add_peer

_log = logging.getLogger(__name__)


def serve_http(
    folder: str,
    address: str,
    *,
    limits: Limits,
    tls: Tls | None,
    public_read: bool,
    names: Collection[str],
    proxies: Collection[str],
    gossip: Gossip | None,
    browser: str | None,
) -> None:
    """Serve a repository until a signal arrives. `names` are host names, `proxies` IP addresses.

    `browser` is the folder that `make browser` built.
    """
    replica = open_replica(folder)
    files = PageFiles(browser)
    with listen(address) as listening:
        if not public_read and not has_tokens(replica):
            info("note: nobody can sync yet; create a token with `pyvcs token add NAME`")
        if tls is None and not is_loopback(listening):
            info("note: the connection is not encrypted; use --tls-cert, or a proxy")
        sync = SyncApp(folder, limits=limits, public_read=public_read, names=names)
        app = DocumentApp(sync, files)
        server = prepare(app, limits=limits, tls=tls, proxies=proxies)
        log = PeerLog(folder)
        work = partial(_look_around, log)
        if gossip is not None:
            work = partial(gossip.run, tell=log.write)
        url = url_of(listening, tls)
        write(url)
        flush()
        start_log()
        _log.info(f"serving {folder} at {url}")
        with in_background(work, folder):
            run(server, listening)
        _log.info("stopped")


def _look_around(log: PeerLog, stop: threading.Event) -> None:
    """Log what begins to wait for a person, on a server that calls no peers."""
    while not stop.wait(EVERY_SECONDS):
        log.write(None)


def gossip_of(
    folder: str, peers: Iterable[str], advertise: str | None, *, every: float, token: str | None
) -> Gossip:
    """Add the peers and the server's own address to the list, and return who syncs with them."""
    replica = open_replica(folder)
    patterns_of(replica)  # raises an error now if they are invalid
    own = [] if advertise is None else [advertise]
    for address in (*peers, *own):
        add_peer(replica, address)
    opened = partial(open_replica, folder)
    return Gossip(opened, random.Random(), every=every, own=own, token=token)
