"""Kill this process just before a call that writes: `python kill.py N WORDS...` runs pyvcs so."""

import gc
import os
import signal
import sys
from types import FrameType

from pyvcs.cli.main import main

_WRITING = (
    *(os.write, os.pwrite, os.ftruncate, os.fsync, os.chmod, os.fchmod, os.mkdir, os.rmdir),
    *(os.rename, os.replace, os.link, os.symlink, os.unlink, os.remove),
)


def kill_at(moment: int) -> None:
    """Send SIGKILL to this process before its n-th call that writes, counted from 1."""
    sys.dont_write_bytecode = True  # or imports would count
    writing = frozenset(map(id, _WRITING))

    def watch(_frame: FrameType, event: str, function: object) -> None:
        nonlocal moment
        if event == "c_call" and id(function) in writing:
            moment -= 1
            if not moment:
                os.kill(os.getpid(), signal.SIGKILL)

    gc.disable()  # support/tracing.py says why
    sys.setprofile(watch)


if __name__ == "__main__":
    kill_at(int(sys.argv[1]))
    main(sys.argv[2:])
