"""Store the known peers, and merge the lists of two replicas.

The `peers` file contains the list that is exchanged with other replicas. The `peer-records` file
stores the result of the last attempt to reach each peer, and which peers the user has added. It is
never synced, so if it is lost, the user has to add those peers again.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from pyvcs.errors import InvalidObject, NotFound, Refused
from pyvcs.objects.backends.base import Backend
from pyvcs.objects.clock import Stamp
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.state.address_secrets import check_no_secret, without_secret
from pyvcs.state.remote_state import Negotiation, RemoteState
from pyvcs.state.state_file import StateFile
from pyvcs.state.trust import trust_command
from pyvcs.sync.protocol.peer_list import (
    MAX_NAME,
    KnownPeers,
    Peer,
    Peers,
    check_address,
    check_peer_name,
    check_peers,
    check_room,
)
from pyvcs.sync.protocol.ref_digest import heads_in, named_refs
from pyvcs.sync.transfer.merge_refs import offered_refs

PEERS_KEY = "peers"
RECORDS_KEY = "peer-records"


@dataclass(frozen=True, slots=True)
class PeerRecord:
    """The local sync status of one peer. It is never sent to other repositories.

    Times are milliseconds since 1970 UTC, or None for never. `behind` is how many commits the peer
    lacked at the last sync, and `ahead` is how many of its commits we lacked. `error` is the
    message of the last attempt, or "" if it succeeded. `failures` counts consecutive failures.
    `is_named` is True if the user added the peer here, and False if we only learned of it from
    others. `is_own` is True if the address has turned out to be that of this repository.
    """

    seen_ms: int | None = None
    tried_ms: int | None = None
    behind: int = 0
    ahead: int = 0
    error: str = ""
    failures: int = 0
    is_named: bool = False
    is_own: bool = False

    def met(self, now_ms: int, *, behind: int, ahead: int) -> PeerRecord:
        """Return a copy of the record, updated for a successful sync at `now_ms`."""
        return PeerRecord(now_ms, now_ms, behind, ahead, is_named=self.is_named)

    def failed(self, now_ms: int, error: str) -> PeerRecord:
        """Return a copy of the record, updated for a sync that failed with `error` at `now_ms`."""
        words = " ".join(error.split())[:MAX_NAME]
        return replace(self, tried_ms=now_ms, error=words, failures=self.failures + 1)

    def as_json(self) -> dict[str, bool | int | str | None]:
        """Return the record as JSON data, for storing it and for the output of `pyvcs peers`."""
        return {
            "seen": self.seen_ms,  #: ms
            "tried": self.tried_ms,  #: ms
            "behind": self.behind,  #: how many commits the peer lacked at the last sync
            "ahead": self.ahead,  #: how many commits you lacked then
            "error": self.error,  #: the last error
            "failures": self.failures,  #: the number of failures in a row
            "named": self.is_named,  #: whether you added it here
        }


class PeerStore:
    """Reads and writes a repository's list of peers, and the sync status of each peer."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend

    def read(self) -> Peers:
        """Return the list of peers.

        Raises Corrupt if its file is damaged, and UnsupportedFormat if it needs a newer pyvcs.
        """
        return PEERS.read(self._backend)

    def addresses(self) -> set[str]:
        """Return the addresses of the peers that are not removed."""
        return {peer.address for peer in self.read().live()}

    def removed_addresses(self) -> set[str]:
        """Return the addresses of removed peers, as listed. Check a typed one with `is_removed`."""
        return {address for address, peer in self.read().entries.items() if peer.is_removed}

    def is_removed(self, address: str) -> bool:
        """Return whether a peer was removed, and not added again. A trailing slash is ignored."""
        entries = self.read().entries.values()
        same = [peer for peer in entries if peer.address.rstrip("/") == address.rstrip("/")]
        return bool(same) and all(peer.is_removed for peer in same)

    def update(self, change: Callable[[Peers], Peers]) -> Peers:
        """Change the list of peers with `change`, and return the new list.

        If another process changes it at the same time, `change` is called again. Raises Refused if
        the list would become too long.
        """
        # Otherwise a removed peer would count as added here, as soon as anyone lists it again.
        _RECORDS.update(self._backend, self._without_removed)
        return PEERS.update(self._backend, lambda old: check_room(change(old)))

    def records(self) -> dict[str, PeerRecord]:
        """Return each peer's sync status by address, or {} if the file can't be read."""
        return _RECORDS.read(self._backend)

    def note(self, address: str, change: Callable[[PeerRecord], PeerRecord]) -> PeerRecord:
        """Apply `change` to a peer's stored sync status, and return the new status.

        Also deletes the status of peers that have been removed from the list.
        """

        def changed(records: dict[str, PeerRecord]) -> dict[str, PeerRecord]:
            kept = self._without_removed(records)
            return {**kept, address: change(records.get(address, PeerRecord()))}

        return _RECORDS.update(self._backend, changed)[address]

    def _without_removed(self, records: dict[str, PeerRecord]) -> dict[str, PeerRecord]:
        live = self.addresses()
        return {address: record for address, record in records.items() if address in live}


def _peers_to_json(peers: Peers) -> dict[str, Any]:
    entries = {
        address: {"name": peer.name, "removed": peer.is_removed, "stamp": str(peer.stamp)}
        for address, peer in peers.entries.items()
    }
    return {"peers": entries}


def _peers_from_json(document: dict[str, Any]) -> Peers:
    return Peers({address: _peer(address, entry) for address, entry in document["peers"].items()})


def _peer(address: str, document: Mapping[str, Any]) -> Peer:
    name, removed = document["name"], document["removed"]
    if not isinstance(name, str) or not isinstance(removed, bool):
        raise InvalidObject(f"the entry of {address!r} has a name or mark of the wrong type")
    return Peer(address, name, Stamp.parse(document["stamp"]), removed)


def _records_to_json(records: Mapping[str, PeerRecord]) -> dict[str, Any]:
    shapes = {
        address: record.as_json() | ({"own": True} if record.is_own else {})
        for address, record in records.items()
    }
    return {"records": shapes}


def _records_from_json(document: dict[str, Any]) -> dict[str, PeerRecord]:
    return {
        str(address): PeerRecord(
            seen_ms=None if record["seen"] is None else int(record["seen"]),
            tried_ms=None if record["tried"] is None else int(record["tried"]),
            behind=int(record["behind"]),
            ahead=int(record["ahead"]),
            error=str(record["error"]),
            failures=int(record["failures"]),
            is_named=record.get("named") is True,
            is_own=record.get("own") is True,
        )
        for address, record in document["records"].items()
    }


PEERS = StateFile[Peers](
    PEERS_KEY,
    _peers_to_json,
    _peers_from_json,
    Peers,
    "remove the file `peers`: the next sync with a peer restores the list",
    "the list of peers cannot be read",
)
_RECORDS = StateFile[dict[str, PeerRecord]](RECORDS_KEY, _records_to_json, _records_from_json, dict)


def add_peer(replica: Replica, address: str, name: str = "") -> None:
    """Add a peer to the list or rename it, and allow pyvcs to contact it automatically.

    Raises Usage if the address or name is invalid. The list is sent to other repositories, so the
    address must not contain a secret. Raises Refused if the repository belongs to another user and
    is not marked as trusted.
    """
    check_no_secret(address)  # first, because the next error repeats the address
    check_address(address)
    check_peer_name(name)
    if replica.location is not None and not replica.is_trusted:
        path = replica.location.name
        raise Refused(
            f"the repository {path} belongs to another user, who could choose whom you sync with",
            hint=f"if you trust its owner, run `{trust_command(path, replica.environ)}`",
        )
    store = PeerStore(replica.backend)
    known = {peer.address: peer for peer in store.read().live()}.get(address)
    if known is None or name not in ("", known.name):
        store.update(
            lambda peers: peers.with_peer(
                address, name, peers.stamp(replica.id, now_ms=replica.now_ms())
            )
        )
    store.note(address, lambda record: replace(record, is_named=True))


def remove_peer(replica: Replica, address: str) -> None:
    """Remove a peer from the list. Later syncs pass the removal on to other repositories.

    If another repository has sent an address with a password, the redacted form that `pyvcs peers`
    prints also matches. Raises NotFound if the peer is not in the list.
    """
    listed = PeerStore(replica.backend).addresses()
    matching = [known for known in listed if address in (known, without_secret(known))]
    if not matching:
        shown = without_secret(address)
        raise NotFound(f"there is no peer {shown!r}", hint="`pyvcs peers` lists them")
    for known in sorted(matching):
        _remove_address(replica, known)


def _remove_address(replica: Replica, address: str) -> None:
    store = PeerStore(replica.backend)
    store.update(
        lambda peers: peers.without(address, peers.stamp(replica.id, now_ms=replica.now_ms()))
    )
    # An entry with the largest possible stamp stays in the list, but must not stay allowed.
    store.note(address, lambda record: replace(record, is_named=False))


@dataclass(frozen=True, slots=True)
class PeerStatus:
    """A peer's address and name, with the result of our latest attempts to sync with it."""

    address: str
    name: str
    record: PeerRecord


def list_peers(replica: Replica) -> list[PeerStatus]:
    """Return the peers, each with its last sync. Raises Corrupt if the list is damaged."""
    store = PeerStore(replica.backend)
    peers, records = store.read().live(), store.records()
    for address, record in records.items():
        behind = commits_behind(replica, address)
        records[address] = record if behind is None else replace(record, behind=behind)
    return [_status(peer, records.get(peer.address, PeerRecord())) for peer in peers]


def _status(peer: Peer, record: PeerRecord) -> PeerStatus:
    return PeerStatus(without_secret(peer.address), peer.name, record)


def request_peers(replica: Replica, last_sync: Negotiation | None) -> KnownPeers:
    """Build the message that tells a server how our peer list has changed since the last sync."""
    known = PeerStore(replica.backend).read()
    return KnownPeers.of(known, {} if last_sync is None else last_sync.peers)


def response_peers(replica: Replica, asked: KnownPeers, *, is_trusted: bool) -> KnownPeers:
    """Build the server's reply with the entries of its peer list that the client lacks.

    The reply is empty unless the client `is_trusted`, which means that it has write access.
    """
    if not is_trusted:
        return KnownPeers({})
    # Peers that came from the client are in our list by now. Don't send them back.
    clocks = dict(asked.digest)
    for author, clock in Peers(asked.entries).digest().items():
        clocks[author] = max(clock, clocks.get(author, clock))
    return KnownPeers.of(PeerStore(replica.backend).read(), clocks)


def merge_peers(replica: Replica, received: Mapping[str, Peer]) -> None:
    """Merge received peers into our list. Raises InvalidObject for an invalid entry."""
    if received:
        updates = Peers(received)
        check_peers(updates)
        PeerStore(replica.backend).update(lambda known: known.join(updates))


def commits_behind(replica: Replica, address: str) -> int | None:
    """Count our commits that a peer lacks, as far as we know from the last sync with it.

    Returns None if we have never synced with it.
    """
    state = RemoteState.load(replica.backend, address)
    if state is None or state.negotiation is None:
        return None
    return commits_since(replica, state.negotiation.heads)


def commits_since(replica: Replica, heads: Iterable[Oid]) -> int:
    """Count the commits that we would send to a peer that has these `heads`."""
    ours = replica.store.commits_of(heads_in(named_refs(offered_refs(replica))))
    theirs = replica.store.commits_of([oid for oid in heads if replica.store.has(oid)])
    return len(replica.history.missing(wants=ours, haves=theirs))
