"""`resolve --both` keeps both sides' new rows, and never doubles a table. `|` ends a line."""

from pathlib import Path

import pytest

from support.sample_sizes import sweep
from support.terminals.terminal import Terminal

RULES = 'version = 1\n[[file]]\npath = "*.dat"\ndriver = "table"\n'
TREES = "id,name,age|1,ash,4|2,elm,5|"


def in_conflict(folder: Path, name: str, base: str | None, ours: str, theirs: str) -> Terminal:
    def files(text: str | None) -> dict[str, str]:
        return {} if text is None else {name: text.replace("|", "\n")}

    ann = Terminal.init(folder)
    ann.commit("base", {".pyvcs.toml": RULES, **files(base)})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", files(theirs))
    ann.run("switch", "main")
    ann.commit("ours", files(ours))
    assert ann.run("merge", "topic", check=False).code == 1
    return ann


WOULD_DOUBLE = [
    ("t.csv", TREES, "id,name|1,ash|2,elm|", TREES.replace("4", "6")),
    ("t.csv", TREES, TREES.replace("4", "7"), TREES.replace("4", "6")),
    ("t.dat", TREES, TREES.replace("4", "7"), TREES.replace("4", "6")),
    ("t.csv", None, TREES, "id,name|1,ash|2,elm|"),
    ("t.csv", "", TREES, "id,name|1,ash|2,elm|"),
]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "base", "ours", "theirs"), sweep(WOULD_DOUBLE, quick=1))
def test_two_versions_of_the_same_rows_are_refused(
    tmp_path: Path, name: str, base: str | None, ours: str, theirs: str
) -> None:
    ann = in_conflict(tmp_path, name, base, ours, theirs)
    assert "--both" not in ann.run("conflicts", check=False).out
    before = ann.read(name)
    refused = ann.run("resolve", name, "--both", check=False)
    assert "could repeat rows" in refused.err
    assert "take one side, or edit the file" in refused.err
    assert ann.read(name) == before


@pytest.mark.slow
def test_two_new_rows_are_both_kept(tmp_path: Path) -> None:
    ann = in_conflict(tmp_path, "t.csv", TREES, TREES + "3,oak,1|", TREES + "3,fir,2|")
    assert "--both" in ann.run("conflicts", check=False).out
    ann.run("resolve", "t.csv", "--both")
    assert ann.read("t.csv").replace("\n", "|") == TREES + "3,oak,1|3,fir,2|"
