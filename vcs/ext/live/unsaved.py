"""Commit the unsaved edits of live documents when the program exits.

If that fails, we print the error and exit with status 1. Python would otherwise report success
despite an error in an `atexit` handler, although edits were lost.
"""

from __future__ import annotations

import atexit
import os
import sys
from collections.abc import Callable
from contextlib import ExitStack

unsaved: dict[int, Callable[[], None]] = {}
"""The `close` of each live document with edits that are not committed yet, by its `id`."""

if hasattr(os, "register_at_fork"):  # or both processes would commit them
    os.register_at_fork(after_in_child=unsaved.clear)


@atexit.register
def _save_at_exit() -> None:
    try:
        with ExitStack() as stack:
            for close in list(unsaved.values()):
                stack.callback(close)
    except Exception as error:  # noqa: BLE001 - Python would print it, and exit with 0
        error.add_note("The last edits of a live document were not committed.")
        try:
            sys.excepthook(type(error), error, error.__traceback__)
            sys.stdout.flush()
        finally:
            os._exit(1)
