"""Start again if another program saves a file while a command reads it."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from pyvcs.errors import ChangedWhileRead

_Result = TypeVar("_Result")

_MAX_RETRIES = 2


def retry_if_file_changes(attempt: Callable[[], _Result]) -> _Result:
    """Return the result of `attempt`, which must leave files and refs unchanged if it fails.

    Raises ChangedWhileRead if a file keeps changing.
    """
    for _ in range(_MAX_RETRIES):
        with suppress(ChangedWhileRead):
            return attempt()
    return attempt()
