"""Admit clients to one of the repositories of `serve --all`, which is known only by its name.

While a request waits for its body, a lock or an event, another repository can get that name.

Idea.        Only its tokens tell one repository from the next. If a token is valid before and after
             a read, then that read was of the token's repository. So it is enough to confirm
             tokens, as access.py does.
Invariant.   Before each change, even a push, the token is confirmed when the lock is already held.
Not handled. A replacement in the moment between the last check and the write of a change: neither a
             folder nor a bucket lets us make that write conditional.
"""

import logging

from pyvcs.errors import ConnectionLost, NotARepository, PyvcsError
from pyvcs.ext.server.access import Access
from pyvcs.ext.server.limits import Limits, RateLimit
from pyvcs.ext.server.repository_root import RepositoryRoot
from pyvcs.ext.server.tokens import Token, find_token

_log = logging.getLogger(__name__)


class NamedAccess(Access):
    """Admits clients to a repository that may not exist. All names count against one `rate`."""

    may_be_replaced = True

    def __init__(self, root: RepositoryRoot, name: str, *, limits: Limits, rate: RateLimit) -> None:
        super().__init__(root.address_of(name), limits=limits)
        self._root = root
        self._rate = rate

    def _find_token(self, secret: str) -> Token | None:
        """Return a token, or None. Only an outage is an error, as that reveals no name."""
        try:
            return find_token(self._folder, secret)
        except ConnectionLost:
            raise
        except (PyvcsError, OSError) as error:
            self._root.check_readable()
            if not isinstance(error, NotARepository):
                _log.error("%s: %s", self._folder, error)
            return None
