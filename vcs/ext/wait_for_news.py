"""Answer the request `News` of `pyvcs serve --stdio`: sleep until the repository changes.

File events only say when to look. The last look, at the end of the time, finds what they missed.
"""

from __future__ import annotations

import os
import time
from contextlib import ExitStack
from threading import Event

from blake3 import blake3
from watchdog import events
from watchdog.observers import Observer

from pyvcs.errors import Refused
from pyvcs.find_replica import open_replica
from pyvcs.replica import Replica
from pyvcs.state.location import REFS_KEY
from pyvcs.sync.peer.peers import PEERS_KEY
from pyvcs.sync.protocol.messages import MAX_WAIT_SECONDS, News
from pyvcs.sync.protocol.ref_digest import digest_of, named_refs
from pyvcs.sync.transfer.merge_refs import offered_refs
from pyvcs.worktree.mounts import mounts_of

NEWS_KEYS = (REFS_KEY, PEERS_KEY)
"""The files of a repository whose change is a reason to sync. They are replaced by a rename."""


class _Changes(events.FileSystemEventHandler):
    def __init__(self) -> None:
        self.seen = Event()

    def on_any_event(self, event: events.FileSystemEvent) -> None:
        if os.path.basename(event.dest_path or event.src_path) in NEWS_KEYS:
            self.seen.set()


def wait_for_news(address: str, last: News, seconds: float = MAX_WAIT_SECONDS) -> News:
    """Return the mark of a repository once it differs from `last`, or after `seconds`.

    Raises Refused or OSError if there are no file events, so that the client keeps asking.
    """
    directory = open_replica(address).directory
    if directory is None or any(mount.is_shared for mount in mounts_of(directory)):
        raise Refused("other machines can change this repository unnoticed", hint="")
    changes, observer = _Changes(), Observer()
    kinds = [events.FileMovedEvent, events.FileCreatedEvent]
    # A pack moves into a subfolder. If that looks like a move away, all events are 0.5 s late.
    observer.schedule(changes, directory, recursive=True, event_filter=kinds)
    deadline = time.monotonic() + seconds
    with ExitStack() as stack:
        observer.start()
        stack.callback(observer.stop)
        # It is opened anew each time, because another repository may have taken its place.
        while (news := _mark(open_replica(address))) == last and time.monotonic() < deadline:
            changes.seen.wait(deadline - time.monotonic())
            changes.seen.clear()
    return news


def _mark(replica: Replica) -> News:
    """Hash what a sync would tell, so that work on a private branch changes nothing."""
    refs = digest_of(named_refs(offered_refs(replica)), 1).root
    return News(blake3(refs + (replica.backend.read(PEERS_KEY) or b"")).digest())
