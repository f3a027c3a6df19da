"""Let the reads that wait at a server share one pull from the bucket into their common cache.

Invariant.   A read only relies on a pull that began after the read had joined, and that succeeded.
             So it sees every save that any server had confirmed before then.
Cost.        A read that joins during a pull waits for that one, and then for the next.
"""

from collections.abc import Callable
from functools import partial
from threading import Lock

type PullUnlessShared = Callable[[Callable[[], None]], None]
"""Calls the given function, which pulls, unless the pull of another read has made that needless."""


class SharedPulls:
    """The pulls of the reads of one repository. They run one at a time, and are numbered."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._last_begun = 0
        self._last_succeeded = 0

    def join(self) -> PullUnlessShared:
        """Register a read, without blocking. Its thread calls the result when it needs the refs.

        Check the client's token first. Otherwise, the read could get a pull from a repository that
        was deleted before the token's own repository got that address.
        """
        return partial(self._pull_unless_shared, self._last_begun + 1)

    def _pull_unless_shared(self, first_acceptable: int, pull: Callable[[], None]) -> None:
        with self._lock:
            if self._last_succeeded < first_acceptable:
                self._last_begun += 1
                pull()
                self._last_succeeded = self._last_begun
