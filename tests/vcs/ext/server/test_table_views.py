"""CSV and TSV files are shown as tables, unless that would hide something."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse.files import changes
from pyvcs.ext.server.browse.table_views import MAX_CELLS, whole_table
from pyvcs.ext.server.browse.tables import MAX_BYTES
from pyvcs.ext.server.documents import Documents
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import READ_ONLY
from support.heads import commit_changes
from support.people import ADA

MENU = b"name,price\ntea,2\npie,4\n"


def change(old: bytes | None, new: bytes | None) -> Any:
    replica = Replica.in_memory()
    if old is not None:
        commit_changes(replica, "old", {"menu.csv": old}, author=ADA)
    commit_changes(replica, "new", {"menu.csv": new}, author=ADA)
    commit: Any = changes(Documents(DocumentReader(replica), READ_ONLY, "ada"), "", "", 0)
    return commit["files"][0]


def drawn(row: Any) -> str:
    """Return a row of a diff with its sign, and with its edited cells in brackets."""
    sign = {"added": "+", "removed": "-", "gap": "...", None: ""}[row.get("kind")]
    changed = row.get("changed", [])
    return sign + ",".join(f"[{it}]" if n in changed else it for n, it in enumerate(row["cells"]))


@pytest.mark.parametrize(
    ("name", "content", "cells"),
    [
        (b"a.CSV", b'\xef\xbb\xbfa,b\r\n"1,""x""","2\n3"', ['1,"x"', "2\n3"]),
        (b"a.csv", b"a;b\n1,5;\n", ["1,5", ""]),
        (b"a.tsv", b'a\tb\n1,2\t5" nail\n', ["1,2", '5" nail']),
    ],
)
def test_a_table_has_its_columns_and_cells(name: bytes, content: bytes, cells: list[str]) -> None:
    table: Any = whole_table(name, content)
    assert table == {"columns": ["a", "b"], "rows": [{"line": 2, "cells": cells}]}


@pytest.mark.parametrize(
    "content", [b"", b"\n", b"a,b\n1,2,3\n", b'a\n"1\n', b'a\n"1"2', b"a\n\xff"]
)
def test_an_invalid_table_is_text(content: bytes) -> None:
    assert whole_table(b"a.csv", content) is None


def test_a_large_table_is_text() -> None:
    wide, long = b"," * 99 + b"\n", b"x" * 1023 + b"\n"
    for row, most in ((wide, MAX_CELLS // 100 + 1), (long, MAX_BYTES // 1024)):
        assert whole_table(b"a.csv", row * most) is not None
        assert whole_table(b"a.csv", row * (most + 1)) is None


@pytest.mark.parametrize(
    ("old", "new", "rows"),
    [
        (None, MENU, "+tea,2 +pie,4"),
        (MENU, None, "-tea,2 -pie,4"),
        (MENU, MENU + b"\n", "tea,2 pie,4 +"),
        (MENU, MENU.replace(b"pie,4", b"jam,1\npie,5"), "tea,2 +jam,1 -pie,[4] +pie,[5]"),
        (MENU, MENU.replace(b"tea", b'"tea,hot"'), "-[tea],2 +[tea,hot],2 pie,4"),
        (b"n\n1\n2\n3\n4\n5\n6\n", b"n\n1\n2\n3\n4\n5\n", "... 3 4 5 -6"),
    ],
)
def test_a_diff_marks_rows_and_cells(old: bytes | None, new: bytes | None, rows: str) -> None:
    assert " ".join(map(drawn, change(old, new)["table"]["rows"])) == rows


@pytest.mark.parametrize("price", [b"4", b"5"], ids=["alone", "beside an edit"])
@pytest.mark.parametrize(
    "new",
    [
        b"\xef\xbb\xbf" + MENU,
        MENU.replace(b",", b";"),
        MENU.replace(b"price", b"cost"),
        MENU.replace(b"pie", b'"pie"'),
        MENU.replace(b"2", b'"2"'),
        MENU.replace(b"4\n", b"4\r\n"),
        MENU.replace(b"4\n", b"4,more\n"),
        MENU.rstrip(),
    ],
)
def test_a_change_that_cells_would_hide_is_shown_as_text(new: bytes, price: bytes) -> None:
    shown = change(MENU, new.replace(b"4", price))
    assert "table" not in shown
    assert shown["lines"]
