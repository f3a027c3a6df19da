"""Client: sync a replica with the peer behind a transport; one round trip if the peer is cached."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from pyvcs.errors import ConnectionLost, RemoteProtocolError
from pyvcs.objects.clock import ReplicaId
from pyvcs.objects.oid import Oid
from pyvcs.operations.remote_tracking import note_shared
from pyvcs.refs.branch_update import branch_updates
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import BYTES, Replica
from pyvcs.sync.peer_cache import PeerCache, newest_heads
from pyvcs.sync.peers import merge_peers, request_peers
from pyvcs.sync.protocol.blocks import short
from pyvcs.sync.protocol.frames import PIECE_BYTES
from pyvcs.sync.protocol.messages import (
    MAX_HELD,
    Answer,
    Ask,
    Failure,
    Haves,
    Held,
    Hello,
    Message,
    Objects,
    Over,
    RefStates,
    Report,
    Status,
    error_of,
)
from pyvcs.sync.protocol.negotiate import brief_haves, full_haves
from pyvcs.sync.protocol.peer_list import KnownPeers
from pyvcs.sync.protocol.ref_digest import (
    NamedRef,
    RefDigest,
    bucket_count,
    digest_of,
    heads_in,
    heads_outside,
    in_buckets,
    named_refs,
    refs_of,
)
from pyvcs.sync.protocol.session import Block, Event, Role, Session
from pyvcs.sync.report import FetchResult, SyncOptions
from pyvcs.sync.transfer.merge_refs import (
    commits_here,
    lost_refs,
    merge_known,
    offered_refs,
    unrelated,
)
from pyvcs.sync.transfer.quarantine import ObjectReceiver
from pyvcs.sync.transfer.receive import object_receiver, publish
from pyvcs.sync.transfer.send import hello, objects_and_refs
from pyvcs.sync.transports.base import Transport

MAX_GUESS = 256 * 1024
"""How many bytes the first request may push, before we know what the peer lacks."""


@dataclass(frozen=True, slots=True)
class _Ours:
    """Our refs at one moment, and their digest."""

    refs: list[NamedRef]
    digest: RefDigest


class _Response:
    """The messages of one response."""

    def __init__(self) -> None:
        self.replica: ReplicaId | None = None
        self.peers: KnownPeers | None = None
        self.answer: Answer | None = None
        self.held: tuple[bytes, ...] = ()
        self.refs: list[NamedRef] = []


class Client:
    """One sync with the peer behind a transport. For `thin`, see `objects_and_refs`."""

    def __init__(
        self, replica: Replica, transport: Transport, options: SyncOptions, *, thin: bool = True
    ) -> None:
        self._replica = replica
        self._transport = transport
        self._options = options
        self._thin = thin
        self.session = Session(Role.CLIENT)
        self._pushed = FetchResult()
        self._left_out: set[str] = set()

    def run(self) -> tuple[FetchResult, FetchResult, Refs]:
        """Pull and push; return what both sides received, and the refs of the peer afterwards."""
        replica = self._replica
        replica.store.refresh()
        peer = PeerCache.load(replica.backend, self._transport.address)
        refs, before = replica.refs, self._ours()
        pulled, response, answer, haves = self._pull(peer, before)
        if response.replica == replica.id and answer.root != before.digest.root:
            replica.renew_id()  # one of the two replicas is a copy of the other
        theirs = _known_there(before, answer, response)
        after = self._ours(len(before.digest.buckets))
        if self._options.push and after.digest.root != answer.root:
            merged = self._push(response, answer, haves, before, after)
            if merged.moved:
                commits = pulled.commits + merged.commits
                pulled = FetchResult(commits, branch_updates(refs, replica.refs))
            after = self._ours()
        if self._options.push or after.digest.root == answer.root:
            theirs = merge_known(replica, theirs, refs_of(after.refs))
            self._remember(response, after.refs, after.digest.buckets)
        else:
            self._remember(response, response.refs, () if peer is None else peer.buckets)
        pulled = replace(pulled, lost=lost_refs(refs_of(response.refs)))
        return pulled, replace(self._pushed, lost=tuple(sorted(self._left_out))), theirs

    def _ours(self, buckets: int = 0) -> _Ours:
        refs = named_refs(offered_refs(self._replica))
        return _Ours(refs, digest_of(refs, buckets or bucket_count(len(refs))))

    # -- the first request ---------------------------------------------------------------------

    def _pull(
        self, peer: PeerCache | None, ours: _Ours
    ) -> tuple[FetchResult, _Response, Answer, list[Oid]]:
        with object_receiver(self._replica) as receiver:
            haves = self._haves(peer, ours)
            response = self._send(self._request(peer, ours, haves, receiver), receiver)
            if response.answer is not None and response.answer.status is Status.MORE:
                haves = self._haves(None, ours)
                response = self._send(self._request(None, ours, haves, receiver), receiver)
            answer = response.answer
            if answer is None:
                raise RemoteProtocolError("the other side did not answer the request")
            if answer.status is not Status.READY:
                raise unrelated()
            received = FetchResult()
            if self._options.pull and response.refs:
                received = publish(self._replica, receiver, refs_of(response.refs))
            return received, response, answer, haves

    def _haves(self, peer: PeerCache | None, ours: _Ours) -> list[Oid]:
        store = self._replica.store
        heads = commits_here(store, heads_in(ours.refs))
        if peer is None:
            return full_haves(store, self._replica.history, heads)
        return brief_haves(store, peer.heads, heads)

    def _request(
        self, peer: PeerCache | None, ours: _Ours, haves: Sequence[Oid], receiver: ObjectReceiver
    ) -> Iterator[Message]:
        options = self._options
        yield hello(self._replica)
        yield request_peers(self._replica, peer)
        yield Ask(ours.digest, options.pull, options.push, options.allow_unrelated)
        yield Haves(tuple(map(short, haves)), complete=peer is None)
        tops = receiver.partial.tops() if options.pull else []
        if tops:
            yield Held(tuple(map(short, tops))[:MAX_HELD])
        if peer is not None and peer.buckets and options.push:
            yield from self._guess(peer, ours)
        yield Over()

    def _guess(self, peer: PeerCache, ours: _Ours) -> list[Objects | RefStates]:
        """Return what the peer lacks if it did not change since the last sync; [] if too large."""
        buckets = len(peer.buckets)  # we may have more refs by now, and would take more buckets
        changed = _changed_since(digest_of(ours.refs, buckets), peer.buckets)
        news = in_buckets(ours.refs, changed, buckets)
        common = [*peer.heads, *heads_outside(ours.refs, changed, buckets)]
        messages: list[Objects | RefStates] = []
        for message in self._objects_and_refs(news, common, ()) if news else ():
            messages.append(message)
            if len(messages) > MAX_GUESS // PIECE_BYTES:
                return []
        return messages

    # -- the second request ----------------------------------------------------------------------

    def _push(
        self, response: _Response, answer: Answer, haves: Sequence[Oid], before: _Ours, after: _Ours
    ) -> FetchResult:
        """Push what the peer lacks, now that we know what it has; return what it received."""
        buckets = len(after.digest.buckets)
        differing = {*answer.differing, *after.digest.differing(before.digest)}
        theirs = {named[:2]: named.ref for named in response.refs}
        ours = in_buckets(after.refs, differing, buckets)
        news = [named for named in ours if theirs.get(named[:2]) != named.ref]
        common = [
            *(haves[number] for number in answer.known if number < len(haves)),
            *heads_in(response.refs),
            *heads_outside(after.refs, differing, buckets),
        ]
        if not news:
            return FetchResult()
        with object_receiver(self._replica) as receiver:
            request = self._push_request(after.digest, news, common, response.held)
            latest = self._send(request, receiver)
            if not latest.refs:
                return FetchResult()
            return publish(self._replica, receiver, refs_of(latest.refs))

    def _push_request(
        self, ours: RefDigest, news: list[NamedRef], common: list[Oid], held: tuple[bytes, ...]
    ) -> Iterator[Message]:
        yield hello(self._replica)
        if self._options.pull:  # a server may merge what it receives
            yield Ask(ours, pull=True, push=False, allow_unrelated=True)
            yield Haves((), complete=True)
        yield from self._objects_and_refs(news, common, held)
        yield Over()

    def _objects_and_refs(
        self, news: list[NamedRef], common: list[Oid], held: tuple[bytes, ...]
    ) -> Iterator[Objects | RefStates]:
        for message in objects_and_refs(
            self._replica, news, common=common, held=held, thin=self._thin
        ):
            if isinstance(message, RefStates):
                self._left_out.update(lost_refs(refs_of(message.refs)))
            yield message

    def _remember(
        self, response: _Response, refs: list[NamedRef], buckets: tuple[bytes, ...]
    ) -> None:
        """Cache that the peer now has these refs."""
        replica = self._replica
        commits = commits_here(replica.store, heads_in(refs))
        note_shared(replica, commits)
        heads = newest_heads(commits, replica.history.graph)
        if response.replica is not None:
            told = {} if response.peers is None else response.peers.digest
            peer = PeerCache(response.replica, heads, buckets, told)
            peer.save(replica.backend, self._transport.address)

    # -- one round trip --------------------------------------------------------------------------

    def _send(self, request: Iterable[Message], receiver: ObjectReceiver | None) -> _Response:
        response = _Response()
        for event in self._events(request):
            if isinstance(event, Hello):
                response.replica = event.replica
            elif isinstance(event, KnownPeers):
                response.peers = event
                merge_peers(self._replica, event.entries)
            elif isinstance(event, Answer):
                response.answer = event
            elif isinstance(event, Report):
                commits = self._pushed.commits + event.commits
                self._pushed = FetchResult(commits, self._pushed.moved + event.moved)
            elif isinstance(event, Held):
                response.held = event.objects
            elif isinstance(event, RefStates):
                response.refs += event.refs
            elif isinstance(event, Block):
                if receiver is None or not self._options.pull:
                    raise RemoteProtocolError("the other side sent objects that were not requested")
                receiver.add(event.content)
        return response

    def _events(self, request: Iterable[Message]) -> Iterator[Event]:
        for data in self._transport.exchange(self._sent(request)):
            events = self.session.receive(data)
            self._show_bytes()
            for event in events:
                if isinstance(event, Failure):
                    raise error_of(event, self._transport.address)
                yield event
                if isinstance(event, Over):
                    return
        raise ConnectionLost(
            f"the connection to {self._transport.address} was lost during the sync",
            hint="sync again: it continues where this one stopped",
        )

    def _sent(self, request: Iterable[Message]) -> Iterator[bytes]:
        for message in request:
            yield self.session.send(message)
            self._show_bytes()

    def _show_bytes(self) -> None:
        self._replica.progress(BYTES, self.session.sent_bytes + self.session.received_bytes)


def _known_there(before: _Ours, answer: Answer, response: _Response) -> Refs:
    """Return the refs of the peer before it received ours."""
    buckets = len(before.digest.buckets)
    same = set(range(buckets)).difference(answer.differing)
    known = refs_of([*in_buckets(before.refs, same, buckets), *response.refs])
    return replace(known, position=Position(answer.branch or None))


def _changed_since(now: RefDigest, before: tuple[bytes, ...]) -> list[int]:
    """Return the buckets that changed; all of them if their number did."""
    if len(before) != len(now.buckets):
        return list(range(len(now.buckets)))
    pairs = enumerate(zip(now.buckets, before, strict=True))
    return [number for number, (new, old) in pairs if new != old]
