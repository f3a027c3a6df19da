"""Trace or profile a block of code.

The garbage collector waits until the block has ended, so that a hook never sees the finalizers of
other code.
"""

import gc
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from types import FrameType
from typing import Any

type Hook = Callable[[FrameType, str, Any], Any]


@contextmanager
def tracing(*, trace: Hook | None = None, profile: Hook | None = None) -> Iterator[None]:
    """Install hooks as `sys.settrace` and `sys.setprofile` do, and restore the old ones after."""
    with ExitStack() as restore:
        if gc.isenabled():
            gc.disable()
            restore.callback(gc.enable)
        if trace is not None:
            restore.callback(sys.settrace, sys.gettrace())
            sys.settrace(trace)
        if profile is not None:
            restore.callback(sys.setprofile, sys.getprofile())
            sys.setprofile(profile)
        yield
