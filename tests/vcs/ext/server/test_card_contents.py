"""What a conflict card says: who has answered it, and the names of its cells, lists and items."""

import json
from typing import Any

import pytest

from pyvcs import Identity
from pyvcs.api.conflicts import public_conflicts
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.errors import NotFound, Usage
from pyvcs.ext.server.browse import cards
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.boards import BOARDS, TEA
from support.buttons import cards_on, press
from support.heads import commit_changes
from support.people import ADA

BEN, CY, DI = (Identity(name, "x@example.org") for name in ("Ben", "Cy", "Di"))


def merged(**files: list[bytes]) -> Replica:
    """Merge Ada's and Ben's versions of some files. `a_csv` has those of a.csv, after the base."""
    replica = Replica.in_memory()
    base, *sides = (
        {name.replace("_", "."): versions[n] for name, versions in files.items()} for n in range(3)
    )
    start = commit_changes(replica, "start", base, author=ADA)
    for author, side in zip((ADA, BEN), sides, strict=True):
        commit_changes(replica, "edit", side, onto=start, author=author)
    return replica


def stock(*rows: bytes) -> list[bytes]:
    return [b"sku,name,qty\nA1,tea,3\n%sA3,oil,5\n" % row for row in rows]


@pytest.mark.parametrize(
    ("name", "versions"),
    [
        ("a_csv", stock(b"A2,jam,4\n", b"A2,jam,40\n", b"A2,jam,41\n")),
        ("a_csv", stock(b"A2,jam,4\n", b"", b"A2,jam,41\n")),
        ("a_csv", [b"id,a,b\n1,x,y\n2,v,w\n", b"id,b\n1,y\n2,w\n", b"id,a,b\n1,z,y\n2,v,w\n"]),
        ("a_txt", [b"one\n%s\nthree\n" % word for word in (b"two", b"zwei", b"deux")]),
    ],
    ids=["cell", "deleted row", "deleted column", "line"],
)
def test_a_reopened_conflict_names_those_who_answered(name: str, versions: list[bytes]) -> None:
    replica = merged(**{name: versions})
    tip, [conflict] = replica.refs.tips["main"], conflicts_in_commit(replica)
    for author, answer in zip((CY, DI), versions[1:], strict=True):
        changes = {conflict.path: answer, conflict.file: None}
        commit_changes(replica, "answer", changes, onto=tip, author=author)
    [card] = cards_on(replica)
    assert card["message"].startswith("Cy and Di both resolved")
    [side] = (side for side in card["sides"] if side["authors"][0]["name"] == "Di")
    press(replica, card, take=side["take"])
    assert read_file(replica, "main", conflict.path) == versions[2]


def test_a_card_that_fails_hides_no_other_file(
    monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    replica = merged(a_csv=stock(b"A2,jam,4\n", b"", b"A2,jam,41\n"), b_json=[b"1", b"2", b"3"])
    monkeypatch.setattr(cards, "row_json", lambda *_, **__: 1 / 0)
    failed, other = cards_on(replica)
    assert failed["message"] == "This page can't show a.csv. Run `pyvcs conflicts`."
    assert (failed["sides"], len(other["sides"])) == ([], 2)
    assert "ZeroDivisionError" in caplog.text


def test_a_late_answer_for_a_cell_learns_what_was_chosen() -> None:
    replica = merged(a_csv=stock(b"A2,jam,4\n", b"A2,ham,40\n", b"A2,yam,41\n"))
    [card] = cards_on(replica)
    takes = {side["rows"][0][2]: side["take"] for side in card["sides"]}
    press(replica, card, take=takes["40"], pointer="/*/qty")
    with pytest.raises(NotFound, match="has changed: Cy chose “40” for qty"):
        press(replica, card, by="Di", take=takes["41"], pointer="/*/qty")


def guests(town: str, age: int) -> bytes:
    return f"prénom;ville;âge\r\nZoë;{town};{age}\r\nAl;Ayr;9\r\n".encode("cp1252")


def test_a_table_in_windows_1252_has_the_usual_card() -> None:
    replica = merged(a_csv=[guests("Genève", age) for age in (4, 5, 6)])
    [card] = cards_on(replica)
    assert (card["columns"], card["accepts_text"]) == (["prénom", "ville", "âge"], True)
    assert card["base"]["rows"] == [["Zoë", "Genève", "4"]]
    assert not {"\\", "\ufffd"} & set(json.dumps(card["sides"][0]["table"], ensure_ascii=False))
    with pytest.raises(Usage, match="not in UTF-8"):
        press(replica, card, take={"row": ["Zoë", "Łódź", "7"]})
    press(replica, card, take={"row": ["Zoë", "Genève 2", "7"]})
    assert read_file(replica, "main", "a.csv") == guests("Genève 2", 7)


def as_json(*versions: Any) -> list[bytes]:
    return [json.dumps(each).encode() for each in versions]


def test_a_move_has_a_name_for_each_list() -> None:
    [card] = cards_on(merged(a_json=as_json(*BOARDS["columns as records"])))
    names = ["todo", "doing", "done"]
    assert card["lists"] == {f"/columns/{n}/cards": f"{id_} / cards" for n, id_ in enumerate(names)}


def test_the_library_follows_a_card_that_a_commit_has_moved() -> None:
    boards = [{"todo": [TEA | {"cups": cups}], "done": []} for cups in (1, 2, 3)]
    replica = merged(a_json=as_json(*boards))
    shown = json.loads(read_file(replica, "main", "a.json"))
    [moved] = as_json({"todo": [], "done": shown["todo"]})
    tip = commit_changes(replica, "done", {"a.json": moved})
    [conflict] = public_conflicts(replica, tip, conflicts_in_commit(replica))
    assert conflict.pointer == "/done/0/cups"
    assert {side.value for side in conflict.sides} == {2, 3}
