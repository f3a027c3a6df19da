"""A card shows a cell as you have resolved it in a terminal, even before you commit that."""

from pathlib import Path
from typing import Any

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import conflicts
from pyvcs.ext.server.documents import Documents
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS, Rights
from support.conflict_pages import diverged
from support.terminals.terminal import Terminal


def with_their_price(folder: Path, command: str) -> Terminal:
    table = b"sku,name,note,price,stock\nK1,Rope,x,%b\nK2,Oar,y,1,2\n"
    ada = diverged(folder, [{"a.csv": table % cells} for cells in (b"12,40", b"14,35", b"13,38")])
    ada.run(*command.split(), check=False)
    ada.run("resolve", "a.csv", "--pointer", "/K1/price", "--theirs", check=False)
    return ada


def cards(ada: Terminal, rights: Rights) -> Any:
    with Replica.open(ada.folder) as replica:
        listed: Any = conflicts(Documents(DocumentReader(replica), rights, "cleo"), "", 0)
    return listed["conflicts"]


def prices_and_stocks(card: Any) -> list[list[str]]:
    return sorted(side["rows"][0][3:] for side in card["sides"])


@pytest.mark.slow
@pytest.mark.parametrize("command", ["pull", "watch --once"])
def test_both_sides_have_the_cell_that_you_chose(tmp_path: Path, command: str) -> None:
    [card] = cards(with_their_price(tmp_path, command), Rights(is_owner=True))
    assert prices_and_stocks(card) == [["13", "35"], ["13", "38"]]
    assert [side["rows"][0][4] for side in card["sides"] if side["yours"]] == ["35"]
    assert "current" not in card
    assert card["uncommitted"] == (command != "pull")


@pytest.mark.slow
def test_a_visitor_sees_only_what_is_committed(tmp_path: Path) -> None:
    [card] = cards(with_their_price(tmp_path, "watch --once"), ALL_RIGHTS)
    assert prices_and_stocks(card) == [["13", "38"], ["14", "35"]]
