"""Files that differ only in one line, which changes as they move: their number never matters."""

from __future__ import annotations

from collections.abc import Iterable

import pytest

from pyvcs.merge.tree.renames.similarity import COMMON
from support.generators.drawn_trees import Drawing

TEMPLATE = "".join(f"setting{n} = default\n" for n in range(12))
EDIT = "debug = yes\n"
OLD, NEW = "old/{}/env.txt", "new/{}/env.txt"
SIZES = [10, COMMON, COMMON + 1, 120, pytest.param(2_000, marks=pytest.mark.slow)]


def numbered(numbers: Iterable[int]) -> list[str]:
    return [f"s{number}" for number in numbers]


def services(layout: str, names: Iterable[str]) -> dict[str, str]:
    return {path: f"# {path}\n{TEMPLATE}" for path in map(layout.format, names)}


def follow_edit(base: dict[str, str], ours: dict[str, str], edited: str) -> str:
    """Merge ours with an edit of one file. Return the path that has the edit, or "conflict"."""
    drawing = Drawing()
    result = drawing.merge(base, ours, {**base, edited: base[edited] + EDIT})
    if drawing.outline(result):
        return "conflict"
    [path] = [path for path, text in drawing.files(result.tree).items() if EDIT in str(text)]
    return path


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize(("old", "new"), [(OLD, NEW), ("old/{}.txt", "new/{}.txt")])
@pytest.mark.parametrize(
    ("first", "more"), [(1, 1), (0, 1), (0, -1)], ids=["shifted", "inserted", "removed"]
)
def test_an_edit_conflicts_if_the_files_may_have_been_renumbered(
    old: str, new: str, first: int, more: int, size: int
) -> None:
    base = services(old, numbered(range(size)))
    ours = services(new, numbered(range(first, size + more)))
    ours["new/README"] = base["old/README"] = "This file shows where the folder went.\n"
    assert follow_edit(base, ours, old.format("s7")) == "conflict"


@pytest.mark.parametrize("size", SIZES)
def test_an_edit_follows_a_renumbered_file_that_keeps_a_line_of_its_own(size: int) -> None:
    def with_owners(layout: str, first: int) -> dict[str, str]:
        files = services(layout, numbered(range(first, first + size)))
        return {path: f"owner = {n}\n{text}" for n, (path, text) in enumerate(files.items())}

    base, ours = with_owners(OLD, first=0), with_owners(NEW, first=1)
    assert follow_edit(base, ours, OLD.format("s7")) == NEW.format("s8")
