"""A quoted pattern selects files, but is no consent to anything that needs a name."""

from pathlib import Path

import pytest

from pyvcs import Repository
from support.terminals.terminal import Terminal


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    names = ["d/a.csv", "[id].tsx", "i.tsx"]
    ann.commit("start", dict.fromkeys(names, "1\n"))
    for name in (*names, "new.csv"):
        ann.write(name, "2\n")
    return ann


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "left"),
    [
        ("add", "M  d/a.csv\nA  new.csv\n"),
        ("add -u", "M  d/a.csv\n?? new.csv\n"),
        ("rm -f", "D  d/a.csv\n?? new.csv\n"),
        ("restore", "?? new.csv\n"),
        ("checkout", "?? new.csv\n"),
        ("commit -m x", "?? new.csv\n"),
        ("stash push -u", ""),
    ],
)
def test_a_pattern_takes_what_a_folder_would(ann: Terminal, command: str, left: str) -> None:
    ann.run(*command.split(), "*.csv")
    assert ann.run("status", "--porcelain", "*.csv").out == left
    assert ann.run(*command.split(), "*.none", check=False).code
    ann.run(*command.split(), "[id].tsx")
    assert ann.run("status", "--porcelain", "i.tsx").out == " M i.tsx\n"


def test_a_pattern_confirms_no_secret(ann: Terminal) -> None:
    """Law: A pattern never counts as naming a secret."""
    ann.write(".env", "TOKEN=invented\n")
    assert ".env" in ann.run("add", "*").err
    assert ".env" not in ann.run("ls-files").out


@pytest.mark.parametrize("path", ["d", "*.csv"])
def test_a_commit_does_not_track_a_file_again(ann: Terminal, path: str) -> None:
    ann.run("rm", "--cached", "d/a.csv")
    ann.run("commit", "-m", "Keep it private", path)
    assert "d/a.csv" not in ann.run("ls-files").out


@pytest.mark.slow
@pytest.mark.parametrize("path", ["d", "*.csv"])
def test_a_commit_does_not_publish_the_conflict_of_a_stash(ann: Terminal, path: str) -> None:
    ann.write("d/a.csv", "\0private")
    ann.run("stash")
    ann.commit("other", {"d/a.csv": "\0public"})
    ann.run("stash", "pop", check=False)
    assert "has a conflict" in ann.run("commit", "-m", "x", path, check=False).err


@pytest.mark.parametrize("path", ["d", "*.csv"])
def test_a_reset_does_not_track_an_ignored_file(ann: Terminal, path: str) -> None:
    ann.run("rm", "--cached", "d/a.csv")
    ann.commit("Keep it private", {".gitignore": "a.csv\n"})
    assert "commits now leave out" in ann.run("reset", "HEAD~", "--", path, check=False).err
    assert "d/a.csv" not in ann.run("ls-files").out


def test_the_current_folder_is_no_pattern(ann: Terminal) -> None:
    ann.commit("routes", {"[d]/a.csv": "1\n"})
    ann.at(ann.folder / "[d]").run("rm", "*.csv")
    assert ann.run("status", "--porcelain").out == "D  [d]/a.csv\n"


def test_a_pattern_finds_the_ignored_folder_that_has_a_match(ann: Terminal) -> None:
    ann.commit("ignore", {".pyvcsignore": "out/\ntmp/\n", "out/b.csv": "", "tmp/b.txt": ""})
    assert ann.run("status", "--porcelain", "--ignored", "*.csv").out == "!! out/\n"


def test_a_name_can_begin_with_a_colon(ann: Terminal) -> None:
    ann.write(":w", "1\n")
    assert "write ./ before it" in ann.run("add", ":w", check=False).err
    ann.run("add", "./:w")
    assert ":w" in ann.run("ls-files").out


def test_the_library_takes_no_name_for_a_pattern(ann: Terminal) -> None:
    with Repository.open(ann.folder) as repository:
        assert repository.changes(path="*") == []
        assert [change.path for change in repository.changes(path="[id].tsx")] == ["[id].tsx"]
