"""Flush files to disk, so that they survive a power failure. All of pyvcs flushes here."""

import os
import sys
from collections.abc import Collection
from contextlib import suppress
lazy from ctypes import CDLL

from pyvcs.objects.backends.files_in_use import retry_if_in_use

if sys.platform == "darwin":
    import fcntl

MAX_SINGLE = 16
"""Up to this many files are flushed one by one. For more, flushing their disk is faster."""


def flush_file(descriptor: int) -> None:
    """Flush an open file. On macOS, `fsync` would leave it in the cache of the drive."""
    if sys.platform == "darwin":
        with suppress(OSError):  # network drives can only `fsync`
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
            return
    os.fsync(descriptor)


def flush_folder(folder: str | os.PathLike[str]) -> None:
    """Flush the names in a folder."""
    flush_paths([os.fsencode(folder)])


def flush_paths(paths: Collection[bytes]) -> None:
    """Flush files and folders. Symlinks are skipped, and so are folders on Windows, which can't."""
    by_disk: dict[int, list[bytes]] = {}
    for path in paths:
        is_windows_folder = os.name == "nt" and os.path.isdir(path)
        if not is_windows_folder and not os.path.islink(path):
            by_disk.setdefault(os.stat(path).st_dev, []).append(path)
    for *others, last in by_disk.values():
        descriptor = _open(last)
        try:
            is_disk_flushed = len(others) >= MAX_SINGLE and _flush_disk(descriptor)
            if not is_disk_flushed:
                for path in others:
                    _send_to_drive(path)
                flush_file(descriptor)  # this empties the cache of the drive, for all of them
        finally:
            os.close(descriptor)


def _open(path: bytes) -> int:
    if sys.platform == "win32":
        return retry_if_in_use(os.open, path, os.O_RDWR)
    return os.open(path, os.O_RDONLY | os.O_NONBLOCK)  # Someone may have put a FIFO there.


def _send_to_drive(path: bytes) -> None:
    descriptor = _open(path)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _flush_disk(descriptor: int) -> bool:
    """Flush the whole disk of an open file, and return whether that worked. Only Linux can."""
    with suppress(ImportError):
        if sys.platform == "linux":
            return bool(CDLL(None).syncfs(descriptor) == 0)
    return False
