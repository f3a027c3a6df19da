"""The list of peers that replicas share: a last-writer-wins list that merges without conflicts.

Idea.        For each address, the event with the largest stamp counts: the peer was added with a
             name, or removed. A removal stays in the list as a tombstone.
Invariant.   Joining is idempotent, commutative and associative for any lists. Equal stamps only
             occur if a replica lies; then the content decides.
Cost.        One entry for each address that was ever in the list, at most MAX_PEERS.
Source.      The LWW element set of Shapiro, Preguiça, Baquero, Zawirski, "A comprehensive study of
             convergent and commutative replicated data types" (2011), 3.3.3.

>>> ada, bob = ReplicaId("0a" * 16), ReplicaId("0b" * 16)
>>> start = Peers().with_peer("https://a.example", "ada", Stamp(Clock(1), ada))
>>> removed = start.without("https://a.example", Stamp(Clock(2), bob))
>>> removed.join(start).live()
[]
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from pyvcs.errors import InvalidObject, Refused, Usage
from pyvcs.objects.clock import ZERO, Clock, ReplicaId, Stamp, tick

MAX_PEERS = 10_000
"""The most addresses in a list, including removed ones."""
MAX_ADDRESS, MAX_NAME = 1024, 255
"""The longest address and name, in characters."""

Digest = Mapping[ReplicaId, Clock]
"""The newest clock of the events of each replica in a list."""


@dataclass(frozen=True, slots=True)
class Peer:
    """The last event at an address: the peer got this name, or was removed."""

    address: str
    name: str
    stamp: Stamp
    is_removed: bool = False

    @property
    def _rank(self) -> tuple[Stamp, bool, str]:
        return self.stamp, self.is_removed, self.name

    def later(self, other: Peer) -> Peer:
        """Return the later of two entries for one address."""
        return max(self, other, key=lambda peer: peer._rank)


@dataclass(frozen=True, slots=True)
class Peers:
    """The entries of all addresses, including removed ones."""

    entries: Mapping[str, Peer] = field(default_factory=dict)

    def live(self) -> list[Peer]:
        """Return the peers that are not removed, sorted by name, then address."""
        found = (peer for peer in self.entries.values() if not peer.is_removed)
        return sorted(found, key=lambda peer: (peer.name, peer.address))

    def with_peer(self, address: str, name: str, stamp: Stamp) -> Peers:
        """Return the list with a peer added or renamed."""
        return self.join(Peers({address: Peer(address, name, stamp)}))

    def without(self, address: str, stamp: Stamp) -> Peers:
        """Return the list with a peer removed. It returns if someone adds it again later."""
        known = self.entries.get(address)
        name = "" if known is None else known.name
        return self.join(Peers({address: Peer(address, name, stamp, is_removed=True)}))

    def join(self, other: Peers) -> Peers:
        """Merge both lists."""
        joined = dict(self.entries)
        for address, peer in other.entries.items():
            known = joined.get(address)
            joined[address] = peer if known is None else known.later(peer)
        return Peers(joined)

    def stamp(self, replica: ReplicaId, *, after: Clock = ZERO, now_ms: int) -> Stamp:
        """Return the stamp for a new event, larger than all stamps in the list."""
        last = max([after, *(peer.stamp.clock for peer in self.entries.values())])
        return Stamp(tick(last, now_ms=now_ms), replica)

    def digest(self) -> dict[ReplicaId, Clock]:
        """Return a digest to send to a peer, which answers with `newer_than` this digest."""
        newest: dict[ReplicaId, Clock] = {}
        for peer in self.entries.values():
            replica = peer.stamp.replica
            newest[replica] = max(peer.stamp.clock, newest.get(replica, ZERO))
        return newest

    def newer_than(self, digest: Digest) -> Peers:
        """Return the entries that a list with this digest lacks.

        This works because lists grow only by their own events and by complete lists or results of
        `newer_than`. So a list with one event of a replica has all earlier ones, or their
        successors.
        """
        return Peers(
            {
                address: peer
                for address, peer in self.entries.items()
                if peer.stamp.clock > digest.get(peer.stamp.replica, Clock(0))
                or peer.stamp.replica not in digest
            }
        )


def check_address(address: str) -> str:
    """Return `address` if it is printable and without spaces; raise Usage otherwise."""
    if not 0 < len(address) <= MAX_ADDRESS or not _is_plain(address) or address.startswith("-"):
        raise Usage(
            f"{address[:80]!r} cannot be the address of a peer",
            hint=f"use at most {MAX_ADDRESS} characters, no spaces, and no '-' at the beginning",
        )
    return address


def check_peers(peers: Peers) -> None:
    """Raise InvalidObject if a received list must not be merged with ours."""
    if len(peers.entries) > MAX_PEERS:
        raise InvalidObject(f"a list with {len(peers.entries):,} peers; at most {MAX_PEERS:,}")
    for problem in _problems(peers):
        raise InvalidObject(f"the other side's list of peers is invalid: {problem}")


def check_room(peers: Peers) -> Peers:
    """Return `peers`, or raise Refused if there are too many. Merging can make a list too long."""
    if len(peers.entries) > MAX_PEERS:
        raise Refused(f"there would be more than {MAX_PEERS:,} peers, including removed ones")
    return peers


def _problems(peers: Peers) -> Iterator[str]:
    for address, peer in peers.entries.items():
        try:
            check_address(address)
        except Usage as error:
            yield error.message
        if peer.address != address:
            yield f"the entry of {address!r} is for {peer.address!r}"
        if len(peer.name) > MAX_NAME or not peer.name.isprintable():
            yield f"the name of {address!r} is not a single line of at most {MAX_NAME} characters"


def _is_plain(text: str) -> bool:
    return text.isprintable() and " " not in text
