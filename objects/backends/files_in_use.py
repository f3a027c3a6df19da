"""Retry file operations that fail on Windows because another process has the file open.

Windows can't remove or replace such a file, and sometimes can't even read it. On Windows, pyvcs
keeps a file open or mapped only while it reads it, and so do virus scanners. So it is usually
enough to wait for a moment and try again.
"""

import errno
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

CAN_MAP = os.name != "nt"
"""Whether a file can be removed or replaced while a process has mapped it."""

_RETRIES = 500
_PAUSE = 0.002  # often, to get between two reads of a busy server
_SHARING_VIOLATION = 32


def retry_if_in_use[**P, T](call: Callable[P, T], *arguments: P.args, **options: P.kwargs) -> T:
    """Open, rename or remove a file, and retry for a second while it is open elsewhere.

    After that, raises an OSError with EBUSY and the path of that file.
    """
    retries = _RETRIES
    while True:
        try:
            return call(*arguments, **options)
        except PermissionError as error:
            if os.name != "nt":
                raise
            paths = [path for path in (error.filename2, error.filename) if path is not None]
            if paths and os.path.isdir(paths[0]):  # say it as other systems do
                raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), paths[0]) from None
            if not retries:
                for path in filter(_is_open, paths):
                    raise OSError(errno.EBUSY, "another program has this file open", path) from None
                raise
        retries -= 1
        time.sleep(_PAUSE)


@contextmanager
def unless_in_use() -> Iterator[None]:
    """End the block quietly if it meets a file that is open elsewhere: a later run removes it."""
    try:
        yield
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise


def _is_open(path: str | bytes) -> bool:
    """Ask by renaming a file to itself. Other calls say "access denied" for any reason."""
    try:
        os.rename(path, path)
    except OSError as error:
        return getattr(error, "winerror", None) == _SHARING_VIOLATION
    return False
