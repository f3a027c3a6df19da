"""`resolve --ours` gives back your version: for every kind of change, by every way to a conflict.

The story says what to expect, not pyvcs. To save time, all changes take a way together, each in a
folder of its own.
"""

import json
import os
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.operations.branch import switch
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.merge.own_heads import merge_heads
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.rewrite.cherry_pick import cherry_pick
from pyvcs.operations.rewrite.rebase import rebase
from pyvcs.operations.rewrite.stash import pop_stash, stash
from pyvcs.operations.steps.merge_in_progress import abort
from pyvcs.operations.undo import undo
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import SyncPolicy, sync
from support.people import Files, commit, files_in, new_repository, root_of, write

TOKENS = ("OLD", "AAA", "ZZZ", "MMM")
RULES = 'version = 1\n[[file]]\npath = "*.md"\ndriver = "words"\n'


def changes(folder: str) -> dict[str, list[Files]]:
    """Return the base and three versions for each kind of change, unlike those of other folders."""
    padding = [f"line {number} of {folder}\n" for number in range(12)]
    values = [f"{token}-{folder}" for token in TOKENS]
    first = values[1]

    def text(middle: str) -> str:
        return "".join(["top\n", middle, *padding])

    def document(**members: object) -> str:
        return json.dumps({"padding": padding, **members}, indent=1) + "\n"

    def records(value: str, count: int = 5) -> str:
        return document(v=[{"a": "x", "b": value, "c": 1, "d": count}, {"a": "y", "b": "", "c": 2}])

    def with_first(versions: list[Files], files: Files) -> list[Files]:
        return [versions[0], files, *versions[2:]]

    texts: list[Files] = [{"f.txt": text(f"{value}\n")} for value in values]
    prose: list[Files] = [{"f.md": text(f"we go {value} and stay long\n")} for value in values]
    documents: list[Files] = [{"f.json": document(v=value)} for value in values]
    lists: list[Files] = [{"f.json": records(value)} for value in values]
    return {
        "lines": texts,
        "lines_added": [{"f.txt": text("")}, *texts[1:]],
        "lines_deleted": with_first(texts, {"f.txt": text("")}),
        "lines_renamed": with_first(texts, {"f.txt": None, "g.txt": text(f"{first}\n")}),
        "words": with_first(prose, {"f.md": text(f"we go {first} and stay here\n")}),
        "value": documents,
        "value_deleted": with_first(documents, {"f.json": document()}),
        "value_renamed": with_first(documents, {"f.json": None, "g.json": document(v=first)}),
        "record_without_id": with_first(lists, {"f.json": records(first, count=6)}),
        "binary": [{"f.bin": f"{value}\0"} for value in values],
        "file_deleted": with_first(texts, {"f.txt": None}),
        "file_added": [{}, *texts[1:]],
    }


def all_versions() -> list[Files]:
    """Return the base, my version, his and a third. Each change is there in both directions."""
    versions: list[Files] = [{".pyvcs.toml": RULES}, {}, {}, {}]
    for kind in changes(""):
        for folder, order in {f"{kind}_1": (0, 1, 2, 3), f"{kind}_2": (0, 2, 1, 3)}.items():
            for version, index in zip(versions, order, strict=True):
                files = changes(folder)[kind][index]
                version.update({f"{folder}/{name}": files[name] for name in files})
    return versions


BASE, MINE, HIS, THIRD = all_versions()
FOLDERS = {path.partition("/")[0] for path in MINE}


@dataclass(frozen=True)
class Team:
    """Three replicas that begin with the base."""

    me: Replica
    bob: Replica
    cy: Replica


Way = Callable[[Team], None]


def pull(replica: Replica, other: Replica) -> None:
    sync(replica, other, SyncPolicy(push=False))


def receive(replica: Replica, other: Replica, files: Files) -> None:
    commit(other, files)
    pull(replica, other)


def commit_on_topic(replica: Replica, files: Files) -> None:
    switch(replica, "topic", create=True)
    commit(replica, files)
    switch(replica, "main")


def plain_sync(team: Team) -> None:
    commit(team.me, MINE)
    receive(team.me, team.bob, HIS)


def commit_after_push(team: Team) -> None:
    commit(team.bob, HIS)
    sync(team.bob, team.me, SyncPolicy(pull=False))
    commit(team.me, MINE)
    merge_heads(team.me)


def uncommitted(team: Team) -> None:
    write(root_of(team.me), MINE)
    receive(team.me, team.bob, HIS)


def three_heads(team: Team) -> None:
    commit(team.me, MINE)
    receive(team.me, team.cy, {"other": "1"})
    receive(team.me, team.bob, HIS)


def relayed(team: Team) -> None:
    commit(team.me, MINE)
    pull(team.cy, team.me)
    commit(team.bob, HIS)
    receive(team.bob, team.cy, {"other": "1"})
    pull(team.me, team.bob)


def third_side_later(team: Team) -> None:
    plain_sync(team)
    receive(team.me, team.cy, THIRD)


def sync_on_another_branch(team: Team) -> None:
    commit_on_topic(team.me, {"other": "1"})
    commit(team.me, MINE)
    switch(team.me, "topic")
    receive(team.me, team.bob, HIS)
    switch(team.me, "main")


def merge_own_branch(team: Team) -> None:
    commit_on_topic(team.me, HIS)
    commit(team.me, MINE)
    merge(team.me, "topic")


def receive_conflict_by_push(team: Team) -> None:
    commit_on_topic(team.me, {"other": "1"})
    commit(team.me, MINE)
    commit(team.bob, HIS)
    sync(team.bob, team.me, SyncPolicy(pull=False))


def merge_while_behind(team: Team) -> None:
    receive_conflict_by_push(team)
    merge(team.me, "topic")


def pick_while_behind(team: Team) -> None:
    receive_conflict_by_push(team)
    cherry_pick(team.me, "topic")


def seventy_commits_later(team: Team) -> None:
    merge_own_branch(team)
    for number in range(70):
        commit(team.me, {"other": str(number)})


def merge_into_colleagues_work(team: Team) -> None:
    commit_on_topic(team.me, HIS)
    receive(team.me, team.bob, MINE)  # As in git, ours is what main has.
    merge(team.me, "topic")


def switch_away_and_back(team: Team) -> None:
    merge_own_branch(team)
    switch(team.me, "topic")
    switch(team.me, "main")


def undo_and_merge_the_other_way(team: Team) -> None:
    commit_on_topic(team.me, MINE)
    commit(team.me, HIS)
    merge(team.me, "topic")
    undo(team.me)
    switch(team.me, "topic")
    merge(team.me, "main")


def merge_both_ways(team: Team) -> None:
    merge_own_branch(team)
    switch(team.me, "topic")
    merge(team.me, "main")
    switch(team.me, "main")


def new_branch_after_merge(team: Team) -> None:
    merge_own_branch(team)
    switch(team.me, "fix", create=True)


def rebase_on_colleague(team: Team) -> None:
    commit_on_topic(team.me, MINE)
    receive(team.me, team.bob, HIS)
    switch(team.me, "topic")
    rebase(team.me, "main")


def rebase_twice(team: Team) -> None:
    rebase_on_colleague(team)
    abort(team.me)
    receive(team.me, team.bob, {"other": "1"})
    rebase(team.me, "main")


def pick(team: Team) -> None:
    commit_on_topic(team.me, HIS)
    commit(team.me, MINE)
    cherry_pick(team.me, "topic")


def stash_pop(team: Team) -> None:
    write(root_of(team.me), MINE)
    stash(team.me)
    receive(team.me, team.bob, HIS)
    pop_stash(team.me)


def bystander(team: Team) -> None:
    commit(team.bob, MINE)
    receive(team.bob, team.cy, HIS)
    pull(team.me, team.bob)


def bystander_who_merges(team: Team) -> None:
    commit(team.bob, MINE)
    receive(team.bob, team.cy, HIS)
    sync(team.bob, team.me, SyncPolicy(pull=False))
    merge_heads(team.me)


def tokens_in(files: Mapping[str, str | bytes | None], folder: str) -> set[str]:
    contents = [str(files[path]) for path in files if path.startswith(f"{folder}/")]
    return {token for token in TOKENS for content in contents if token in content}


def left_open_by_ours(root: Path, way: Way) -> set[str]:
    """Take our side, and return the folders that stay open. All others must have my version."""
    me = new_repository(root / "me")
    commit(me, BASE)
    bob, cy = (clone(os.fspath(root / "me"), os.fspath(root / name)) for name in ("bob", "cy"))
    way(Team(me, bob, cy))
    assert folders_in_conflict(me) == FOLDERS
    resolve(me, take="ours")
    left_open = folders_in_conflict(me)
    files = files_in(root / "me")
    for folder in FOLDERS - left_open:
        assert tokens_in(files, folder) == tokens_in(MINE, folder), folder
    return left_open


def folders_in_conflict(replica: Replica) -> set[str]:
    return {conflict.path.decode().partition("/")[0] for conflict in open_conflicts(replica)}


RARER_WAYS = [
    commit_after_push,
    uncommitted,
    three_heads,
    relayed,
    merge_while_behind,
    pick_while_behind,
    seventy_commits_later,
    merge_into_colleagues_work,
    switch_away_and_back,
    undo_and_merge_the_other_way,
    merge_both_ways,
    new_branch_after_merge,
    rebase_on_colleague,
    rebase_twice,
    pick,
    stash_pop,
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "way",
    [
        plain_sync,
        merge_own_branch,
        *(way for way in RARER_WAYS),
    ],
)
def test_ours_is_my_version(tmp_path: Path, way: Way) -> None:
    assert not left_open_by_ours(tmp_path, way)


@pytest.mark.slow
def test_a_third_side_leaves_few_conflicts_without_ours(tmp_path: Path) -> None:
    # Which ones depends on the order of the three heads, and so on their ids.
    assert len(left_open_by_ours(tmp_path, third_side_later)) <= len(FOLDERS) // 2


@pytest.mark.slow
@pytest.mark.parametrize("way", [bystander, bystander_who_merges, sync_on_another_branch])
def test_no_side_is_ours_if_my_files_had_none_just_before(tmp_path: Path, way: Way) -> None:
    assert left_open_by_ours(tmp_path, way) == FOLDERS
