"""The folder for the temporary files of most tests and the simulation. This file prints it.

The tests make thousands of small repositories, and pyvcs flushes all that it writes. A file system
in memory saves them that wait. `make test-disk` runs the tests that need a real disk.
"""

import os
import shutil
import tempfile

_RAM_DISK = "/dev/shm"
MIN_FREE_BYTES = 2**30


def fast_temporary_folder() -> str:
    """Return a folder in memory if there is a usable one and $TMPDIR is unset, or the usual one."""
    if "TMPDIR" not in os.environ and _is_usable(_RAM_DISK):
        return _RAM_DISK
    return tempfile.gettempdir()


def _is_usable(folder: str) -> bool:
    """In a container, the folder often has only 64 MB, and can't run the scripts of a test."""
    if not os.access(folder, os.W_OK):
        return False
    runs_programs = not os.statvfs(folder).f_flag & os.ST_NOEXEC
    return runs_programs and shutil.disk_usage(folder).free >= MIN_FREE_BYTES


if __name__ == "__main__":
    print(fast_temporary_folder())  # noqa: T201 - make reads it
