"""The three rules by which documents merge, and their prices.

These laws are about documents that have no rules, not even built-in ones, and that don't have to
merge by lines. They can give a wrong result; docs/internals/decisions.md says why we chose them.
"""

import json
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st

from pyvcs import Repository
from pyvcs.errors import WouldConflict
from pyvcs.merge import merge_file, merge_json
from support.generators.json_strategies import Versions

WRITERS: dict[str, Callable[[Any], str]] = {
    "a.json": partial(json.dumps, indent=2),
    "a.yaml": lambda value: yaml.safe_dump(value, sort_keys=False),
}
each_format = pytest.mark.parametrize("path", WRITERS)


def as_files(path: str, versions: Versions) -> dict[str, Any]:
    return {side: WRITERS[path](value).encode() for side, value in versions._asdict().items()}


def merged_by_git(files: dict[str, bytes]) -> bytes | None:
    """Return what `git merge-file` makes of base, ours and theirs, or None for a conflict."""
    with TemporaryDirectory() as folder:
        for side, content in files.items():
            Path(folder, side).write_bytes(content)
        command = ["git", "merge-file", "-p", "ours", "base", "theirs"]
        done = subprocess.run(command, cwd=folder, capture_output=True, check=False)
    assert not done.stderr
    return done.stdout if done.returncode == 0 else None


# If git can merge a file, so does pyvcs.


@dataclass(frozen=True)
class Changes:
    """What the two sides do to one server. Their changes always fit together."""

    ours: str
    theirs: str


def servers(changes: list[Changes], *sides: str) -> Any:
    """Return a list of similar records without ids, with the changes of some sides."""
    records = []
    for number, change in enumerate(changes):
        done = {getattr(change, side) for side in sides}
        limits = {"cpu": 2, "disk": 50, "memory": 8 if "raise the memory" in done else 4}
        server = {
            "host": f"www{number}" if "rename the host" in done else f"web{number}",
            "zone": "north",
            "quota" if "rename a key" in done else "limits": limits,
            "os": "linux",
            "port": 443 if "change the port" in done else 80,
        }
        records += [] if "delete" in done else [server]
        records += [{"host": f"db{number}", "port": 5432}] if "add another" in done else []
    return {"servers": records}


fitting_changes = st.builds(
    Changes,
    st.sampled_from(["nothing", "rename the host", "rename a key", "add another"]),
    st.sampled_from(["nothing", "raise the memory", "change the port"]),
) | st.sampled_from([Changes("delete", "nothing"), Changes("nothing", "delete")])


@pytest.mark.slow
@pytest.mark.git
@each_format
@given(changes=st.lists(fitting_changes, min_size=1, max_size=4))
@example(changes=[Changes("rename a key", "raise the memory")])
@example(changes=[Changes("rename the host", "change the port")] * 2)
def test_if_git_merges_a_file_correctly_so_does_pyvcs(path: str, changes: list[Changes]) -> None:
    """Law: If git merges a document, so does pyvcs, unless git's result may be invalid, double
    something, lose an edit, or give an edit to a record with another id.
    """
    versions = Versions(servers(changes), servers(changes, "ours"), servers(changes, "theirs"))
    files, expected = as_files(path, versions), servers(changes, "ours", "theirs")
    by_git = merged_by_git(files)
    if by_git is not None and yaml.safe_load(by_git) == expected:
        assert yaml.safe_load(merge_file(path, **files).value) == expected


PADDING = {"a": 0, "b": 0, "c": 0}
WRONG_BY_LINES = {
    "doubles a key": Versions(PADDING, {"port": 1, **PADDING}, {**PADDING, "port": 2}),
    "doubles an id": Versions(
        [PADDING], [{"id": 7, "by": "Ann"}, PADDING], [PADDING, {"id": 7, "by": "Bob"}]
    ),
    "gives an edit to another id": Versions(
        [{"id": 7, **PADDING, "paid": False}],
        [{"id": 8, **PADDING, "paid": False}],
        [{"id": 7, **PADDING, "paid": True}],
    ),
}


@pytest.mark.git
@each_format
@pytest.mark.parametrize("versions", WRONG_BY_LINES.values(), ids=list(WRONG_BY_LINES))
def test_a_broken_result_of_git_is_a_conflict(path: str, versions: Versions) -> None:
    files = as_files(path, versions)
    assert merged_by_git(files) is not None
    assert not merge_file(path, **files).is_clean


# If both sides add records or distinct strings to a list, all stay.

ITEMS: dict[str, Callable[[str], Any]] = {
    "strings": lambda word: word,
    "records": lambda word: {"city": word, "country": "Norway"},
    "named records": lambda word: {"name": word},
    "records with ids": lambda word: {"id": word},
}
each_kind_of_item = pytest.mark.parametrize("item", ITEMS.values(), ids=list(ITEMS))
distinct_words = st.lists(st.text("abcd", min_size=2, max_size=3), unique=True, max_size=12)


def with_additions(words: list[str], data: st.DataObject) -> list[list[str]]:
    """Return base, ours and theirs. Each word is in all three, or was added by one side."""
    added_by = {word: data.draw(st.sampled_from(Versions._fields)) for word in words}
    return [
        [word for word in words if added_by[word] in ("base", side)] for side in Versions._fields
    ]


def merged_words(item: Callable[[str], Any], lists: list[list[str]]) -> list[str]:
    """Merge lists with an item for each word, and return the words of the clean result."""
    base, ours, theirs = ([item(word) for word in words] for words in lists)
    result = merge_json(base=base, ours=ours, theirs=theirs).value
    assert merge_json(base=base, ours=theirs, theirs=ours).value == result
    word_of = {json.dumps(item(word)): word for words in lists for word in words}
    return [word_of[json.dumps(each)] for each in result]


@each_kind_of_item
@given(words=distinct_words, data=st.data())
def test_all_additions_stay_in_the_order_of_their_side(
    item: Callable[[str], Any], words: list[str], data: st.DataObject
) -> None:
    """Law: If both sides only add different records or distinct strings to a list, and no two of
    them look like one thing, the merge is clean. It has each item once, in the order of the side
    that added it.
    """
    lists = with_additions(words, data)
    result = merged_words(item, lists)
    assert sorted(result) == sorted(words)
    for side in lists:
        assert [word for word in result if word in side] == side


@pytest.mark.slow
@each_kind_of_item
@given(words=distinct_words, cut=st.integers(0, 12))
def test_the_additions_of_each_side_stay_together_in_an_unsorted_list(
    item: Callable[[str], Any], words: list[str], cut: int
) -> None:
    base, ours, theirs = ["y", "z", "x"], words[:cut], words[cut:]
    result = merged_words(item, [base, base + ours, base + theirs])
    assert result in (base + ours + theirs, base + theirs + ours)


@pytest.mark.slow
@each_kind_of_item
@given(words=distinct_words, data=st.data())
def test_a_sorted_list_stays_sorted(
    item: Callable[[str], Any], words: list[str], data: st.DataObject
) -> None:
    lists = [sorted(["a", "b", "c", *version]) for version in with_additions(words, data)]
    assert merged_words(item, lists) == sorted(["a", "b", "c", *words])


# Edits of different fields of a record merge.


@pytest.mark.parametrize("key", ["id", "name", "sku"])
@given(data=st.data())
def test_edits_of_different_fields_merge(key: str, data: st.DataObject) -> None:
    """Law: If the sides edit different fields of a record, you get all edits, provided that the
    record keeps its id or name. If it has neither, it has to keep its position and most of its
    unique strings.

    Each product keeps two unique strings, and a side changes at most one other.
    """
    base, ours, theirs, expected = [], [], [], []
    for number in range(data.draw(st.integers(1, 4))):
        old = {key: f"P{number}", "url": f"/{number}", "note": f"old {number}"}
        product = {**old, "shelf": 1, "price": 4, "stock": 9, "sold": False}
        edits = {"note": f"new {number}", "shelf": 2, "price": 5, "stock": 8, "sold": True}
        editor = {field: data.draw(st.sampled_from(["ours", "theirs", None])) for field in edits}
        our_edits, their_edits = (
            {field: value for field, value in edits.items() if editor[field] == side}
            for side in ("ours", "theirs")
        )
        base.append(product)
        ours.append(product | our_edits)
        theirs.append(product | their_edits)
        expected.append(product | our_edits | their_edits)
    assert merge_json(base=base, ours=ours, theirs=theirs).value == expected


# The prices of these rules, and the declared rules that prevent them.

PAYMENT = {"payee": "Ann", "date": "2027-01-03", "memo": "rent", "approved": False}
ANN = {"user": "ann", "desk": 7, "floor": 3, "admin": False}
DENY, ALLOW = {"deny": "/admin"}, {"allow": "*"}
PATHS = ["/api", "/login"]
PRICES = {
    "a new payee inherits an approval": (
        "strict",
        Versions([PAYMENT], [PAYMENT | {"payee": "Eve"}], [PAYMENT | {"approved": True}]),
        [PAYMENT | {"payee": "Eve", "approved": True}],
    ),
    "a new user inherits a promotion by lines": (
        "strict",
        Versions([ANN], [ANN | {"user": "eve"}], [ANN | {"admin": True}]),
        [ANN | {"user": "eve", "admin": True}],
    ),
    "a catch-all record lands before a new rule": (
        "ordered",
        Versions([{"log": 1}], [{"log": 1}, DENY], [{"log": 1}, ALLOW]),
        [{"log": 1}, ALLOW, DENY],
    ),
    "a catch-all string lands before a new pattern": (
        "ordered",
        Versions(PATHS, [*PATHS, "/admin"], [*PATHS, "*"]),
        [*PATHS, "*", "/admin"],
    ),
}


def saved(path: str, files: dict[str, bytes], rules: Any) -> Any:
    """Return the value after both sides were saved onto the base. Raises WouldConflict."""
    with Repository.in_memory() as repository:
        if rules:
            repository.set_rules(path, rules)
        seen = repository.save({path: files["base"]}, "base").merged
        for side in ("ours", "theirs"):
            repository.save({path: files[side]}, side, onto=seen, on_conflict="raise")
        return yaml.safe_load(repository.read_bytes(path))


@each_format
@pytest.mark.parametrize(("rule", "versions", "wrong"), PRICES.values(), ids=list(PRICES))
def test_strict_and_ordered_prevent_the_wrong_merges_that_we_accept(
    path: str, rule: str, versions: Versions, wrong: Any
) -> None:
    """Law: With `strict`, no edit reaches another record of a list. With `ordered`, you decide the
    order of two additions. Unlike the laws above, this one is about documents with rules.
    """
    files, rules = as_files(path, versions), {"": {rule: True}}
    assert yaml.safe_load(merge_file(path, **files).value) == wrong
    assert saved(path, files, rules=None) == wrong

    assert not merge_json(**versions._asdict(), rules=rules).is_clean
    assert not merge_file(path, **files, rules=rules).is_clean
    with pytest.raises(WouldConflict):
        saved(path, files, rules)
