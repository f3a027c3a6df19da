"""JSON files with different ids are different records, however similar they are."""

import json
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Repository
from support.heads import add_head
from support.terminals.terminal import Terminal

CHECKLIST = dict.fromkeys(["roof", "walls", "wiring", "boiler", "alarm", "exits"], "not checked")


def inspection(**members: Any) -> dict[str, Any]:
    return {"site": "Quay Road", "notes": "", "checklist": CHECKLIST} | members


def receives_the_note(old: dict[str, Any], new_path: str, new_files: dict[str, Any]) -> bool:
    """Return whether a note for a file reaches `new_path`, if a save replaces it with others."""
    store = Repository.in_memory()
    seen = store.save({"open/a.json": old}, "first").merged
    store.save({"open/a.json": None, **new_files}, "import", onto="main")
    add_head(store, {"open/a.json": old | {"notes": "gas leak"}}, "note", onto=seen)
    return bool(store.read_json(new_path)["notes"])


@pytest.mark.parametrize("new_path", ["open/b.json", "done/a.json"])
@pytest.mark.parametrize(
    ("old_id", "new_id", "is_rename"),
    [
        ({"id": "a7"}, {"id": "b2"}, False),
        ({"uuid": 1}, {"uuid": 2}, False),
        ({"_id": {"$oid": "a7"}}, {"_id": {"$oid": "b2"}}, False),
        ({"id": "a7"}, {"id": "a7"}, True),
        ({"id": "a7", "uuid": 1}, {"id": "a7", "uuid": 2}, True),
        ({}, {"id": "b2"}, True),
        ({"name": "a7"}, {"name": "b2"}, True),
    ],
)
def test_an_edit_follows_a_similar_file_unless_it_has_another_id(
    new_path: str, old_id: dict[str, Any], new_id: dict[str, Any], is_rename: bool
) -> None:
    new = inspection(site="Mill Lane", **new_id)
    assert receives_the_note(inspection(**old_id), new_path, {new_path: new}) == is_rename


@pytest.mark.parametrize(("new_id", "is_rename"), [("a7", True), ("b2", False)])
@pytest.mark.parametrize(
    ("new_path", "reading"), [("A.json", 1.5), ("b.json", float("nan"))], ids=["case", "NaN"]
)
def test_the_id_also_decides_for_odd_names_and_values(
    new_path: str, reading: float, new_id: str, is_rename: bool
) -> None:
    def content(**members: Any) -> bytes:
        return json.dumps(inspection(reading=reading, **members), indent=1).encode()

    store = Repository.in_memory()
    seen = store.save({"a.json": content(id="a7")}, "first").merged
    store.save(
        {"a.json": None, new_path: content(id=new_id, site="Mill Lane")}, "import", onto="main"
    )
    add_head(store, {"a.json": content(id="a7", notes="gas leak")}, "note", onto=seen)
    documents = [store.read_bytes(path) for path in store.files() if path.endswith(".json")]
    [with_note] = [document for document in documents if b"gas leak" in document]
    assert (b"Mill Lane" in with_note) == is_rename


def test_a_more_similar_file_with_another_id_does_not_hide_a_rename() -> None:
    new_files = {"b.json": inspection(id="b2"), "c.json": inspection(id="a7", site="Mill Lane")}
    assert receives_the_note(inspection(id="a7"), "c.json", new_files)


@pytest.mark.slow
@pytest.mark.parametrize(("new_id", "is_rename"), [("a7", True), ("b2", False)])
def test_log_and_blame_follow_a_file_only_if_it_keeps_its_id(
    tmp_path: Path, new_id: str, is_rename: bool
) -> None:
    terminal = Terminal.init(tmp_path / "here")
    terminal.commit("first", {"a.json": json.dumps(inspection(id="a7"), indent=1)})
    first = terminal.run("rev-parse", "HEAD").out[:7]
    terminal.run("mv", "a.json", "b.json")
    new = inspection(id=new_id, site="Mill Lane")
    terminal.commit("second", {"b.json": json.dumps(new, indent=1)})
    assert (first in terminal.run("log", "b.json").out) == is_rename
    assert (first in terminal.run("blame", "b.json").out) == is_rename
