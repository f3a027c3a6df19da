"""You understand the conflict about a missed migration, and resolve it for all."""

import json
from pathlib import Path

import pytest

import pyvcs
from support.terminals.terminal import Done, Terminal

RULES = """version = 1
[[file]]
path = "plans.csv"
place = [{pointer = "", strict = true, identity = "id"}]
"""
OLD, NEW = {"price": 1}, {"price": 1, "tax": 2}
SENTENCE = "added /c in plans.json without 'tax', which the other entries now have"


def plans(*entries: object) -> str:
    return json.dumps(dict(zip("abc", entries, strict=False))) + "\n"


PLANS = plans(OLD, OLD), plans(NEW, NEW), plans(OLD, OLD, OLD)


def said(done: Done) -> str:
    return done.out + done.err


def diverged(folder: Path, name: str, texts: tuple[str, str, str]) -> tuple[Terminal, Terminal]:
    """Return Ann, who has migrated the entries of a file, and Bob, who has added one."""
    base, migrated, longer = texts
    ann = Terminal.init(folder / "ann")
    ann.commit("base", {name: base, ".pyvcs.toml": RULES})
    ann.run("clone", ".", "../bob")
    bob = ann.at(folder / "bob")
    ann.commit("migrate", {name: migrated})
    bob.commit("add", {name: longer})
    return ann, bob


@pytest.mark.parametrize(
    ("how", "entry"), [(["--ours"], OLD), (["--theirs"], OLD), (["--value", json.dumps(NEW)], NEW)]
)
@pytest.mark.parametrize("command", [["pull", "--no-rebase"], ["sync"]], ids=["stopped", "stored"])
@pytest.mark.slow
def test_a_resolution_keeps_the_entry_and_reaches_the_colleague(
    tmp_path: Path, command: list[str], how: list[str], entry: object
) -> None:
    ann, bob = diverged(tmp_path, "plans.json", PLANS)
    bob.run("config", "sync.conflicts", "continue")
    assert SENTENCE in said(bob.run(*command, check=False))
    assert SENTENCE in bob.run("conflicts", check=False).out
    bob.run("resolve", "plans.json", *how)
    bob.run("commit", "-am", "resolve")
    ann.commit("other", {"other.txt": "x\n"})
    bob.run("sync")
    ann.run("sync", "../bob")
    for each in (ann, bob):
        assert json.loads(each.read("plans.json")) == {"a": NEW, "b": NEW, "c": entry}
        assert json.loads(each.run("conflicts", "--json").out) == []


@pytest.mark.slow
def test_a_merge_of_three_files_explains_it_too(tmp_path: Path) -> None:
    ann, _ = diverged(tmp_path, "plans.json", PLANS)
    ann.write("base.json", PLANS[0])
    files = "plans.json", "base.json", "../bob/plans.json"
    assert SENTENCE in ann.run("merge-file", "-o", "-", *files, check=False).err
    driver = "git", "driver", files[1], files[0], files[2], "--path", files[0]
    assert SENTENCE in ann.run(*driver, check=False).err
    assert json.loads(ann.read("plans.json")) == {"a": NEW, "b": NEW, "c": OLD}


@pytest.mark.slow
def test_you_get_no_choice_of_equal_sides_but_a_command_that_keeps_your_edit(
    tmp_path: Path,
) -> None:
    base, migrated, _ = PLANS
    longer = json.dumps({"a": OLD, "b": OLD, "c": OLD, "d": OLD})
    _, bob = diverged(tmp_path, "plans.json", (base, migrated, longer))
    assert "/c was added without 'tax'" in said(bob.run("sync", check=False))
    first, entry, _, to_do = bob.run("conflicts", check=False).out.splitlines()[:4]
    assert (SENTENCE in first, entry) == (True, '  entry:  {"price":1}')
    bob.write("plans.json", json.dumps({"a": NEW, "b": NEW, "c": NEW, "d": OLD}))
    assert bob.type_line(to_do.split("`")[1]).code in (0, 1)
    assert json.loads(bob.read("plans.json"))["c"] == NEW
    listed = json.loads(bob.run("conflicts", "--json", check=False).out)
    assert [each["pointer"] for each in listed] == ["/d"]


def test_the_library_names_the_field_of_a_stored_conflict(tmp_path: Path) -> None:
    base, migrated, longer = ({"plans.json": text.encode()} for text in PLANS)
    author = pyvcs.Identity("Ann", "ann@example.org")
    with pyvcs.Repository.init(tmp_path, bare=True) as repository:
        start = repository.save(base, "base", author=author).merged
        repository.save(migrated, "migrate", onto=start, author=author)
        repository.save(longer, "add", onto=start, author=author)
        [conflict] = repository.conflicts()
    assert "added /c without 'tax'" in conflict.explanation


@pytest.mark.slow
def test_in_a_table_with_a_key_only_the_new_row_is_in_conflict(tmp_path: Path) -> None:
    base, migrated = "id,n\na,1\nb,2\n", "id,n,tax\na,1,7\nb,2,8\n"
    ann, bob = diverged(tmp_path, "plans.csv", (base, migrated, base + "c,3\n"))
    bob.run("pull", "--no-rebase", check=False)
    assert bob.read("plans.csv").startswith(migrated + "<<<<<<<")
    bob.run("resolve", "plans.csv", "--ours")
    bob.run("commit", "-am", "resolve")
    bob.run("sync")
    ann.run("sync", "../bob")
    assert ann.read("plans.csv") == migrated + "c,3,\n"
