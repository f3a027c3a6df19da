"""Choosing a side of a title, a header or a first row leaves the rows below it as they are."""

import pytest

from pyvcs import Identity, Repository

ADA = Identity("Ada", "ada@example.org")
HEADER, ROWS = "id,tree,bed|", "1,ash,A|2,box,B|3,elm,C|"

TOPS = {
    "title": [f"{month}||{HEADER}" for month in ("May", "June", "July")],
    "padded title": [f"{month},,|{HEADER}" for month in ("May", "June", "July")],
    "wide title": [f"Trees,{year},Ayr|{HEADER}" for year in (2026, 2027, 2028)],
    "comment": [f"# by {name}|{HEADER}" for name in ("Ann", "Bob", "Cy, in July")],
    "new comment": [HEADER, f"# by Bob|{HEADER}", f"# by Cy|{HEADER}"],
    "name of a column": [HEADER, "id,name,bed|", "id,species,bed|"],
    "name and first cell": [f"{HEADER}0,fig,Z|", "id,name,bed|0,Fig,Z|", "id,kind,bed|0,FIG,Z|"],
    "row without a header": ["0,fig,Z|", "0,fir,Z|", "0,yew,Z|"],
    "short row without a header": ["0,fig,Z|", "0,fig,Y|", "0,fig|"],
}


def as_file(text: str) -> bytes:
    return text.replace("|", "\n").encode()


@pytest.mark.slow
@pytest.mark.parametrize("key", [None, "id"])
@pytest.mark.parametrize("side", [0, 1])
@pytest.mark.parametrize("tops", TOPS.values(), ids=list(TOPS))
def test_a_side_changes_only_its_own_lines(tops: list[str], side: int, key: str | None) -> None:
    store = Repository.in_memory()
    if key:
        store.set_rules("a.csv", {"": {"identity": key}}, author=ADA)
    old, ours, theirs = tops
    base = store.save({"a.csv": as_file(old + ROWS)}, "base", author=ADA).merged
    for text in (ours + ROWS, theirs + ROWS + "4,oak,D|"):
        store.save({"a.csv": as_file(text)}, "edit", onto=base, author=ADA)
    [conflict] = store.conflicts()
    chosen = conflict.sides[side]
    store.resolve(conflict, side=chosen, author=ADA)
    [top] = [each for each in (ours, theirs) if as_file(each).startswith(chosen.value)]
    assert store.read_bytes("a.csv") == as_file(top + ROWS + "4,oak,D|")
