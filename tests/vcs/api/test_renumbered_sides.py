"""The library refuses a side of renumbered records, if another field would keep both edits."""

import ast
import json
import pickle
import re

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused, WouldConflict
from pyvcs.merge import merge_file, merge_json


def tasks(**minutes):
    return [{"id": n, "task": task, "minutes": minutes[task]} for n, task in enumerate(minutes)]


VERSIONS = {
    "base": tasks(lint=4, test=5, ship=8),
    "ours": tasks(sign=2, lint=4, test=5, ship=8),
    "theirs": tasks(lint=4, test=60, ship=8),
}
BOTH = tasks(sign=2, lint=4, test=60, ship=8)
BY_ID = {"": {"identity": "id"}}


def written(path, records):
    if path is None:
        return records
    if path.endswith(".json"):
        return json.dumps(records).encode()
    rows = (records[0], *(record.values() for record in records))
    return "".join(",".join(map(str, row)) + "\n" for row in rows).encode()


def merge(path, rules=None, **changed):
    versions = {name: written(path, each) for name, each in (VERSIONS | changed).items()}
    if path is None:
        return merge_json(**versions, rules=rules)
    return merge_file(path, **versions, rules=rules)


@pytest.mark.parametrize("side", ["ours", "theirs"])
@pytest.mark.parametrize(
    ("path", "rules"), [(None, None), ("t.json", None), ("t.csv", None), ("t.csv", BY_ID)]
)
def test_take_refuses_a_side_and_its_hint_keeps_both_edits(path, rules, side):
    """Law: The library, too, refuses a side that would drop an undisputed key, row or cell, unless
    you insist.
    """
    for merged in (merge(path, rules), pickle.loads(pickle.dumps(merge(path, rules)))):
        with pytest.raises(Refused, match="unrelated edits") as refusal:
            merged.take(side)
        hinted = ast.literal_eval(re.search(r"rules=(.*});", refusal.value.hint)[1])
        assert merge(path, hinted).value == written(path, BOTH)


@pytest.mark.parametrize("path", [None, "t.json", "t.csv"])
def test_a_function_can_take_a_side(path):
    assert merge(path).take(lambda conflict: conflict.ours) == written(path, VERSIONS["ours"])


@pytest.mark.parametrize(("path", "rules"), [(None, None), ("t.csv", None), ("t.csv", BY_ID)])
def test_a_side_of_records_that_keep_their_numbers_is_taken(path, rules):
    ours, theirs = tasks(lint=1, test=2, ship=8), tasks(lint=6, test=7, ship=8)
    assert merge(path, rules, ours=ours, theirs=theirs).take("ours") == written(path, ours)


@pytest.fixture(params=["t.json", "t.csv"])
def save_ours(request, tmp_path):
    """A repository with their edit, its path, and a function that saves ours beside it."""
    path = request.param
    repository = Repository.init(tmp_path / "r")
    repository.config.set("user.name", "Ann")
    repository.config.set("user.email", "ann@example.org")
    base = repository.save({path: written(path, VERSIONS["base"])}, "base").merged
    repository.save({path: written(path, VERSIONS["theirs"])}, "theirs", onto=base)
    ours = {path: written(path, VERSIONS["ours"])}
    return repository, path, lambda **options: repository.save(ours, "ours", onto=base, **options)


@pytest.mark.slow
def test_resolve_refuses_a_side(save_ours):
    repository, path, save = save_ours
    save(on_conflict="store")
    [conflict] = repository.conflicts()
    for side in conflict.sides:
        with pytest.raises(Refused, match="unrelated edits"):
            repository.resolve(conflict, side=side)
    repository.save({path: written(path, BOTH)}, "both", onto="main")
    for conflict in repository.conflicts():
        repository.resolve(conflict)
    assert (repository.read_bytes(path), repository.conflicts()) == (written(path, BOTH), [])


def test_a_save_refuses_to_choose_a_side(save_ours):
    repository, path, save = save_ours
    with pytest.raises(WouldConflict) as refusal:
        save(on_conflict="raise")
    with pytest.raises(Refused, match="unrelated edits"):
        save(choices={each.fingerprint: "ours" for each in refusal.value.conflicts})
    assert repository.read_bytes(path) == written(path, VERSIONS["theirs"])


def test_no_side_is_refused_if_a_key_would_only_regroup_the_conflicts():
    base = b"time,temp\n10:00,5\n10:05,6\n"
    ours, theirs = base + b"10:10,7\n10:15,8\n", base + b"10:10,9\n10:15,8\n10:20,3\n"
    assert merge_file("a.csv", base=base, ours=ours, theirs=theirs).take("theirs") == theirs


def test_no_key_is_demanded_that_would_put_an_edit_into_another_column():
    base = b"Cup,May,June\nteam,won,lost\nowls,3,3\nbees,4,4\n"
    ours = b"Cup,May,June,\nteam,tied,won,lost\nowls,3,3,3\nbees,4,4,4\n"
    merged = merge_file("a.csv", base=base, ours=ours, theirs=base.replace(b"bees,4", b"bees,9"))
    with pytest.raises(Refused, match="bees,9") as refusal:
        merged.take("ours")
    assert "identity" not in refusal.value.hint
