"""After a rebase with conflicts, `squash --resolved` keeps each commit with its change."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import create_branch, switch
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.rewrite.rebase import rebase, squash
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.people import commit, new_repository, write

LAYOUTS = {
    "f.txt": "top\n%s\nend\n",
    "f.json": '{"a": "%s"}\n',
    "f.bin": "\0%s",
}

# A merge shows the greater side, so main's "middle" is shown in all, none or some of the commits.
either_side_shown = pytest.mark.parametrize("words", ["a b c", "x w z", "z a x"])


def rebased(replica: Replica, name: str, *, base: str, main: str, topic: list[str]) -> Oid:
    """Rebase some versions of a file onto that of main, and return the first new commit."""
    commit(replica, {name: base})
    create_branch(replica, "topic")
    commit(replica, {name: main})
    switch(replica, "topic")
    for version in topic:
        commit(replica, {name: version})
    return rebase(replica, "main", markers=True).created[0].oid


def squashed_versions(replica: Replica, name: str, first: Oid) -> list[str]:
    commit(replica, {}, "resolve")
    created = squash(replica, into=first, resolved=True).created
    assert not any(conflicts(replica, new.oid) for new in created)
    return [read_file(replica, new.oid, name).decode() for new in created]


# Any two values meet in one row.
@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "words", "resolution"),
    [
        ("f.txt", "a b c", "ours"),
        ("f.txt", "x w z", "theirs"),
        ("f.txt", "z a x", "edit"),
        ("f.json", "a b c", "theirs"),
        ("f.json", "x w z", "edit"),
        ("f.json", "z a x", "ours"),
        ("f.bin", "a b c", "edit"),
        ("f.bin", "x w z", "ours"),
        ("f.bin", "z a x", "theirs"),
    ],
)
def test_commits_that_change_the_same_thing(
    tmp_path: Path, name: str, words: str, resolution: str
) -> None:
    replica = new_repository(tmp_path)
    layout = LAYOUTS[name]
    topic = [layout % word for word in words.split()]
    first = rebased(replica, name, base=layout % "old", main=layout % "middle", topic=topic)
    if resolution == "ours":
        resolve(replica, name, take="ours")
        expected = topic
    elif resolution == "theirs":
        write(tmp_path, {name: layout % "middle"})
        resolve(replica, name)
        expected = []
    else:
        write(tmp_path, {name: layout % "both"})
        resolve(replica, name)
        expected = [*topic[:-1], layout % "both"]
    assert squashed_versions(replica, name, first) == expected


@pytest.mark.slow
@either_side_shown
@pytest.mark.parametrize(
    ("name", "layout"),
    [
        ("f", "%s\n1\n2\n3\n%s!\n"),
        ("f", "%s\n%s!\n"),
        ("f.json", '{"a": "%s", "b": "%s"}\n'),
        ("f.json", '["x=%s", "between", "y=%s"]\n'),
    ],
)
def test_commits_that_take_turns_at_two_conflicts(
    tmp_path: Path, name: str, layout: str, words: str
) -> None:
    replica = new_repository(tmp_path)
    one, two, three = words.split()
    topic = [layout % pair for pair in [(one, one), (two, one), (two, three), (one, three)]]
    base, main = layout % ("old", "old"), layout % ("middle", "middle")
    first = rebased(replica, name, base=base, main=main, topic=topic)
    resolve(replica, name, take="ours")
    assert squashed_versions(replica, name, first) == topic


@pytest.mark.parametrize(
    ("aside", "other"), [("a", "A"), ("d/x", "D/y"), ("d", "D/y"), ("d", "d/y")]
)
def test_what_stepped_aside_gets_its_name_back(tmp_path: Path, aside: str, other: str) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"start": "1"})
    create_branch(replica, "topic")
    commit(replica, {aside: "main"})
    switch(replica, "topic")
    commit(replica, {other: "topic"})
    first = rebase(replica, "main", markers=True).created[0].oid
    [conflict] = conflicts(replica)
    resolve(replica, conflict.path, take=2)
    assert squashed_versions(replica, aside, first) == ["main"]
