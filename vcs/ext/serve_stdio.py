"""`pyvcs serve --stdio`: the other end of a sync over ssh."""

import os
import select
import sys
from collections.abc import Callable
from functools import cache
from threading import Thread

from pyvcs.arguments import FilePath, path_bytes
from pyvcs.errors import PyvcsError
from pyvcs.find_replica import open_replica
from pyvcs.objects.backends.directory import write_all
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, READ_ONLY
from pyvcs.sync.peer.transports.pipe import serve_pipe
from pyvcs.sync.protocol.messages import News, failure_of
from pyvcs.sync.protocol.session import Role, SyncSession
lazy from pyvcs.ext.wait_for_news import WaitingServer


def serve_stdio(
    path: FilePath, incoming: int, outgoing: int, *, read_only: bool = False
) -> PyvcsError | None:
    """Serve the repository at `path` to one client on two file descriptors, until it is done.

    This is what a sync over ssh runs on the other side. With `read_only`, changes are refused.
    If the repository can't be opened, this sends the error to the client, and returns it. Don't
    print it: ssh forwards stderr, so the user would read it twice.
    """
    try:
        address = os.fsdecode(path_bytes("path", path))
        replica = open_replica(address)
    except PyvcsError as error:
        write_all(outgoing, SyncSession(Role.SERVER).send(failure_of(error)))
        return error
    rights = READ_ONLY if read_only else ALL_RIGHTS

    @cache
    def waiter() -> Callable[[News], News]:
        server = WaitingServer(address, may_write=not read_only)
        Thread(target=_after_hangup, args=(incoming, server.changes.close), daemon=True).start()
        return server.answer

    serve_pipe(replica, incoming, outgoing, rights=rights, wait=lambda request: waiter()(request))
    return None


def _after_hangup(descriptor: int, end_wait: Callable[[], None]) -> None:
    """End the wait when the client has gone. On other systems, it lasts until its time is over."""
    if sys.platform == "linux":
        poll = select.poll()
        poll.register(descriptor, select.POLLRDHUP)
        poll.poll()
        end_wait()
