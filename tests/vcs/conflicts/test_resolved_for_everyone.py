"""A conflict that one person has resolved is resolved for everyone."""

import json

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.sync import SyncPolicy, sync
from support.heads import commit_changes


def berths(gull: int, *new: str) -> dict[str, bytes]:
    boats = [*({"name": name} for name in new), {"name": "Tern"}, {"name": "Gull", "berth": gull}]
    return {"boats.json": json.dumps(boats, indent=1).encode()}


@pytest.mark.slow
def test_a_conflict_stays_resolved_when_another_person_moves_its_item() -> None:
    ada, bo = Replica.in_memory(), Replica.in_memory()
    commit_changes(ada, "start", berths(1))
    sync(bo, ada, SyncPolicy(allow_unrelated=True))
    commit_changes(ada, "two", berths(2))
    commit_changes(bo, "three", berths(3))
    sync(bo, ada)
    shown = json.loads(read_file(bo, "main", "boats.json"))[1]["berth"]
    assert [conflict.pointer for conflict in conflicts_in_commit(bo)] == ["/1/berth"]
    commit_changes(ada, "settled", {**berths(4), "boats.json.conflict": None})
    commit_changes(bo, "a new boat", berths(shown, "Skua"))
    assert [conflict.pointer for conflict in conflicts_in_commit(bo)] == ["/2/berth"]
    sync(bo, ada)
    assert conflicts_in_commit(bo) == ()
    assert read_file(bo, "main", "boats.json") == berths(4, "Skua")["boats.json"]


@pytest.mark.slow
def test_a_conflict_stays_resolved_when_another_person_has_a_merge_with_more_heads() -> None:
    """The heads are merged by oid, so try some in which the third one comes between the others."""
    for number in range(6):
        ada, bo, cy = (Replica.in_memory() for _ in range(3))
        commit_changes(ada, "start", berths(1))
        for other in (bo, cy):
            sync(other, ada, SyncPolicy(allow_unrelated=True))
        commit_changes(ada, "two", berths(2))
        commit_changes(bo, "three", berths(3))
        commit_changes(cy, "a new boat", berths(1, f"Skua {number}"))
        sync(ada, bo)
        sync(bo, cy)
        commit_changes(ada, "settled", {**berths(4), "boats.json.conflict": None})
        commit_changes(bo, "elsewhere", {"notes.txt": b"moored"})
        assert len(conflicts_in_commit(bo)) == 1
        sync(bo, ada)
        assert conflicts_in_commit(bo) == ()
        assert read_file(bo, "main", "boats.json") == berths(4, f"Skua {number}")["boats.json"]
