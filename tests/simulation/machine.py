"""The machine of a run: an empty folder, a clock and random bytes that the seed decides.

pyvcs itself is not changed. Its two sources of chance in Python are: `time.time_ns`, `os.urandom`.
"""

import mmap
import os
import random
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import chdir, contextmanager

from support.ram_disk import fast_temporary_folder

START = 1_700_000_000
"""Seconds since 1970. It is in the past, so the stat cache trusts no real time of a file."""

AUTHOR = {
    f"{role}_{part}": value
    for role in ("PYVCS_AUTHOR", "GIT_AUTHOR", "GIT_COMMITTER")
    for part, value in (("NAME", "Ada"), ("EMAIL", "ada@example.org"))
}


class Machine:
    """The clock and the random bytes. Forked processes see the same clock."""

    def __init__(self) -> None:
        self._clock = mmap.mmap(-1, 8)
        self.noise = random.Random(0)
        self.seconds = START

    @property
    def seconds(self) -> int:
        return int.from_bytes(self._clock[:])

    @seconds.setter
    def seconds(self, seconds: int) -> None:
        self._clock[:] = seconds.to_bytes(8)

    def time_ns(self) -> int:
        return self.seconds * 10**9

    def fork(self) -> int:
        """Fork as `os.fork` does. The child gets other random bytes than its parent."""
        seed = self.noise.getrandbits(64)
        child = os.fork()
        if not child:
            self.noise.seed(seed)
        return child


@contextmanager
def new_machine(keep: str | None = None, parent: str | None = None) -> Iterator[Machine]:
    """Run the block on a new machine, in a folder in `parent`. At the end, copy it to `keep`."""
    machine, real, environ = Machine(), (time.time_ns, os.urandom), dict(os.environ)
    parent = parent or fast_temporary_folder()
    # FUSE keeps a removed file under another name while it is open.
    with tempfile.TemporaryDirectory(
        "", "simulation-", parent, ignore_cleanup_errors=True
    ) as folder:
        os.environ.clear()
        os.environ.update(AUTHOR, PATH=environ["PATH"], HOME=folder, TZ="UTC")
        os.environ.update(PYVCS_TRACEBACK="1", GIT_CONFIG_NOSYSTEM="1")
        time.tzset()
        time.time_ns = machine.time_ns
        os.urandom = machine.noise.randbytes
        try:
            with chdir(folder):
                yield machine
        finally:
            time.time_ns, os.urandom = real
            os.environ.clear()
            os.environ.update(environ)
            if keep is not None:
                shutil.copytree(folder, keep, symlinks=True)
