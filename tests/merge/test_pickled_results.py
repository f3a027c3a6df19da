"""The result of a merge works the same after it has been pickled."""

import pickle
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context

import pytest

from pyvcs.errors import Unresolved
from pyvcs.merge import diff3, merge_file, merge_json


def copy_of(merged):
    return pickle.loads(pickle.dumps(merged))


def orders(count, visits):
    return {"lines": [{"sku": "A", "count": count}], "visits": visits, "seen": {"at": visits}}


def test_a_clean_result_keeps_its_value_and_assumptions():
    merged = merge_json(base=["log"], ours=["log", "deny"], theirs=["log", "allow"])
    copy = copy_of(merged)
    assert (copy, copy.value) == (merged, merged.value)
    assert copy.assumed == merged.assumed != ()


def test_conflicts_can_be_resolved_although_the_rules_had_functions():
    rules = {
        "/lines": {"identity": "sku"},
        "/visits": lambda base, ours, theirs: ours + theirs - base,
        "/seen": {"merge": "register", "by": "at"},
    }
    merged = merge_json(base=orders(1, 1), ours=orders(2, 2), theirs=orders(3, 3), rules=rules)
    taken = copy_of(merged).take(lambda conflict: conflict.records[0]["sku"])
    assert taken == orders("A", 4) | {"seen": {"at": 3}}


def test_keys_and_untouched_dicts_keep_their_types():
    base, ours, theirs = ({7: {8: price}, "sold": Counter({7: 1})} for price in (1, 2, 3))
    taken = copy_of(merge_json(base=base, ours=ours, theirs=theirs)).take("ours")
    assert taken == ours
    assert type(taken["sold"]) is Counter


def test_the_error_of_a_copy_still_suggests_an_identity():
    base, ours, theirs = (
        [{"town": f"T{n}", "a": a + n, "b": b + n} for n in range(3)]
        for a, b in ((10, 20), (30, 20), (10, 40))
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs, strict=True)
    with pytest.raises(Unresolved, match="'identity': 'town'"):
        _ = copy_of(merged).value


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("package.json", b'{"n": %d}'),
        ("compose.yaml", b"n: %d\n"),
        ("pyproject.toml", b"n = %d\n"),
        ("a.ini", b"[a]\nn = %d\n"),
        ("a.csv", b"id,n\n1,%d\n"),
        ("a.txt", b"%d\n"),
        ("a.png", b"\0%d"),
    ],
)
def test_a_merged_file_can_be_pickled(name, text):
    merged = merge_file(name, base=text % 1, ours=text % 2, theirs=text % 3)
    assert copy_of(merged).take("ours") == text % 2


def test_a_merged_sequence_can_be_pickled():
    assert copy_of(diff3(base="cat", ours="bat", theirs="rats")).take("ours") == list("bats")


@pytest.mark.slow
def test_a_process_pool_returns_a_result():
    with ProcessPoolExecutor(1, mp_context=get_context("spawn")) as pool:
        merged = pool.submit(merge_json, base={"a": 1}, ours={"a": 2}, theirs={"a": 3, "b": 4})
        assert merged.result().take("ours") == {"a": 2, "b": 4}
