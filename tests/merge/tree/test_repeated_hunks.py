"""A hunk that two conflict files list is open until one side removes it from both."""

from itertools import product

import pytest

from support.generators.drawn_trees import Drawing, Files

TEXT = "%s\n1\n2\n3\n%s\n"


def conflict_about_soup(hidden_last_line: str) -> Files:
    """Return the result of a merge that hides soup, and perhaps another last line."""
    drawing = Drawing()
    merged = drawing.merge(
        {"list.txt": TEXT % ("milk", "bread")},
        {"list.txt": TEXT % ("tea", "rice")},
        {"list.txt": TEXT % ("soup", hidden_last_line)},
    )
    return {**drawing.all_files(merged.tree)}


@pytest.mark.parametrize(
    ("ours", "theirs"), list(product(["both", "first", "second", "neither"], repeat=2))
)
def test_a_hunk_stays_open_while_each_side_keeps_a_file_with_it(ours: str, theirs: str) -> None:
    first = conflict_about_soup("bread")
    second = conflict_about_soup("beans")
    keeping: dict[str, Files] = {
        "both": {**first, **second},
        "first": first,
        "second": second,
        "neither": {"list.txt": first["list.txt"]},
    }
    drawing = Drawing()

    merged = drawing.merge(keeping["both"], keeping[ours], keeping[theirs])

    files = drawing.all_files(merged.tree)
    is_open = any("soup" in text for text in files.values())
    assert is_open == ("neither" not in (ours, theirs))
    if theirs == "both":
        assert files == keeping[ours]


def test_dropping_a_repeated_hunk_does_not_close_it_in_a_renamed_file() -> None:
    kept = conflict_about_soup("beans")
    base = {**kept, **conflict_about_soup("bread")}
    renamed = {path.replace("list", "menu"): text for path, text in base.items()}
    drawing = Drawing()

    merged = drawing.merge(base, kept, renamed)

    assert drawing.outline(merged) == [("contents", "menu.txt")] * 2


def test_an_unchanged_side_takes_no_repeated_hunk_from_the_other_side() -> None:
    kept = {
        **conflict_about_soup("bread"),
        **conflict_about_soup("beans"),
    }
    base = {**kept, **conflict_about_soup("lentils")}
    drawing = Drawing()

    assert drawing.merge(base, kept, base).tree == drawing.tree(kept)
    assert drawing.merge(base, base, kept).tree == drawing.tree(kept)
