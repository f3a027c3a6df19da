"""A clean merge says what it assumed, and with `strict`, each such assumption is a conflict."""

from collections import Counter
from itertools import combinations, permutations
from random import Random
from typing import Any, get_args
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge import merge_json
from pyvcs.merge.assumptions import AssumptionKind
from support.generators.small_edits import DOCUMENTS, FORMATS, TABLES, TEXTS
from support.sample_sizes import sweep

RANDOMS = st.randoms(use_true_random=True)


@pytest.mark.parametrize("name", sweep(FORMATS, quick=1))
@given(random=RANDOMS)
def test_if_the_default_asks_or_assumes_something_strict_asks(name: str, random: Random) -> None:
    """Law: Under `strict`, every conflict and every assumption of the default merge is a conflict.
    If `strict` merges cleanly, the default gives the same bytes.
    """
    case = FORMATS[name](random)
    default, strict = case.merge(), case.merge(strict=True)
    assert not strict.assumed, case
    if strict.is_clean:
        assert (default.conflicts, default.assumed, default.shown) == ((), (), strict.shown), case


@pytest.mark.parametrize("name", sweep(DOCUMENTS | TEXTS, quick=1))
@given(random=RANDOMS)
def test_if_strict_asks_the_default_asks_or_assumes_something(name: str, random: Random) -> None:
    """Law: In a valid document or a text, `strict` reports a conflict only where the default
    reports one or assumes something. In a table, it can report more.
    """
    case = FORMATS[name](random)
    default = case.merge()
    assert default.conflicts or default.assumed or case.merge(strict=True).is_clean, case


@pytest.mark.slow
@pytest.mark.parametrize("name", TABLES)
@given(random=RANDOMS)
def test_an_ordered_table_asks_wherever_the_default_does(name: str, random: Random) -> None:
    case = TABLES[name](random)
    default, ordered = case.merge(), case.merge(ordered=True)
    if ordered.is_clean:
        assert (default.conflicts, default.shown) == ((), ordered.shown), case
        assert all(each.kind != "order-of-new-rows" for each in default.assumed), case


@pytest.mark.parametrize("name", sweep(DOCUMENTS | TABLES, quick=1))
@given(random=RANDOMS)
def test_recording_an_assumption_changes_no_result(name: str, random: Random) -> None:
    """Law: Recording an assumption changes no result."""
    case = FORMATS[name](random)
    recorded = case.merge()
    with (
        patch("pyvcs.merge.json.value_merge.ValueMerge.record_assumed"),
        patch("pyvcs.merge.table.merge_table.numbered_assumptions", return_value=()),
    ):
        silent = case.merge()
    assert (silent.shown, silent.conflicts) == (recorded.shown, recorded.conflicts), case
    assert {each.kind for each in silent.assumed} <= {"merged-by-lines"}, case


@pytest.mark.slow
def test_the_generated_merges_reach_each_kind_of_assumption() -> None:
    merges = (
        FORMATS[name](Random(seed)).merge()
        for name in ("json", "yaml", "toml", "notebook", "csv")
        for seed in range(500)
    )
    counts = Counter(each.kind for merged in merges if merged.is_clean for each in merged.assumed)
    rare = [kind for kind in get_args(AssumptionKind.__value__) if counts[kind] < 3]
    assert rare == ["entry-with-removed-field"], counts  # Only a live document assumes that.


@pytest.mark.slow
@pytest.mark.parametrize("field", ["id", "sku", None])
def test_strict_asks_exactly_where_the_default_assumes_in_small_lists(field: str | None) -> None:
    def items(names: Any) -> list[Any]:
        return [{field: name[0], name[1:]: True} if field else name for name in names]

    pools = (["a", "b", "x"], ["a", "b", "y"], ["a1", "b"], ["a2", "b", "x"])
    sides = {side for pool in pools for size in (1, 2, 3) for side in permutations(pool, size)}
    for ours, theirs in combinations(sorted(sides), 2):
        versions: Any = {"base": items("ab"), "ours": items(ours), "theirs": items(theirs)}
        default, strict = merge_json(**versions), merge_json(**versions, strict=True)
        assert not strict.assumed
        assert strict.is_clean == (default.is_clean and not default.assumed), versions
