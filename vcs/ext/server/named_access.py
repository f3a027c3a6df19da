"""Admit clients to one of the repositories of `serve --all`, which is known only by its name.

While a request waits for its body, a lock or an event, another repository can get that name.

Idea.        Only its tokens tell one repository from the next. If a token is valid before and after
             a read, then that read was of the token's repository. So a token is checked again,
             which we call *confirming* it.
Invariant.   A token is confirmed after the data of a response or an event has been read, and before
             it is sent. It is also confirmed before each change, when the lock is already held.
Cost.        In a bucket, each check is one request. Reading a document takes one, and a save two,
             because the last check of a token can serve as the first one of its next request.
Not handled. A replacement in the moment between the last check and the write of a change: neither a
             folder nor a bucket lets us make that write conditional.
"""

from __future__ import annotations

import logging
from dataclasses import replace
from functools import partial

from starlette.datastructures import Headers
from starlette.exceptions import HTTPException
from starlette.requests import Request

from pyvcs.errors import ConnectionLost, NotARepository, PyvcsError
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.limits import Limits, RateLimit
from pyvcs.ext.server.repository_root import RepositoryRoot
from pyvcs.ext.server.request import route_path
from pyvcs.ext.server.tokens import Token, find_token, hash_of

_CLIENT = "pyvcs.client"
"""The key in the ASGI scope for the client of an admitted request."""

_log = logging.getLogger(__name__)


class NamedAccess(Access):
    """Admits clients to a repository that may not exist. All names count against one `rate`."""

    def __init__(self, root: RepositoryRoot, name: str, *, limits: Limits, rate: RateLimit) -> None:
        super().__init__(root.address_of(name), limits=limits)
        self._root = root
        self._rate = rate
        self._known: dict[str, AdmittedClient] = {}
        """The clients whose last check has succeeded, by `_key_of` their headers."""

    async def admit(self, request: Request) -> AdmittedClient:
        """Admit a request only once, although its route asks again."""
        if _CLIENT not in request.scope:
            request.scope[_CLIENT] = await super().admit(request)
        client: AdmittedClient = request.scope[_CLIENT]
        return client

    def authenticate(self, headers: Headers, address: str) -> AdmittedClient:
        """Return the client for a token, or raise HTTPException. This reads the repository."""
        key = _key_of(headers)
        try:
            client = super().authenticate(headers, address)
        except HTTPException:
            self._known.pop(key, None)
            raise
        known = self._known.get(key)
        if known is not None and known == client:
            return known  # With the same `confirm`, a batch of edits checks each token once.
        known = replace(client, confirm=partial(self.authenticate, headers, address))
        self._known[key] = known
        return known

    async def _identify(self, request: Request, address: str) -> AdmittedClient:
        # Only documents skip the first check. Other routes have effects before they confirm.
        is_for_documents = route_path(request).startswith(b"/api/documents")
        known = self._known.get(_key_of(request.headers))
        if is_for_documents and known is not None:
            return known
        return await super()._identify(request, address)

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


def _key_of(headers: Headers) -> str:
    return hash_of(headers.get("authorization", ""))
