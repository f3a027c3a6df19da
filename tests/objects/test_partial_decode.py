"""Looking into trees by their bytes: the same as decoding them."""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import example, given

from pyvcs.errors import InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import entry_of, find_entry, tree_entries
from pyvcs.objects.tree import Tree, TreeEntry
from support.generators.odd_trees import odd_name, odd_trees, seeded


@given(odd_trees, seeded)
@example(Tree.of([TreeEntry(b"a", Mode.FILE, Oid(b"f x\0" * 8))]), Random(0))
def test_finds_the_entry_that_decoding_finds(tree: Tree, random: Random) -> None:
    canonical = codec.encode(tree)
    others = [b"", b"a", b"x", *(odd_name(random) for _ in range(50))]
    for name in [entry.name for entry in tree] + others:
        found = find_entry(canonical, name)
        assert (None if found is None else entry_of(found)) == tree.get(name)


@given(odd_trees)
def test_lists_the_entries_that_decoding_lists(tree: Tree) -> None:
    assert tuple(map(entry_of, tree_entries(codec.encode(tree)))) == tree.entries


@pytest.mark.parametrize("value", [b"tree 0", b""])
def test_refuses_what_is_not_a_tree(value: bytes) -> None:
    with pytest.raises(InvalidObject, match="is not a tree"):
        find_entry(codec.encode(value), b"a")
