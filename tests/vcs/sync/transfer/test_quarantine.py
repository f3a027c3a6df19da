"""The quarantine publishes nothing that it has not verified, in whatever order it is used."""

import pytest

from pyvcs.errors import ObjectsLacking
from pyvcs.queries.branches import heads
from pyvcs.replica import Replica
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import blocks_from
from support.replication.blobs import oid_of_blob
from support.replication.replicas import Team


def test_nothing_is_published_after_a_rejected_block() -> None:
    team, here = Team(1), Replica.in_memory()
    team.commit(0, {"a": b"left out"})
    (there,) = team.replicas
    (block,) = blocks_from(there.store, heads(there), skip={oid_of_blob(b"left out")}.__contains__)
    with object_receiver(here) as receiver:
        with pytest.raises(ObjectsLacking):
            receiver.add(block)
        with pytest.raises(AssertionError, match="a block was rejected"):
            receiver.publish(heads(there))
    assert not here.store.has(heads(there)[0])
