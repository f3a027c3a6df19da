"""Send the objects that another replica lacks, and refs, as messages."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from pyvcs.errors import Corrupt, NotFound
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.sync.protocol.blocks import ShortOid
from pyvcs.sync.protocol.frames import PIECE_BYTES
from pyvcs.sync.protocol.messages import OLDEST, VERSION, Hello, Objects, RefStates
from pyvcs.sync.protocol.negotiate import common_commits
from pyvcs.sync.protocol.ref_digest import NamedRef, named_refs, refs_of
from pyvcs.sync.protocol.ref_states import in_messages
from pyvcs.sync.transfer.blocks_to_send import blocks_to_send
from pyvcs.sync.transfer.merge_refs import commits_here, heads_of
from pyvcs.sync.transfer.reachable_objects import without_lost


def hello(replica: Replica) -> Hello:
    """Return the first message of each request and response."""
    return Hello(VERSION, OLDEST, replica.id)


def objects_and_refs(
    replica: Replica,
    refs: Collection[NamedRef],
    *,
    common: Collection[Oid],
    held: Collection[ShortOid],
    thin: bool,
    with_objects: bool = True,
) -> Iterator[Objects | RefStates]:
    """Yield messages with the objects that refs need and the receiver lacks, then with the refs.

    `common` are commits that the receiver has, `held` are objects in its partial pack. With `thin`,
    files are compressed against versions in common commits, which both sides have to read: that is
    for networks, not for one disk. If an object is found to be missing or damaged, the refs that
    need it are left out. What the others need is then sent again.
    """
    store = replica.store

    def sent(refs: Refs, *, thin: bool) -> Iterator[Objects]:
        blocks = blocks_to_send(
            store,
            replica.history,
            wants=heads_of(refs),
            common=[*commits_here(store, common), *common_commits(store, held).values()],
            held=held,
            thin=thin,
            progress=replica.progress,
        )
        for block in blocks:
            yield from in_pieces(block)

    if with_objects:
        wanted = refs_of(refs)
        try:
            yield from sent(wanted, thin=thin or not common)
        except (NotFound, Corrupt):
            whole = without_lost(store, wanted)
            if whole == wanted:
                raise
            yield from sent(whole, thin=False)
            refs = named_refs(whole)
    yield from map(RefStates, in_messages(refs))


def in_pieces(block: bytes) -> Iterator[Objects]:
    """Split a block into messages."""
    for start in range(0, len(block), PIECE_BYTES):
        end = start + PIECE_BYTES
        yield Objects(block[start:end], last=end >= len(block))
