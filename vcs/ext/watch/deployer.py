"""Deployer: run the hook `deploy` after the rounds of a watcher, less often while it fails."""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Callable

from pyvcs.errors import PyvcsError
from pyvcs.ext.watch.gossip import backoff_seconds
from pyvcs.hooks import deploy
from pyvcs.objects.oid import Oid
from pyvcs.queries.branches import head
from pyvcs.replica import Replica
from pyvcs.state.deployed import DEPLOYED

_log = logging.getLogger(__name__)


class Deployer:
    """Waits `every` seconds after a failure, and then twice as long each time, up to a limit."""

    def __init__(self, every: float, clock: Callable[[], float] = time.monotonic) -> None:
        self.warning = ""
        """Why the commit that is checked out is not deployed, or ""."""
        self._every = every
        self._clock = clock
        self._commit: Oid | None = None
        self._failures = 0
        self._tried_at = -math.inf

    def poll(self, replica: Replica) -> None:
        """Run the hook if it is due."""
        try:
            commit = head(replica).commit
            if commit != self._commit:  # It may be the fix, so it doesn't wait.
                self._commit = commit
                self._failures = 0
            if self._clock() - self._tried_at < backoff_seconds(self._failures, self._every):
                return
            problem = deploy(replica)
            self._tried_at = self._clock()  # A slow hook must not use up its own pause.
            has_failed = bool(DEPLOYED.read(replica.backend).failure)
            self._failures = self._failures + 1 if has_failed else 0
        except (PyvcsError, OSError) as error:
            problem = str(error)
        self._report(f"not deployed: {problem}" if problem else "")

    def _report(self, warning: str) -> None:
        if warning == self.warning:
            return
        if warning:
            _log.warning(warning)
        else:
            _log.info(f"settled: {self.warning.partition(';')[0]}")
        self.warning = warning
