"""Suggestions in a plain git repository: in the driver, and with `pyvcs resolve --suggested`."""

import json
from pathlib import Path

import pytest

from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.git, pytest.mark.posix]


def manifest(tide: str, licence: str = "MIT") -> str:
    return json.dumps({"license": licence, "dependencies": {"tide": tide}}, indent=2) + "\n"


PATH = "web/package.json"
RAISED = manifest("^1.0"), manifest("^1.4"), manifest("^2.0")
DISPUTED = manifest("^1.0"), manifest("^1.4", "ISC"), manifest("^2.0", "BSD")


class Git(Terminal):
    """A git repository on main with the second version of a file; topic has the third."""

    def diverge(self, versions: tuple[str, ...], path: str = PATH, *, driver: bool = True) -> Git:
        made = self.git("init -qb main; git config user.name Ada; git config user.email a@b.org")
        assert made.code == 0, made
        for version, then in ((0, "switch -qc topic"), (2, "switch -q main"), (1, "status")):
            self.write(path, versions[version])
            self.git(f"add .; git commit -qm {version}; git {then}")
        if driver:
            self.run("git", "install-driver", "--private")
        return self

    def git(self, command: str) -> Done:
        return self.type_line(f"git {command}")

    @property
    def is_unmerged(self) -> bool:
        return bool(self.git("ls-files --unmerged").out)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "driver"),
    [
        ("merge topic", True),
        ("merge topic", False),
        ("rebase topic", True),
        ("cherry-pick topic", False),
        ("merge topic; rm .git/AUTO_MERGE", True),
        ("merge topic; rm .git/AUTO_MERGE", False),
    ],
)
def test_a_suggestion_is_accepted_and_staged(tmp_path: Path, command: str, driver: bool) -> None:
    git = Git(tmp_path / "git").diverge(RAISED, driver=driver)
    assert ("suggested higher-version" in git.git(command).err) is driver
    done = git.at(git.folder / "web").run("resolve", "--suggested", "package.json")
    assert 'dropped "^1.4"' in done.out
    assert git.read(PATH) == git.git(f"show :{PATH}").out == RAISED[2]


@pytest.mark.slow
def test_what_stays_open_keeps_its_markers_and_is_not_staged(tmp_path: Path) -> None:
    git = Git(tmp_path / "git").diverge(DISPUTED)
    git.git("merge topic")
    for _ in range(2):
        done = git.run("resolve", "--suggested", check=False)
        assert (done.code, git.is_unmerged) == (1, True)
        assert "at /license: still in conflict" in done.out
        assert git.read(PATH).count("<<<<<<<") == 1
        assert "^1.4" not in git.read(PATH)


@pytest.mark.slow
def test_a_file_that_was_edited_stays_as_it_is(tmp_path: Path) -> None:
    git = Git(tmp_path / "git").diverge(RAISED)
    git.git("merge topic")
    git.write(PATH, edited := git.read(PATH).replace("MIT", "mine"))
    done = git.run("resolve", "--suggested", check=False)
    assert (done.code, git.read(PATH), git.is_unmerged) == (1, edited, True)
    assert "you have edited it" in done.out


@pytest.mark.slow
def test_without_a_conflict_it_says_so(tmp_path: Path) -> None:
    git = Git(tmp_path / "git").diverge(RAISED)
    assert "git has no conflict" in git.run("resolve", "--suggested", check=False).err


@pytest.mark.slow
def test_a_conflict_about_a_folder_is_not_staged(tmp_path: Path) -> None:
    git = Git(tmp_path / "git").diverge(RAISED, driver=False)
    git.write("a.txt", "1\n2\n3\n4\n5\n6\n")
    git.git("add .; git commit -m a; git switch -c moved; git mv web app; git commit -m folder")
    git.type_line("echo 7 >> a.txt; git commit -am edit; git switch main")
    git.git("mv a.txt web; git commit -m file; git merge moved")
    assert git.run("resolve", "--suggested", check=False).code == 1
    assert git.is_unmerged


@pytest.mark.slow
def test_a_side_of_renumbered_rows_drops_no_edit_in_git(tmp_path):
    base = "nr,task,minutes\n1,lint,4\n2,test,5\n3,ship,8\n"
    renumbered = "nr,task,minutes\n1,sign,2\n2,lint,4\n3,test,5\n4,ship,8\n"
    git = Git(tmp_path / "git").diverge((base, base.replace("5", "60"), renumbered), "t.csv")
    git.git("merge topic")
    git.run("resolve", "--theirs", "t.csv", check=False)
    assert "test,60" in git.read("t.csv")
