"""Markers stay markers after a spreadsheet has saved them, but a mention of one is only text."""

import csv
import re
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
    ann.write("tools.csv", "".join(row for row in rows if not re.search("<<<|>>>|[|]", row)))
    assert "still has conflict markers" in ann.run("commit", "-am", "merged", check=False).err
    for from_an_older_release in ("=======", "Err:510,"):
        ann.write("tools.csv", f"{TABLE % 4}{from_an_older_release}\n")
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


def stop_at_a_row(folder: Path, name: str = "tools.csv") -> Terminal:
    ann = Terminal.init(folder)
    ann.commit("base", {name: TABLE % 2})
    ann.run("switch", "-c", "topic")
    ann.write(name, TABLE % 3)
    ann.run("commit", "-am", "more", "--author", 'Eve,=6*7;+1,"@x <eve@example.org>')
    ann.run("switch", "main")
    ann.commit("fewer", {name: TABLE % 1})
    ann.run("merge", "topic", check=False)
    return ann


@pytest.mark.slow
def test_no_cell_of_a_marker_is_a_formula(tmp_path: Path) -> None:
    ann = stop_at_a_row(tmp_path)
    lines = ann.read("tools.csv").splitlines()
    assert any("6*7" in line for line in lines)
    for delimiter in ",;\t":
        rows = list(csv.reader(lines, delimiter=delimiter))
        assert len(rows) == len(lines)
        assert not [cell for row in rows for cell in row if re.match(" *[-+=@]", cell)]
    ann.run("resolve", "tools.csv", "--theirs")
    assert ann.read("tools.csv") == TABLE % 3


@pytest.mark.slow
def test_a_bare_middle_marker_of_an_older_release_still_resolves(tmp_path: Path) -> None:
    ann = stop_at_a_row(tmp_path)
    older, count = re.subn("'=======.*", "=======", ann.read("tools.csv"))
    assert count == 1
    ann.write("tools.csv", older)
    ann.run("resolve", "tools.csv", "--theirs")
    assert ann.read("tools.csv") == TABLE % 3


@pytest.mark.slow
def test_other_files_keep_the_marker_that_editors_know(tmp_path: Path) -> None:
    assert "\n=======\n" in stop_at_a_row(tmp_path, "tools.txt").read("tools.txt")
