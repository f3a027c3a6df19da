"""Parts of a history, in object storage or a plain folder: replicas leave them for each other.

A part consists of blocks, as a sync sends them. It has everything that its `tops` reach, except
what the tops of earlier parts reach. So whoever has the tops needs nothing of it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.progress import BYTES
from pyvcs.replica import Replica
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import blocks_to_send
from pyvcs.transaction import Scope


def lacking(replica: Replica, heads: Collection[Oid], known: Collection[Oid]) -> list[Oid]:
    """Return the commits that `heads` reach and these tops don't, and the tags among `heads`."""
    store = replica.store
    commits = replica.history.missing(wants=store.commits_of(heads), haves=store.commits_of(known))
    others = {oid for oid in heads if store.kind(oid) is not Kind.COMMIT}
    return [*commits, *others.difference(known)]


def new_part(
    replica: Replica, heads: Collection[Oid], known: Collection[Oid]
) -> tuple[tuple[Oid, ...], Iterator[bytes]]:
    """Return the tops and blocks of a part with what `heads` reach and these tops don't."""
    store, history = replica.store, replica.history
    common = store.commits_of(known)
    commits = {oid for oid in heads if store.kind(oid) is Kind.COMMIT}
    new = {*history.heads({*commits, *common})}.difference(common)
    tops = (*sorted(new), *sorted({*heads}.difference(commits, known)))
    return tops, blocks_to_send(
        store, history, wants=tops, common=common, progress=replica.progress
    )


def receive_part(
    replica: Replica, blocks: Iterable[bytes | Collection[Oid]], tops: Collection[Oid]
) -> int:
    """Receive a part, and return the number of new commits.

    Instead of a block that stays in object storage, `blocks` has the oids in it.
    """
    size = 0
    with object_receiver(replica) as receiver:
        for block in blocks:
            if isinstance(block, bytes):
                receiver.add(block)
                size += len(block)
                replica.progress(BYTES, size, None)
            else:
                receiver.leave_out(block)
        with replica.transaction("sync", Scope.REFS):
            receiver.check_connectivity(tops, commits=())
            commits = receiver.publish()
            replica.history.graph.extend(commits, receiver.commits)
    return count_commits(replica, commits)


def count_commits(replica: Replica, oids: Iterable[Oid]) -> int:
    """Count the commits among these objects, without automatic merges."""
    store, is_automatic = replica.store, replica.history.graph.is_automatic
    return sum(store.kind(oid) is Kind.COMMIT and not is_automatic(oid) for oid in oids)
