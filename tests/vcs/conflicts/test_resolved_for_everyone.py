"""A conflict that one person has resolved is resolved for everyone."""

from __future__ import annotations

import json

from pyvcs.repository import Repository


def berths(gull: int, *new: str) -> dict[str, bytes]:
    boats = [*({"name": name} for name in new), {"name": "Tern"}, {"name": "Gull", "berth": gull}]
    return {"boats.json": json.dumps(boats, indent=1).encode()}


def test_a_conflict_stays_resolved_when_another_person_moves_its_item() -> None:
    ada, bo = Repository.in_memory(), Repository.in_memory()
    ada.commit("start", changes=berths(1))
    bo.sync(ada, allow_unrelated=True)
    ada.commit("two", changes=berths(2))
    bo.commit("three", changes=berths(3))
    bo.sync(ada)
    shown = json.loads(bo.read("main", "boats.json"))[1]["berth"]
    assert [conflict.pointer for conflict in bo.conflicts()] == ["/1/berth"]
    ada.commit("settled", changes={**berths(4), "boats.json.conflict": None})
    bo.commit("a new boat", changes=berths(shown, "Skua"))
    assert [conflict.pointer for conflict in bo.conflicts()] == ["/2/berth"]
    bo.sync(ada)
    assert bo.conflicts() == ()
    assert bo.read("main", "boats.json") == berths(4, "Skua")["boats.json"]


def test_a_conflict_stays_resolved_when_another_person_has_a_merge_with_more_heads() -> None:
    """The heads are merged by oid, so try some in which the third one comes between the others."""
    for number in range(6):
        ada, bo, cy = (Repository.in_memory() for _ in range(3))
        ada.commit("start", changes=berths(1))
        for other in (bo, cy):
            other.sync(ada, allow_unrelated=True)
        ada.commit("two", changes=berths(2))
        bo.commit("three", changes=berths(3))
        cy.commit("a new boat", changes=berths(1, f"Skua {number}"))
        ada.sync(bo)
        bo.sync(cy)
        ada.commit("settled", changes={**berths(4), "boats.json.conflict": None})
        bo.commit("elsewhere", changes={"notes.txt": b"moored"})
        assert len(bo.conflicts()) == 1
        bo.sync(ada)
        assert bo.conflicts() == ()
        assert bo.read("main", "boats.json") == berths(4, f"Skua {number}")["boats.json"]
