"""Tell which remotes need a sync, so that a watcher can rest while none does.

Idea.        After a sync has worked, a thread listens to that remote, on a line of its own. One
             that is *heard* in this way needs a sync only if either side has changed, and once an
             hour. Any other is polled: it can't wait, it is silent, or its last sync has failed.
             A folder can come and go, or change, without an event. So we also look at it.
Invariant.   News only says when to sync. Whatever happens to a line, its remote is then polled.
"""

import sys
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from threading import Event, Thread

from watchdog.events import FileSystemEvent

from pyvcs.errors import CannotWait, PyvcsError
from pyvcs.ext.wait_for_news import (
    NEWS_KEYS,
    FolderChanges,
    FolderLine,
    file_versions,
    folder_state,
)
from pyvcs.operations.remotes.other_machines import SUMMARY_KEYS
from pyvcs.replica import Replica
from pyvcs.state.config import user_path
from pyvcs.state.location import TOKENS_KEY
from pyvcs.state.remote import LocalPath, Remote
from pyvcs.sync.peer.news_line import SILENT_SECONDS, NewsLine

MAX_QUIET_SECONDS = 60 * 60.0
"""After this time, a heard remote gets a sync anyway, and one that couldn't wait is asked again."""

_MIN_LINE_SECONDS, _FIRST_RETRY_SECONDS = 10.0, 1.0
"""Each line that breaks sooner doubles the pause before the next one, which costs a login."""

_MIN_SUSPEND_SECONDS = 5.0

_MAX_GOODBYE_SECONDS = 10.0
"""How long a watcher that has failed waits for remotes. It must exit, so that it can restart."""

_OWN_KEYS = (*NEWS_KEYS, *SUMMARY_KEYS, TOKENS_KEY, "config", "hooks")
"""What commands, servers and lines write when they leave work for a round."""

type Line = NewsLine | FolderLine


def _is_recent(moment: float, seconds: float) -> bool:
    return abs(time.time() - moment) < seconds  # A monotonic clock stops during a suspend.


def _suspended_seconds() -> float:
    """Return a number that grows only while this machine is suspended, or its clock is set."""
    return time.time() - time.monotonic()


class Contact:
    """What we know of one remote since its last sync. Its thread sets `wake` if that changes.

    A folder gets a sync after `rest` seconds anyway, because only that finds a damaged file.
    """

    def __init__(self, remote: Remote, wake: Event, rest: float) -> None:
        self.is_complete = False
        """Whether the last sync has left nothing that a retry could do."""
        self.heard_at = 0.0
        self._remote, self._wake, self._rest = remote, wake, rest
        self._our_state: object = None
        self._folder_state: object = None
        self._synced_at = 0.0
        self._was_told = False
        self._line: Line | None = None
        self._heard_line: Line | None = None
        self._suspended = 0.0
        self._retry_at = self._retry_seconds = 0.0

    @property
    def is_heard(self) -> bool:
        """Whether a line would tell us of a change. After a suspend, it may be dead unnoticed."""
        has_slept = abs(_suspended_seconds() - self._suspended) > _MIN_SUSPEND_SECONDS
        has_answered = self._line is not None and self._line is self._heard_line
        return has_answered and not has_slept and _is_recent(self.heard_at, SILENT_SECONDS)

    @property
    def is_followed(self) -> bool:
        """Whether `has_news` would notice a change there."""
        return self.is_heard or isinstance(self._remote, LocalPath)

    @property
    def needs_looks(self) -> bool:
        """Whether `has_news` would notice a change there, but no event would say so."""
        return self.is_followed and not self.is_heard

    @property
    def needs_polling(self) -> bool:
        """Whether it needs a sync even without a sign of a change."""
        limit = self._rest if isinstance(self._remote, LocalPath) else MAX_QUIET_SECONDS
        return not (self.is_followed and self.is_complete and _is_recent(self._synced_at, limit))

    def has_news(self) -> bool:
        """Return whether the remote has changed since the last sync began."""
        return self._was_told or self._look() != self._folder_state

    def has_changed(self, our_state: object) -> bool:
        """Return whether it is followed, and either side has changed since the last sync began."""
        return self.has_news() or (self.is_followed and our_state != self._our_state)

    def note_start(self, our_state: object) -> None:
        """Call this before a sync, so that a change during it leads to another one."""
        self._was_told, self._synced_at = False, time.time()
        self._our_state, self._folder_state = our_state, self._look()

    def listen(self, new_line: Callable[[], Line]) -> None:
        """Begin to listen, unless we do already, or the last line has just failed."""
        if sys.platform == "win32" and isinstance(self._remote, LocalPath):
            return  # Windows can't eject a drive while we listen to it.
        if self._line is self._heard_line and not self.is_heard:
            self.hang_up()
        if self._line is None and not _is_recent(self._retry_at, self._retry_seconds):
            with suppress(PyvcsError, OSError):  # A folder may be on a network disk, or gone.
                self._line, self._suspended = new_line(), _suspended_seconds()
                Thread(target=self._hear, args=(self._line,), daemon=True).start()

    def pass_on(self, summaries: bytes) -> None:
        """Tell the remote how the machines are, unless it knows."""
        if isinstance(line := self._line, NewsLine):
            line.pass_on(summaries)

    def hang_up(self) -> None:
        """Stop listening, and forget the news."""
        line, self._line, self._was_told = self._line, None, False
        if line is not None:
            line.close()

    def _look(self) -> object:
        return folder_state(self._remote) if isinstance(self._remote, LocalPath) else None

    def _hear(self, line: Line) -> None:
        started_at, pause = time.time(), 0.0
        try:
            with closing(line):
                while self._line is line:
                    has_news = line.wait()
                    if self._line is line:
                        if has_news:  # first, or a round could take this for "nothing new"
                            self._was_told = True
                        self.heard_at, self._heard_line = time.time(), line
                        if has_news:
                            self._wake.set()
        except CannotWait:
            pause = MAX_QUIET_SECONDS
        except PyvcsError, OSError:  # The next sync reports it, if it matters.
            if self._heard_line is not line or _is_recent(started_at, _MIN_LINE_SECONDS):
                pause = min(max(2 * self._retry_seconds, _FIRST_RETRY_SECONDS), MAX_QUIET_SECONDS)
        finally:
            if self._line is line:
                self._retry_at, self._retry_seconds, self._line = time.time(), pause, None
                self._wake.set()


def send_summaries(lines: Mapping[Line, Callable[[], object]], stop: Event) -> None:
    """Let new lines tell their remotes how the machines are, and close them. `stop` ends it.

    Each line has a check, which raises an error if its remote must not be told.
    """

    def send(line: Line) -> None:
        with suppress(PyvcsError, OSError):
            lines[line]()
            line.wait()  # The first one carries the summaries, and is answered at once.

    threads = [Thread(target=send, args=(line,), daemon=True) for line in lines]
    deadline = time.monotonic() + _MAX_GOODBYE_SECONDS
    for thread in threads:
        thread.start()
    for thread in threads:
        while thread.is_alive() and not stop.is_set() and time.monotonic() < deadline:
            thread.join(0.05)
    for line in lines:
        line.close()


class OwnChanges(FolderChanges):
    """Notices a commit, a push or a new setting in our own repository. It sets `wake` to look."""

    def __init__(self, replica: Replica, wake: Event) -> None:
        assert replica.directory is not None
        self._wake = wake
        self._directory = replica.directory
        self._names = (*_OWN_KEYS, user_path(replica.environ))
        self._noted: object = None
        super().__init__(replica.directory, self._versions)

    def on_any_event(self, event: FileSystemEvent) -> None:  # noqa: ARG002
        """Wake the thread of the rounds."""
        self._wake.set()

    def has_news(self) -> bool:
        """Return whether anything has changed since `note_start`, even without an event."""
        return self._versions() != self._noted

    def note_start(self) -> None:
        """Call this before a round."""
        self._noted = self._versions()

    def _versions(self) -> object:
        return file_versions(self._directory, self._names)
