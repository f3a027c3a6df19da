"""Rows that come while the columns are in conflict are under the right names, whichever you take.

Ann removes `bin`, while Bob adds a row that has one. A space ends a row.
"""

from contextlib import suppress
from typing import Any

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import PyvcsError

ADA = Identity("Ada", "ada@example.org")
BASE, DROPPED = "day,bin,qty 1,A,4 2,B,5 3,C,6", "day,qty 1,4 2,5 3,6"
RULES = {
    "no key": None,
    "key": {"identity": "day"},
    "strict": {"strict": True},
    "strict with a key": {"strict": True, "identity": "day"},
}


def fork(store: Repository, *versions: str) -> None:
    """Save some versions of the table, none of which knows of the others."""
    tip = store.lookup().id
    for text in versions:
        store.save({"t.csv": f"{text} ".replace(" ", "\n").encode()}, "edit", onto=tip, author=ADA)


def in_conflict(*versions: str, rule: dict[str, Any] | None = None) -> Repository:
    store = Repository.in_memory()
    store.save({"readme.txt": b""}, "start", author=ADA)
    if rule:
        store.set_rules("t.csv", {"": rule}, author=ADA)
    fork(store, versions[0])
    fork(store, *versions[1:])
    return store


def rows_of(store: Repository) -> str:
    return " ".join(store.read_bytes("t.csv").decode().split())


def take(store: Repository, header: str) -> None:
    """Take the side that has this header."""
    [(conflict, side)] = [
        (conflict, side)
        for conflict in store.conflicts()
        for side in conflict.sides
        if header.encode() in side.value.split()
    ]
    store.resolve(conflict, side=side, author=ADA)


@pytest.mark.parametrize("top", ["", "#stock "], ids=["plain", "comment"])
@pytest.mark.parametrize("rule", ["no key", "key"])
@pytest.mark.parametrize(
    ("header", "expected"),
    [
        ("day,bin,qty", "1,A,40 2,B,5 3,C,6 4,D,9 5,,1 6,F,2"),
        ("day,qty", "1,40 2,5 3,6 4,9 5,1 6,2"),
    ],
)
def test_later_rows_may_have_the_columns_of_either_side(
    header: str, expected: str, rule: str, top: str
) -> None:
    store = in_conflict(top + BASE, top + DROPPED, f"{top}{BASE} 4,D,9", rule=RULES[rule])
    shown = rows_of(store)
    fork(store, shown.replace("A,4", "A,40") + " 5,1", f"{shown} 6,F,2")
    take(store, header)
    assert rows_of(store) == f"{top}{header} {expected}"


@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES)
@pytest.mark.parametrize("header", ["day,bin,qty", "day,qty"])
@pytest.mark.parametrize("top", ["", "#stock "], ids=["plain", "comment"])
@pytest.mark.parametrize("added", ["4,D,9", "4,D,9,late"], ids=["fits", "surplus cell"])
@pytest.mark.parametrize("later", [["5,1"], ["5,1", "6,2"], ["5,,1"]], ids=" ".join)
def test_a_later_row_follows_the_header_or_that_side_is_refused(
    later: list[str], added: str, top: str, header: str, rule: str
) -> None:
    store = in_conflict(top + BASE, top + DROPPED, f"{top}{BASE} {added}", rule=RULES[rule])
    shown = rows_of(store)
    if "bin" not in shown:  # Nobody writes a cell that the table doesn't show.
        later = [row.replace(",,", ",") for row in later]
    fork(store, *(f"{shown} {row}" for row in later))
    with suppress(PyvcsError):
        take(store, header)
        while conflicts := store.conflicts():
            [side] = (each for each in conflicts[0].sides if b"5," in each.value)
            store.resolve(conflicts[0], side=side, author=ADA)
        assert ("5,,1" if "bin" in header else "5,1") in rows_of(store).split()


def test_a_later_row_that_only_omits_its_last_cell_keeps_its_columns() -> None:
    store = in_conflict(BASE, DROPPED, f"{BASE} 4,D,9")
    fork(store, f"{rows_of(store)} 5,E")
    take(store, "day,bin,qty")
    assert rows_of(store) == f"{BASE} 4,D,9 5,E"


def test_a_row_of_somebody_who_had_only_seen_the_removal_gets_an_empty_cell() -> None:
    store = in_conflict(BASE, DROPPED)
    removal, base, *_ = (commit.id for commit in store.log())
    for onto, text in ((base, f"{BASE} 4,D,9"), (removal, f"{DROPPED} 5,1")):
        store.save({"t.csv": f"{text} ".replace(" ", "\n").encode()}, "add", onto=onto, author=ADA)
    take(store, "day,bin,qty")
    assert rows_of(store) == f"{BASE} 4,D,9 5,,1"


@pytest.mark.slow
@pytest.mark.parametrize("rule", ["no key", "key"])
@pytest.mark.parametrize("name", ["box", "shelf"])
@pytest.mark.parametrize("rows", ["1,A,4 2,B,5 3,C,6", "1,n,4 2,n,5 3,n,6", "1,,4 2,,5 3,,6"])
def test_either_name_of_a_column_keeps_its_later_values(rows: str, name: str, rule: str) -> None:
    versions = (f"day,{each},qty {rows}" for each in ("bin", "box", "shelf"))
    store = in_conflict(*versions, rule=RULES[rule])
    shown = rows_of(store)
    fork(store, f"{shown} 4,D,9", shown.replace(",6", ",60"))
    take(store, f"day,{name},qty")
    assert rows_of(store) == f"day,{name},qty {rows}0 4,D,9"
