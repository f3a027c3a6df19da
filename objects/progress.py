"""Progress: how long work reports how far it is."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeAlias

Progress: TypeAlias = Callable[[str, int, int | None], None]
"""Called with the current step, such as "writing files", how many items are done, and their total.

The total is None if it is unknown, and it may be an estimate that changes.
"""

BYTES = "bytes"
"""The step for transferred bytes, which are reported between the calls for other steps."""


def quiet(step: str, done: int, total: int | None) -> None:
    """Ignore progress."""
