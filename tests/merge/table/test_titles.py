"""Below a title, a new row never keeps the old columns in silence. Other tables merge as always."""

import pytest

from pyvcs.merge import Merged, merge_file


def merge(*texts: str) -> Merged[bytes]:
    base, ours, theirs = (f"{text} ".replace(" ", "\n").encode() for text in texts)
    return merge_file("a.csv", base=base, ours=ours, theirs=theirs)


MOVED = {"last,first Lee,Ann": "Orr,Cy", "first,mid,last Ann,B,Lee": "Cy,,Orr"}


@pytest.mark.parametrize("title", ["Staff,", "sep=,"])
@pytest.mark.parametrize("moved", MOVED)
def test_a_new_row_gets_the_new_columns(title: str, moved: str) -> None:
    base = f"{title} first,last Ann,Lee"
    merged = merge(base, f"{title} {moved}", f"{base} Cy,Orr")
    assert merged.value.decode().split() == [title, *moved.split(), MOVED[moved]]


@pytest.mark.parametrize("title", ["Staff,2026", "Staff,2026 Source,HR"])
@pytest.mark.parametrize("moved", MOVED)
def test_below_a_title_as_wide_as_the_table_a_new_row_conflicts(title: str, moved: str) -> None:
    base = f"{title} first,last Ann,Lee"
    assert merge(base, f"{title} {moved}", f"{base} Cy,Orr").conflicts


def test_below_such_a_title_it_also_conflicts_if_the_row_above_it_has_stayed_the_same() -> None:
    base = "Staff,2026 Source,HR first,last Ann,Lee Li,Li"
    moved = "Staff,2026 Source,HR last,first Lee,Ann Li,Li"
    merged = merge(base, moved, f"{base} Cy,Orr")
    assert merged.conflicts or merged.value.endswith(b"Orr,Cy\n")


@pytest.mark.parametrize("title", ["Staff,2026", "Staff,2026 Source,HR"])
@pytest.mark.parametrize("last", ["", "#end"])
def test_below_such_a_title_a_new_row_does_not_miss_a_new_column(title: str, last: str) -> None:
    base = f"{title} first,last Ann,Lee {last}"
    merged = merge(base, f"{title} first,mid,last Ann,B,Lee {last}", f"{base} Cy,Orr")
    assert merged.conflicts or merged.value.endswith(b"Cy,,Orr\n")


@pytest.mark.parametrize("last", ["salt,0,0", "salt,,", "", "#end"])
def test_a_new_row_gets_the_new_columns_if_the_line_above_it_has_stayed_the_same(last: str) -> None:
    base, moved = f"item,in,out tea,5,1 oil,7,2 {last}", f"item,out,in tea,1,5 oil,2,7 {last}"
    merged = merge(base, moved, f"{base} rice,9,3")
    assert merged.conflicts or merged.value.endswith(b"rice,3,9\n")


@pytest.mark.parametrize("title", ["", "Stock, "])
def test_a_new_row_beside_an_edit_assumes_nothing(title: str) -> None:
    base = f"{title}id,n ash,1 elm,2"
    merged = merge(base, base.replace("2", "5"), f"{base} oak,3")
    assert merged.is_clean
    assert not merged.assumed


@pytest.mark.parametrize("header", ["id,n,", "id,n,,", "id,,n"])
def test_empty_columns_make_no_title_of_a_header(header: str) -> None:
    row = header.replace("id", "{}").replace("n", "{}").format
    base = f"{header} {row('ash', 1)} {row('elm', 2)}"
    merged = merge(base, base.replace("2", "5"), f"{base} {row('oak', 3)}")
    assert (merged.is_clean, merged.assumed) == (True, ())


def test_a_save_that_pads_short_rows_makes_no_title_of_a_header() -> None:
    base = "id,n,note ash,1 elm,2"
    merged = merge(base, "id,n,note ash,1, elm,2,", f"{base} oak,3")
    assert (merged.is_clean, merged.assumed) == (True, ())


def test_a_cell_that_a_short_row_gains_makes_no_title_of_a_header() -> None:
    base = "id,n,note ash,1 elm,2"
    merged = merge(base, "id,n,note ash,1 elm,2,old", f"{base} oak,3")
    assert (merged.is_clean, merged.assumed) == (True, ())


def test_new_words_in_all_rows_merge_with_a_new_row() -> None:
    base = "task,late,done mow,no,no paint,no,no shop,no,no"
    merged = merge(base, base.replace("no,no", "no,yes"), f"{base} cook,no,no")
    assert (merged.is_clean, merged.assumed) == (True, ())
