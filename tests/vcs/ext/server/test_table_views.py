"""CSV and TSV files are shown as tables, and their changes as the cells of `pyvcs diff`."""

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


def drawn(table: Any) -> str:
    """Return the columns and the rows of a diff, with `>` between two versions that differ."""
    columns = [
        each["after"] if each["before"] == each["after"] else "{before}>{after}".format(**each)
        for each in table["columns"]
    ]
    rows = [
        ">".join(",".join(row[version] or ()) for version in ("before", "after"))
        for row in table["rows"]
    ]
    return " ".join([",".join(columns), *rows, *table["moved"]])


@pytest.mark.parametrize(
    ("name", "content", "cells"),
    [
        (b"a.CSV", b'\xef\xbb\xbfa,b\r\n"1,""x""","2\n3"', ['1,"x"', "2\n3"]),
        (b"a.csv", b"a;b\n1,5;\n", ["1,5", ""]),
        (b"a.tsv", b"a,b\n1,2\n", ["1", "2"]),  # As in a merge, the header shows the delimiter.
        (b"a.tsv", b'a\tb\n1,2\t5" nail\n', ["1,2", '5" nail']),
    ],
)
def test_a_table_has_its_columns_and_cells(name: bytes, content: bytes, cells: list[str]) -> None:
    table: Any = whole_table(name, content)
    assert table == {"columns": ["a", "b"], "key": ["a"], "rows": [{"line": 2, "cells": cells}]}


@pytest.mark.parametrize(
    "content", [b"", b"\n", b"a,b\n1,2,3\n", b'a\n"1\n', b'a\n"1"2', b"a\n\xff"]
)
def test_an_invalid_table_is_text(content: bytes) -> None:
    assert whole_table(b"a.csv", content) is None


@pytest.mark.slow
def test_a_large_table_is_text() -> None:
    wide, long = b"," * 99 + b"\n", b"x" * 1023 + b"\n"
    for row, most in ((wide, MAX_CELLS // 100 + 1), (long, MAX_BYTES // 1024)):
        assert whole_table(b"a.csv", row * most) is not None
        assert whole_table(b"a.csv", row * (most + 1)) is None


@pytest.mark.parametrize(
    ("old", "new", "rows"),
    [
        (None, MENU, "name,price >tea,2 >pie,4"),
        (MENU, None, "name,price tea,2> pie,4>"),
        (MENU, MENU.replace(b"pie,4", b"jam,1\npie,5"), "name,price >jam,1 pie,4>pie,5"),
        (MENU, MENU.replace(b"price", b"cost"), "name,price>cost"),
        (MENU, b"name,hot,price\ntea,yes,2\npie,,4\n", "name,None>hot,price tea,,2>tea,yes,2"),
        (b"name,hot,price\ntea,yes,2\npie,,4\n", MENU, "name,price,hot>None"),
        (MENU, b"name,price\npie,4\ntea,2\n", "name,price rows"),
        (MENU + b"jam,\xa3\n", MENU + b"jam,\xa5\n", "name,price jam,£>jam,¥"),
    ],
)
def test_a_diff_has_rows_and_columns(old: bytes | None, new: bytes | None, rows: str) -> None:
    assert drawn(change(old, new)["table"]) == rows


@pytest.mark.parametrize(
    "new",
    [
        b"\xef\xbb\xbf" + MENU,
        MENU.replace(b",", b";"),
        MENU.replace(b"pie", b'"pie"'),
        MENU.replace(b"4\n", b"4\r\n"),
        MENU.rstrip(),
    ],
)
def test_a_change_of_no_cell_is_shown_as_text(new: bytes) -> None:
    shown = change(MENU, new)
    assert "table" not in shown
    assert shown["lines"]


def test_a_column_that_changed_in_most_rows_is_one_note() -> None:
    old = b"id,code,price\n" + b"".join(b"r%d,00%d,1\n" % (n, n) for n in range(12))
    table = change(old, old.replace(b",00", b",").replace(b"r7,7,1", b"r7,7,4"))["table"]
    assert drawn(table) == "id,code,price r7,007,1>r7,7,4"
    example = {"key": ["r0"], "before": "000", "after": "0"}
    summary = {"column": "code", "changed": 12, "of": 12, "has_others": False}
    assert table["bulk"] == [summary | example]


@pytest.mark.parametrize("surplus", [0, 1])
def test_a_long_diff_says_that_it_is_cut(surplus: int) -> None:
    most = MAX_CELLS // 100
    header = b",".join(b"c%d" % n for n in range(100)) + b"\n"
    rows = b"".join(b"%d%snew\n" % (n, b"," * 99) for n in range(most + surplus))
    table = change(header, header + rows)["table"]
    assert (len(table["rows"]), table["cut"]) == (most, surplus > 0)


def test_a_title_stands_above_the_table_and_a_key_ignores_case() -> None:
    table: Any = whole_table(b"a.csv", b'Guests\n\nname, ID\nAnn, "1,5"\n', ["id"])
    assert table == {
        "above": "Guests\n\n",
        "columns": ["name", " ID"],
        "key": [" ID"],
        "rows": [{"line": 4, "cells": ["Ann", " 1,5"]}],
    }


def test_the_changes_of_a_table_in_utf16_name_its_encoding() -> None:
    old, new = (f"dish,price\ntea,{price}\n".encode("utf-16") for price in (2, 3))
    assert "it is in UTF-16" in change(old, new)["note"]
