"""Commits of programs: JSON values, other branches, refused merges, and equal edits."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from pyvcs import ABSENT, Commit, Repository
from pyvcs.errors import (
    InvalidDocument,
    InvalidValue,
    Locked,
    NotFound,
    Refused,
    RevisionUnknown,
    WouldConflict,
)
from pyvcs.replica import Replica
from support.people import ADA

RANGE = b'{\n  // in degrees\n  "low": 1,\n  "high": 9,\n  "step": 0.50\n}\n'
COUNTER = b"""\
version = 1
[[file]]
path = "a.json"
place = [{pointer = "/visits", merge = "counter"}]
"""


@pytest.fixture
def repository() -> Repository:
    repository = Repository.in_memory()
    repository.save({"a.json": RANGE}, "first", author=ADA)
    return repository


def edit(repository: Repository, seen: Commit, members: dict[str, Any], **options: Any) -> Commit:
    value = repository.read_json("a.json", at=seen) | members
    return repository.save({"a.json": value}, "edit", onto=seen, author=ADA, **options)


def is_a_range(repository: Repository, merged: Commit) -> bool:
    value = repository.read_json("a.json", at=merged)
    return bool(value["low"] <= value["high"])


def test_a_value_keeps_the_format_of_its_file(repository: Repository) -> None:
    assert repository.read_json("a.json") == {"low": 1, "high": 9, "step": 0.5}
    seen = repository.lookup()
    assert edit(repository, seen, {}) == repository.lookup() == seen
    edit(repository, repository.lookup("main"), {"low": 2})
    assert repository.read_bytes("a.json") == RANGE.replace(b"1", b"2")


def test_new_values_are_written_in_the_format_of_their_names(repository: Repository) -> None:
    values: dict[str, Any] = {"b.json": [{"n": "ä"}], "b.jsonl": [{"n": 1}, {"n": 2}]}
    repository.save(values, "new", author=ADA)
    assert repository.read_bytes("b.json").decode() == '[\n  {\n    "n": "ä"\n  }\n]\n'
    assert repository.read_bytes("b.jsonl") == b'{"n": 1}\n{"n": 2}\n'
    assert {path: repository.read_json(path) for path in values} == values


@pytest.mark.parametrize(
    ("path", "value"),
    [("a.json", {"low": {1}}), ("b.json", ["\ud800"]), ("b.jsonl", {}), ("b.yaml", {})],
)
def test_what_is_not_json_is_not_written(repository: Repository, path: str, value: Any) -> None:
    with pytest.raises(InvalidValue, match=path):
        repository.save({path: value}, "wrong", author=ADA)


def test_what_is_not_json_is_not_read(repository: Repository) -> None:
    repository.save({"a.json": b"{"}, "broken", author=ADA)
    with pytest.raises(InvalidDocument, match=r"^cannot read 'a\.json': not JSON: Expecting"):
        repository.read_json("a.json")


def test_changes_go_to_any_branch_that_exists(repository: Repository) -> None:
    first = repository.lookup()
    repository.create_branch("draft")
    made = repository.save({"b.json": []}, "more", branch="draft", author=ADA)
    assert (repository.lookup("main"), repository.lookup("draft")) == (first, made)
    with pytest.raises(RevisionUnknown, match="no branch 'darft'"):
        edit(repository, first, {"low": 2}, branch="darft")


def test_a_refused_conflict_changes_nothing_and_has_both_values(repository: Repository) -> None:
    seen = repository.lookup("main")
    tip = repository.save({"a.json": {"high": 9, "step": 0.5}}, "less", author=ADA)
    with pytest.raises(WouldConflict, match=r"'a\.json' at /low") as refused:
        edit(repository, seen, {"low": 2}, on_conflict="raise")
    [conflict] = refused.value.conflicts
    assert conflict.pointer == "/low"
    assert (conflict.base, conflict.ours, conflict.theirs) == (1, 2, ABSENT)
    other = Repository.in_memory()
    assert (other.sync(repository).pulled, other.lookup()) == (2, tip)


def test_resolving_a_refused_conflict_says_how_to_store_it(repository: Repository) -> None:
    seen = repository.lookup("main")
    edit(repository, seen, {"low": 3, "high": 8})
    with pytest.raises(WouldConflict) as refused:
        edit(repository, seen, {"low": 2, "step": 1}, on_conflict="raise")
    with pytest.raises(NotFound, match='on_conflict="store"'):
        repository.resolve(refused.value.conflicts[0], value=2, author=ADA)
    edit(repository, seen, {"low": 2, "step": 1}, on_conflict="store")
    repository.resolve(repository.conflicts()[0], value=2, author=ADA)
    assert repository.read_json("a.json") == {"low": 2, "high": 8, "step": 1}


def test_an_old_conflict_refuses_nothing_even_if_it_moves(repository: Repository) -> None:
    seen = edit(repository, repository.lookup("main"), {"cards": [{"id": 1, "n": 0}]})
    for number in (1, 2):
        edit(repository, seen, {"cards": [{"id": 1, "n": number}]})
    edit(repository, seen, {"cards": [{"id": 0}, {"id": 1, "n": 0}]}, on_conflict="raise")
    assert [conflict.pointer for conflict in repository.conflicts()] == ["/cards/1/n"]
    with pytest.raises(WouldConflict):
        edit(repository, seen, {"cards": [{"id": 1, "n": 3}]}, on_conflict="raise")


def test_the_error_of_a_check_reaches_the_caller(repository: Repository) -> None:
    def count_steps(merged: Commit) -> object:
        return 1 / repository.read_json("a.json", at=merged)["step"]

    seen = repository.lookup("main")
    with pytest.raises(ZeroDivisionError):
        edit(repository, seen, {"step": 0}, check=count_steps)
    assert repository.lookup() == seen


def test_of_two_valid_edits_that_merge_badly_only_one_is_accepted(tmp_path: Path) -> None:
    with Repository.init(tmp_path, bare=True) as repository:
        seen = repository.save({"a.json": RANGE}, "first", author=ADA)

        def try_edit(members: dict[str, int]) -> None:
            with Repository.open(tmp_path) as own, suppress(Refused):
                edit(own, seen, members, check=partial(is_a_range, own))

        with ThreadPoolExecutor() as threads:
            list(threads.map(try_edit, [{"low": 8}, {"high": 5}]))
        value = repository.read_json("a.json")
        assert (value["low"], value["high"]) in [(8, 9), (1, 5)]


def test_equal_edits_all_count_although_the_clock_stands(tmp_path: Path) -> None:
    """Each program has its own list of packs, as a process has, and its own branch at first."""
    peer = Repository(Replica.in_memory(now_ms=lambda: 10**14))
    files: dict[str, Any] = {"a.json": {"visits": 0}, ".pyvcs.toml": COUNTER}
    seen = peer.save(files, "first", author=ADA)
    with Repository.init(tmp_path, bare=True) as one, Repository.open(tmp_path) as other:
        one.sync(peer)
        other.create_branch("other", at=seen)
        for _ in range(3):
            edit(one, seen, {"visits": 1})
            edit(other, seen, {"visits": 1}, branch="other")
        one.merge("other")
        assert one.read_json("a.json") == {"visits": 6}


def test_a_second_conflict_with_the_same_lines_is_new(repository: Repository) -> None:
    def save(first: bytes, last: bytes, **options: Any) -> Commit:
        text = first + b"\n1\n2\n3\n4\n5\n" + last + b"\n"
        return repository.save({"t": text}, "save", author=ADA, **options)

    seen = save(b"a", b"b")
    save(b"x", b"x", onto=seen)
    later = save(b"y", b"b", onto=seen)
    with pytest.raises(WouldConflict):
        save(b"y", b"y", onto=later, on_conflict="raise")


def test_an_old_conflict_refuses_no_rename_of_its_file(repository: Repository) -> None:
    seen = repository.lookup("main")
    for low in (2, 3):
        edit(repository, seen, {"low": low})
    renamed = {"a.json": None, "b.json": RANGE}
    repository.save(renamed, "rename", onto=seen, author=ADA, on_conflict="raise")
    assert [conflict.path for conflict in repository.conflicts()] == ["b.json"]


def test_a_check_that_writes_does_not_wait_for_itself(repository: Repository) -> None:
    def write_audit_file(merged: Commit) -> None:
        repository.save({"audit.txt": merged.id.encode()}, "audit", author=ADA)

    with pytest.raises(Locked, match="this thread"):
        repository.save({"refused.txt": b""}, "add", check=write_audit_file, author=ADA)
    repository.save({"later.txt": b""}, "add", author=ADA)
    assert repository.files() == ["a.json", "later.txt"]


@pytest.mark.parametrize("content", [{"low": 2}, None])
def test_a_save_that_refuses_conflicts_never_overwrites_what_it_has_not_read(
    repository: Repository, content: dict[str, int] | None
) -> None:
    tip = repository.save({"new.json": []}, "add", on_conflict="raise", author=ADA)
    with pytest.raises(Refused, match=r"'a\.json' exists.*`onto`"):
        repository.save({"b.json": [], "a.json": content}, "edit", on_conflict="raise", author=ADA)
    assert repository.lookup() == tip


def test_only_one_of_two_equal_saves_creates_a_file(repository: Repository) -> None:
    seat = {"seat.json": {"taken": True}}
    first = repository.save(seat, "book", on_conflict="raise", author=ADA)
    with pytest.raises(Refused, match="exists"):
        repository.save(seat, "book", on_conflict="raise", author=ADA)
    assert repository.save(seat, "book", onto=first, on_conflict="raise", author=ADA) == first
