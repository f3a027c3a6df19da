"""Input beyond a limit is refused at once, and what people really bring is not."""

import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs import Repository
from pyvcs.arguments import MAX_MESSAGE_LENGTH
from pyvcs.errors import InvalidValue, PyvcsError
from pyvcs.merge import merge_json
from pyvcs.merge.json.check_value import check_json
from pyvcs.merge.json.repeated_values import MAX_REPEATED_VALUES
from support.counted_work import at_most_steps, counted_calls
from support.terminals.terminal import Terminal

TOO_LONG = "x" * (MAX_MESSAGE_LENGTH + 1)


def nested_aliases(level: str) -> Any:
    """Load twelve levels, each of which has the one before wherever `level` has a question mark."""
    lines = (f"l{n}: &l{n} " + level.replace("?", f"*l{n - 1}") for n in range(1, 13))
    return yaml.safe_load("\n".join(["l0: &l0 [tea]", *lines]))


BOMBS = {
    "lists": nested_aliases("[?, ?, ?, ?, ?]"),
    "objects": nested_aliases("{a: ?, b: ?, c: ?, d: ?, e: ?}"),
    "numbers as keys": nested_aliases("{1: ?, 2: ?, 3: ?, 4: ?, 5: ?}"),
    "pairs": [nested_aliases("!!pairs [a: ?, b: ?, c: ?, d: ?, e: ?]")["l12"]],
    "one wide level": [[0] * 2_000] * 2_000,
    "before an invalid value": [*[[0] * 2_000] * 2_000, float("nan")],
    "a long string": ["x" * 1_000_000] * 100,
    "a long key": [{key: 0} for key in ["x" * 1_000_000] * 100],
}


@pytest.mark.parametrize("name", BOMBS)
def test_shared_objects_that_expand_too_far_are_refused_at_once(name: str) -> None:
    repository = Repository.in_memory()
    with at_most_steps(1_000_000):
        with pytest.raises(InvalidValue, match=r"^theirs: shared objects.* 2,000,000 values"):
            merge_json(base=[], ours=[1], theirs=BOMBS[name])
        with pytest.raises(InvalidValue, match=r"a\.json': shared objects"):
            repository.save({"a.json": BOMBS[name]}, "add")


@pytest.mark.slow
def test_only_the_repeats_count_towards_the_limit() -> None:
    row = [0] * 1_000
    at_the_limit = [row] * (1 + MAX_REPEATED_VALUES // len(row))
    assert check_json(at_the_limit) is at_the_limit
    with pytest.raises(ValueError, match="shared objects"):
        check_json([*at_the_limit, row])
    assert check_json([row, row, "x" * 100_000_000])


def test_ordinary_aliases_merge_and_are_saved() -> None:
    text = "defaults: &d {retries: %d}\njobs: [*d, *d]\nname: %s"
    base, ours, theirs, both = (
        yaml.safe_load(text % values) for values in ((1, "a"), (2, "a"), (1, "b"), (2, "b"))
    )
    assert merge_json(base=base, ours=ours, theirs=theirs).value == both
    repository = Repository.in_memory()
    repository.save({"a.json": both}, "add")
    assert repository.read_json("a.json") == both


def test_a_value_without_shared_objects_is_not_walked_twice() -> None:
    with counted_calls() as calls:
        check_json([{"id": n, "tags": ["a"]} for n in range(100)])
    assert (calls["check_json"], calls["has_too_many_repeats"]) == (1, 0)


def test_a_path_of_far_too_many_folders_is_refused_at_once() -> None:
    repository = Repository.in_memory()
    repository.save({"a": b""}, "begin")
    with counted_calls() as calls, pytest.raises(PyvcsError, match="256"):
        repository.save({"deep/" * 2_000 + "file": b""}, "add")
    assert calls["entry_at"] < 10


def test_save_takes_a_message_up_to_the_limit() -> None:
    repository = Repository.in_memory()
    with pytest.raises(InvalidValue, match="the message has 1,000,001 characters"):
        repository.save({"a": b"1"}, TOO_LONG)
    repository.save({"a": b"2"}, TOO_LONG[1:] + "\n")
    assert [len(commit.message.strip()) for commit in repository.log()] == [MAX_MESSAGE_LENGTH]


@pytest.mark.parametrize("command", ["commit -a", "commit --amend", "stash push", "tag v1"])
def test_no_command_stores_a_new_message_that_is_too_long(tmp_path: Path, command: str) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("begin", {"a": "1\n"})
    (tmp_path / "a").write_text("2\n")
    before = ann.run("log", "--all").out
    assert "limit is 1,000,000" in ann.run(*command.split(), "-m", TOO_LONG, check=False).err
    assert (ann.run("log", "--all").out, ann.read("a")) == (before, "2\n")


@pytest.mark.slow
@pytest.mark.git
def test_a_longer_message_that_is_stored_already_stays_usable(tmp_path: Path) -> None:
    (tmp_path / "message").write_text(TOO_LONG)
    host = tmp_path / "host"
    git = ["git", "-C", str(host), "-c", "user.name=A", "-c", "user.email=a@example.org"]
    subprocess.run(["git", "init", "-q", "-b", "main", host], check=True)
    for name, message in (("a", ["-m", "begin"]), ("b", ["-F", "../message"])):
        (host / name).write_text(name)
        subprocess.run([*git, "add", name], check=True)
        subprocess.run([*git, "commit", "-q", *message], check=True)
    top = Terminal.init(tmp_path / "top")
    top.run("clone", host.as_uri(), "../ann")
    top.run("clone", "../ann", "../bob")
    bob = top.at(tmp_path / "bob")
    bob.run("switch", "-c", "topic", "main~1")
    bob.commit("other", {"c": "c\n"})
    bob.run("cherry-pick", "main")
    (tmp_path / "bob" / "c").write_text("amended\n")
    bob.run("commit", "-a", "--amend", "--no-edit")
    assert bob.run("log", "-1", "--format=%s").out.strip() == TOO_LONG
    (tmp_path / "bob" / "c").write_text("stashed\n")
    bob.run("stash")
    bob.run("revert", "main")
    bob.run("fsck")
