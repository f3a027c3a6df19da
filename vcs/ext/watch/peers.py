"""List, add and remove peers: the replicas to stay in sync with. Every sync passes the list on."""

from __future__ import annotations

from dataclasses import dataclass, replace

from pyvcs.replica import Replica
from pyvcs.state.address_secrets import has_secret, without_secret
from pyvcs.sync import peers as stored_peers
from pyvcs.sync.peers import PeerRecord, PeerStore, commits_behind
from pyvcs.sync.protocol.peer_list import Peer


@dataclass(frozen=True, slots=True)
class PeerStatus:
    """A peer, and what this replica knows about it."""

    address: str
    name: str
    record: PeerRecord


def add_peer(replica: Replica, address: str, name: str = "") -> None:
    """Add a peer to the list, or rename it if `name` is new.

    Raises Usage if the address or name is invalid, or the address contains a secret.
    """
    stored_peers.add_peer(replica, address, name)


def remove_peer(replica: Replica, address: str) -> None:
    """Remove a peer from the list, on all replicas. Raises NotFound if it is not in the list."""
    stored_peers.remove_peer(replica, address)


def list_peers(replica: Replica) -> list[PeerStatus]:
    """Return the peers, each with its last sync. Raises Corrupt if the list is damaged."""
    store = PeerStore(replica.backend)
    peers, records = store.read().live(), store.records()
    for address, record in records.items():
        behind = commits_behind(replica, address)
        records[address] = record if behind is None else replace(record, behind=behind)
    return [_status(peer, records.get(peer.address, PeerRecord())) for peer in peers]


def _status(peer: Peer, record: PeerRecord) -> PeerStatus:
    if record.error and has_secret(peer.address):  # The errors of pyvcs 0.5.0 repeat the address.
        record = replace(record, error="its address seems to contain a secret")
    return PeerStatus(without_secret(peer.address), peer.name, record)
