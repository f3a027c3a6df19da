"""Make an observer of watchdog that leaves out one folder of a tree, where the system can do that.

Linux reports on each folder separately, but watchdog has no option to skip one. Most writes of a
sync go to the repository, and watchdog takes longer to deliver an event than the write has taken.
"""

from __future__ import annotations

import errno
import os

from watchdog.observers import Observer
from watchdog.observers.api import BaseObserver

_HAS_INOTIFY = Observer.__module__ == "watchdog.observers.inotify"


def new_observer(*, excluded: str) -> BaseObserver:
    """Return an observer that may omit the events inside a folder. Raises OSError at a limit.

    A file that moves out of that folder then counts as created.
    """
    return _InotifyObserver(excluded) if _HAS_INOTIFY else Observer()


if _HAS_INOTIFY:  # Other systems can't import these.
    from watchdog.observers.inotify import InotifyEmitter
    from watchdog.observers.inotify_c import (
        CallbackId,
        InotifyFD,
        Mask,
        WatchCallback,
        WatchDescriptor,
    )

    class _InotifyObserver(BaseObserver):
        def __init__(self, excluded: str) -> None:
            self._inotify = _Inotify(excluded)
            self._inotify.start()
            super().__init__(InotifyEmitter, inotify_fd=self._inotify)

        def on_thread_stop(self) -> None:
            super().on_thread_stop()
            self._inotify.stop()
            self._inotify.join()

    class _Inotify(InotifyFD):
        def __init__(self, excluded: str) -> None:
            super().__init__()
            self._excluded = os.path.join(os.fsencode(excluded), b"")

        def add_callback(
            self, path: bytes, mask: Mask, callback: WatchCallback, id_: CallbackId
        ) -> WatchDescriptor:
            if os.path.join(path, b"").startswith(self._excluded):
                # Watchdog skips a folder that it may not read.
                raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), path)
            return super().add_callback(path, mask, callback, id_)
