"""The requests in which a client sends or fetches evicted blobs. evicted.py says when it must."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from typing import TypeAlias

from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import tree_entries
from pyvcs.refs.erasures import evicted_blobs
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.sync.protocol.blocks import short
from pyvcs.sync.protocol.messages import (
    MAX_HAVES,
    MAX_RESUMED,
    DroppedFile,
    EndOfMessage,
    FetchRequest,
    Haves,
    Message,
    RefStates,
    ResumeFrom,
)
from pyvcs.sync.protocol.ref_digest import NamedRef, digest_of, named_refs, refs_of
from pyvcs.sync.protocol.session import Response
from pyvcs.sync.transfer.evicted import added_files, blobs_to_fetch, current_among
from pyvcs.sync.transfer.merge_refs import heads_of, offered_refs
from pyvcs.sync.transfer.quarantine import ObjectReceiver
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import begin_sending, blocks_from, hello, in_pieces
from pyvcs.sync.transfer.stubs import erasure_heads, listed_here
from pyvcs.sync.transfer.visible_store import visible_with

Send: TypeAlias = Callable[[Iterable[Message], ObjectReceiver], Response]
"""One round trip. The objects of the response go to the receiver."""


def send_evicted(
    replica: Replica,
    send: Send,
    ours: list[NamedRef],
    their_stubs: Iterable[bytes],
    dropped: list[DroppedFile],
) -> list[DroppedFile]:
    """Send the evicted blobs that our shared tips have, and that the peer lacks.

    It lacks `their_stubs`, and the files that it has `dropped` from our push. Returns those of
    these files that it still lacks afterwards.
    """
    store = replica.store
    stubs = {*their_stubs, *(short(file.blob) for file in dropped)}
    if not stubs:
        return dropped
    evicted = evicted_blobs(store, replica.refs)
    lacking = {oid for oid in evicted if short(oid) in stubs and not store.wants(oid)}
    # A peer can name any blob as evicted, so only those count that it may get anyway.
    blobs = current_among(store, lacking, refs_of(ours))
    if not blobs:
        return dropped
    begin_sending(replica, ())

    def request() -> Iterator[Message]:
        yield hello(replica)
        # A client that only pushes is told all stubs. That shows what the peer has stored.
        yield FetchRequest(digest_of([], 1), pull=False, push=True, allow_unrelated=True)
        yield Haves((), complete=True)
        for block in blocks_from(store, blobs, skip=lambda _: False):
            yield from in_pieces(block)
        yield RefStates(())
        yield EndOfMessage()

    with object_receiver(replica, visible_with(replica, ours)) as receiver:
        still_stubs = set(send(request(), receiver).resumed)
    stored = {oid for oid in blobs if short(oid) not in still_stubs}
    return [file for file in dropped if file.blob not in stored]


def fetch_evicted(replica: Replica, send: Send, theirs: Refs, their_stubs: Iterable[bytes]) -> None:
    """Fetch the evicted blobs that we need again, if the peer has their content.

    `send` must accept a response whose objects build on others that we lack.
    """
    stubs = set(their_stubs)
    wanted = {oid for oid in blobs_to_fetch(replica) if short(oid) not in stubs}
    if not wanted:
        return
    visible = visible_with(replica, named_refs(offered_refs(replica)))
    their_heads = visible.among(replica.store.commits_of(heads_of(theirs)))
    plan = _request_for(replica, wanted, their_heads)
    resumed = sorted(plan.resumed | (listed_here(replica) - plan.blobs))
    if not plan.blobs or len(resumed) > MAX_RESUMED:
        return
    request: list[Message] = [
        hello(replica),
        FetchRequest(digest_of([], 1), pull=True, push=False, allow_unrelated=True),
        Haves(tuple(map(short, plan.haves[:MAX_HAVES])), complete=True),
        ResumeFrom(tuple(map(short, resumed))),
        EndOfMessage(),
    ]
    with object_receiver(replica, visible) as receiver:
        response = send(request, receiver)
        arrived = receiver.with_content(plan.blobs)
        if arrived and not response.is_lacking:
            with replica.transaction("sync") as tx:
                erasures = erasure_heads(tx.refs, refs_of(response.refs))
                receiver.check_connectivity(arrived, commits=(), erasures=erasures)
                replica.history.graph.extend(receiver.publish(), receiver.commits)


@dataclass(frozen=True, slots=True)
class _BlobRequest:
    """What to tell a server that we have, so that it sends some `blobs` and little else."""

    blobs: set[Oid]
    haves: list[Oid]
    resumed: set[Oid]


def _request_for(replica: Replica, blobs: Collection[Oid], heads: Collection[Oid]) -> _BlobRequest:
    """Plan to fetch those of `blobs` that are in the history of `heads`, which the server has too.

    Idea.        The protocol can only say what we have. So claim to lack the commits that first
                 added the blobs, and name all trees and files that don't lead to one as resumed.
    Cost.        Compares each commit with its parents, until all blobs are found. Besides the
                 blobs, the server sends the later commits again, but not their files.
    """
    store, graph = replica.store, replica.history.graph
    unfound = set(blobs)
    haves: list[Oid] = []
    leading_to_blobs: set[Oid] = set()
    for commit in replica.history.missing(wants=heads, haves=()):
        if not unfound:
            break
        for file in added_files(store.canonical, commit):
            if file.blob in unfound:
                if not leading_to_blobs:
                    haves = list(graph.parents(commit))
                unfound.remove(file.blob)
                leading_to_blobs.update(file.trees)
    found = set(blobs) - unfound
    later_commits = replica.history.missing(wants=heads, haves=haves)
    others = {graph.tree(commit) for commit in later_commits}
    for tree in leading_to_blobs:
        others.update(Oid(oid) for _, _, oid in tree_entries(store.canonical(tree)))
    return _BlobRequest(found, haves, others - leading_to_blobs - found)
