"""Trace or profile a block of code, without crashing Python.

Early versions of 3.11, such as Debian 12's, can crash if the garbage collector runs while a
function is traced (CPython's issue 101975). So it waits until the block has ended.
"""

from __future__ import annotations

import gc
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from types import FrameType
from typing import Any, TypeAlias

Hook: TypeAlias = Callable[[FrameType, str, Any], Any]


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
