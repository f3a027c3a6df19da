"""Neither a conflict's card nor the check of an edit reads all rows of a long table."""

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.conflicts import conflicts
from pyvcs.ext.server.browse.tables import overlong_row_warning
from pyvcs.ext.server.documents import Documents
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.conflict_pages import diverged
from support.counted_work import counted_calls

ROWS = b"sku,note,price\n" + b"".join(b'K%d,"a,\nb",1\n' % number for number in range(1_000))


def only_card(folder, table):
    ada = diverged(folder, [{"a.csv": table % price} for price in (b"12", b"14", b"13")])
    ada.run("watch", "--once", check=False)
    with Replica.open(ada.folder) as replica, counted_calls() as calls:
        listed = conflicts(Documents(DocumentReader(replica), ALL_RIGHTS, "cleo"), "", 0)
    [card] = listed["conflicts"]
    return card, calls


@pytest.mark.slow
def test_a_card_of_the_last_row_has_its_cells(tmp_path) -> None:
    card, calls = only_card(tmp_path, ROWS + b"Z,x,%b\n")
    assert card["columns"] == ["sku", "note", "price"]
    assert sorted(side["rows"] for side in card["sides"]) == [[["Z", "x", p]] for p in ("13", "14")]
    assert 0 < calls["_is_malformed"] < 1_000


def test_the_check_of_an_edit_reads_only_the_edited_row_if_that_fits() -> None:
    with counted_calls() as calls:
        assert not overlong_row_warning(b"a.csv", before=ROWS, after=ROWS.replace(b"K77,", b"L,"))
    assert calls["spelled_cells"] < 100
    assert "4 cells" in overlong_row_warning(b"a.csv", before=ROWS, after=ROWS + b"Z,x,2,50\n")


@pytest.mark.slow
def test_lines_below_an_open_quote_are_not_shown_as_rows(tmp_path) -> None:
    card, _ = only_card(tmp_path, ROWS + b'Y,1,"list\nZ,x,%b\n')
    assert "columns" not in card
