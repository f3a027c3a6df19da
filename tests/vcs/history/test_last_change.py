"""`LastChanges` finds the same commits as a look at every commit, with and without its cache."""

from __future__ import annotations

from random import Random

import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.history import last_change
from pyvcs.history.last_change import LastChanges
from pyvcs.objects.oid import Oid
from support.people import ADA
from support.seeds import SEED

PATHS = [f"{number % 3}/{number}" for number in range(24)]


@pytest.mark.parametrize("max_changes", [3, last_change.MAX_CHANGES])
def test_it_finds_the_newest_change_even_if_that_restores_an_old_version(
    monkeypatch: pytest.MonkeyPatch, max_changes: int
) -> None:
    monkeypatch.setattr(last_change, "STRETCH", 4)
    monkeypatch.setattr(last_change, "MAX_CHANGES", max_changes)
    random, store = Random(SEED), Repository.in_memory()
    replica = replica_of(store)
    tip = store.save(dict.fromkeys(PATHS, b"0"), "add", author=ADA).merged
    newest = {path.encode(): tip.id for path in PATHS}
    for _ in range(50):
        edited = random.sample(PATHS[: random.choice([2, 24])], 2)
        files = {path: b"1" if store.read_bytes(path) == b"0" else b"0" for path in edited}
        tip = store.save(files, "toggle", onto=tip, author=ADA).merged
        newest |= {path.encode(): tip.id for path in edited}

        wanted = random.sample(sorted(newest), random.choice([1, 3, 20]))
        changes = LastChanges(replica.backend, replica.store, replica.history.graph)
        found = changes.find(Oid.from_hex(tip.id), wanted)
        assert sorted((path, str(oid)) for oid, paths in found for path in paths) == sorted(
            (path, newest[path]) for path in wanted
        )
        changes.save()
