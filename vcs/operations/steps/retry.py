"""Retry an operation if another program modifies a file while the operation is reading it."""

from collections.abc import Callable
from contextlib import suppress

from pyvcs.errors import ChangedWhileRead

_MAX_RETRIES = 2


def retry_if_file_changes[Result](attempt: Callable[[], Result]) -> Result:
    """Call `attempt` and return its result, retrying if a file changes while it is being read.

    A failed attempt must leave files and refs unchanged. The third failure raises ChangedWhileRead.
    """
    for _ in range(_MAX_RETRIES):
        with suppress(ChangedWhileRead):
            return attempt()
    return attempt()
