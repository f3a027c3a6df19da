"""Cross 15 everyday operations on five shapes of table, none of which has a declared key.

No merge may be wrong, a true dispute must be a conflict, and few other pairs may be one.
"""

import csv
import io
from collections import Counter
from itertools import combinations_with_replacement, product
from random import Random

import pytest

from pyvcs.merge import merge_file
from support.generators.table_operations import (
    OPERATIONS,
    SHAPES,
    Table,
    Workshop,
    after,
    as_csv,
    value_of,
)
from support.seeds import SEED

PAIRS = list(combinations_with_replacement(OPERATIONS, 2))

LOSSY = [
    {"append_a_row", "drop_a_column"},
    {"insert_a_row", "drop_a_column"},
    {"delete_rows", "add_a_computed_column"},
    {"sort_rows"},
    {"reorder_columns"},
]
"""Pairs whose clean merge would lack a new value, or one side's order."""


def has_rows_of(text: str, outcomes: list[Table]) -> bool:
    """Return whether a text has the columns and rows of the outcomes, in any order.

    A cell may come from either outcome: a new row is rounded only if it was added first.
    """
    header, *lines = csv.reader(io.StringIO(text, newline=""))
    columns = {name: column for column, name in outcomes[0].names.items()}
    if sorted(header) != sorted(columns) or {len(line) for line in lines} != {len(header)}:
        return False
    wanted = [
        [{value_of(t.rows[number].get(columns[name], "")) for t in outcomes} for name in header]
        for number in outcomes[0].rows
    ]
    for row in sorted(wanted, key=lambda row: sum(map(len, row))):  # Those with no choice first.
        fitting = [line for line in lines if all(map(set.__contains__, row, map(value_of, line)))]
        if not fitting:
            return False
        lines.remove(fitting[0])
    return not lines


def verdict(shape: str, pair: tuple[str, str]) -> str:
    workshop = Workshop(shape, Random(f"{SEED} {shape} {pair}"))
    mine, yours = (getattr(workshop, name)() for name in pair)
    base = as_csv(workshop.base).encode()
    ours, theirs = (each.save(after(workshop.base, [each])).encode() for each in (mine, yours))
    merged = merge_file("a.csv", base=base, ours=ours, theirs=theirs)
    mirrored = merge_file("a.csv", base=base, ours=theirs, theirs=ours)
    assert merged.take("ours") == mirrored.take("theirs"), (shape, pair)
    if mine.disputes(yours) or yours.disputes(mine):
        return "wrong" if merged.is_clean else "dispute"
    if not merged.is_clean:
        return "protects an edit" if set(pair) in LOSSY else "needless conflict"
    outcomes = [after(workshop.base, order) for order in ([mine, yours], [yours, mine])]
    return "right" if has_rows_of(merged.value.decode(), outcomes) else "wrong"


def check(cases: list[tuple[str, tuple[str, str]]], *, most_needless: float) -> Counter[str]:
    verdicts = {case: verdict(*case) for case in cases}
    assert [case for case, found in verdicts.items() if found == "wrong"] == []
    needless = [case for case, found in verdicts.items() if found == "needless conflict"]
    assert len(needless) <= most_needless * len(cases), needless
    return Counter(verdicts.values())


@pytest.mark.slow
def test_a_sample_of_pairs_merges() -> None:
    pairs = [pair for pair in PAIRS if "save_with_pandas" not in pair]
    check(Random(SEED).sample(list(product(SHAPES, pairs)), 30), most_needless=0.25)


@pytest.mark.slow
def test_nearly_all_pairs_merge_and_none_wrongly() -> None:
    """About one pair in 40 is a needless conflict, mostly where a side rounded the prices."""
    counts = check(list(product(SHAPES, PAIRS)), most_needless=0.05)
    assert counts["dispute"]
