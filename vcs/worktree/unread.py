"""Tell from its access time that no program has read a file since an update wrote it.

The update sets that time to a *mark*: a second before the content was written, with a fraction that
a clock hardly ever gives. Linux replaces it at the first read, even with `relatime`, and a write
leaves it alone. Other systems, and disks that don't record reads, get no marks.
"""

import os
from collections.abc import Iterable
from contextlib import suppress
from stat import S_ISREG

_NOATIME = getattr(os, "O_NOATIME", 0)
_SECOND_NS = 1_000_000_000
_FRACTION_NS = 123_456_789


def open_unnoticed(path: str | bytes, flags: int) -> int:
    """Open a file so that our own reads keep its mark. Only the owner of the file may do that."""
    try:
        return os.open(path, flags | _NOATIME)
    except PermissionError:
        return os.open(path, flags)


def is_unread(status: os.stat_result) -> bool:
    """Return whether a file still has its mark."""
    return status.st_atime_ns % _SECOND_NS == _FRACTION_NS


def mark_unread(paths: Iterable[bytes]) -> None:
    """Mark new files, if a test with the first on their disk shows that a read removes the mark."""
    if not _NOATIME:
        return
    records_reads: dict[int, bool] = {}  # by disk
    with suppress(OSError):
        for path in paths:
            status = os.lstat(path)
            if not (S_ISREG(status.st_mode) and status.st_size):  # These have nothing to read.
                continue
            if status.st_dev not in records_reads:
                records_reads[status.st_dev] = _records_reads(path, status)
            if records_reads[status.st_dev]:
                _mark(path, status)


def _mark(path: bytes, status: os.stat_result) -> None:
    mark = (status.st_mtime_ns // _SECOND_NS - 1) * _SECOND_NS + _FRACTION_NS
    os.utime(path, ns=(mark, status.st_mtime_ns))


def _records_reads(path: bytes, status: os.stat_result) -> bool:
    with open(path, "rb", buffering=0) as file:
        _mark(path, status)
        file.read(1)
        is_recorded = not is_unread(os.fstat(file.fileno()))
    os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))
    return is_recorded
