"""Taking a side doesn't carry a later edit to another record."""

import json

from pyvcs.merge.conflicts.take_sides import choice_at
from pyvcs.merge.json.address import Addresses
from support.generators.pasts import Past


def test_a_later_edit_of_a_record_does_not_go_to_its_lookalike() -> None:
    past = Past()
    ann = {"user": "Ann", "team": "shop", "room": 12, "floor": 3}
    base = past.commit({"a.json": json.dumps([ann])})
    sides = ann | {"user": "Eve"}, ann | {"floor": 4}
    merge = past.merge(*(past.commit({"a.json": json.dumps([side])}, base) for side in sides))
    [hunk] = [conflict.hunk for conflict in past.conflicts(merge)]
    [hidden] = set(hunk.contents) - {hunk.shown}
    edited = json.loads(hunk.shown) | {"admin": True}

    assert choice_at(Addresses([edited]), hunk, hidden) is None
    kept = choice_at(Addresses([edited]), hunk, hunk.shown)
    assert kept is not None
    assert kept[1] == edited
