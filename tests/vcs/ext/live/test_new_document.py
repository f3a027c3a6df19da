"""A new live document gets merge rules, and no other file does."""

from __future__ import annotations

import json
import tomllib
from typing import Any

import pytest
from people import ADA
from unchecked_rules import commit_unchecked_rules

from pyvcs.errors import NotJson, PathExists, Refused, Usage
from pyvcs.ext.live.new_document import MAX_LISTED, new_document
from pyvcs.merge import read_rules
from pyvcs.repository import Repository

RULES = ".pyvcs.toml"
OWN_RULES = b"""\
# Our rules.
version = 1  # of the format

[[file]]
path = "stats.json"  # for the boss

[[file.place]]
pointer = "/visits"
merge = "counter"
"""
TENT = {"id": "tent", "title": "Rent the tent", "status": "new"}
BOARD = {"todo": [TENT], "done": []}


def create(repository: Repository, path: str, value: Any = BOARD) -> None:
    files = new_document(repository._replica.store, repository.tip(), path.encode(), value)
    repository.commit("create", changes=files, author=ADA)


def having(files: dict[str, bytes]) -> Repository:
    repository = Repository.in_memory()
    repository.commit("first", changes={"README": b"hello\n", **files}, author=ADA)
    return repository


def live_files(repository: Repository) -> list[str]:
    rules = read_rules(repository.read("main", RULES))
    return [path for path in repository.files() if rules.is_live(path.encode())]


def patterns(repository: Repository) -> Any:
    return tomllib.loads(repository.read("main", RULES).decode())["live"]


def merged(repository: Repository, *sides: Any, path: str = "board.json") -> Any:
    """Commit edits that don't know of each other, and return the result."""
    seen = repository.tip()
    for side in sides:
        repository.commit("edit", changes={path: json.dumps(side).encode()}, onto=seen, author=ADA)
    return json.loads(repository.read("main", path))


@pytest.fixture
def repository() -> Repository:
    repository = Repository.in_memory()
    create(repository, "board.json")
    return repository


def test_both_add_a_card_and_nobody_is_asked(repository: Repository) -> None:
    sides = ({"todo": [TENT, {"id": name}], "done": []} for name in ("cake", "band"))
    assert merged(repository, *sides)["todo"] == [TENT, {"id": "band"}, {"id": "cake"}]
    assert repository.conflicts() == ()


def test_a_moved_card_is_there_once_with_the_words_of_both(repository: Repository) -> None:
    moved = {"todo": [], "done": [{**TENT, "title": "Rent the tent today"}]}
    edited = {"todo": [{**TENT, "title": "Rent the big tent", "status": "late"}], "done": []}
    card = {"id": "tent", "title": "Rent the big tent today", "status": "late"}
    assert merged(repository, moved, edited) == {"todo": [], "done": [card]}
    assert repository.conflicts() == ()


@pytest.mark.parametrize("member", ["status", "title"])
def test_a_status_is_never_blended_nor_what_you_make_whole(member: str) -> None:
    whole = b'[[file]]\npath = "*.json"\n[[file.place]]\npointer = "/**/title"\nwhole = true\n'
    repository = having({RULES: OWN_RULES + whole})
    create(repository, "board.json")
    sides = ({"todo": [{**TENT, member: text}], "done": []} for text in ("in work", "is done"))
    assert merged(repository, *sides)["todo"][0][member] in ("in work", "is done")
    assert [each.pointer for each in repository.conflicts()] == [f"/todo/0/{member}"]


def test_a_text_merges_also_inside_a_word(repository: Repository) -> None:
    create(repository, "plan.md", "a red car\n")
    seen = repository.tip()
    for text in (b"a blue cart\n", b"a red scar\n"):
        repository.commit("edit", changes={"plan.md": text}, onto=seen, author=ADA)
    assert repository.read("main", "plan.md") == b"a blue scart\n"


@pytest.mark.parametrize(
    "rules",
    [
        None,
        OWN_RULES,
        OWN_RULES.replace(b"\n", b"\r\n"),
        OWN_RULES.replace(b"\n\n", b'\nlive = [\n  "old.json",  # since May\n]\n\n', 1),
    ],
)
def test_replicas_create_documents_at_the_same_time(rules: bytes | None) -> None:
    names = ["a.json", "b.json", "c.json"]
    first = having({} if rules is None else {RULES: rules})
    replicas = [Repository.in_memory() for _ in names]
    for replica, name in zip(replicas, names, strict=True):
        replica.sync(first)
        create(replica, name)
    for replica in replicas:
        first.sync(replica)
    assert (first.conflicts(), live_files(first)) == ((), names)
    lines = first.read("main", RULES).splitlines(keepends=True)
    assert [line for line in (rules or b"").splitlines(keepends=True) if line not in lines] == []


def test_the_rules_apply_in_the_merge_that_joins_them(repository: Repository) -> None:
    replicas = [repository, Repository.in_memory()]
    replicas[1].sync(repository)
    for replica, name in zip(replicas, ("a", "b"), strict=True):
        create(replica, f"{name}.json")
    repository.sync(replicas[1])
    sides = ({"todo": [TENT, {"id": name}], "done": []} for name in ("cake", "band"))
    assert len(merged(repository, *sides, path="b.json")["todo"]) == 3
    assert repository.conflicts() == ()


def test_your_first_rules_merge_with_the_first_document() -> None:
    ours, theirs = having({}), Repository.in_memory()
    theirs.sync(ours)
    ours.commit("rules", changes={RULES: OWN_RULES}, author=ADA)
    create(theirs, "board.json")
    ours.sync(theirs)
    assert (ours.conflicts(), live_files(ours)) == ((), ["board.json"])
    lines = ours.read("main", RULES).splitlines()
    assert [line for line in OWN_RULES.splitlines() if line not in lines] == []


@pytest.mark.parametrize(
    ("folder", "wide"), [("", "/*.json"), ("n[1]/{}/", "/n[[]1]/**/*.json")], ids=["top", "folder"]
)
def test_many_documents_share_a_pattern_that_spares_other_files(folder: str, wide: str) -> None:
    other = f"{folder.format(0)}package.json"
    repository = having({other: b"{}", "src/tsconfig.json": b"{}"})
    paths = [f"{folder.format(n)}{n}.json" for n in range(MAX_LISTED + 4)]
    for path in paths:
        create(repository, path)
    assert live_files(repository) == sorted(paths)
    assert patterns(repository) == [wide, "!/" + other.replace("[", "[[]")]
    repository.commit("remove", changes={other: None}, author=ADA)
    create(repository, other)
    assert other in live_files(repository)


@pytest.mark.parametrize(
    "name", ["*", "!a.json", "#a", "[a].json", "?.json", 'a".json', "ä'\n", "a "]
)
def test_a_name_is_never_a_pattern(name: str) -> None:
    repository = having({"a.json": b"{}"})
    create(repository, name)
    assert live_files(repository) == [name]


def test_your_exception_stands() -> None:
    rules = b'version = 1\nlive = ["!plain/**"]\n'
    repository = having({RULES: rules})
    create(repository, "plain/a.json")
    assert repository.read("main", RULES) == rules


@pytest.mark.parametrize(
    ("rules", "path", "error", "message"),
    [
        (OWN_RULES, "README", PathExists, "already exists"),
        (OWN_RULES, RULES, Usage, "has the merge rules"),
        (OWN_RULES, "a.yaml", NotJson, "not a JSON file"),
        (b"version = 9", "a.json", Refused, "unknown version"),
        (OWN_RULES + b"#" * 40_000, "a.json", Refused, "more than 32,768 bytes"),
    ],
    ids=["exists", "rules", "yaml", "invalid", "full"],
)
def test_a_document_is_refused(
    rules: bytes, path: str, error: type[Exception], message: str
) -> None:
    repository = having({})
    commit_unchecked_rules(repository, rules)
    with pytest.raises(error, match=message):
        create(repository, path)
