"""The message in which two replicas share their peers: a digest, and the entries the other lacks.

The client sends entries newer than the digest in its peer cache. The server sends entries newer
than the digest in the request. So only news is sent, in one round trip.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from pyvcs.errors import InvalidObject, RemoteProtocolError
from pyvcs.objects.clock import Clock, ReplicaId, Stamp
from pyvcs.sync.protocol.frames import MAX_BODY, FieldReader, FieldWriter
from pyvcs.sync.protocol.peer_list import MAX_PEERS, Digest, Peer, Peers

_ROOM = MAX_BODY // 2
"""The most bytes of entries in one message. The others are sent with the next sync."""

_CLOCK_BYTES = 10
_STAMP_BYTES = 16 + _CLOCK_BYTES


@dataclass(frozen=True, slots=True)
class KnownPeers:
    """The digest of a list of peers, and the entries that the other side lacks."""

    digest: Digest
    entries: Mapping[str, Peer] = field(default_factory=dict)

    @classmethod
    def of(cls, peers: Peers, known: Digest) -> KnownPeers:
        """Return what to send to a side with this digest: the oldest news first, as much as fits.

        Entries are sorted by stamp, so a side with one entry of a replica has its earlier ones too.
        """
        entries: dict[str, Peer] = {}
        room = _ROOM
        news = peers.newer_than(known).entries.values()
        for peer in sorted(news, key=lambda peer: peer.stamp):
            room -= len(peer.address.encode()) + len(peer.name.encode()) + _STAMP_BYTES + 5
            if room < 0:
                break
            entries[peer.address] = peer
        return cls(peers.digest(), entries)


def write_known_peers(known: KnownPeers, out: FieldWriter) -> None:
    """Write the body of the message; see docs/formats/wire.md."""
    out.u16(len(known.digest))
    for replica, clock in sorted(known.digest.items()):
        _write_stamp(Stamp(clock, replica), out)
    out.u16(len(known.entries))
    for address, peer in known.entries.items():
        out.u8(peer.is_removed)
        out.text(address)
        out.text(peer.name)
        _write_stamp(peer.stamp, out)


def read_known_peers(body: FieldReader) -> KnownPeers:
    """Read the message from its body. Raises RemoteProtocolError if it breaks the format."""
    try:
        stamps = [_read_stamp(body) for _ in range(body.count(MAX_PEERS, _STAMP_BYTES))]
        digest = {stamp.replica: stamp.clock for stamp in stamps}
        entries = [_read_entry(body) for _ in range(body.count(MAX_PEERS, _STAMP_BYTES + 5))]
    except InvalidObject as error:
        raise RemoteProtocolError(f"the other side sent an invalid peer: {error}") from None
    if len({peer.address for peer in entries}) < len(entries) or len(digest) < len(stamps):
        raise RemoteProtocolError("the other side sent a peer twice in one message")
    return KnownPeers(digest, {peer.address: peer for peer in entries})


def _read_entry(body: FieldReader) -> Peer:
    removed = bool(body.u8())
    address, name = body.text(), body.text()
    return Peer(address, name, _read_stamp(body), removed)


def _write_stamp(stamp: Stamp, out: FieldWriter) -> None:
    out.raw(bytes.fromhex(stamp.replica))
    out.raw(stamp.clock.milliseconds.to_bytes(6, "little"))
    out.u32(stamp.clock.counter)


def _read_stamp(body: FieldReader) -> Stamp:
    replica = ReplicaId(body.raw(16).hex())
    milliseconds = int.from_bytes(body.raw(6), "little")
    return Stamp(Clock(milliseconds, body.u32()), replica)
