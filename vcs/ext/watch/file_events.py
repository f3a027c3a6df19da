"""Tell from file events whether a scan could find anything new, so that an idle watcher can rest.

Events are only a hint: what is committed always comes from scans. Some changes cause no event in
the working tree. Each round, and each look during a rest, compares those that are cheap to read:
the checked-out commit, this machine's ignore files, git's settings, and the mounts. A scan each
minute finds the others, such as a write through a memory map, or through a hard link elsewhere.
"""

import logging
import os
import warnings
from collections import deque
from threading import Event

from watchdog import events
from watchdog.observers import Observer

from pyvcs.operations.watched.released_paths import released_paths
from pyvcs.replica import Replica
from pyvcs.state.location import RepositoryLocation
from pyvcs.worktree.git_excludes import content_or_empty, settings_paths
from pyvcs.worktree.ignore_rules import local_excludes, worktree_ignore
from pyvcs.worktree.mounts import Mount, mounts_of
from pyvcs.worktree.stat_scan import QuietFolders
from pyvcs.worktree.worktree import Worktree

MAX_SCAN_AGE_MS = 60 * 1000

_WRITES: list[type[events.FileSystemEvent]] = [
    events.FileAttribEvent,
    events.FileCreatedEvent,
    events.FileDeletedEvent,
    events.FileModifiedEvent,
    events.FileMovedEvent,
    events.DirAttribEvent,
    events.DirCreatedEvent,
    events.DirDeletedEvent,
    events.DirMovedEvent,
    events.EventsLostEvent,
]
"""Linux also reports reads, so without this filter each scan would ask for the next one."""

_FOLDER_EVENTS = (events.DirCreatedEvent, events.DirDeletedEvent, events.DirMovedEvent)

_log = logging.getLogger(__name__)
_inotify_log = logging.getLogger("watchdog.observers.inotify")


class FileEvents(events.FileSystemEventHandler):
    """Listens to the working tree at `root`, from the first `needs_scan` until `close`.

    It sets `wake` at the first write after each scan.
    """

    def __init__(self, root: str, wake: Event | None = None) -> None:
        self._wake = wake or Event()
        self._root = os.path.realpath(root)
        self._quiet = QuietFolders()
        self._own_folder = os.fsdecode(RepositoryLocation.of_worktree(self._root).folder) + os.sep
        self._observer = Observer()
        self._written = Event()
        self._folder_events: deque[events.FileSystemEvent] = deque()
        self._has_new_folder = False
        """Whether a folder that isn't ignored was created since we began to listen."""
        self._was_written = False
        self._location: object = None
        self._scan_inputs: object = None
        self._rule_files: dict[bytes, bytes] = {}
        self._scanned_ms = 0

    @property
    def has_first_write(self) -> bool:
        """Whether a file was written after a quiet round. A busy log must not hurry every round."""
        return self._written.is_set() and not self._was_written

    def is_quiet(self, now_ms: int) -> bool:
        """Return whether the last scan is recent, and nothing hints at a change since then."""
        has_event = self._written.is_set() or self._folder_events
        if has_event or not (self._is_listening and self._is_scan_recent(now_ms)):
            return False
        try:
            return self._find_location() == self._location and self._has_same_rules()
        except OSError:
            return False

    @property
    def _is_listening(self) -> bool:
        return any(emitter.is_alive() for emitter in self._observer.emitters)

    def _is_scan_recent(self, now_ms: int) -> bool:
        return 0 <= now_ms - self._scanned_ms < MAX_SCAN_AGE_MS

    def _find_location(self) -> tuple[int, tuple[Mount, ...]]:
        """Return the inode of the root, and its mounts. No event says that a drive came or went."""
        return os.stat(self._root).st_ino, mounts_of(self._root)

    def needs_scan(self, replica: Replica) -> bool:
        """Return whether the status may have changed since the last call. If so, you must scan."""
        location = _, mounts = self._find_location()
        # After a change of location, the system still reports on the folders that were here.
        if location != self._location or self._may_miss_a_folder(replica.worktree):
            self._location = location
            self._listen(mounts)
            self._scanned_ms = -MAX_SCAN_AGE_MS  # Nobody listened for a moment.

        refs = replica.refs
        inputs = (location, refs.position, refs.held, refs.stage, released_paths(replica))
        now_ms = replica.now_ms()
        replica.quiet_folders = self._quiet
        is_written = self._written.is_set()
        # If the commit has changed, the writes may have been those of a sync.
        self._was_written = is_written and inputs == self._scan_inputs
        if not (self._is_listening and self._is_scan_recent(now_ms)):
            self._quiet.forget()
            self._scanned_ms = now_ms
        elif not is_written and inputs == self._scan_inputs and self._has_same_rules():
            return False
        self._rule_files = _rule_files(replica.worktree)
        self._written.clear()
        self._scan_inputs = inputs
        return True

    def _may_miss_a_folder(self, worktree: Worktree) -> bool:
        """Return whether to listen anew, which lists all folders, even the ignored ones.

        Watchdog can lose a folder that moves into a new one. It reports the new folder first, and
        the move as a deletion, perhaps a round later. So an ignored folder that goes may matter,
        but only after a new folder has come that isn't ignored.
        """
        ignore = worktree_ignore(worktree) if self._folder_events else None
        while ignore and self._folder_events:
            event = self._folder_events.popleft()
            paths = [os.fsencode(os.path.relpath(path, self._root)) for path in _paths_of(event)]
            is_ignored = all(
                path != b"." and ignore.is_ignored(path, is_dir=True) for path in paths
            )
            if isinstance(event, events.DirCreatedEvent):
                self._has_new_folder |= not is_ignored
            elif self._has_new_folder or not is_ignored:
                return True
        return False

    def close(self) -> None:
        """Stop listening."""
        self._observer.stop()
        _inotify_log.removeFilter(self._notice_limit)

    def on_any_event(self, event: events.FileSystemEvent) -> None:
        """Note a write, in watchdog's thread. A checkout moves files out of our own folder."""
        paths = _paths_of(event)
        if not all(path.startswith(self._own_folder) for path in paths):
            if isinstance(event, (events.EventsLostEvent, *_FOLDER_EVENTS)):
                self._folder_events.append(event)
            self._quiet.written.update(map(os.path.dirname, paths))
            if not self._written.is_set():
                self._written.set()
                self._wake.set()

    def _notice_limit(self, record: logging.LogRecord) -> bool:
        """Filter watchdog's log, where alone it says that a new folder is beyond the limit.

        We then listen anew, and poll if that fails.
        """
        match record.args:
            case (bytes(path), OSError()) if os.fsdecode(path).startswith(self._root + os.sep):
                self._folder_events.append(events.EventsLostEvent(self._root))
                return False
        return True

    def _has_same_rules(self) -> bool:
        return all(content_or_empty(path) == old for path, old in self._rule_files.items())

    def _listen(self, mounts: tuple[Mount, ...]) -> None:
        self.close()
        self._folder_events.clear()
        self._has_new_folder = False
        self._observer = Observer()
        if shared := next((mount for mount in mounts if mount.is_shared), None):
            _warn_of_polling(f"{shared.path} may be a network drive ({shared.type})")
            return
        # Watchdog gives this warning when it loses a folder, and then we listen anew.
        warnings.filterwarnings("ignore", "Callback with id", RuntimeWarning, "watchdog")
        _inotify_log.addFilter(self._notice_limit)
        try:
            self._observer.schedule(self, self._root, recursive=True, event_filter=_WRITES)
            self._observer.start()
        except OSError as error:
            _warn_of_polling(error.strerror or str(error))


def _paths_of(event: events.FileSystemEvent) -> list[str]:
    return [os.fsdecode(path) for path in (event.src_path, event.dest_path) if path]


def _rule_files(worktree: Worktree) -> dict[bytes, bytes]:
    """Return this machine's ignore files, and git's settings that may name one, by path.

    This can start git, so an idle round only reads the same files again.
    """
    # Read the settings first, or we could miss a change that comes just after git's answer.
    settings = {path: content_or_empty(path) for path in settings_paths(worktree.root)}
    # `local_excludes` may edit the rules, but an idle round compares them with the disk.
    return settings | {path: content_or_empty(path) for path in local_excludes(worktree)}


def _warn_of_polling(reason: str) -> None:
    _log.warning("can't use file events, so each sync scans all files: %s", reason)
