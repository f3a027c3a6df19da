"""Recognize a file or folder after a rename, by its inode and the time of its creation.

The inode isn't enough: ext4 gives that of a deleted file to the very next new one.
"""

import os
import struct
import sys
from contextlib import suppress
from functools import cache
from typing import Any
lazy from ctypes import CDLL, create_string_buffer

_AT_FDCWD = -100
_AT_SYMLINK_NOFOLLOW = 0x100
_STATX_BTIME = 0x800
_STATX_BYTES = 256
_BTIME_OFFSET = 80


def birth_ns(path: bytes) -> int:
    """Return when a file or folder was created, or 0 if it is gone, or the system doesn't say."""
    with suppress(OSError, AttributeError, ImportError):
        if sys.platform == "win32":
            return os.lstat(path).st_birthtime_ns
        if sys.platform != "linux":
            return int(os.lstat(path).st_birthtime * 1e6 - 1) * 1000  # Never round it up.
        result = create_string_buffer(_STATX_BYTES)
        failed = _statx()(_AT_FDCWD, path, _AT_SYMLINK_NOFOLLOW, _STATX_BTIME, result)
        if not failed and struct.unpack_from("I", result)[0] & _STATX_BTIME:
            seconds, nanoseconds = struct.unpack_from("qI", result, _BTIME_OFFSET)
            return int(seconds * 10**9 + nanoseconds)
    return 0


@cache
def _statx() -> Any:
    return CDLL(None).statx  # Python's own `stat` lacks this time on Linux.
