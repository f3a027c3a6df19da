"""Server merges: a function of their parents, which never adds a conflict."""

from itertools import permutations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge.engine_version import ENGINE
from pyvcs.merge.heads.server_merge import engine_of, server_merge
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past


def merged(past: Past, *heads: Oid) -> Oid:
    """The server merge of some heads, which has to be there."""
    oid = server_merge(past.objects, past, heads)
    assert oid is not None
    return oid


def test_every_order_of_the_heads_gives_the_same_commit_of_all_their_work() -> None:
    past = Past()
    base = past.commit({"a": "1"})
    heads = [past.commit({"a": "1", name: "x"}, base) for name in "bcd"]
    found = {merged(past, *order) for order in permutations(heads)}
    [oid] = found
    commit = past.objects.commit(oid)
    assert past.files(oid) == {"a": "1", "b": "x", "c": "x", "d": "x"}
    assert commit.parents == tuple(sorted(heads))
    assert commit.clock == max(past.objects.commit(head).clock for head in heads)
    assert (commit.origin, engine_of(commit), commit.is_canonical) == (
        "server-merge",
        ENGINE,
        False,
    )


def test_a_head_that_clashes_is_left_out() -> None:
    past = Past()
    base = past.commit({"a": "1"})
    one, other = (past.commit({"a": value}, base) for value in "23")
    assert server_merge(past.objects, past, [one, other]) is None
    apart = past.commit({"a": "1", "b": "x"}, base)
    parents = past.objects.commit(merged(past, one, other, apart)).parents
    assert apart in parents
    assert len(parents) == 2


def test_the_merge_of_a_server_goes_first_so_that_the_newcomer_is_left_out() -> None:
    past = Past()
    base = past.commit({"a": "1"})
    first = merged(past, past.commit({"a": "2"}, base), past.commit({"a": "1", "b": "x"}, base))
    late = past.commit({"a": "3"}, base)
    others = [past.commit({"a": "1", name: "x"}, base) for name in "cdefg"]
    assert past.objects.commit(merged(past, first, late, *others)).parents == tuple(
        sorted([first, *others])
    )


def test_a_conflict_that_is_open_already_holds_up_nobody() -> None:
    past = Past()
    base = past.commit({"a": "1"})
    clash = past.merge(*(past.commit({"a": value}, base) for value in "23"))
    conflicts = past.conflicts(clash)
    seen = past.commit({**past.files(clash), "b": "x"}, clash)
    other = past.commit({"a": "1", "c": "x"}, base)
    assert past.conflicts(merged(past, seen, other)) == conflicts


def test_servers_do_not_merge_the_merges_of_servers_alone() -> None:
    past = Past()
    base = past.commit({"a": "1"})
    a, b, c = (past.commit({"a": "1", name: "x"}, base) for name in "bcd")
    ours, theirs = merged(past, a, b), merged(past, b, c)
    assert server_merge(past.objects, past, [ours, theirs]) is None
    late = past.commit({"a": "1", "e": "x"}, base)
    assert set(past.objects.commit(merged(past, ours, theirs, late)).parents) == {
        ours,
        theirs,
        late,
    }


@pytest.mark.parametrize("count", [0, 1])
def test_fewer_than_two_heads_have_no_merge(count: int) -> None:
    past = Past()
    assert server_merge(past.objects, past, [past.commit({"a": "1"})][:count]) is None


@pytest.mark.slow
@given(st.lists(st.lists(st.sampled_from("abcd"), max_size=4), min_size=2, max_size=5))
def test_its_parents_alone_give_the_same_commit_again(texts: list[list[str]]) -> None:
    """Also when some of the heads were left out: `fsck` sees only the parents."""
    past = Past()
    base = past.commit({"t": "a\nb\nc\n"})
    heads = {
        past.commit({"t": "".join(f"{line}\n" for line in text), f"n{number}": "x"}, base)
        for number, text in enumerate(texts)
    }
    oid = server_merge(past.objects, past, heads)
    if oid is not None:
        assert merged(past, *past.objects.commit(oid).parents) == oid
