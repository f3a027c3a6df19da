"""Peer exchange: add and remove known peers, and merge the lists of two replicas that sync."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from pyvcs.errors import NotFound
from pyvcs.operations.remotes import check_no_secret
from pyvcs.replica import Replica
from pyvcs.sync.peers.peer_cache import PeerCache
from pyvcs.sync.peers.peer_store import PeerStore
from pyvcs.sync.protocol.peer_list import Peer, Peers, check_address, check_peers
from pyvcs.sync.protocol.peer_message import KnownPeers
from pyvcs.sync.protocol.ref_digest import heads_in, named_refs
from pyvcs.sync.transfer.merge_refs import commits_here


def add_peer(replica: Replica, address: str, name: str = "") -> None:
    """Add a peer to the list, or rename it if `name` is new.

    The peer counts as added by a person here. Raises Usage if the address is invalid, or contains
    a secret: every replica receives the list.
    """
    check_no_secret(check_address(address))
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
    """Remove a peer from the list, on all replicas. Raises NotFound if it is not in the list."""
    store = PeerStore(replica.backend)
    if address not in {peer.address for peer in store.read().live()}:
        raise NotFound(f"there is no peer {address!r}", hint="`pyvcs peers` lists them")
    store.update(
        lambda peers: peers.without(address, peers.stamp(replica.id, now_ms=replica.now_ms()))
    )


def request_peers(replica: Replica, peer: PeerCache | None) -> KnownPeers:
    """Return the peers to send with a request: those that changed since the last sync."""
    known = PeerStore(replica.backend).read()
    return KnownPeers.of(known, {} if peer is None else peer.peers)


def response_peers(replica: Replica, asked: KnownPeers, *, is_trusted: bool) -> KnownPeers:
    """Return the peers to send with a response; none to a read-only client."""
    if not is_trusted:
        return KnownPeers({})
    # Peers that came from the client are in our list by now. Don't send them back.
    told = Peers(asked.entries).digest()
    clocks = {r: max(c, told.get(r, c)) for r, c in {**told, **asked.digest}.items()}
    return KnownPeers.of(PeerStore(replica.backend).read(), clocks)


def merge_peers(replica: Replica, told: Mapping[str, Peer]) -> None:
    """Merge received peers into our list. Raises InvalidObject for an invalid entry."""
    if told:
        news = Peers(told)
        check_peers(news)
        PeerStore(replica.backend).update(lambda known: known.join(news))


def commits_behind(replica: Replica, address: str) -> int | None:
    """Return how many of our commits the peer lacked at the last sync; None if there was none."""
    peer = PeerCache.load(replica.backend, address)
    if peer is None:
        return None
    ours = commits_here(replica.store, heads_in(named_refs(replica.refs)))
    theirs = [oid for oid in peer.heads if replica.store.has(oid)]
    return len(replica.history.missing(wants=ours, haves=theirs))
