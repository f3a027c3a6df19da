"""Threads share a store, as on a server."""

import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.store_writer import StoreWriter


@pytest.fixture
def frequent_switches() -> Iterator[None]:
    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    yield
    sys.setswitchinterval(interval)


@pytest.mark.slow
@pytest.mark.usefixtures("frequent_switches")
def test_no_thread_misses_an_object_that_exists() -> None:
    store = ObjectStore(MemoryBackend())
    oids = []
    for number in range(4):
        with StoreWriter(store) as writer:
            oids.append(writer.put(b"%d" % number))
            writer.publish()

    def missed(first: int) -> int:
        order = oids[first:] + oids[:first]
        return sum(not store.has(oid) for _ in range(4000) for oid in order)

    with ThreadPoolExecutor(4) as threads:
        assert list(threads.map(missed, range(4))) == [0, 0, 0, 0]
