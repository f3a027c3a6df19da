"""Looking into trees by their bytes: the same as decoding them."""

from __future__ import annotations

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from pyvcs.errors import InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.partial_decode import entry_of, find_entry, tree_entries
from pyvcs.objects.tree import Tree, TreeEntry

NAMES = ["x", "f x", "f", "x f x", "xx"]
"""Each ends as another one does, after a byte that may be the letter of a mode."""

names = st.sampled_from([name.encode() for name in NAMES])
oids = st.sampled_from([b"7", b"f x\0", b" x\0f", b"\0f x\0"]).map(
    lambda some: Oid((some * OID_BYTES)[:OID_BYTES])
)
trees = st.dictionaries(names, st.tuples(st.sampled_from(Mode), oids)).map(
    lambda found: Tree.of(TreeEntry(name, *rest) for name, rest in found.items())
)


@given(trees, names)
@example(Tree.of([TreeEntry(b"a", Mode.FILE, Oid(b"f x\0" * 8))]), b"x")
def test_finds_the_entry_that_decoding_finds(tree: Tree, name: bytes) -> None:
    found = find_entry(codec.encode(tree), name)
    assert (None if found is None else entry_of(found)) == tree.get(name)


@given(trees)
def test_lists_the_entries_that_decoding_lists(tree: Tree) -> None:
    assert tuple(map(entry_of, tree_entries(codec.encode(tree)))) == tree.entries


@pytest.mark.parametrize("value", [b"tree 0", b""])
def test_refuses_what_is_not_a_tree(value: bytes) -> None:
    with pytest.raises(InvalidObject, match="is not a tree"):
        find_entry(codec.encode(value), b"a")
