"""Looking into trees by their bytes: the same as decoding them."""

from random import Random

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from pyvcs.errors import InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import entry_of, find_entry, new_entries, tree_entries
from pyvcs.objects.tree import Tree, TreeEntry, folded
from support.counted_work import counted_calls
from support.generators.odd_trees import changed, changes_of, odd_name, odd_trees, seeded


@pytest.mark.slow
@given(odd_trees, seeded)
@example(Tree.of([TreeEntry(b"a", Mode.FILE, Oid(b"f x\0" * 8))]), Random(0))
def test_finds_the_entry_that_decoding_finds(tree: Tree, random: Random) -> None:
    canonical = codec.encode(tree)
    others = [b"", b"a", b"x", *(odd_name(random) for _ in range(50))]
    for name in [entry.name for entry in tree] + others:
        found = find_entry(canonical, name)
        assert (None if found is None else entry_of(found)) == tree.get(name)


@pytest.mark.slow
@given(odd_trees)
def test_lists_the_entries_that_decoding_lists(tree: Tree) -> None:
    assert tuple(map(entry_of, tree_entries(codec.encode(tree)))) == tree.entries


def assert_finds_what_is_new(one: Tree, other: Tree) -> None:
    for new, old in ((one, other), (other, one)):
        rows = new_entries(codec.encode(new), unless_in=codec.encode(old))
        assert list(map(entry_of, rows)) == [entry for entry in new if entry != old.get(entry.name)]


@pytest.mark.slow
@given(odd_trees, st.data())
def test_finds_the_entries_in_which_two_versions_differ(tree: Tree, data: st.DataObject) -> None:
    changes = data.draw(changes_of(tree))
    first_names = {folded(entry.name): entry.name for entry in tree}
    without_clashes = {
        name: entry
        for name, entry in changes.items()
        if first_names.setdefault(folded(name), name) == name
    }
    assert_finds_what_is_new(tree, changed(tree, without_clashes))


@pytest.mark.slow
@given(odd_trees, odd_trees)
def test_finds_the_entries_in_which_unrelated_trees_differ(one: Tree, other: Tree) -> None:
    assert_finds_what_is_new(one, other)


def test_a_comparison_skips_what_is_equal() -> None:
    names = [b"%d.json" % number for number in range(5000)]
    old = Tree.of(TreeEntry(name, Mode.FILE, codec.oid_of(name)) for name in names)
    new = changed(old, {b"0.json": None, b"999.json": None})
    with counted_calls() as calls:
        assert len(new_entries(codec.encode(old), unless_in=codec.encode(new))) == 2
    assert 0 < calls["entries_from"] < 10


@pytest.mark.parametrize("value", [b"tree 0", b""])
def test_refuses_what_is_not_a_tree(value: bytes) -> None:
    with pytest.raises(InvalidObject, match="is not a tree"):
        find_entry(codec.encode(value), b"a")
