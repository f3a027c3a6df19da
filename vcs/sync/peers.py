"""Store the known peers, and merge the lists of two replicas. Format: docs/formats/peers.md."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from json import loads
from typing import Any

from pyvcs.errors import DECODE_ERRORS, Corrupt, InvalidObject, NotFound, UnsupportedFormat
from pyvcs.objects.backends.base import Backend
from pyvcs.objects.clock import Stamp
from pyvcs.operations.remotes import check_no_secret
from pyvcs.replica import Replica
from pyvcs.sync.peer_cache import PEERS_KEY, PeerCache
from pyvcs.sync.protocol.peer_list import (
    MAX_NAME,
    KnownPeers,
    Peer,
    Peers,
    check_address,
    check_peers,
    check_room,
)
from pyvcs.sync.protocol.ref_digest import heads_in, named_refs
from pyvcs.sync.transfer.merge_refs import local_commits

RECORDS_KEY = "peer-records"
FORMAT = 1


@dataclass(frozen=True, slots=True)
class PeerRecord:
    """What this replica knows about a peer. Records are never replicated, and can be lost.

    Times are milliseconds since 1970 UTC, None for never. `behind` is how many commits the peer
    lacked at the last sync, `ahead` how many of its commits we lacked. `error` is the message of
    the last failure, or "" if the last attempt succeeded; `failures` counts the failures since
    then. `is_named` means that a person added the peer here; the settings decide about the others.
    """

    seen_ms: int | None = None
    tried_ms: int | None = None
    behind: int = 0
    ahead: int = 0
    error: str = ""
    failures: int = 0
    is_named: bool = False

    def met(self, now_ms: int, *, behind: int, ahead: int) -> PeerRecord:
        """Return the record after a successful sync."""
        return PeerRecord(now_ms, now_ms, behind, ahead, is_named=self.is_named)

    def failed(self, now_ms: int, error: str) -> PeerRecord:
        """Return the record after a failed attempt."""
        words = " ".join(error.split())[:MAX_NAME]
        return replace(self, tried_ms=now_ms, error=words, failures=self.failures + 1)

    def as_json(self) -> dict[str, bool | int | str | None]:
        """Return the record as JSON, for the file and for the output of `pyvcs peers`."""
        return {
            "seen": self.seen_ms,
            "tried": self.tried_ms,
            "behind": self.behind,
            "ahead": self.ahead,
            "error": self.error,
            "failures": self.failures,
            "named": self.is_named,
        }


class PeerStore:
    """The list of peers of one repository, and a record for each."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend

    def read(self) -> Peers:
        """Return the list. Raises Corrupt if it is damaged, UnsupportedFormat if it is newer."""
        return decode_peers(self._backend.read(PEERS_KEY))

    def update(self, change: Callable[[Peers], Peers]) -> Peers:
        """Change the list of peers with `change`, and return the new list.

        If another process changes it at the same time, `change` is called again. Raises Refused if
        the list would become too long.
        """
        while True:
            content = self._backend.read(PEERS_KEY)
            old = decode_peers(content)
            new = check_room(change(old))
            if new == old or self._backend.swap(PEERS_KEY, expected=content, new=encode_peers(new)):
                return new

    def records(self) -> dict[str, PeerRecord]:
        """Return the records by address; {} if they can't be read."""
        return _decode_records(self._backend.read(RECORDS_KEY))

    def note(self, address: str, change: Callable[[PeerRecord], PeerRecord]) -> PeerRecord:
        """Update the record of a peer with `change`, and drop the records of removed peers."""
        while True:
            content = self._backend.read(RECORDS_KEY)
            live = {peer.address for peer in self.read().live()}
            records = _decode_records(content)
            new = change(records.get(address, PeerRecord()))
            kept = {known: found for known, found in records.items() if known in live}
            document = _encode_records({**kept, address: new})
            if self._backend.swap(RECORDS_KEY, expected=content, new=document):
                return new


def encode_peers(peers: Peers) -> bytes:
    """Return a list as canonical JSON."""
    entries = {
        address: {"name": peer.name, "removed": peer.is_removed, "stamp": str(peer.stamp)}
        for address, peer in peers.entries.items()
    }
    return _canonical_json({"format": FORMAT, "peers": entries})


def decode_peers(content: bytes | None) -> Peers:
    """Decode a list; None is the empty list."""
    if content is None:
        return Peers()
    try:
        document = loads(content)
        if document["format"] != FORMAT:
            raise UnsupportedFormat(
                f"the list of peers has format {document['format']!r}, but this pyvcs supports only"
                f" {FORMAT}",
                hint="use a newer pyvcs",
            )
        return Peers({address: _peer(address, p) for address, p in document["peers"].items()})
    except DECODE_ERRORS as error:
        raise Corrupt(
            f"the list of peers cannot be read: {error!r}",
            hint="remove the file `peers`: the next sync with a peer restores the list",
        ) from None


def _peer(address: str, document: Mapping[str, Any]) -> Peer:
    name, removed = document["name"], document["removed"]
    if not isinstance(name, str) or not isinstance(removed, bool):
        raise InvalidObject(f"the entry of {address!r} has a name or mark of the wrong type")
    return Peer(address, name, Stamp.parse(document["stamp"]), removed)


def _encode_records(records: Mapping[str, PeerRecord]) -> bytes:
    shapes = {address: record.as_json() for address, record in records.items()}
    return _canonical_json({"format": FORMAT, "records": shapes})


def _decode_records(content: bytes | None) -> dict[str, PeerRecord]:
    """Return the records; {} if they are damaged or of another format, since they can be lost."""
    try:
        document = loads(content or b"{}")
        if document.get("format") != FORMAT:
            return {}
        return {
            str(address): PeerRecord(
                seen_ms=None if found["seen"] is None else int(found["seen"]),
                tried_ms=None if found["tried"] is None else int(found["tried"]),
                behind=int(found["behind"]),
                ahead=int(found["ahead"]),
                error=str(found["error"]),
                failures=int(found["failures"]),
                is_named=found.get("named") is True,
            )
            for address, found in document["records"].items()
        }
    except DECODE_ERRORS:
        return {}


def _canonical_json(document: Mapping[str, Any]) -> bytes:
    return json.dumps(document, sort_keys=True, indent=1).encode() + b"\n"


def add_peer(replica: Replica, address: str, name: str = "") -> None:
    """Add a peer to the list, or rename it if `name` is new.

    The peer counts as added by a person here. Raises Usage if the address is invalid, or contains
    a secret: every replica receives the list.

    >>> repository.peers.add("https://harbour.example/", "harbour")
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
    """Remove a peer from the list, on all replicas. Raises NotFound if it is not in the list.

    >>> repository.peers.add("https://harbour.example/")
    >>> repository.peers.remove("https://harbour.example/")
    """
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
    received = Peers(asked.entries).digest()
    clocks = {r: max(c, received.get(r, c)) for r, c in {**received, **asked.digest}.items()}
    return KnownPeers.of(PeerStore(replica.backend).read(), clocks)


def merge_peers(replica: Replica, received: Mapping[str, Peer]) -> None:
    """Merge received peers into our list. Raises InvalidObject for an invalid entry."""
    if received:
        updates = Peers(received)
        check_peers(updates)
        PeerStore(replica.backend).update(lambda known: known.join(updates))


def commits_behind(replica: Replica, address: str) -> int | None:
    """Return how many of our commits the peer lacked at the last sync; None if there was none."""
    peer = PeerCache.load(replica.backend, address)
    if peer is None:
        return None
    ours = local_commits(replica.store, heads_in(named_refs(replica.refs)))
    theirs = [oid for oid in peer.heads if replica.store.has(oid)]
    return len(replica.history.missing(wants=ours, haves=theirs))
