"""Lock an open file. The lock ends with the process, both on POSIX systems and on Windows."""

from __future__ import annotations

import sys

if sys.platform == "win32":
    import msvcrt
    import os
    import time

    _FAR_BEYOND = 1 << 40  # locked bytes can't be read or written, so lock one that doesn't exist

    def lock(descriptor: int) -> None:
        """Wait for the lock on the file. Closing the file releases it."""
        while not try_lock(descriptor):
            time.sleep(0.005)

    def try_lock(descriptor: int) -> bool:
        """Take the lock if it is free, and return whether we have it now."""
        os.lseek(descriptor, _FAR_BEYOND, os.SEEK_SET)
        try:
            msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
        except OSError:
            return False
        finally:
            os.lseek(descriptor, 0, os.SEEK_SET)
        return True

else:
    import fcntl

    def lock(descriptor: int) -> None:
        """Wait for the lock on the file. Closing the file releases it."""
        fcntl.flock(descriptor, fcntl.LOCK_EX)

    def try_lock(descriptor: int) -> bool:
        """Take the lock if it is free, and return whether we have it now."""
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True
