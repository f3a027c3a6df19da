"""Let a request that a page repeats, because its response was lost, make only one commit."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Callable
from itertools import islice

from blake3 import blake3

from pyvcs.errors import NotFound, Refused
from pyvcs.ext.server.documents import Documents
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.write_json import dump_json
from pyvcs.objects.commit import REQUEST
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.commit_contents import ExtraFields

MAX_SEARCHED = 200
"""The latest commits of a branch among which a repeated request finds its own."""


def commit_once(
    documents: Documents, branch: str, request: Json, commit: Callable[[ExtraFields], Oid]
) -> Oid:
    """Call `commit` with the fields that mark a request, unless the branch has its commit already.

    Only a request with an `id` can be recognized.
    """
    if not (isinstance(request, dict) and request.get("id")):
        return commit(())
    field = REQUEST, blake3(dump_json([documents.author, request])).hexdigest().encode()

    def earlier_commit() -> Oid | None:
        replica = documents.replica
        latest = islice(
            replica.history.latest_first(replica.refs.branch(branch).oids), MAX_SEARCHED
        )
        return next((oid for oid in latest if field in replica.store.commit(oid).extra), None)

    try:
        return earlier_commit() or commit((field,))
    except NotFound, Refused:
        if earlier := earlier_commit():  # The first attempt was still running when we looked.
            return earlier
        raise


class OwnersAnswers:
    """The latest responses to the owner. In a merge, no commit records which request was done."""

    def __init__(self) -> None:
        self._latest: deque[tuple[Json, Json]] = deque(maxlen=MAX_SEARCHED)
        self._lock = threading.Lock()  # A repeated request waits for its first attempt.

    def once(
        self, resolve: Callable[[Documents, Json], Json], documents: Documents, request: Json
    ) -> Json:
        """Call `resolve`. If this request has resolved its conflict already, respond as before."""
        if not documents.rights.is_owner:
            return resolve(documents, request)
        with self._lock:
            try:
                response = resolve(documents, request)
            except NotFound:
                for earlier, response in reversed(self._latest):
                    if earlier == request:
                        return response
                raise
            if isinstance(request, dict) and request.get("id"):
                self._latest.append((request, response))
            return response
