"""Refs as sets of heads: the laws of joining, and what a deletion takes along."""

from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.errors import Corrupt, StaleRefs, UnsupportedFormat, Usage
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import MAX_DELETED, Position, Ref, Refs, check_ref_name
from pyvcs.refs.ref_codec import add_checksum, decode_refs, encode_refs, remove_checksum
from pyvcs.refs.ref_store import RefStore
from pyvcs.replica import Replica
from pyvcs.transaction import transaction

OIDS = [Oid(bytes([number]) * 32) for number in range(5)]


class World:
    """Three replicas of one tag, which set it and hear of each other."""

    def __init__(self) -> None:
        self.refs = [Ref()] * 3

    def set(self, at: int, oids: list[Oid]) -> None:
        self.refs[at] = self.refs[at].moved(oids, deleted=self.refs[at].heads)

    def hear(self, at: int, of: int) -> None:
        self.refs[at] = self.refs[at].join(self.refs[of])

    def copy(self, at: int, of: int) -> None:
        """Put the repository of another replica, or an old one, in the place of this one."""
        self.refs[at] = self.refs[of]


SETS = st.tuples(st.integers(0, 2), st.lists(st.sampled_from(OIDS), unique=True, max_size=2))
PAIRS = st.tuples(st.integers(0, 2), st.integers(0, 2), st.booleans())


@st.composite
def worlds(draw: st.DrawFn) -> list[Ref]:
    """States that three replicas can really be in: only such states have laws to keep."""
    world = World()
    for step in draw(st.lists(st.one_of(SETS, PAIRS), max_size=12)):
        if len(step) == 2:
            world.set(*step)
        elif step[2]:
            world.copy(*step[:2])
        else:
            world.hear(*step[:2])
    return world.refs


@given(worlds())
def test_joining_is_idempotent_commutative_and_associative(refs: list[Ref]) -> None:
    """Law: A sync only adds commits to a replica's store. Joining the states of a ref gives the
    same result in any order, and however often you repeat it.
    """
    a, b, c = refs
    assert a.join(a) == a
    assert a.join(b) == b.join(a)
    assert a.join(b).join(b) == a.join(b)
    assert a.join(b).join(c) == a.join(b.join(c))


def test_a_deletion_reaches_a_replica_that_only_has_what_was_deleted() -> None:
    world = World()
    world.set(0, [OIDS[0]])
    world.hear(1, 0)
    world.set(1, [])
    world.hear(0, 1)
    assert world.refs[0].is_deleted


def test_a_head_added_at_the_same_time_survives_the_deletion() -> None:
    world = World()
    world.set(0, [OIDS[0]])
    world.hear(1, 0)
    world.set(0, [OIDS[1]])
    world.set(1, [])
    world.hear(1, 0)
    assert world.refs[1].oids == (OIDS[1],)


def test_what_was_deleted_can_be_made_again_at_the_same_commit() -> None:
    world = World()
    world.set(0, [OIDS[0]])
    world.hear(1, 0)
    world.set(1, [])
    world.set(1, [OIDS[0]])
    world.hear(0, 1)
    assert world.refs[0].oids == (OIDS[0],)


def test_an_old_state_brings_nothing_back() -> None:
    """Replica 2 heard of the first head only, and comes back after it was moved and deleted."""
    world = World()
    world.set(0, [OIDS[0]])
    world.hear(2, 0)
    world.set(0, [OIDS[1]])
    world.hear(1, 0)
    world.set(1, [])
    world.hear(1, 2)
    world.hear(2, 1)
    assert world.refs[1].is_deleted
    assert world.refs[2].is_deleted


def first_below_second(commits: Collection[Oid], of: Collection[Oid]) -> Collection[Oid]:
    """The ancestors, where the first commit is the only one of the second."""
    return {OIDS[0]}.intersection(commits) if OIDS[1] in of else ()


def test_a_deletion_extends_to_the_ancestors_that_are_known_and_then_names_them() -> None:
    first, second = OIDS[:2]
    deleted = Ref().moved([second]).moved([], deleted=[second])
    old = Ref().moved([first])
    assert deleted.join(old).oids == (first,)
    joined = deleted.join(old, ancestors=first_below_second)
    assert joined.is_deleted
    assert old.join(joined).is_deleted


def test_what_was_made_again_at_an_ancestor_of_a_deleted_commit_stays() -> None:
    first, second, elsewhere = OIDS[:3]
    again = Ref().moved([second]).moved([], deleted=[second]).moved([first])
    old = Ref().moved([elsewhere])
    assert again.join(old, ancestors=first_below_second).oids == (first, elsewhere)


def test_of_very_many_deletions_the_latest_are_remembered() -> None:
    many = Ref({}, {Oid(number.to_bytes(32)): number for number in range(MAX_DELETED + 10)})
    ref = many.moved(OIDS).join(many)
    assert set(ref.oids) == set(OIDS)
    assert len(ref.deleted) == MAX_DELETED
    assert min(ref.deleted.values()) == 10


@pytest.mark.parametrize("name", ["main", "topic/short-name", "v1.0", "ä", "a-b_c", "0"])
def test_takes_names_that_git_takes(name: str) -> None:
    assert check_ref_name(name) == name


REFUSED = """
HEAD @ -x a..b a~1 a^ a:b a? a* a[ a\\b /a a/ a//b .a a/.b a.lock a.lock/b a@{1} a.
"""


@pytest.mark.parametrize("name", [*REFUSED.split(), "", "a b", "a\n", "a\x7f", "x" * 256, "\udc80"])
def test_refuses_names_that_git_refuses(name: str) -> None:
    with pytest.raises(Usage, match="is not a valid name for a branch"):
        check_ref_name(name)


@pytest.mark.slow
@given(worlds(), st.integers(0, 9))
def test_refs_come_back_from_their_bytes(refs: list[Ref], number: int) -> None:
    position = Position("main", OIDS[0])
    branches = {f"b{index}": ref for index, ref in enumerate(refs)}
    state = Refs(position, branches, {"t": refs[0]}, {"b0": OIDS[2]}, number, 100)
    assert decode_refs(encode_refs(state)) == state


def test_refs_of_a_newer_format_are_named_as_such() -> None:
    content = remove_checksum(encode_refs(Refs(Position("main"))))
    content = add_checksum(content.replace(b'"format": 4', b'"format": 5'))
    with pytest.raises(UnsupportedFormat, match="format 5"):
        decode_refs(content)


@pytest.mark.parametrize(
    "content", [b"", b"{", b"[]", b'{"format": 1}', b"\xff", b'{"format": []}']
)
def test_refs_that_are_no_refs_are_corrupt(content: bytes) -> None:
    with pytest.raises((Corrupt, UnsupportedFormat)):
        decode_refs(content)


def test_every_byte_of_the_refs_that_is_changed_is_noticed() -> None:
    world = World()
    world.set(0, [OIDS[0]])
    content = encode_refs(Refs(Position("main"), {"main": world.refs[0]}, {}, {"main": OIDS[0]}))
    for index in range(len(content)):
        for bit in range(8):
            byte = bytes([content[index] ^ 1 << bit])
            with pytest.raises(Corrupt):
                decode_refs(content[:index] + byte + content[index + 1 :])


def test_refs_that_did_not_move_are_decoded_once_and_moves_by_others_are_seen() -> None:
    backend = MemoryBackend()
    ours, theirs = RefStore(backend), RefStore(backend)
    ours.create(Refs(Position("main")))
    first = ours.read()
    assert ours.read() is first
    moved = theirs.swap(theirs.read(), Refs(Position("topic")), command="switch", now_ms=1)
    assert ours.read() == moved != first
    with pytest.raises(StaleRefs):
        ours.swap(first, Refs(Position("mine")), command="switch", now_ms=2)


def test_a_snapshot_hides_no_move_from_the_lock_or_from_another_thread() -> None:
    ours = Replica.in_memory()
    theirs = RefStore(ours.backend)

    def switch(branch: str) -> Refs:
        return theirs.swap(theirs.read(), Refs(Position(branch)), command="switch", now_ms=1)

    with ours.refs_snapshot() as first, ThreadPoolExecutor() as other_thread:
        moved = switch("a")
        assert ours.refs == first != moved
        assert other_thread.submit(lambda: ours.refs).result() == moved
        with transaction(ours, "switch") as tx:
            assert ours.refs == moved
            with ours.refs_snapshot():
                assert tx.commit(Refs(Position("b")), "switch") == ours.refs
        assert switch("c") == ours.refs
    with ours.refs_snapshot():
        moved = switch("d")
    assert ours.refs == moved
