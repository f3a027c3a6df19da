"""Overlays: new objects on top of a store, of which only what is wanted is kept."""

import pytest
from hypothesis import given

from pyvcs.errors import InvalidObject, ObjectMissing
from pyvcs.identity import Identity
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.clock import Clock
from pyvcs.objects.codec import Object, encode, oid_of, references
from pyvcs.objects.commit import Commit, Tag, Timestamp
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.tree import Tree, TreeEntry
from support.generators.object_strategies import objects
from support.generators.packs import put_all

ADA = Identity("Ada", "ada@example.org")
TIME = Timestamp(1_700_000_000)
BLOB, OTHER = oid_of(encode(b"hello")), oid_of(encode(b"other"))


def commit_of(tree: Oid, *parents: Oid) -> Commit:
    """A commit by Ada."""
    return Commit(
        tree=tree,
        parents=parents,
        message="m\n",
        authored=TIME,
        committed=TIME,
        clock=Clock(1),
        author=ADA,
        committer=ADA,
    )


def test_what_is_put_is_read_back_and_the_rest_comes_from_below() -> None:
    store = ObjectStore(MemoryBackend())
    tree = Tree.of([TreeEntry(b"a", Mode.FILE, BLOB)])
    (below,) = put_all(store, [b"below"])
    overlay = OverlayStore(store)
    blob, folder = overlay.put(b"hello"), overlay.put(tree)
    commit = overlay.put(commit_of(folder))
    assert blob == BLOB
    assert (overlay.blob(blob), overlay.blob(below)) == (b"hello", b"below")
    assert [overlay.blob_up_to(oid, 5) for oid in (blob, below)] == [b"hello", b"below"]
    assert [overlay.blob_up_to(oid, 4) for oid in (blob, below)] == [None, None]
    assert overlay.tree(folder) == tree
    assert overlay.commit(commit) == commit_of(folder)
    assert all(overlay.has(oid) for oid in (blob, folder, commit, below))
    assert not store.has(blob)


@pytest.mark.slow
@given(objects)
def test_an_object_of_another_kind_is_named_so_here_and_below(value: Object) -> None:
    store = ObjectStore(MemoryBackend())
    (oid,) = put_all(store, [value])
    fresh = OverlayStore(ObjectStore(MemoryBackend()))
    fresh.put(value)
    for overlay in (fresh, OverlayStore(store)):
        asked = {
            bytes: overlay.blob,
            Tree: overlay.tree,
            Commit: overlay.commit,
        }
        for kind, ask in asked.items():
            if isinstance(value, kind):
                assert ask(oid) == value
            else:
                with pytest.raises(InvalidObject, match=str(oid)):
                    ask(oid)


def test_what_is_nowhere_is_missing() -> None:
    overlay = OverlayStore(ObjectStore(MemoryBackend()))
    assert not overlay.has(BLOB)
    for ask in (overlay.blob, overlay.tree, overlay.commit):
        with pytest.raises(ObjectMissing):
            ask(BLOB)


def test_only_what_a_commit_reaches_is_kept() -> None:
    store = ObjectStore(MemoryBackend())
    overlay = OverlayStore(store)
    blob, unwanted = overlay.put(b"hello"), overlay.put(b"only a virtual base needs this")
    folder = overlay.put(Tree.of([TreeEntry(b"a", Mode.FILE, blob)]))
    tree = overlay.put(
        Tree.of([TreeEntry(b"d", Mode.TREE, folder), TreeEntry(b"e", Mode.FILE, blob)])
    )
    parent = overlay.put(commit_of(folder))
    commit = overlay.put(commit_of(tree, parent))
    with StoreWriter(store) as writer:
        overlay.keep(commit, writer)
        assert overlay.commit(commit).tree == tree  # nothing is published yet
        overlay.keep(commit, writer)
        writer.publish()
    assert {oid for oid, _ in store.oids()} == {blob, folder, tree, parent, commit}
    assert not store.has(unwanted)
    assert overlay.blob(unwanted)


def test_what_is_below_is_not_put_again() -> None:
    store = ObjectStore(MemoryBackend())
    put_all(store, [b"hello"])
    overlay = OverlayStore(store)
    commit = overlay.put(
        commit_of(overlay.put(Tree.of([TreeEntry(b"a", Mode.FILE, overlay.put(b"hello"))])))
    )
    with StoreWriter(store) as writer:
        overlay.keep(commit, writer)
        assert writer.count == 2


def test_references_name_all_that_an_object_needs() -> None:
    one, two, three = (Oid(bytes([n]) * 32) for n in range(3))
    tag = Tag(target=one, target_kind=Kind.TREE, name="t", tagger=ADA, tagged=TIME, message="")
    assert references(b"content") == []
    assert references(Tree.of([TreeEntry(b"a", Mode.FILE, one)])) == [one]
    assert references(commit_of(one, two, three)) == [one, two, three]
    assert references(tag) == [one]
