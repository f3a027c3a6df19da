"""What a page can do with a conflict whose file has changed since the merge."""

import json
from pathlib import Path
from typing import Any

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import conflicts, resolve
from pyvcs.ext.server.documents import Documents
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.heads import commit_changes
from support.people import new_repository

RULES = b'version = 1\nlive = ["board.json"]\n'
OTHER = {"id": "b", "hours": 1}


def edited_conflict(folder: Path, path: str, versions: list[bytes]) -> Documents:
    """Commit a base, two sides, and an edit of their merge."""
    replica = new_repository(folder)
    base, *sides, later = versions
    start = commit_changes(replica, "start", {".pyvcs.toml": RULES, path: base})
    for side in sides:
        commit_changes(replica, "side", {path: side}, onto=start)
    commit_changes(replica, "later", {path: later})
    return Documents(DocumentReader(replica), ALL_RIGHTS, "Ann")


def moved_card(
    folder: Path, later: dict[str, Any], path: str = "board.json", name: object = "a"
) -> Documents:
    """Dispute the hours of a card, which are 5 or 6, and then change the board."""
    boards = [{"todo": [{"id": name, "hours": n}, OTHER], "done": []} for n in (4, 5, 6)]
    return edited_conflict(folder, path, [json.dumps(each).encode() for each in (*boards, later)])


def in_editor(documents: Documents, path: str) -> Any:
    return documents.read(path.encode(), "", as_text=False)


def in_list(documents: Documents) -> Any:
    listed: Any = conflicts(documents, "", 0)
    [card] = listed["conflicts"]
    return card


@pytest.mark.parametrize("hours", [4, 5, 6, 7])
def test_a_conflict_follows_its_card_into_another_list(tmp_path: Path, hours: int) -> None:
    documents = moved_card(tmp_path, {"todo": [OTHER], "done": [{"id": "a", "hours": 6}]})
    [conflict] = in_editor(documents, "board.json")["conflicts"]
    card = in_list(documents)
    assert conflict["pointer"] == card["pointer"] == "/done/0/hours"
    assert (conflict["overwrites"], "current" in card, card["accepts_text"]) == ([], False, True)
    assert all(side["fits"] for side in card["sides"])
    takes = {side["value"]: side["take"] for side in card["sides"]} | {4: "base", 7: {"text": "7"}}
    answer = {"branch": "main", "fingerprint": card["fingerprint"], "state": card["state"]}
    resolve(documents, answer | {"take": takes[hours]})
    now = in_editor(documents, "board.json")
    assert now["value"] == {"todo": [OTHER], "done": [{"id": "a", "hours": hours}]}
    assert now["conflicts"] == []


@pytest.mark.parametrize(("had_namesake", "pointer"), [(False, "/done/0/hours"), (True, None)])
def test_without_the_rule_it_follows_only_a_card_that_was_the_only_one_with_its_id(
    tmp_path: Path, had_namesake: bool, pointer: str | None
) -> None:
    done = [{"id": "a", "hours": 6}]
    boards = [{"todo": [{"id": "a", "hours": n}], "done": done * had_namesake} for n in (4, 5, 6)]
    versions = [json.dumps(each).encode() for each in (*boards, {"todo": [], "done": done})]
    assert in_list(edited_conflict(tmp_path, "plain.json", versions))["pointer"] == pointer


@pytest.mark.parametrize(
    ("path", "name", "done"),
    [
        pytest.param("plain.json", 1, [{"id": 1, "hours": 6}], id="each list may count its own"),
        pytest.param("board.json", "a", [{"id": "a", "hours": 9}], id="another value"),
        pytest.param("board.json", "a", [{"id": "a", "hours": 6}] * 2, id="copied"),
        pytest.param("board.json", "a", [{"id": "c", "hours": 6}], id="another card"),
    ],
)
def test_a_conflict_follows_no_card_that_may_be_another_one(
    tmp_path: Path, path: str, name: object, done: list[Any]
) -> None:
    documents = moved_card(tmp_path, {"todo": [OTHER], "done": done}, path, name)
    [conflict] = in_editor(documents, path)["conflicts"]
    assert (conflict["pointer"], set(conflict["overwrites"])) == (None, {1, 2, "base"})
    assert not any(side["fits"] for side in in_list(documents)["sides"])


@pytest.mark.parametrize(
    ("later", "ruled_out"),
    [(b"beach\n1\n2\n3\n", {1, 2, "base"}), (b"pier\n1\n2\nthree\n", set())],
    ids=["at the conflict", "elsewhere"],
)
def test_the_editor_learns_which_lines_can_no_longer_be_chosen(
    tmp_path: Path, later: bytes, ruled_out: set[object]
) -> None:
    versions = [word + b"\n1\n2\n3\n" for word in (b"old", b"pier", b"quay")]
    documents = edited_conflict(tmp_path, "a.txt", [*versions, later])
    [conflict] = in_editor(documents, "a.txt")["conflicts"]
    assert set(conflict["overwrites"]) == ruled_out


def test_the_editor_offers_no_deletion_of_a_file_that_was_edited_since(tmp_path: Path) -> None:
    versions: list[Any] = [b"old\n", None, b"new\n", b"newer\n"]
    documents = edited_conflict(tmp_path, "a.txt", versions)
    [conflict] = in_editor(documents, "a.txt")["conflicts"]
    deletion = conflict["numbers"]["ours" in conflict]
    assert conflict["overwrites"] == [deletion]
