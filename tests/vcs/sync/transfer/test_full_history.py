"""A replica that has nothing is given blocks as they lie, wherever all that they hold is wanted."""

from __future__ import annotations

import random

import pytest
from packs import pack_bytes, pack_of, put_all
from replicas import Team, assert_whole
from wires import run_session

from pyvcs.errors import ObjectMissing
from pyvcs.objects.codec import Object
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, BLOCK
from pyvcs.objects.store.pack_list import pack_key
from pyvcs.objects.tree import Tree, TreeEntry
from pyvcs.operations.gc import collect
from pyvcs.repository import Repository
from pyvcs.sync.protocol.ref_digest import heads_in, named_refs
from pyvcs.sync.transfer.full_history import FullHistory


def busy(commits: int = 6) -> tuple[Team, Repository]:
    """A history in many packs: folders, a large file in chunks, a tag with a message, and a text
    whose versions take several blocks."""
    team = Team(2)
    there = team.replicas[1]
    rng = random.Random(3)
    big = rng.randbytes(1_500_000)
    text = rng.randbytes(100_000).hex().encode()
    for number in range(commits):
        edits = {"big": big + bytes([number]), f"d/{number % 2}/x": rng.randbytes(50)}
        edits["text"] = text[: 30_000 * number] + b"new" + text[30_000 * number :]
        team.commit(1, {**edits, **{f"{n}": rng.randbytes(3000) for n in range(300)}})
    there.tag("v1", message="one")
    return team, there


def full_history(there: Repository) -> FullHistory:
    return FullHistory(
        there._replica.store, there._replica.history, heads_in(named_refs(there._replica.refs))
    )


def as_stored(there: Repository) -> bytes:
    return b"".join([there._replica.backend.read(key) or b"" for key in there._replica.store.packs])


def test_a_clone_takes_the_room_that_the_original_takes() -> None:
    team, there = busy()
    large = pack_bytes(there._replica.store)
    collect(there._replica)
    assert pack_bytes(there._replica.store) < large
    full = full_history(there)
    blocks = list(full.blocks())
    assert list(full.rest()) == []
    stored = as_stored(there)
    thin = [block for block in blocks if BLOCK.unpack_from(block)[1] == AFTER]
    assert len(thin) >= 3
    assert all(block in stored for block in blocks if block not in thin)
    here = team.replicas[0]
    run_session(here._replica, there._replica)
    assert (here.tip(), here._replica.refs.tags) == (there.tip(), there._replica.refs.tags)
    assert pack_bytes(here._replica.store) == pack_bytes(there._replica.store)
    assert_whole([here])


def test_packs_that_were_not_merged_go_block_by_block_too() -> None:
    team, there = busy()
    blocks = list(full_history(there).blocks())
    stored = as_stored(there)
    assert sum(block in stored for block in blocks) == len(blocks) > 6
    here = team.replicas[0]
    run_session(here._replica, there._replica)
    assert here.tip() == there.tip()
    assert_whole([here])


@pytest.mark.parametrize("merged", [False, True])
def test_what_nobody_may_see_stays_where_it_is(merged: bool) -> None:
    team, there = busy(3)
    secrets = put_all(there._replica.store, [b"in no commit", Tree()])
    if merged:
        collect(there._replica)
    here = team.replicas[0]
    run_session(here._replica, there._replica)
    assert here.tip() == there.tip()
    assert not any(map(here._replica.store.has, secrets))
    assert_whole([here])


def test_what_lies_there_twice_is_sent_once_and_what_is_missing_is_named() -> None:
    team, there = busy(2)
    name, pack = pack_of([there._replica.store.value(there.heads()[0])])
    there._replica.backend.swap(pack_key(name), expected=None, new=pack)
    run_session(team.replicas[0]._replica, there._replica)
    assert_whole([team.replicas[0]])
    with pytest.raises(ObjectMissing):
        FullHistory(there._replica.store, there._replica.history, [Oid(bytes(32))])


def test_blocks_that_name_each_other_are_taken_apart() -> None:
    """Two packs with a tree each that names one in the other pack."""
    team = Team(2)
    there = team.replicas[1]
    rng = random.Random(4)
    levels: list[Tree] = [
        Tree.of([TreeEntry(b"end", Mode.FILE, *put_all(there._replica.store, [b"x"]))])
    ]
    for _ in range(3):
        below = put_all(there._replica.store, levels[-1:])[0]
        levels.append(Tree.of([TreeEntry(rng.randbytes(9).hex().encode(), Mode.TREE, below)]))
    tree = put_all(there._replica.store, levels[-1:])[0]
    for key in list(there._replica.store.packs):
        there._replica.backend.delete(key)
    halves: tuple[list[Object], ...] = ([*levels[::2]], [*levels[1::2], b"x"])
    for half in halves:
        name, pack = pack_of(half)
        there._replica.backend.swap(pack_key(name), expected=None, new=pack)
    there._replica.store.refresh()
    full = FullHistory(there._replica.store, there._replica.history, [tree])
    assert list(full.blocks()) == []
    assert [oid for oid, _, _ in full.rest()][-1] == tree
    assert len(list(full.rest())) == 5
