"""A guessed key gives a suggestion only if nothing speaks against it. `|` ends a line."""

from __future__ import annotations

import pytest

from pyvcs.merge.json.value_rules import NO_RULES
from pyvcs.merge.suggestions.suggest_cells import MergedCells, merge_cells
from pyvcs.merge.versions import Versions


def merged(start: str, *ends: str) -> MergedCells | None:
    texts = ((start + end).replace("|", "\n").encode() for end in ends)
    return merge_cells(b"a.csv", NO_RULES, Versions(*texts))


def test_the_key_need_not_come_first() -> None:
    cells = merged("kind,id,n|x,a,1|", "x,b,2|", "y,b,2|", "x,b,3|")
    assert cells == (("id",), b"kind,id,n\nx,a,1\ny,b,3\n")


DOUBTFUL = {
    "one cell": ("id,n|a,1|", "b,2|", "b,3|", "b,4|"),
    "one new key": ("id,n|a,1|", "", "b,3|", "b,4|"),
    "no key": ("id,n|b,3|", "a,1|a,2|", "a,3|a,4|", "a,2|"),
    "another id": ("name,code|ash,1|box,2|", "", "elm,3|", "fir,3|"),
    "balance": ("id,sum,left|a,90,90|", "", "b,-2,88|", "c,-3,87|"),
    "renumbered": ("n,step|", "1,dig|2,pour|", "1,pour|", "1,dig|2,pour|3,dry|"),
}


@pytest.mark.parametrize("name", DOUBTFUL)
def test_there_is_no_suggestion(name: str) -> None:
    assert merged(*DOUBTFUL[name]) is None
