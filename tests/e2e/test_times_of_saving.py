"""A conflict between two times of saving names the rule that settles it, wherever you meet it."""

import json
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Unresolved, WouldConflict
from pyvcs.merge import merge_json
from support.terminals.terminal import Terminal

DAYS = [f"2027-01-0{day}T10:00:00Z" for day in (1, 2, 3)]
RULE = 'pointer = "/**/updatedAt" and merge = "max"'


def versions(field: str = "updatedAt", times: Any = DAYS) -> dict[str, Any]:
    documents = ({"cards": [{"id": 1, field: time}]} for time in times)
    return dict(zip(("base", "ours", "theirs"), documents, strict=True))


def error_of(documents: dict[str, Any]) -> str:
    with pytest.raises(Unresolved) as raised:
        _ = merge_json(**documents).value
    return str(raised.value)


@pytest.mark.parametrize(
    ("field", "times"),
    [
        ("updatedAt", DAYS),
        ("last_modified", [1_800_000_000_000 + ms for ms in (1, 2, 3)]),
        ("updated", [None, *(datetime(2027, 1, day, tzinfo=UTC) for day in (2, 3))]),
    ],
)
def test_the_error_of_a_merge_names_a_rule_that_works(field: str, times: Any) -> None:
    documents, rules = versions(field, times), {f"/**/{field}": "max"}
    assert f"rules={rules}" in error_of(documents)
    assert merge_json(**documents, rules=rules).value == documents["theirs"]


@pytest.mark.parametrize(
    ("field", "times"),
    [("due", DAYS), ("edited", ["Ann", "Bob", "Eve"]), ("updated", [*DAYS[:2], 1_800_000_000])],
)
def test_other_conflicts_name_no_rule(field: str, times: Any) -> None:
    assert "max" not in error_of(versions(field, times))


def test_a_refused_save_names_the_rule(tmp_path: Path) -> None:
    base, ours, theirs = ({"a.json": each} for each in versions().values())
    ada = Identity("Ada", "ada@example.org")
    with Repository.init(tmp_path, bare=True) as repository:
        repository.save(base, "start", author=ada)
        seen = repository.lookup()
        repository.save(theirs, "edit", onto="main", author=ada)
        with pytest.raises(WouldConflict) as raised:
            repository.save(ours, "edit", onto=seen, author=ada, on_conflict="raise")
    assert "{'/**/updatedAt': 'max'}" in str(raised.value.hint)


@pytest.mark.slow
def test_the_commands_name_the_rule(tmp_path: Path) -> None:
    terminal = Terminal.init(tmp_path)
    texts = {f"{name}.json": json.dumps(each) for name, each in versions().items()}
    terminal.commit("Start", {"a.json": texts["base.json"], **texts})
    files = ("ours.json", "base.json", "theirs.json")
    assert RULE in terminal.run("merge-file", "--stdout", *files, check=False).err

    terminal.run("switch", "-c", "topic")
    terminal.commit("Theirs", {"a.json": texts["theirs.json"]})
    terminal.run("switch", "main")
    terminal.commit("Ours", {"a.json": texts["ours.json"]})
    terminal.run("merge", "topic", check=False)
    assert RULE in terminal.run("conflicts", check=False).err
