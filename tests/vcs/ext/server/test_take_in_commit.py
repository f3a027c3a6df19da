"""Conflicts about the path, mode or type of a file, resolved in a commit, as a page does it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from people import ADA, commit, new_repository, write

from pyvcs.errors import InvalidObject, NotFound, Usage
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.merge.json.value import Json
from pyvcs.objects.commit import Identity
from pyvcs.repository import Repository
from pyvcs.sync.protocol.permissions import ALL_RIGHTS

BOB = Identity("Bob", "bob@example.org")
VALUE = {"title": "Harbour", "cards": [f"card {n}" for n in range(20)]}
BOARD = json.dumps(VALUE, indent=1).encode()


def merged(first: dict[str, Any], ours: dict[str, Any], theirs: dict[str, Any]) -> Repository:
    """A repository in which two people changed the same commit."""
    repository = Repository.in_memory()
    base = repository.commit("first", changes=first, author=ADA)
    repository.commit("ours", changes=ours, onto=base, author=ADA)
    repository.commit("theirs", changes=theirs, onto=base, author=BOB)
    return repository


def conflicts(repository: Repository, path: str) -> list[dict[str, Any]]:
    """The conflicts that a page shows at a path."""
    found = Documents(DocumentReader(repository._replica), ALL_RIGHTS, "ada").read(
        path.encode(), "", as_text=False
    )
    return found["conflicts"]  # type: ignore[return-value]


def take(repository: Repository, path: str, conflict: Json, side: str) -> Any:
    """Resolve a conflict as a page does, and return the response or the error."""
    reader = DocumentReader(repository._replica)
    body: Json = {
        "id": "1",
        "rev": str(repository.tip()),
        "ops": [],
        "take": {"conflict": conflict, "side": side},
    }
    documents = Documents(reader, ALL_RIGHTS, "ada")
    [response] = edit_together(reader, [EditRequest(documents, path.encode(), body)])
    return response


def renamed_twice() -> Repository:
    """Both renamed the board, and set another title."""
    texts = [BOARD.replace(b"Harbour", title) for title in (b"Pier", b"Quay")]
    return merged(
        {"a.json": BOARD},
        {"a.json": None, "b.json": texts[0]},
        {"a.json": None, "c.json": texts[1]},
    )


@pytest.mark.parametrize("path", ["b.json", "c.json"])
def test_a_file_that_both_renamed_keeps_one_name_and_its_other_conflicts(path: str) -> None:
    repository = renamed_twice()
    assert repository.files() == ["b.json", "c.json"]
    name, title = conflicts(repository, "b.json")
    assert conflicts(repository, "c.json")[0] == name
    assert (name["kind"], name["base"]) == ("rename/rename", "a.json")
    side = next(side for side in ("ours", "theirs") if name[side] == path)
    take(repository, "b.json", name["id"], side)
    assert repository.files() == [path]
    [left] = conflicts(repository, path)
    assert [left[each] for each in ("pointer", "ours")] == [
        title[each] for each in ("pointer", "ours")
    ]


def test_a_file_that_moves_back_takes_its_conflicts_along() -> None:
    """One renamed the folder, the other added a file to it."""
    others = {f"old/{n}": b"%d" % n * 99 for n in range(4)}
    moved = dict.fromkeys(others) | {
        path.replace("old", "new"): content for path, content in others.items()
    }
    repository = merged(others, moved, {"old/board.json": BOARD})
    [location] = conflicts(repository, "new/board.json")
    assert location["kind"] == "location"
    seen = repository.resolve("main")
    for title in (b"Pier", b"Quay"):
        text = BOARD.replace(b"Harbour", title)
        repository.commit("edit", changes={"new/board.json": text}, onto=seen, author=ADA)
    side = next(side for side in ("ours", "theirs") if location.get(side) == "old/board.json")
    take(repository, "new/board.json", location["id"], side)
    assert "old/board.json" in repository.files()
    [left] = conflicts(repository, "old/board.json")
    assert left["pointer"] == "/title"


def test_the_base_brings_back_the_old_name_and_content() -> None:
    repository = renamed_twice()
    take(repository, "b.json", conflicts(repository, "b.json")[0]["id"], "base")
    assert repository.files() == ["a.json"]
    assert repository.read("main", "a.json") == BOARD
    assert conflicts(repository, "a.json") == []


def test_a_renamed_file_can_be_deleted_as_the_other_side_did() -> None:
    repository = merged({"a.json": BOARD}, {"a.json": None, "b.json": BOARD}, {"a.json": None})
    [conflict] = conflicts(repository, "b.json")
    deleted = "theirs" if "ours" in conflict else "ours"
    response = take(repository, "b.json", conflict["id"], deleted)
    assert "has no file" in response["error"]
    assert repository.files() == []


def test_a_folder_can_give_way_to_a_file() -> None:
    repository = merged({"x": b""}, {"a": b"a file"}, {"a/b.json": BOARD})
    [conflict] = conflicts(repository, "a/b.json")
    file = next(side for side in ("ours", "theirs") if conflict[side] == "file")
    take(repository, "a/b.json", conflict["id"], file)
    assert repository.read("main", "a") == b"a file"
    assert repository.files() == ["a", "x"]


def test_a_mode_is_chosen_without_touching_the_content(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    commit(repository, {"x": "1"})
    repository.switch("topic", create=True)
    write(tmp_path, {"run.json": "[1]"})
    (tmp_path / "run.json").chmod(0o755)
    repository.commit("executable", author=ADA)
    repository.switch("main")
    commit(repository, {"run.json": "[1]"})
    repository.merge("topic")
    [conflict] = conflicts(repository, "run.json")
    plain = next(side for side in ("ours", "theirs") if conflict[side] == "file")
    take(repository, "run.json", conflict["id"], plain)
    assert conflicts(repository, "run.json") == []
    repository.merge()
    assert (tmp_path / "run.json").stat().st_mode & 0o111 == 0


def test_what_can_not_be_taken_says_why() -> None:
    repository = renamed_twice()
    [name, _] = conflicts(repository, "b.json")
    assert isinstance(take(repository, "b.json", name["id"], "mine"), Usage)
    assert isinstance(take(repository, "b.json", 7, "ours"), Usage)
    assert isinstance(take(repository, "b.json", "0" * 64, "ours"), NotFound)
    assert not isinstance(take(repository, "b.json", name["id"], "ours"), InvalidObject)
