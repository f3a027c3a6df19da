"""Wait until a repository or a plain folder on this machine changes.

Idea.        File events only say when to look. Without them, we look once a second, which costs
             little: Linux gives each account only 128 instances of inotify, and a hub over ssh has
             a process for each client. The look at the end of a wait finds what events have missed.
"""

import os
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from threading import Event

from blake3 import blake3
from watchdog import events
from watchdog.observers import Observer

from pyvcs.errors import CannotWait, ConnectionLost
from pyvcs.find_replica import open_replica
from pyvcs.operations.remotes.other_machines import SUMMARY_KEYS, note_summaries, summaries_to_send
from pyvcs.replica import Replica
from pyvcs.state.location import FOLDER, FORMAT_KEY, REFS_KEY, RepositoryLocation
from pyvcs.state.remote import LocalPath, parse_remote
from pyvcs.sync.peer.peers import PEERS_KEY
from pyvcs.sync.protocol.messages import MAX_WAIT_SECONDS, News
from pyvcs.sync.protocol.ref_digest import digest_of, named_refs
from pyvcs.sync.storage.segment import SEGMENTS
from pyvcs.sync.transfer.merge_refs import offered_refs
from pyvcs.worktree.mounts import mounts_of

NEWS_KEYS = (REFS_KEY, PEERS_KEY)
"""The files of a repository whose change is a reason to sync. They are replaced by a rename."""

LOOK_SECONDS = 1.0
"""How often to look at a folder that has no file events."""


def mark_of(replica: Replica, *, with_peers: bool = True) -> bytes:
    """Hash what a sync would tell, so that work on a private branch changes nothing."""
    refs = digest_of(named_refs(offered_refs(replica)), 1).root
    peers = replica.backend.read(PEERS_KEY) if with_peers else None
    return blake3(refs + (peers or b"")).digest()


def news_of(replica: Replica, *, may_write: bool) -> News:
    """Return a server's answer. A client that may only read learns nothing of other machines."""
    summaries = summaries_to_send(replica) if may_write else b""
    return News(mark_of(replica, with_peers=may_write), blake3(summaries).digest(), summaries)


def folder_to_follow(replica: Replica) -> str:
    """Return the folder that shows each change of a repository. Raises CannotWait if none does."""
    # The folder of a bucket is only a cache.
    is_local = isinstance(parse_remote(replica.address or "."), LocalPath)
    return _local_folder(replica.directory if is_local else None)


def _local_folder(directory: str | None) -> str:
    """Return the real path of a repository's folder. Raises CannotWait unless its disk is ours."""
    folder = directory and os.path.realpath(directory)
    if not folder or any(mount.is_shared for mount in mounts_of(folder)):
        raise CannotWait("other machines can change this repository unnoticed", hint="")
    return folder


def file_versions(folder: str, names: Iterable[str] = (*NEWS_KEYS, *SUMMARY_KEYS)) -> object:
    """Return a value that changes when one of these files is replaced, without reading them."""
    versions = {}
    for name in names:
        with suppress(OSError):
            stat = os.lstat(os.path.join(folder, name))
            versions[name] = (stat.st_ino, stat.st_size, stat.st_mtime_ns)
    return versions


def folder_state(remote: LocalPath) -> object:
    """Return a value that changes when a repository or plain folder comes, goes or gets commits."""
    found: list[object] = []
    for folder in remote.address, os.path.join(remote.address, os.fsdecode(FOLDER)):
        # To open a folder makes a network disk ask its server again.
        with suppress(OSError), os.scandir(folder):
            found.append(file_versions(folder, (FORMAT_KEY, *NEWS_KEYS)))
    with suppress(OSError):  # Some disks keep no time for folders.
        found.append(set(os.listdir(os.path.join(remote.address, SEGMENTS))))
    return found


class FolderChanges(events.FileSystemEventHandler):
    """Listens to a folder until `close`. `look` returns a value that tells its states apart."""

    def __init__(self, folder: str, look: Callable[[], object]) -> None:
        self._folder, self._look = folder, look
        self._identity = os.stat(folder)
        self._seen: object = None
        self._is_closed = False
        self._may_have_changed = Event()
        self._observer = Observer()
        kinds = [events.FileMovedEvent, events.FileCreatedEvent]
        with suppress(OSError):
            # A pack moves into a subfolder. If that looks like a move away, events are 0.5 s late.
            self._observer.schedule(self, folder, recursive=True, event_filter=kinds)
            self._observer.start()

    def on_any_event(self, event: events.FileSystemEvent) -> None:  # noqa: ARG002
        """Let `wait` look at the folder."""
        self._may_have_changed.set()

    def wait(self, seconds: float = MAX_WAIT_SECONDS) -> bool:
        """Return True once the folder differs from the last call, or False after `seconds`."""
        deadline = time.monotonic() + seconds
        pause = seconds if self._has_events() else LOOK_SECONDS
        while not self._is_closed:
            before, self._seen = self._seen, self._look()
            if self._seen != before:
                return True
            remaining = deadline - time.monotonic()
            if remaining <= 0:
                break
            self._may_have_changed.wait(min(pause, remaining))
            self._may_have_changed.clear()
        return False

    def close(self) -> None:
        """Stop listening, and end a running `wait`. Any thread may call this."""
        self._is_closed = True
        self._may_have_changed.set()
        self._observer.stop()

    def _has_events(self) -> bool:
        """Return whether we listen to the folder, and not to one that it has replaced."""
        is_same = os.path.samestat(os.stat(self._folder), self._identity)
        return is_same and any(emitter.is_alive() for emitter in self._observer.emitters)


class WaitingServer:
    """Answers the requests `News` of one client over ssh. Raises like `folder_to_follow`."""

    def __init__(self, address: str, *, may_write: bool) -> None:
        self._address, self._may_write = address, may_write
        folder = folder_to_follow(open_replica(address))
        self.changes = FolderChanges(folder, partial(file_versions, folder))
        self._news = News()

    def answer(self, request: News, seconds: float = MAX_WAIT_SECONDS) -> News:
        """Return the news once they differ from those of the request, or after `seconds`."""
        deadline = time.monotonic() + seconds
        if self._may_write and request.summaries:
            note_summaries(open_replica(self._address), request.summaries)
        is_waiting = True
        while is_waiting:
            has_changed = request != self._news or self.changes.wait(deadline - time.monotonic())
            # It is opened anew each time, because another repository may have taken its place.
            self._news = news_of(open_replica(self._address), may_write=self._may_write)
            is_waiting = self._news == request and has_changed and time.monotonic() < deadline
        return self._news


class FolderLine:
    """Like `NewsLine`, for a repository or a plain folder on a disk of this machine.

    Creating it raises CannotWait for a network disk, and NotARepository if nothing is there.
    """

    def __init__(self, remote: LocalPath) -> None:
        self._remote = remote
        folder = remote.address
        if not remote.is_storage_now():
            folder = os.fsdecode(RepositoryLocation.at(folder).folder)
        self._changes = FolderChanges(_local_folder(folder), partial(folder_state, remote))

    def wait(self) -> bool:
        """Return True once it has changed since the last call, or at once in the first one.

        Returns False after about a minute, and after `close`. Raises ConnectionLost if it is gone.
        """
        try:
            return self._changes.wait()
        except OSError as error:
            raise ConnectionLost(f"{self._remote} can't be read: {error.strerror}") from None

    def close(self) -> None:
        """Stop listening, and end a running `wait`. Any thread may call this."""
        self._changes.close()
