"""Keep unread files in reach, so that we can see their marks even after a save has replaced them.

Idea.        An update hands its files over as hard links (worktree/unread_links.py). Other programs
             notice a second name: `gzip` refuses such a file. So we exchange each link for an open
             descriptor, and keep links only for the files for which we have no descriptor left.
             Those links outlast us, because removing one makes the next scan read its file again.
"""

from __future__ import annotations

import os
import sys
from contextlib import suppress
from dataclasses import dataclass

from pyvcs.errors import Locked
from pyvcs.objects.backends.folder import Folder
from pyvcs.state.lock import lock
from pyvcs.state.permissions import OWNER_ONLY
from pyvcs.worktree.unread import open_unnoticed
from pyvcs.worktree.unread_links import FOLDER, is_pending, link_name, open_links_folder

MAX_OPEN_FILES = 10_000
"""How many files to keep open. Further ones are guarded just as well, but keep their links."""

_OTHER_DESCRIPTORS = 800


@dataclass(eq=False, slots=True)
class Pin:
    """A file that stays in reach under any name, through a descriptor or the name of a link."""

    handle: int | str


class PinnedFiles:
    """The pins of one watcher. From `attach` to `close`, all updates make links for it."""

    def __init__(self) -> None:
        self._folder: int | None = None
        self._open: dict[Pin, int] = {}
        self._linked: dict[str, Pin] = {}
        self._inherited: dict[int, str] = {}
        """The links that were there before us, by inode."""

    def attach(self, repository_folder: bytes) -> None:
        """Create and lock the folder of links, unless we have it. Its drive may have been away."""
        if sys.platform != "linux":
            return
        import fcntl  # Windows has none.

        path = os.path.join(repository_folder, FOLDER)
        with suppress(OSError):
            if self._folder is not None and os.path.samestat(os.fstat(self._folder), os.stat(path)):
                return
        self._detach()
        with suppress(OSError):  # We can still open the files that haven't been replaced yet.
            with suppress(FileExistsError):
                os.mkdir(path, OWNER_ONLY)  # A link bypasses the permissions of the file's folder.
            self._folder = open_links_folder(repository_folder)
            fcntl.flock(self._folder, fcntl.LOCK_SH)
            names = os.listdir(self._folder)
            self._inherited = {os.lstat(name, dir_fd=self._folder).st_ino: name for name in names}

    def take(self, operation: int, path: bytes) -> Pin | None:
        """Return the file that an operation has written to `path`, if it has linked it."""
        return self._pin_link(link_name(operation, path))

    def pin(self, absolute: bytes, status: os.stat_result) -> Pin | None:
        """Return a pin for the file at a path, which has this status. Raises OSError."""
        name = self._inherited.pop(status.st_ino, None)
        if name and (pin := self._pin_link(name)):
            return pin
        if self._make_room():
            descriptor = open_unnoticed(absolute, os.O_RDONLY)
            pin = Pin(descriptor)
            self._open[pin] = descriptor
            return pin
        if self._folder is None:
            return None
        name = os.urandom(16).hex()
        os.link(absolute, name, dst_dir_fd=self._folder, follow_symlinks=False)
        return self._pin_link(name)

    def _pin_link(self, name: str) -> Pin | None:
        pin = Pin(name)
        if name in self._linked or self.status(pin) is None:
            return None
        self._linked[name] = pin
        return pin

    def status(self, pin: Pin) -> os.stat_result | None:
        """Return the status of a pinned file, or None if its link is gone, as after `filter`."""
        with suppress(OSError):
            if isinstance(pin.handle, int):
                return os.fstat(pin.handle)
            if self._folder is not None:
                return os.lstat(pin.handle, dir_fd=self._folder)
        return None

    def release(self, pin: Pin) -> None:
        """Give up a pin. If it has a link, `remove_links` removes that."""
        if isinstance(pin.handle, str):
            self._linked.pop(pin.handle, None)
        elif pin in self._open:
            os.close(self._open.pop(pin))

    def remove_links(self, repository_folder: bytes, last_operation: int) -> None:
        """Exchange links for descriptors, and remove those that no pin needs.

        That changes the stat of their files, which a running command would take for an edit. So if
        one has the lock of the repository, the links stay until the next call.
        """
        if self._folder is None:
            return
        self._inherited.clear()
        for name, pin in list(self._linked.items()):
            if not self._make_room():
                break
            with suppress(OSError):
                flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
                pin.handle = self._open[pin] = os.open(name, flags, dir_fd=self._folder)
                del self._linked[name]
        unused = set(os.listdir(self._folder)).difference(self._linked)
        if names := [name for name in unused if not is_pending(name, last_operation)]:
            with suppress(Locked), lock(Folder(repository_folder), command="watch", timeout=0):
                for name in names:
                    with suppress(FileNotFoundError):
                        os.unlink(name, dir_fd=self._folder)

    def close(self) -> None:
        """Close all descriptors."""
        self._detach()
        while self._open:
            os.close(self._open.popitem()[1])

    def _detach(self) -> None:
        if self._folder is not None:
            os.close(self._folder)
        self._folder = None

    def _make_room(self) -> bool:
        """Return whether we may open another file. Raise the soft limit, often 1,024, for it."""
        if sys.platform != "linux" or len(self._open) >= MAX_OPEN_FILES:
            return False
        import resource  # Windows has none.

        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        needed = len(self._open) + 1 + _OTHER_DESCRIPTORS
        if soft < needed <= hard:
            resource.setrlimit(resource.RLIMIT_NOFILE, (needed, hard))
        return needed <= hard
