"""Options of git that scripts and hooks use."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


def test_the_top_of_the_working_tree(tmp_path: Path) -> None:
    below = Terminal.init(tmp_path / "ann").at(tmp_path / "ann/below")
    assert below.run("rev-parse", "--show-toplevel").out == f"{tmp_path / 'ann'}\n"


@pytest.mark.parametrize(
    ("words", "end"),
    [
        ("diff --cached --name-only -z --diff-filter=ACM", "a.yaml\0"),
        ("diff --cached --name-status -z", "M\0a.yaml\0R\0b\0c d\0"),
        ("diff --cached -U0 --no-color --no-ext-diff a.yaml", "@@ -2 +2 @@\n-y: 1\n+y: 2\n"),
        ("ls-files -z", "a.yaml\0c d\0"),
        ("show :a.yaml", "x: 1\ny: 2\n"),
    ],
)
def test_what_a_scanner_asks(tmp_path: Path, words: str, end: str) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("start", {"a.yaml": "x: 1\ny: 1\n", "b": "text\n"})
    ann.write("a.yaml", "x: 1\ny: 2\n")
    ann.run("add", "a.yaml")
    ann.run("mv", "b", "c d")
    ann.write("a.yaml", "not staged\n")
    assert ann.run(*words.split()).out.endswith(end)


def test_no_filter_claims_that_there_are_no_conflicts(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    assert "pyvcs conflicts" in ann.run("diff", "--diff-filter=U", check=False).err
