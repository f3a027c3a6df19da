"""Recognize databases and other files that a program is using."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable
from contextlib import suppress
from stat import S_IWUSR

from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.files import Worktree
from pyvcs.worktree.path_text import path_text, some_of

_JOURNAL_ENDINGS = (b"-wal", b"-shm", b"-journal")
_SQLITE_HEADER = b"SQLite format 3\0"


def database_of(worktree: Worktree, path: bytes) -> bytes | None:
    """Return the SQLite database whose journal belongs at `path`, if there is one."""
    if not path.endswith(_JOURNAL_ENDINGS):
        return None
    database = path.rpartition(b"-")[0]
    if worktree.look(database) is None:
        return None
    # An encrypted database has no header, but `travel-journal` may be a note beside `travel`.
    has_extension = b"." in os.path.basename(database)
    return database if has_extension or _header(worktree, database) == _SQLITE_HEADER else None


def is_open_database(worktree: Worktree, path: bytes) -> bool:
    """Return whether a file is a database that is not whole without its journal, or that journal.

    A rollback journal that is empty, or begins with zeros, has nothing that the database needs.
    """
    database = database_of(worktree, path) or path
    log = database + b"-wal"
    if worktree.look(log) is not None:
        return database_of(worktree, log) is not None
    journal = database + b"-journal"
    has_content = any(byte != 0 for byte in _header(worktree, journal))
    return has_content and database_of(worktree, journal) is not None


def unfinished_database_files(worktree: Worktree, changes: Iterable[ChangedFile]) -> list[bytes]:
    """Return the changed files that are open databases, or journals.

    A merge could pair them with the files of another machine, which damages the database.
    """
    paths = (change.path for change in changes if change.found is not None)
    return [
        path for path in paths if database_of(worktree, path) or is_open_database(worktree, path)
    ]


def unfinished_warning(paths: Iterable[bytes]) -> str:
    """Return the warning that a commit leaves out these files of databases."""
    names = some_of([path_text(path) for path in paths])
    return f"not committed: {names}: a database is committed once it is closed, without its journal"


def is_being_written(worktree: Worktree, path: bytes) -> bool:
    """Return whether a program has a file open for writing.

    Only Linux can tell, and only for your own files: it refuses a read lease on such a file.
    """
    if sys.platform != "linux":
        return False
    import fcntl
    import signal

    flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
    try:
        with open(os.open(worktree.absolute(path), flags), "rb") as file:
            # A writer that comes now causes a signal. The default, SIGIO, would end this process.
            fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
    except BlockingIOError:
        return _has_writer(worktree.absolute(path))
    except OSError:
        return False
    return False


def _has_writer(path: bytes) -> bool:
    """Look for a process that writes to a file, because network disks may refuse any lease."""
    from glob import iglob

    real_path = os.path.realpath(path)
    for descriptor in iglob(b"/proc/[0-9]*/fd/*"):
        with suppress(OSError):
            if os.readlink(descriptor) == real_path and os.lstat(descriptor).st_mode & S_IWUSR:
                return True
    return False


def _header(worktree: Worktree, path: bytes) -> bytes:
    entry = worktree.look(path)
    if entry is None or not entry.mode.is_file:
        return b""
    try:
        with open(worktree.absolute(path), "rb") as file:
            return file.read(len(_SQLITE_HEADER))
    except OSError:
        return b""
