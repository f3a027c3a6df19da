"""A new repository inside another one doesn't publish what the outer one ignores."""

from pathlib import Path

import pytest

from pyvcs import Repository
from support.people import ADA
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

FILES = {"plan": "plan\n", "hr/pay.csv": "100\n"}


def inside(tmp_path: Path, rules: str, source: str = ".gitignore") -> Terminal:
    """Return a new repository with `FILES`, in the folder work/team of another one."""
    outer = Terminal.init(tmp_path / "outer")
    outer.write(source, rules.replace(" ", "\n"))
    for path, text in FILES.items():
        outer.write(f"work/team/{path}", text)
    return Terminal.init(outer.folder / "work/team")


def committed(ann: Terminal) -> set[str]:
    return set(ann.run("ls-files").out.split()) - {".pyvcs.toml"}


@pytest.mark.parametrize(
    ("source", "rules", "listed"),
    [
        (".gitignore", "*.csv", "hr/pay.csv"),
        (".gitignore", "*.csv work/ *", "hr/pay.csv"),
        ("work/.pyvcsignore", "/team/hr/", "hr"),
        (".pyvcs/exclude", "pay.*", "hr/pay.csv"),
        (".git/info/exclude", "hr", "hr"),
    ],
)
def test_the_first_commit_stops(tmp_path: Path, source: str, rules: str, listed: str) -> None:
    ann = inside(tmp_path, rules, source)
    refused = ann.run("commit", "-A", "-m", "all", check=False)
    assert (
        f"  {listed} (an ignore rule of this or an enclosing repository covers it)" in refused.err
    )
    ann.run("commit", "-A", "-m", "all", ".", listed)
    assert committed(ann) == set(FILES)


@pytest.mark.parametrize("rules", ["*", "/*", "team/", "work/**", "work/team/* !.gitkeep", "* !*/"])
def test_a_rule_for_the_whole_folder_does_not_count(tmp_path: Path, rules: str) -> None:
    ann = inside(tmp_path, rules)
    ann.run("commit", "-A", "-m", "all")
    assert committed(ann) == set(FILES)


@pytest.mark.parametrize("source", [".gitignore", ".pyvcs/exclude"])
def test_your_own_rule_can_allow_a_file(tmp_path: Path, source: str) -> None:
    ann = inside(tmp_path, "*.csv")
    ann.commit("all", {source: "!*.csv\n"})
    assert "hr/pay.csv" in committed(ann)


@pytest.mark.parametrize("rules", ["*.csv", "hr/"])
def test_a_rule_that_covers_a_committed_file_means_nothing(tmp_path: Path, rules: str) -> None:
    ann = inside(tmp_path, rules)
    ann.run("commit", "-A", "-m", "all", "--force")
    (ann.folder / "hr/pay.csv").rename(ann.folder / "hr/wages.csv")
    ann.commit("more", {"hr/new.csv": "new\n"})
    assert committed(ann) == {"plan", "hr/wages.csv", "hr/new.csv"}


def test_the_other_rules_go_on_applying(tmp_path: Path) -> None:
    ann = inside(tmp_path, "*.csv *.secret")
    ann.run("commit", "-A", "-m", "all", "--force")
    later = {"new.csv": "1\n", "one.secret": "1\n", "two.secret": "2\n"}
    assert ann.commit("later", later, check=False).code == 10
    ann.run("watch", "--once", "--every=0.01", "../share", check=False)
    assert committed(ann) == {*FILES, "new.csv"}
    ann.run("add", "one.secret")
    ann.run("watch", "--once", "--every=0.01", check=False)
    assert committed(ann) == {*FILES, "new.csv", "one.secret"}


def test_what_the_watcher_left_out_stays_out(tmp_path: Path) -> None:
    ann = inside(tmp_path, "*.csv")
    for folder in ("hr", "hr", "people"):
        (ann.folder / "hr").rename(ann.folder / folder)
        ann.run("watch", "--once", str(tmp_path / "share"), check=False)
        assert committed(ann) == {"plan"}


def test_an_outer_rule_for_dotfiles_does_not_hold_back_your_ignore_rules(tmp_path: Path) -> None:
    ann = inside(tmp_path, ".*")
    ann.write(".gitignore", "hr\n")
    ann.run("watch", "--once", "../share")
    assert committed(ann) == {".gitignore", "plan"}


@pytest.mark.parametrize("start", ["clone", "pull", "pull with 0.9.0", "save"])
def test_only_a_commit_of_your_own_files_ends_the_outer_rules(tmp_path: Path, start: str) -> None:
    Terminal.init(tmp_path / "source").commit("first", {"old.csv": "1\n"})
    ann = inside(tmp_path, "*.csv")
    if start == "clone":
        ann.run("clone", str(tmp_path / "source"), "../copy")
        ann = ann.at(ann.folder.parent / "copy")
    elif start == "save":
        with Repository.open(ann.folder) as repository:
            repository.save({"old.csv": b"1\n"}, "first", author=ADA)
        ann.run("merge")
    else:
        ann.run("sync", str(tmp_path / "source"))
    if start == "pull with 0.9.0":
        ann.write(".pyvcs/kept-ignored", '{"format": 1, "paths": []}')
    ann.commit("mine", {"new.csv": "2\n"}, check=False)
    assert ("new.csv" in committed(ann)) == (start in ("clone", "pull with 0.9.0"))
    ann.write("plan", "edited\n")
    ann.run("commit", "-A", "--force", "-m", "mine")
    ann.commit("more", {"later.csv": "3\n"})
    assert {"old.csv", "new.csv", "later.csv"} <= committed(ann)
