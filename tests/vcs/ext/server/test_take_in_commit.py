"""Resolve the conflicts of an open document with a commit on the tip, as a page does it."""

from __future__ import annotations

import json
from typing import Any

import pytest
from people import ADA

from pyvcs.errors import NotFound, Refused, Usage
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import resolve
from pyvcs.ext.server.documents import Documents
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


def take(repository: Repository, conflict: dict[str, Any], answer: Json) -> None:
    documents = Documents(DocumentReader(repository._replica), ALL_RIGHTS, "ada")
    resolve(documents, {"branch": "main", "conflict": conflict["id"], "take": answer})


def number_of(conflict: dict[str, Any], value: Json) -> Any:
    """The answer that takes the side with a value. None is a side that deleted it."""
    return conflict["numbers"][[conflict.get("ours"), conflict.get("theirs")].index(value)]


def renamed_twice() -> Repository:
    """Both renamed the board, and set another title."""
    texts = [BOARD.replace(b"Harbour", title) for title in (b"Pier", b"Quay")]
    return merged(
        {"a.json": BOARD},
        {"a.json": None, "b.json": texts[0]},
        {"a.json": None, "c.json": texts[1]},
    )


@pytest.mark.parametrize("path", ["a.json", "b.json", "c.json"])
def test_a_file_that_both_renamed_keeps_one_name_and_its_other_conflicts(path: str) -> None:
    repository = renamed_twice()
    name, title = conflicts(repository, "c.json")
    assert (name["kind"], name["base"]) == ("rename/rename", "a.json")
    take(repository, name, "base" if path == "a.json" else number_of(name, path))
    assert repository.files() == [path, f"{path}.conflict"]
    [left] = conflicts(repository, path)
    assert (left["pointer"], left["ours"]) == ("/title", title["ours"])


def test_a_renamed_file_can_be_deleted_as_the_other_side_did() -> None:
    repository = merged({"a.json": BOARD}, {"a.json": None, "b.json": BOARD}, {"a.json": None})
    [conflict] = conflicts(repository, "b.json")
    take(repository, conflict, number_of(conflict, None))
    assert repository.files() == []


def test_a_folder_that_gives_way_to_a_file_is_kept() -> None:
    repository = merged({"x": b""}, {"a": b"a file"}, {"a/b.json": BOARD})
    [conflict] = conflicts(repository, repository.conflicts()[0].path.decode())
    take(repository, conflict, number_of(conflict, "a"))
    assert repository.read("main", "a") == b"a file"
    contents = {repository.read("main", path) for path in repository.files()}
    assert contents == {b"", b"a file", BOARD}


def test_an_answer_never_decides_against_a_side_that_was_not_shown() -> None:
    repository = merged({"a.json": {"n": 0}}, {"a.json": {"n": 1}}, {"a.json": {"n": 2}})
    [shown] = conflicts(repository, "a.json")
    repository.commit("third", changes={"a.json": {"n": 3}}, onto="main~2", author=BOB)
    with pytest.raises(NotFound):
        take(repository, shown, 1)
    [conflict] = conflicts(repository, "a.json")
    take(repository, conflict, conflict["numbers"][2])
    assert repository.read_value("main", "a.json") == {"n": conflict["others"][0]["value"]}


def test_a_side_never_overwrites_later_lines() -> None:
    repository = merged({"t": b"old\n"}, {"t": b"pier\n"}, {"t": b"quay\n"})
    [conflict] = conflicts(repository, "t")
    tip = repository.commit("later", changes={"t": b"dock\n"}, author=ADA)
    with pytest.raises(Refused, match="has changed"):
        take(repository, conflict, 2)
    assert repository.tip() == tip


def test_a_damaged_conflict_file_can_be_closed() -> None:
    repository = Repository.in_memory()
    repository.commit("first", changes={"t": b"", "t.0123456789.conflict": b"?"}, author=ADA)
    [conflict] = conflicts(repository, "t")
    assert conflict["numbers"] == []
    take(repository, conflict, "current")
    assert repository.files() == ["t"]


@pytest.mark.parametrize("answer", ["mine", 0, 3, True, None, [], "both", "suggestion"])
def test_an_answer_that_a_conflict_lacks_is_refused(answer: Json) -> None:
    repository = renamed_twice()
    with pytest.raises(Usage):
        take(repository, conflicts(repository, "c.json")[0], answer)
