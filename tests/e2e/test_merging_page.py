"""The table that opens docs/reference/merging.md predicts merges of documents and of tables."""

from __future__ import annotations

import re

import pytest

from pyvcs.merge import merge_file
from support.project_files import ROOT

PAGE = (ROOT / "docs/reference/merging.md").read_text(encoding="utf-8")
_HEADER, *ROWS = re.findall(r"^\| (.*) \|$", PAGE.partition("\n## ")[0], re.MULTILINE)

TEA, PIE = "- {id: tea, n: 40}|", "- {id: pie, n: 25}|"
MENU = "id,m,n|tea,12,40|pie,9,25|"

# For each row of the table: a file name, and its base, ours and theirs. `|` ends a line.
EXAMPLES = [
    [("a.yml", "a: 1|", "a: 2|", "a: 1|"), ("a.yml", "a: 1|", "a: 2|", "a: 2|")],
    [
        ("a.yml", "- {id: t, a: 1, b: 1}|", "- {id: t, a: 2, b: 1}|", "- {id: t, a: 1, b: 2}|"),
        ("a.csv", MENU, MENU.replace("12", "14"), MENU.replace("40", "38")),
    ],
    [
        ("a.yml", "a: 1|", "a: 2|", "a: 3|"),
        ("a.yml", "a: 1|b: 1|", "a: 2|b: 1|", "b: 1|"),
        ("a.csv", MENU, MENU.replace("12", "14"), MENU.replace("12", "15")),
    ],
    [
        ("a.yml", TEA + PIE, TEA.replace("40", "38") + PIE, PIE + TEA),
        ("a.csv", MENU, MENU.replace("40", "38"), "id,m,n|pie,9,25|tea,12,40|"),
    ],
    [
        ("a.yml", TEA, TEA + PIE, TEA + "- {id: jam}|"),
        ("a.yml", "[tea]|", "[tea, pie]|", "[tea, jam]|"),
        ("a.csv", MENU, MENU + "jam,3,7|", MENU + "bun,2,30|"),
    ],
    [
        ("a.yml", "[tea, pie, jam]|", "[pie, jam, tea]|", "[pie, jam]|"),
        ("a.yml", "[a, b, c, d, e]|", "[b, c, a, d, e]|", "[b, c, d, e, a]|"),
        ("a.csv", "id|elm|ash|oak|fir|", "id|ash|oak|elm|fir|", "id|ash|oak|fir|"),
    ],
    [("a.yml", TEA + PIE, (TEA + PIE).replace("}", ", tax: 7}"), TEA + PIE + "- {id: jam}|")],
    [("a.yml", "a: 1|", "a: 1|b: 2|", "a: 1|b: 3|")],
    [("a.yml", "[1, 2, 3]|", "[9, 2, 3]|", "[1, 8, 3]|")],
]


@pytest.mark.parametrize(("row", "examples"), list(zip(ROWS, EXAMPLES, strict=True)))
def test_each_row_predicts_whether_you_get_a_conflict(
    row: str, examples: list[tuple[str, ...]]
) -> None:
    for name, *versions in examples:
        base, ours, theirs = (text.replace("|", "\n").encode() for text in versions)
        merged = merge_file(name, base=base, ours=ours, theirs=theirs)
        assert bool(merged.conflicts) == ("Conflict" in row), versions
