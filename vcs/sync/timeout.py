"""The setting `sync.timeout`: how long a remote may stay silent before a command gives up.

A slow download is not silent, so it may take longer. So may typing a passphrase.

Not handled. A bucket or a push to git can take three times as long, and a git host over HTTP a few
             seconds longer. A large upload to a bucket has its own timeout: see storage/bucket.py.
             There is no timeout for a path, nor on Windows for a pyvcs repository behind ssh.
"""

import os
import sys
import time

from pyvcs.state.config import TIMEOUT_KEY, Config, checked_timeout

SILENT_SECONDS = 300.0
"""The default for `sync.timeout`. It is long because a peer may have to write many files."""

TIMEOUT_HINT = "try again; `sync.timeout` sets the timeout"

POLL_SECONDS = 0.1
"""How often to ask a `SilenceTimer` whether it has expired."""

_MAX_TIMEOUT_SECONDS = 24 * 60 * 60.0
"""System calls refuse very large timeouts."""

_MAX_PROMPT_SECONDS = 300.0
"""A watcher may run in a terminal that nobody looks at, so even a prompt can't wait for ever."""


def timeout_seconds(config: Config) -> float:
    """Return how long to wait for a silent remote. Raises InvalidConfig."""
    seconds = config.get(TIMEOUT_KEY)
    if seconds is None:
        return SILENT_SECONDS
    return min(checked_timeout(seconds), _MAX_TIMEOUT_SECONDS)


class SilenceTimer:
    """Measures one silence of a program such as ssh or git, which may last for `seconds`.

    The program is also silent while it waits for a passphrase. That is not the remote's fault, so
    the time starts again when the person has typed it.
    """

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._created = self._started = time.monotonic()

    def has_expired(self) -> bool:
        """Return whether to give up. Call this every `POLL_SECONDS`, so that it sees a prompt."""
        now = time.monotonic()
        if now - self._created < _MAX_PROMPT_SECONDS and _is_asking_for_password():
            self._started = now
        return now - self._started >= self._seconds


def _is_asking_for_password() -> bool:
    """Return whether our terminal reads a line without showing it, as only such prompts do."""
    if sys.platform == "win32":
        return False
    import termios  # Windows lacks it.

    try:
        with open(os.ctermid(), "rb", buffering=0) as terminal:
            _, _, _, local_modes, *_ = termios.tcgetattr(terminal)
    except OSError, termios.error:  # There is no terminal.
        return False
    return bool(local_modes & termios.ICANON) and not local_modes & termios.ECHO
