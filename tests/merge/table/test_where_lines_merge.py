"""Git merges these tables, but has a row or an id twice. In these tables, a space ends a row."""

import pytest

from pyvcs.merge import Merged, merge_file
from pyvcs.merge.text.merge_text import merge_text


def merge(*texts: str, name: str = "a.csv") -> Merged[bytes]:
    base, ours, theirs = (f"{text} ".replace(" ", "\n").encode() for text in texts)
    merged = merge_file(name, base=base, ours=ours, theirs=theirs)
    mirrored = merge_file(name, base=base, ours=theirs, theirs=ours)
    assert merged.take("ours") == mirrored.take("theirs")
    return merged


def sides(*texts: str) -> list[str]:
    """Return the table with each side, and check that the lines merge."""
    base, ours, theirs = (f"{text} ".replace(" ", "\n").encode() for text in texts)
    assert merge_text(base=base, ours=ours, theirs=theirs).is_clean
    merged = merge(*texts)
    return [
        " ".join(text.decode().split()) for text in (merged.take("ours"), merged.take("theirs"))
    ]


def test_two_moves_of_a_row_conflict_although_a_column_was_renamed() -> None:
    base = "id,n top,0 ash,1 box,2 elm,3 fir,4 oak,5"
    ours = "id,count top,0 box,2 elm,3 fir,4 oak,5 ash,1"
    theirs = "id,n top,0 box,2 elm,3 ash,1 fir,4 oak,5"
    assert sides(base, ours, theirs) == [ours, theirs.replace("id,n", "id,count")]


def test_two_moves_of_a_row_conflict_in_a_table_of_only_numbers() -> None:
    base = "x,y 1,1 2,2 3,3 4,4 5,5"
    ours, theirs = "x,y 2,2 3,3 4,4 5,5 1,1", "x,y 2,2 3,3 1,1 4,4 5,5"
    assert sides(base, ours, theirs) == [ours, theirs]


@pytest.mark.parametrize("prefix", ["", "K-"])
def test_two_distant_rows_with_one_new_id_conflict(prefix: str) -> None:
    def table(rows: str) -> str:
        return " ".join(["id,tree", *(prefix + row for row in rows.split())])

    old = "1,ash 2,box 3,elm 4,fir"
    ours, theirs = sides(table(old), table(f"9,oak 8,yew {old}"), table(f"{old} 9,pine"))
    for side, tree in ((ours, "oak"), (theirs, "pine")):
        assert sorted(side.split()) == sorted(table(f"{old} 8,yew 9,{tree}").split())


@pytest.mark.parametrize(
    ("old", "first"),
    [
        ("Ann,tea Bob,jam Cid,oil", "Eve"),
        ("2027-01-01,tea 2027-01-02,jam 2027-01-03,oil", "2027-01-04"),
        ("1,tea 2,jam 1,oil 3,gum", "4"),
        ("1,tea 2,jam", "4"),
    ],
    ids=["names", "dates", "repeated numbers", "too few numbers"],
)
def test_other_first_cells_may_repeat(old: str, first: str) -> None:
    merged = merge(f"a,b {old}", f"a,b {first},egg {old}", f"a,b {old} {first},fig")
    assert merged.value.decode().split() == f"a,b {first},egg {old} {first},fig".split()
