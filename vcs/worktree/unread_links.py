"""Hand the files of an update over to the watcher, which has to know whether they get read.

Many editors save by renaming a new file over the old one, whose mark (unread.py) is then gone. So
every update, in whichever process, gives its files a second name before an editor can see them: a
hard link in the repository's folder `unread-links`. It does so only while a watcher holds a shared
lock on that folder, because nobody else would remove the links.

Not handled. A file that is on another disk than the repository gets no link.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from hashlib import sha256

from pyvcs.errors import NoLocks
from pyvcs.objects.backends.file_lock import try_lock
from pyvcs.worktree.unread import is_unread

FOLDER = b"unread-links"


def open_links_folder(repository_folder: bytes) -> int:
    """Return a descriptor of the folder. Raises OSError if it is missing, or is a symlink."""
    if sys.platform != "linux":
        raise FileNotFoundError("only Linux marks unread files")
    flags = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
    return os.open(os.path.join(repository_folder, FOLDER), flags)


def link_name(operation: int, path: bytes) -> str:
    """Return the name of the link to the file that an operation has written to `path`."""
    return f"{sha256(path).hexdigest()}-{operation}"


def is_pending(name: str, last_operation: int) -> bool:
    """Return whether a link belongs to a later operation, which may still be running."""
    operation = name.partition("-")[2]
    return operation.isdecimal() and int(operation) > last_operation


def link_for_watcher(
    repository_folder: bytes, operation: int, temporary_files: Mapping[bytes, bytes]
) -> None:
    """Link the marked files of an update, given as the temporary file for each path."""
    with suppress(OSError, NoLocks), _opened(repository_folder) as folder:
        if try_lock(folder):
            return
        for path, temporary in temporary_files.items():
            name = link_name(operation, path)
            with suppress(FileNotFoundError):  # An earlier attempt at this operation has failed.
                os.unlink(name, dir_fd=folder)
            with suppress(OSError):
                if is_unread(os.lstat(temporary)):
                    os.link(temporary, name, dst_dir_fd=folder, follow_symlinks=False)


def remove_unwatched_links(repository_folder: bytes) -> None:
    """Remove the links that a watcher has left behind, unless one is running.

    That changes the stat of their files, so an update must be done with comparing those.
    """
    with suppress(OSError, NoLocks), _opened(repository_folder) as folder:
        if try_lock(folder):
            for name in os.listdir(folder):
                os.unlink(name, dir_fd=folder)


@contextmanager
def _opened(repository_folder: bytes) -> Iterator[int]:
    folder = open_links_folder(repository_folder)
    try:
        yield folder
    finally:
        os.close(folder)
