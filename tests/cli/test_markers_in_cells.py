"""Markers stay markers after a spreadsheet has saved them, but a mention of one is only text."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyvcs.merge.conflicts.names import has_markers
from support.terminals.terminal import Terminal

MARKERS = [f"{sign * size} Ann [conflict 3f2a9c1e00]" for sign in "<|>" for size in (7, 9)]
TABLE = "tool,count\nsaw,%d\nawl,5\n"


@pytest.mark.parametrize(
    "row",
    [
        *("%s", "\t %s", "%s,,", '"%s",""', "'%s';''", "saw,2\r%s\r"),
        *("3,%s,", '"3";"%s"', "3\t%s", "3|%s|", '"3" "%s"', "3:%s", "| 3 | %s |"),
        *("new,%s", '"a <b>";"%s"', ",,%s"),
    ],
)
def test_a_marker_is_found_at_the_start_of_any_cell(row: str) -> None:
    assert all(has_markers(f"tool\n{row % marker}\n".encode()) for marker in MARKERS)


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
def test_a_marker_is_found_in_a_table_that_was_saved_as_utf16(encoding: str) -> None:
    assert has_markers(f"\ufefftool\r\n{MARKERS[0]}\t\r\n".encode(encoding))


@pytest.mark.parametrize("text", ["I saw %s today", 'It says "%s".', "- `%s`", "> %s", "+%s"])
def test_a_sentence_or_a_patch_only_mentions_a_marker(text: str) -> None:
    assert not has_markers((text % MARKERS[0]).encode())


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """Ann's merge has stopped at a row, and a program has then quoted and numbered all rows."""
    ann = Terminal.init(tmp_path)
    ann.commit("base", {"tools.csv": TABLE % 2})
    ann.run("switch", "-c", "topic")
    ann.commit("more", {"tools.csv": TABLE % 3})
    ann.run("switch", "main")
    ann.commit("fewer", {"tools.csv": TABLE % 1})
    ann.run("merge", "topic", check=False)
    rows = enumerate(ann.read("tools.csv").splitlines())
    ann.write("tools.csv", "".join(f'{number},"{row}"\n' for number, row in rows))
    return ann


@pytest.mark.slow
def test_a_saved_table_is_no_resolution_until_all_markers_are_gone(ann: Terminal) -> None:
    assert "still has conflict markers" in ann.run("commit", "-am", "merged", check=False).err
    assert "still has markers" in ann.run("resolve", "tools.csv", check=False).err
    rows = ann.read("tools.csv").splitlines(keepends=True)
    ann.write("tools.csv", "".join(row for row in rows if "[conflict" not in row))
    assert "=======" in ann.read("tools.csv")
    assert "still has a conflict" in ann.run("commit", "-am", "merged", check=False).err
    ann.write("tools.csv", TABLE % 4)
    ann.run("commit", "-am", "merged")


@pytest.mark.slow
def test_you_can_commit_a_text_that_mentions_your_own_marker(ann: Terminal) -> None:
    marker = ann.read("tools.csv").splitlines()[1].partition(",")[2]
    assert marker.startswith('"<<<<<<<')
    ann.write("tools.csv", TABLE % 4)
    ann.commit("merged", {"diary.md": f"My table had the row {marker} today.\n"})
    assert marker in ann.run("cat", "main:diary.md").out
