"""Let a request that a page repeats, because its response was lost, make only one commit."""

import threading
from collections import deque
from collections.abc import Callable

from blake3 import blake3

from pyvcs.errors import NotFound, Refused
from pyvcs.ext.server.documents import Documents
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.write_json import dump_json
from pyvcs.objects.oid import Oid
from pyvcs.operations.for_programs.idempotency import RequestIndex
from pyvcs.operations.steps.claims import NO_CLAIM, Claim, Claims
from pyvcs.transaction import transaction

MAX_ANSWERS = 200
"""How many responses to the owner are kept."""


def commit_once(
    documents: Documents, branch: str, request: Json, commit: Callable[[Claim], Oid]
) -> Oid:
    """Call `commit` with the claim of a request, unless the branch has its commit already.

    Only a request with an `id` can be recognized. Its attempts may overlap, on any servers.
    """
    if not (isinstance(request, dict) and request.get("id")):
        return commit(NO_CLAIM)
    replica = documents.replica
    key = blake3(dump_json([documents.author, request])).hexdigest(16).encode()
    index, claims = RequestIndex(), Claims(replica)
    claim = claims.of_request(key)

    def earlier_commit() -> Oid | None:
        with transaction(replica, "commit") as tx:
            return index.find(replica, tx.refs, key, branch=branch)

    def take(branch: str, new: Oid) -> None:
        if index.find(replica, replica.refs, key, branch=branch):
            raise Refused("another attempt of this request was faster")
        claim.take(branch, new)

    try:
        return claims.run(lambda: earlier_commit() or commit(claim._replace(take=take)))
    except NotFound, Refused:
        if earlier := earlier_commit():  # The first attempt was still running when we looked.
            return earlier
        raise


class OwnersAnswers:
    """The latest responses to the owner. In a merge, no commit records which request was done."""

    def __init__(self) -> None:
        self._latest: deque[tuple[Json, Json]] = deque(maxlen=MAX_ANSWERS)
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
