"""The order of merged packs: versions of a file lie together, and names behind what they name."""

from __future__ import annotations

import random
from dataclasses import replace
from itertools import pairwise

from packs import pack_bytes, put_all, put_nested
from replicas import Team, assert_whole

from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.codec import references
from pyvcs.objects.kind import Kind
from pyvcs.objects.packs.block import AFTER, BLOCK_BYTES, BlockCache
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.repack import merge_packs, packs_out_of_order
from pyvcs.objects.tree import Tree
from pyvcs.repository import Repository


def edited(commits: int = 40) -> Repository:
    """Texts in folders, one of them long, another in chunks; a folder that moved."""
    team = Team(1)
    rng = random.Random(2)
    lines = [rng.randbytes(30).hex().encode() + b"\n" for _ in range(600)]
    large = bytearray(rng.randbytes(600_000))
    for number in range(commits):
        lines[rng.randrange(len(lines))] = b"edit %d\n" % number
        large[rng.randrange(len(large))] ^= 1
        changes: dict[str, bytes | None] = {
            "long.txt": b"".join(lines),
            f"a/b/{number % 9}": b"%d" % number,
        }
        if number % 8 == 0:
            changes["large.bin"] = bytes(large)
        if number == commits // 2:
            changes |= {"a/b/1": None, "1/1/1/x": b"1"}
        team.commit(0, changes)
    return team.replicas[0]


def test_merged_packs_are_small_whole_and_in_order() -> None:
    there = edited()
    before = dict(there._replica.store.oids())
    loose = pack_bytes(there._replica.store)
    merge_packs(there._replica.store, list(there._replica.store.packs))
    assert dict(there._replica.store.oids()) == before
    assert pack_bytes(there._replica.store) < loose / 1.5
    assert packs_out_of_order(there._replica.store) == []
    assert_whole([there])
    (pack,) = there._replica.store.packs.values()
    places = pack.index.by_position()
    assert any(pack.stored(place.block).encoding == AFTER for _, place in places)
    blocks = {place.block: len(pack.block(place.block, BlockCache())) for _, place in places}
    assert max(blocks.values()) <= BLOCK_BYTES
    seen = {}
    for oid, place in places:  # what an object names is in an earlier block or in its own
        seen[oid] = place.block
    for oid, place in places:
        if place.kind is not Kind.BLOB:
            assert all(
                seen[name] <= place.block for name in references(there._replica.store.value(oid))
            )


def test_versions_of_a_file_lie_together_newest_first() -> None:
    there = edited(12)
    merge_packs(there._replica.store, list(there._replica.store.packs))
    history = [entry.commit.tree for entry in there.log("main")]
    trees = [there._replica.store.tree(tree) for tree in history]
    files = [next(entry.oid for entry in tree if entry.name == b"long.txt") for tree in trees]
    (pack,) = there._replica.store.packs.values()
    order = [oid for oid, _ in pack.index.by_position()]
    at = [order.index(oid) for oid in files]
    assert all(two == one + 1 for one, two in pairwise(at[1:]))


def test_the_same_objects_give_the_same_pack() -> None:
    there = edited()
    other = ObjectStore(MemoryBackend())
    for key in there._replica.store.packs:
        other.backend.swap(key, expected=None, new=there._replica.backend.read(key) or b"")
    merge_packs(there._replica.store, list(there._replica.store.packs))
    merge_packs(other, list(other.packs)[::2])
    merge_packs(other, list(other.packs))
    assert list(there._replica.store.packs) == list(other.packs)


def test_folders_nested_deeper_than_python_calls_are_merged() -> None:
    there = edited(2)
    tip = there.tip()
    assert tip is not None
    (tree,) = put_all(there._replica.store, [Tree()])
    tree = put_nested(there._replica.store, tree, 1_500)
    put_all(there._replica.store, [replace(there._replica.store.commit(tip), tree=tree)])
    before = dict(there._replica.store.oids())
    merge_packs(there._replica.store, list(there._replica.store.packs))
    assert dict(there._replica.store.oids()) == before
    assert packs_out_of_order(there._replica.store) == []
