"""Let only one of several machines make a change, in a bucket, which has no lock.

Idea.        Before a commit goes on its branch, it claims a key (bucket/request_claims.py). A
             machine that loses puts the winner's commit on the branch, and begins again.
             The key of a request makes it count once. The key of a *turn* makes checked changes
             wait for each other: it is the hash of the last checked commit.
Invariant.   Each checked commit descends from the one before, so its check has seen that one.
             The old tip would be no such key: any other commit in between would give two machines
             different tips.
Cost.        None under a lock. In a bucket, two more writes, and reading the commits since the last
             checked one.
"""

import time
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from blake3 import blake3

from pyvcs.errors import Locked
from pyvcs.objects.backends.file_lock import WAIT_SECONDS
from pyvcs.objects.commit import CHECKED, SAVE
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.heads import with_heads
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.transaction import transaction


class Claim(NamedTuple):
    """The `fields` for a new commit. Before a branch gets that commit, pass both to `take`."""

    fields: tuple[tuple[str, bytes], ...] = ()
    take: Callable[[str, Oid], None] = lambda _branch, _commit: None


NO_CLAIM = Claim()


class _OvertakenError(Exception):
    """Ends a transaction, because only a new one can pull the commit that has won a claim."""


class Claims:
    """The claims of one change, through all of its attempts."""

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self._void: defaultdict[bytes, list[Oid]] = defaultdict(list)

    def run[Result](self, attempt: Callable[[], Result]) -> Result:
        """Repeat an attempt until it loses no claim. Raises Locked if that takes too long."""
        replica, deadline = self._replica, time.monotonic() + WAIT_SECONDS
        has_lost = False
        while True:
            try:
                return attempt()
            except _OvertakenError as overtaken:
                key, branch, winner = overtaken.args
            # The first attempt may have used up the time, and the second often ends with a refusal.
            if has_lost and time.monotonic() > deadline:
                raise Locked(f"other machines keep changing {branch} first", hint="try again")
            has_lost = True
            replica.mark_refs_stale()
            with transaction(replica, "sync") as tx:
                ref = tx.refs.branch(branch)
                if can_count(replica, ref, winner):  # Its machine may have died.
                    tx.commit(with_heads(replica, tx.refs, branch, {*ref.oids, winner}), "sync")
                else:
                    self._void[key].append(winner)

    def of_request(self, key: bytes) -> Claim:
        """Return the claim of a request."""
        return Claim(((SAVE, key),), partial(self._take, key))

    def of_turn(self, refs: Refs, branch: str) -> Claim:
        """Return the claim to make the next checked change of a branch."""
        replica = self._replica
        if replica.has_lock:
            return NO_CLAIM
        commits = replica.history.latest_first(refs.branch(branch).oids)
        last = next((oid for oid in commits if CHECKED in replica.store.commit(oid).extra), b"")
        return Claim((CHECKED,), partial(self._take, _key_after(last)))

    def _take(self, key: bytes, branch: str, commit: Oid) -> None:
        replica = self._replica
        while (
            winner := replica.claim_request(key, branch, commit, void=self._void[key])
        ) != commit:
            if not (replica.has_claimed(winner) and replica.history.is_ancestor(winner, commit)):
                raise _OvertakenError(key, branch, winner)
            key = _key_after(winner)  # Our commit has it, as when we complete a dead attempt.


def _key_after(commit: bytes) -> bytes:
    return blake3(commit).hexdigest(16).encode()


def has_lost_turn(replica: Replica, branch: Ref, commit: Oid) -> bool:
    """Return whether a branch has a checked change that a commit hasn't seen."""
    unseen = replica.history.missing(wants=branch.oids, haves=[commit])
    return any(CHECKED in replica.store.commit(oid).extra for oid in unseen)


def can_count(replica: Replica, branch: Ref, claimed: Oid) -> bool:
    """Return whether a claimed commit still exists, and would bring back no deleted commit.

    A claim outlives a filter, a force-push, and the deletion of its branch.
    """
    if not replica.has_claimed(claimed):
        return False
    missing = partial(replica.history.missing, wants=[claimed])
    deleted = replica.store.commits_of(branch.deleted)
    return missing(haves=branch.oids) == missing(haves=[*branch.oids, *deleted])
