"""The quarantine publishes nothing that it has not verified, in whatever order it is used."""

from __future__ import annotations

import random

import pytest

from pyvcs.errors import ObjectsLacking
from pyvcs.objects.oid import Oid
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


def test_the_size_of_each_file_is_known_before_it_is_published() -> None:
    team = Team(1)
    small, chunked = b"salt", random.Random(1).randbytes(600_000)
    team.commit(0, {"small": small, "chunked": chunked})
    (there,) = team.replicas
    sizes: dict[Oid, int] = {}
    with object_receiver(Replica.in_memory()) as receiver:
        for block in blocks_from(there.store, heads(there), skip=lambda _: False):
            sizes.update(receiver.add(block))
    assert sizes[oid_of_blob(small)] == 4
    assert sizes[oid_of_blob(chunked)] == 600_000
