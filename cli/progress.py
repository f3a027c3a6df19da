"""The progress bar. It appears on a terminal after a second, and never in a pipe."""

import os
import sys
import threading
import time
from typing import Any

lazy from tqdm import tqdm

from pyvcs.cli.output import before_text
from pyvcs.objects.progress import BYTES, IDLE

QUIET_SECONDS = 1.0


class ProgressBar:
    """A `Progress` that shows the current step on stderr, with its total, rate and time left."""

    def __init__(self) -> None:
        self._begun = time.monotonic()
        self._step = ""
        self._bar: Any = None

    def __call__(self, step: str, done: int, total: int | None) -> None:
        """Report progress. Bytes are shown next to the current step."""
        if time.monotonic() - self._begun < QUIET_SECONDS:
            return
        if step == IDLE:
            self.clear()
            return
        if step == BYTES:
            if self._bar is not None:
                self._bar.set_postfix_str(self._bar.format_sizeof(done, "B"), refresh=False)
                self._bar.update(0)
            return
        if step != self._step:
            self.clear()
            self._step, self._bar = step, _new_bar(step, done, total)
            before_text(self.clear)
        self._bar.total = total
        self._bar.update(done - self._bar.n)

    def clear(self) -> None:
        """Remove the bar from the terminal."""
        if self._bar is not None:
            self._bar.close()
        self._step, self._bar = "", None


def _new_bar(step: str, done: int, total: int | None) -> Any:
    tqdm.monitor_interval = 0  # no thread of its own
    tqdm.set_lock(threading.RLock())  # its default lock needs shared memory
    columns, lines = os.get_terminal_size(sys.stderr.fileno())  # 0 if the terminal doesn't say
    return tqdm(
        desc=step,
        initial=done,
        total=total,
        unit="",
        miniters=0,
        leave=False,
        ncols=(columns or 80) - 1,
        nrows=lines or 24,
    )
