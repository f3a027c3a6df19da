"""A tree that is changed as bytes is the same as one made of values."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.store.tree_files import with_entries
from pyvcs.objects.tree import Tree, TreeEntry
from support.counted_work import at_most_steps
from support.generators.odd_trees import changed, changes_of, odd_trees

OID = Oid(bytes(OID_BYTES))
ENTRY = b"f a\0" + OID


@pytest.mark.slow
@given(odd_trees, st.data())
def test_a_spliced_tree_equals_the_encoded_one(tree: Tree, data: st.DataObject) -> None:
    changes = data.draw(changes_of(tree))
    entries = {name: new and (new.mode, new.oid) for name, new in changes.items()}
    try:
        expected = codec.encode(changed(tree, changes))
    except InvalidObject:
        with pytest.raises(InvalidObject, match="are the same name"):
            with_entries(codec.encode(tree), entries)
    else:
        assert with_entries(codec.encode(tree), entries) == expected


def test_a_name_may_change_its_case() -> None:
    tree = codec.encode(Tree.of([TreeEntry(b"a", Mode.FILE, OID)]))
    renamed = with_entries(tree, {b"a": None, b"A": (Mode.FILE, OID)})
    assert renamed == codec.encode(Tree.of([TreeEntry(b"A", Mode.FILE, OID)]))


def test_an_edit_does_not_visit_the_other_entries() -> None:
    names = [b"%d.json" % number for number in range(5000)]
    tree = codec.encode(Tree.of(TreeEntry(name, Mode.FILE, codec.oid_of(name)) for name in names))
    with at_most_steps(500):
        with_entries(tree, {b"1234.json": (Mode.FILE, OID)})


@pytest.mark.parametrize("name", [b"A", b"", b"..", b".GIT", b"b/c", b"b\0c"])
def test_an_invalid_or_clashing_name_is_refused(name: bytes) -> None:
    with pytest.raises(InvalidObject):
        with_entries(codec.header(Kind.TREE, len(ENTRY)) + ENTRY, {name: (Mode.FILE, OID)})


@pytest.mark.parametrize("body", [ENTRY[:-1], b"?" + ENTRY, b"t .git\0" + OID])
def test_nothing_is_added_next_to_a_damaged_entry(body: bytes) -> None:
    with pytest.raises(InvalidObject):
        with_entries(codec.header(Kind.TREE, len(body)) + body, {b"b": (Mode.FILE, OID)})


def test_a_blob_that_looks_like_a_tree_is_refused() -> None:
    with pytest.raises(InvalidObject):
        with_entries(codec.encode(ENTRY), {b"a": None})
