"""A web app sends a conflict to its browser without an encoder of its own."""

from __future__ import annotations

import json
from decimal import Decimal
from pathlib import Path

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import WouldConflict
from pyvcs.merge import diff3, merge_file, merge_json
from support.terminals.terminal import Terminal

ADA = Identity("Ada", "ada@example.org")


def test_stored_conflicts_are_as_the_command_prints_them(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path / "here")
    store = Repository.open(here.folder)
    base = store.save({"a.json": {"n": 1}, "b": b"1\n", "c": b"\0", "d": b"d"}, "base", author=ADA)
    store.save({"a.json": {}, "b": b"2\n", "c": b"\0\xfe", "d": None}, "one", author=ADA)
    store.save(
        {"a.json": {"n": 3}, "b": b"3\n", "c": b"\0\xff", "d": b"e"}, "two", onto=base, author=ADA
    )
    store.merge()
    printed = json.loads(here.run("conflicts", "--json", check=False).out)
    assert len(printed) == 4
    for conflict, expected in zip(store.conflicts(), printed, strict=True):
        for key in ("in_file", "line", "waiting", "suggestion"):
            del expected[key]
        assert conflict.as_json() == expected | {"ours": None}


def test_all_conflicts_have_the_same_fields_and_tell_our_side() -> None:
    store = Repository.in_memory()
    base = store.save({"a": b"1\n"}, "base", author=ADA)
    store.save({"a": b"2\n"}, "theirs", author=ADA)
    with pytest.raises(WouldConflict) as refused:
        store.save({"a": b"caf\xe9\n"}, "ours", onto=base, on_conflict="raise", author=ADA)
    conflicts = [
        *refused.value.conflicts,
        *merge_json(base={"n": 1}, ours={}, theirs={"n": 2}).conflicts,
        *merge_json(base=1, ours=Decimal("2.50"), theirs=3).conflicts,
        *merge_file("a.yaml", base=b"n: 1\n", ours=b"n: 2.5\n", theirs=b"n: x\n").conflicts,
        *merge_file("a", base=None, ours=b"\0\xff", theirs=b"\0").conflicts,
        *diff3(base=[1], ours=[2], theirs=[3]).conflicts,
    ]
    shapes = [conflict.as_json() for conflict in conflicts]
    assert json.loads(json.dumps(shapes, ensure_ascii=False).encode()) == shapes
    ours = [shape["sides"][shape["ours"]] for shape in shapes]
    assert [side["text"] for side in ours] == ["caf?\n", None, '"2.50"', "2.5", "\0?", "[2]"]
    assert all(shape.keys() == shapes[0].keys() for shape in shapes)
    assert all(side.keys() == ours[0].keys() for side in ours)
