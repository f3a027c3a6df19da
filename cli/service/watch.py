"""`pyvcs sync --watch`: keep syncing with peers until a signal arrives, and log the results."""

from __future__ import annotations

import os
import random
import signal
import threading
from functools import partial

from pyvcs.cli.exit_codes import DONE
from pyvcs.cli.hooks import around_sync
from pyvcs.cli.service.background import in_background
from pyvcs.cli.service.log import PeerLog, start_log
from pyvcs.cli.service.quiet_edits import QuietEdits
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info
from pyvcs.replica import Replica
from pyvcs.sync.gossip import Gossip, patterns_of
from pyvcs.sync.report import SyncReport
from pyvcs.sync.sync import sync


def watch_peers(
    session: Session, remote: str | None, *, every: float, commits: bool, verify: bool
) -> int:
    """Keep syncing with `remote`, or with all known peers, until SIGINT or SIGTERM.

    With `commits`, also commit edits once files stop changing. Without `verify`, skip hooks that
    can stop a commit or a sync.
    """
    location = session.repository.location
    assert location is not None
    folder = os.fsdecode(location.root or location.name)
    quiet = QuietEdits(folder, verify=verify) if commits else None

    def open_replica() -> Replica:
        if quiet is not None:
            quiet.look()
        session.keep_in_step()
        return Replica.open(folder, search=False)

    def with_hooks(replica: Replica, address: str, token: str | None) -> SyncReport:
        with around_sync(session, address, verify=verify):
            return sync(replica, address, token=token)

    is_over = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: is_over.set())
    gossip = Gossip(
        open_replica,
        random.Random(),
        every=every,
        only=() if remote is None else (remote,),
        token=session.token,
        sync=with_hooks,
    )
    patterns_of(session.repository)  # raises an error now if they are invalid
    info("watching; press Ctrl-C to stop")
    start_log()
    with in_background(partial(gossip.run, tell=PeerLog(folder).write), folder):
        is_over.wait()
    return DONE
